package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Program;
import io.matriarch.tools.drill.HaproxyProcess;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Properties;

/** A real HAProxy with the shipped configuration, its addresses replaced by those of a cluster. */
final class HaproxyInFront implements AutoCloseable {

    private static final Path SHIPPED = Path.of("packaging/haproxy/haproxy.cfg");

    private final HaproxyProcess process;
    private final String password;

    private HaproxyInFront(HaproxyProcess process, String password) {
        this.process = process;
        this.password = password;
    }

    static HaproxyInFront start(Path dir, LocalCluster cluster) throws IOException {
        Program.HAPROXY.path();
        List<String> pgpass = Files.readAllLines(cluster.passwordFile());
        return new HaproxyInFront(HaproxyProcess.start(SHIPPED, dir, cluster), pgpass.get(0).substring(pgpass.get(0).lastIndexOf(':') + 1));
    }

    /** Waits until a write through the write port lands on this member. */
    void awaitWritesOn(LocalAgent agent, Duration patience) {
        awaitWritesOn(agent, patience, 1);
    }

    /** @param inARow how many writes have to land there, one after the other */
    private void awaitWritesOn(LocalAgent agent, Duration patience, int inARow) {
        long deadline = System.nanoTime() + patience.toNanos();
        String last = "";
        int landed = 0;
        while (System.nanoTime() - deadline < 0) {
            try (Connection connection = connect(); Statement sql = connection.createStatement()) {
                sql.execute("CREATE TABLE IF NOT EXISTS through_haproxy (at timestamptz DEFAULT now())");
                sql.execute("INSERT INTO through_haproxy DEFAULT VALUES");
                try (ResultSet port = sql.executeQuery("SHOW port")) {
                    port.next();
                    last = "writes landed on port " + port.getString(1);
                    landed = port.getInt(1) == agent.site().postgresPort() ? landed + 1 : 0;
                }
            } catch (SQLException e) {
                last = e.getMessage();
                landed = 0;
            }
            if (landed == inARow) {
                return;
            }
            Poll.pause();
        }
        assertTrue(false, "no write through HAProxy reached " + agent.name() + "; last: " + last);
    }

    /** A writer through the write port, once that leads to the primary. */
    UnbrokenWriter startWriter(LocalCluster cluster, LocalAgent primary) throws IOException {
        awaitWritesOn(primary, RunningCluster.PATIENCE, 2 * cluster.agents().size()); // the others do not take turns any more
        return UnbrokenWriter.start(cluster, "127.0.0.1:" + process.writePort());
    }

    private Connection connect() throws SQLException {
        Properties login = new Properties();
        login.setProperty("user", "postgres");
        login.setProperty("password", password);
        login.setProperty("connectTimeout", "2");
        login.setProperty("socketTimeout", "5");
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + process.writePort() + "/postgres", login);
    }

    @Override
    public void close() {
        process.close();
    }
}
