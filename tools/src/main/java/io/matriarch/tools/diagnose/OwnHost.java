package io.matriarch.tools.diagnose;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.config.ClientConfig;
import io.matriarch.config.RaftConfig;
import io.matriarch.doctor.AgentFacts.Certificate;
import io.matriarch.doctor.Finding;
import io.matriarch.doctor.SilentVoters;
import io.matriarch.tls.CertificateEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks on the command's own host for what stops its agent or cuts it off, which that agent then cannot report. */
final class OwnHost {

    private static final Logger LOG = LoggerFactory.getLogger(OwnHost.class);

    private OwnHost() {
    }

    /** Checks whether this host's configuration names an etcd as the store. */
    static boolean usesEtcd(ClientConfig config) {
        return config.raft().isEmpty() && config.etcd().isPresent();
    }

    /** Finds nothing if this host's member is among those that have reported their own facts. */
    static List<Finding> findings(ClientConfig config, ClusterView view, Predicate<MemberName> examined, Instant now) {
        Optional<MemberName> own = config.restapi().flatMap(address -> view.members().values().stream()
                .filter(member -> member.record().apiUrl().orElse("").contains("//" + address + "/"))
                .map(Member::name).findFirst());
        return own.filter(examined).isPresent() ? List.of() : findings(config, own, now);
    }

    /** For a store that cannot be read. */
    static List<Finding> findings(ClientConfig config, Instant now) {
        return findings(config, Optional.empty(), now);
    }

    private static List<Finding> findings(ClientConfig config, Optional<MemberName> own, Instant now) {
        List<Finding> found = new ArrayList<>();
        if (config.raft().isEmpty()) {
            return found;
        }
        RaftConfig raft = config.raft().get();
        if (raft.selfAddr().isPresent()) {
            free(raft.dataDir()).flatMap(bytes -> SilentVoters.disk(own, raft.dataDir().toString(), bytes))
                    .ifPresent(found::add);
        }
        if (raft.tls().isPresent()) {
            Path file = raft.tls().get().own().certificate();
            CertificateEnd.of(file).map(end -> new Certificate("raft", file.toString(), end.getEpochSecond()))
                    .flatMap(certificate -> SilentVoters.expired(own, certificate, now)).ifPresent(found::add);
        }
        return found;
    }

    private static Optional<Long> free(Path directory) {
        try {
            return Optional.of(Files.getFileStore(directory).getUsableSpace());
        } catch (IOException e) {
            LOG.debug("the free space of {} is unknown", directory, e); // as with a copy of a node's file elsewhere
            return Optional.empty();
        }
    }
}
