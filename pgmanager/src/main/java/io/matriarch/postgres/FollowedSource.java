package io.matriarch.postgres;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.Internal;
import io.matriarch.ha.PrivateName;
import io.matriarch.ha.StandbyCluster;
import io.matriarch.ha.Upstream;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the local replica follows, with login, slot and options as the settings want them now. */
@Internal
public final class FollowedSource {

    private static final Logger LOG = LoggerFactory.getLogger(FollowedSource.class);
    private static final Duration QUESTION = Duration.ofSeconds(1);
    private static final String APPLICATION_NAME = "application_name";
    private static final String USUAL_PORT = "5432";
    private static final MemberName SOMEBODY = new MemberName("the server that is followed");

    private final ConfigurationFiles files;
    private final ServerProcess server;
    private final LocalSql sql;
    private final PgPass pgpass;

    FollowedSource(ConfigurationFiles files, ServerProcess server, LocalSql sql, PgPass pgpass) {
        this.files = files;
        this.server = server;
        this.sql = sql;
        this.pgpass = pgpass;
    }

    /** @param cut whether the replica is kept from following anybody: then the files alone tell */
    ConfigurationFiles.Source under(ServerSettings settings, boolean cut) throws IOException, OperationFailedException {
        ConfigurationFiles.Source now = cut || server.postmaster().isEmpty() ? onDisk() : running();
        Optional<Upstream> upstream = upstream(now.conninfo(), settings);
        if (upstream.isEmpty()) {
            return now;
        }
        // Another address would end the stream, so only a new decision to follow changes it.
        Optional<String> address = Optional.ofNullable(Conninfo.parse(now.conninfo()).get(SourceAddress.KEY))
                .filter(kept -> !upstream.get().remote());
        ConfigurationFiles.Source wanted = new UpstreamServer(upstream.get(), settings, pgpass).source(address);
        String name = Conninfo.parse(now.conninfo()).getOrDefault(APPLICATION_NAME, "");
        if (upstream.get().remote() || !PrivateName.isOf(settings.me(), name)) {
            return wanted;
        }
        Map<String, String> values = Conninfo.parse(wanted.conninfo());
        values.put(APPLICATION_NAME, name); // only a new decision to follow changes it
        return new ConfigurationFiles.Source(Conninfo.format(values), wanted.slotName());
    }

    private ConfigurationFiles.Source running() throws IOException {
        try {
            return new ConfigurationFiles.Source(sql.ask("SHOW primary_conninfo", QUESTION).orElse(""), sql.ask("SHOW primary_slot_name", QUESTION).orElse(""));
        } catch (SQLException e) {
            LOG.debug("the server does not report its source, so it keeps the one in its files", e);
            Optional<ConfigurationFiles.Source> written = files.sourceOnDisk();
            if (written.isPresent()) {
                return written.get();
            }
            Map<String, String> adopted = files.inEffect();
            return new ConfigurationFiles.Source(adopted.getOrDefault("primary_conninfo", ""),
                    adopted.getOrDefault("primary_slot_name", ""));
        }
    }

    private ConfigurationFiles.Source onDisk() throws IOException {
        return files.sourceOnDisk().orElse(ConfigurationFiles.Source.NOBODY);
    }

    public static Optional<Upstream> upstream(String conninfo, ServerSettings settings) {
        Map<String, String> values = Conninfo.parse(conninfo);
        Optional<String> host = Optional.ofNullable(values.get("host"));
        int port = Integer.parseInt(values.getOrDefault("port", USUAL_PORT).split(",")[0]);
        Optional<Upstream> remote = settings.standbyCluster().flatMap(StandbyCluster::upstream)
                .filter(upstream -> host.equals(Optional.of(upstream.host())) && upstream.port() == port);
        return remote.or(() -> host.map(name -> new Upstream(SOMEBODY, name, port, Optional.ofNullable(values.get("dbname")), 0)));
    }
}
