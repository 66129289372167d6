package io.matriarch.agent;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.config.AgentConfig;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.postgres.Postgres;
import io.matriarch.tools.NotedRemoval;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does what {@code matriarch remove} could only note, since no agent ran. A cluster that somebody leads by now, or that is another one,
 * stays. The data of this member is made known in the same step: a member without any would found a cluster of its own.
 */
final class LateRemoval {

    private static final Logger LOG = LoggerFactory.getLogger(LateRemoval.class);
    private static final Duration WRITE = Duration.ofSeconds(2);

    private LateRemoval() {
    }

    /** Whether the store is to be asked for a removal first; a note that cannot be read counts. */
    static boolean isNoted(AgentConfig config) {
        try {
            return find(config).isPresent();
        } catch (IOException e) {
            LOG.debug("the note that a cluster was removed cannot be read", e);
            return true;
        }
    }

    private static Optional<NotedRemoval> find(AgentConfig config) throws IOException {
        return config.raft().isEmpty() ? Optional.empty()
                : NotedRemoval.find(config.raft().get().dataDir(), ClusterKeys.of(config.namespace(), config.scope()));
    }

    /**
     * To be called before anything is decided on what the store has.
     *
     * @param leftInPause whether PostgreSQL was left running in a pause
     */
    static void carryOut(AgentConfig config, RemovalAttempt attempt, Postgres postgres, boolean leftInPause) {
        try {
            Optional<NotedRemoval> note = find(config);
            if (note.isPresent()) {
                PostgresStatus status = postgres.observe(WRITE);
                WriteResult result = attempt.remove(note.get(), status.systemIdentifier()
                        .filter(id -> status.dataDirectory() == PostgresStatus.DataDirectory.PRESENT));
                if (result.isApplied()) {
                    LOG.info("removed the keys of cluster {} from the store, as requested while no agent was running", note.get().identifier());
                    resetConfig(config, attempt.dcs(), status, leftInPause);
                } else {
                    LOG.error("the cluster {} was to be removed from the store, and {}. Repeat matriarch remove"
                            + " only if matriarch list still shows this system identifier", note.get().identifier(),
                            result instanceof WriteResult.Rejected refused ? "stays: " + refused.why()
                                    : "may still be there, since this node cannot read or change the store");
                }
                Files.delete(note.get().file()); // it is about this start alone
            }
        } catch (IOException e) {
            LOG.error("cannot read or remove the note that the cluster was removed: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The next leader would restore its cached configuration, as after a loss of the store. A founder has none. */
    private static void resetConfig(AgentConfig config, StoreDcs dcs, PostgresStatus status, boolean leftInPause) {
        Map<String, Object> document = new LinkedHashMap<>(config.bootstrap().dcs());
        // No guard stops such a primary, so an election would add a second one.
        boolean primaryMayRunElsewhere = leftInPause && status.role() != PostgresRole.PRIMARY;
        if (primaryMayRunElsewhere) {
            document.put("pause", true);
            LOG.warn("the cluster stays paused, because its primary may run without an agent:"
                    + " run matriarch resume when that agent runs or that server is stopped");
        }
        if (status.dataDirectory() != PostgresStatus.DataDirectory.PRESENT || document.isEmpty()) {
            return;
        }
        if (!dcs.writeConfig(document, Optional.of(Revision.ABSENT), WRITE).isApplied()) {
            LOG.warn("the removed dynamic configuration may return: check with matriarch show-config");
        }
    }
}
