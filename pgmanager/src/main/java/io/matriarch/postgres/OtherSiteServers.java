package io.matriarch.postgres;

import io.matriarch.cluster.Timeline;
import io.matriarch.config.HostPort;
import io.matriarch.config.Internal;
import io.matriarch.ha.StandbyCluster;
import io.matriarch.site.Sighting;
import io.matriarch.site.SplitBrain;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs in to the servers of another cluster as the replication user. Any thread; a silent server takes seconds. */
@Internal
public final class OtherSiteServers {
    private static final Logger LOG = LoggerFactory.getLogger(OtherSiteServers.class);
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final Supplier<ServerSettings> settings;

    OtherSiteServers(Supplier<ServerSettings> settings) {
        this.settings = settings;
    }

    /** Returns nothing if an archive is the only link. */
    public static List<HostPort> addresses(StandbyCluster site) {
        return site.host().stream().flatMap(hosts -> Arrays.stream(hosts.split(",")))
                .map(host -> new HostPort(host, site.port())).toList();
    }

    public Sighting look(HostPort address) {
        try (Connection connection = open(address, "Matriarch")) {
            String systemIdentifier = LocalSql.ask(connection, "IDENTIFY_SYSTEM").orElse("");
            return new Sighting(address.toString(), "", systemIdentifier, isWritable(connection));
        } catch (SQLException e) {
            return Sighting.failed(address.toString(), String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    /** Returns the timeline of the first primary in {@code standby_cluster.host} that has this data, or unknown. */
    Timeline writableTimeline(String systemIdentifier) {
        for (HostPort address : settings.get().standbyCluster().map(OtherSiteServers::addresses).orElse(List.of())) {
            try (Connection connection = open(address, "Matriarch");
                    Statement statement = connection.createStatement()) {
                if (isWritable(connection)) { // first, because a standby's timeline ends with its promotion
                    ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM");
                    if (row.next() && row.getString("systemid").equals(systemIdentifier)) {
                        return new Timeline(row.getInt("timeline"));
                    }
                }
            } catch (SQLException e) {
                LOG.debug("cannot ask {} whether it accepts writes", address, e);
            }
        }
        return Timeline.UNKNOWN;
    }

    /** Opens the session by which a primary tells another one that both accept writes. */
    public Connection reportSplitBrain(HostPort address) throws SQLException {
        return open(address, SplitBrain.SESSION);
    }

    /** Checks a session that this class has opened. It is read-only for no other reason than recovery. */
    public static boolean isWritable(Connection connection) throws SQLException {
        return Connections.isWritable(connection);
    }

    private Connection open(HostPort address, String name) throws SQLException {
        ServerSettings now = settings.get();
        return Connections.openReplication(new Connections.Target(address.host(), address.port(),
                now.tools().database(), now.authentication().replication()), name, PATIENCE);
    }
}
