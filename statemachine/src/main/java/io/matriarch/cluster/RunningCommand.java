package io.matriarch.cluster;

import io.matriarch.config.Internal;
import java.time.Duration;
import java.time.Instant;

/**
 * The key with which a long command excludes the others while its process runs. It is on a lease, and has the fields
 * of an {@link OperationHeader}.
 *
 * @param kind         the words of the command, such as {@code node add}
 * @param id           different for every run
 * @param processTable names the set of processes in which {@code process} is unique; empty if unknown
 */
@Internal
public record RunningCommand(String kind, String id, String by, Instant begun, String step, String processTable,
                             long process) {

    public static final String STEP = "RUNNING";
    /** The lease outlasts the election of a Raft leader. */
    public static final Duration LEASE = Duration.ofSeconds(20);
}
