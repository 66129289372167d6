<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.matriarch</groupId><artifactId>matriarch</artifactId><version>0.1.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>tests</artifactId>
  <properties>
    <!-- .ci/run names "seeds" here, and runs the tests of that tag beside the others -->
    <matriarch.test.apart>nothing</matriarch.test.apart>
  </properties>
  <dependencies>
    <dependency><groupId>io.matriarch</groupId><artifactId>packaging</artifactId></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <directory>${project.basedir}/../../target</directory>
    <testSourceDirectory>java</testSourceDirectory>
    <testResources><testResource><directory>resources</directory></testResource></testResources>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <workingDirectory>${project.basedir}/../..</workingDirectory>
          <trimStackTrace>false</trimStackTrace>
          <!-- -Dtest= names a test of one of the two -->
          <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>processors,seeds</excludedGroups>
              <forkCount>2</forkCount>
              <!-- each is over before the second compiler would have paid for itself -->
              <argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</argLine>
            </configuration>
          </execution>
          <!-- what uses all processors by itself, or computes for long -->
          <execution>
            <id>processors</id>
            <phase>test</phase>
            <goals><goal>test</goal></goals>
            <configuration>
              <groups>processors,seeds</groups>
              <excludedGroups>${matriarch.test.apart}</excludedGroups>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <workingDirectory>${project.basedir}/../..</workingDirectory>
          <trimStackTrace>false</trimStackTrace>
          <!-- they wait more than they count: compiling for speed would take the processors from the servers that they start -->
          <argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</argLine>
          <systemPropertyVariables>
            <matriarch.home>${project.basedir}/../../packaging/target/matriarch</matriarch.home>
          </systemPropertyVariables>
          <!-- Testcontainers: no container of its own that cleans up, and the engine is on this machine, whatever it looks like -->
          <environmentVariables>
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <TESTCONTAINERS_HOST_OVERRIDE>127.0.0.1</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
        </configuration>
        <executions>
          <!-- what measures nothing and has its processes on ports of its own: three at a time -->
          <execution>
            <id>beside</id>
            <goals><goal>integration-test</goal></goals>
            <configuration>
              <groups>beside</groups>
              <forkCount>3</forkCount>
            </configuration>
          </execution>
          <execution>
            <id>alone</id>
            <goals><goal>integration-test</goal></goals>
            <configuration>
              <excludedGroups>beside</excludedGroups>
            </configuration>
          </execution>
          <execution>
            <id>verify</id>
            <goals><goal>verify</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
