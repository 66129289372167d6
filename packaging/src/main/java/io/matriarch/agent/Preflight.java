package io.matriarch.agent;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.EtcdConfig;
import io.matriarch.config.HostPort;
import io.matriarch.postgres.GuardSetup;
import io.matriarch.postgres.LocalPostgres;
import io.matriarch.postgres.PostgresBinaries;
import io.matriarch.postgres.PostgresSetupException;
import io.matriarch.raft.OpenPort;
import io.matriarch.rest.RestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What would keep an agent from running with a configuration on this host, found without starting one. */
final class Preflight {

    private static final Duration TO_CONNECT = Duration.ofSeconds(2);

    private Preflight() {
    }

    /** @param ports whether they have to be free; those of a node in service are not */
    static List<String> obstacles(AgentConfig config, boolean ports) {
        List<String> found = new ArrayList<>();
        boolean inService = Files.exists(config.postgresql().dataDir().resolve("postmaster.pid"));
        if (ports && !inService) {
            try {
                RestServer.requireFree(config.restapi());
            } catch (IOException e) {
                found.add(e.getMessage());
            }
        }
        atPostgres(config, ports).ifPresent(found::add);
        config.etcd().flatMap(Preflight::atStore).ifPresent(found::add);
        return found;
    }

    private static Optional<String> atPostgres(AgentConfig config, boolean ports) {
        try {
            if (LocalPostgres.rootComplaint().isPresent()) { // who may check a file that the agent reads as another user
                PostgresBinaries.find(PostgresBinaries.directoryFor(config.postgresql()), config.postgresql().tools().binNames());
                return Optional.empty();
            }
            try (LocalPostgres postgres = LocalPostgres.open(config.postgresql(), config.bootstrap(), config.scope(), new MemberName(config.name()),
                    config.bootstrap().dcs(), new GuardSetup(Optional.empty(), config.watchdog()))) {
                return postgres.obstacle(ports);
            }
        } catch (PostgresSetupException e) {
            return Optional.of(e.getMessage());
        }
    }

    private static Optional<String> atStore(EtcdConfig etcd) {
        for (HostPort host : etcd.hosts()) {
            if (OpenPort.isAt(host, TO_CONNECT)) {
                return Optional.empty();
            }
        }
        return etcd.hosts().isEmpty() ? Optional.empty() : Optional.of("nothing listens at any of " + etcd.section() + ".hosts: " + etcd.hosts());
    }
}
