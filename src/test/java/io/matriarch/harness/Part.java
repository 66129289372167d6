package io.matriarch.harness;

/**
 * The tags that assign an integration test to a part of the test runs. {@code src/test/pom.xml} selects tests by them. An integration
 * test without a tag belongs to the part {@code components} of the full run.
 */
public final class Part {

    /** Runs in {@code mvn verify}. The test is short, runs as any user, uses no network, and does not depend on elapsed time. */
    public static final String DEFAULT = "default";
    /** A unit test that runs the simulation. These tests share one JVM with the C2 JIT compiler, in {@code mvn verify}. */
    public static final String SIMULATION = "simulation";
    /** Starts whole agents with the {@link LongLease}. Two such tests run in parallel. */
    public static final String CLUSTERS = "clusters";
    /** Runs with PostgreSQL 18 and the newest pgBackRest: backups, restores and major upgrades. */
    public static final String NEWEST = "newest";
    /** Boots Debian machines with systemd and ssh, and installs the package on them. Needs root. */
    public static final String HOSTS = "hosts";
    /** Starts a Kubernetes cluster, and installs the chart with the real image. Needs root and a Docker engine. */
    public static final String KUBERNETES = "kubernetes";
    /** Compares a cluster that has production deadlines with the recorded behavior of Patroni. No other test runs meanwhile. */
    public static final String PATRONI = "patroni";
    /** Uses production deadlines or measures time. These tests run last, one at a time. */
    public static final String TIMING = "timing";
    /** A test, class or method, of the part {@code default} that {@code mvn verify} leaves to the full run. */
    public static final String LONG = "long";
    /** A test, class or method, that only {@code .ci/run --release} runs, in the part of its other tag. */
    public static final String RELEASE = "release";

    private Part() {
    }

    /** Checks whether this run includes what {@link #RELEASE} marks. For lists of arguments. */
    public static boolean isRelease() {
        return Boolean.getBoolean("matriarch.test.release");
    }
}
