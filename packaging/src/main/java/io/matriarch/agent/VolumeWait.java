package io.matriarch.agent;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.LogFile;
import io.matriarch.doctor.AbsentVolumes;
import io.matriarch.postgres.Volumes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the Raft log and the agent's log from being created below a bare mount point. */
final class VolumeWait {

    static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(VolumeWait.class);

    private VolumeWait() {
    }

    /** Returns once the Raft log can be opened, with the volumes that are still absent. */
    static Optional<AbsentVolumes> forRaftLog(AgentConfig config, Volumes volumes) throws StartupException {
        Optional<Path> raft = Volumes.raftDirectory(config);
        Optional<AbsentVolumes> reported = Optional.empty();
        while (true) {
            Optional<AbsentVolumes> absent = volumes.absent(Volumes.HANGING);
            if (absent.isEmpty() || raft.isEmpty() || !Volumes.isAffected(raft.get(), absent.get())) {
                return absent;
            }
            if (!absent.equals(reported)) {
                LOG.error("the agent cannot start without raft.data_dir, and is {}", absent.get().text());
            }
            reported = absent;
            try {
                Thread.sleep(INTERVAL.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StartupException("interrupted while waiting for the volume of raft.data_dir", e);
            }
        }
    }

    /** Checks whether the agent has to log to standard error until the volumes are there. */
    static boolean defersLog(AgentConfig config, Optional<AbsentVolumes> absent) {
        Optional<LogFile> file = config.log().file();
        return absent.isPresent() && file.isPresent()
                && (absent.get().unreadable().isPresent() || Volumes.isAffected(file.get().directory(), absent.get()));
    }
}
