package io.matriarch.raft;

import io.matriarch.config.Internal;

/**
 * A peer's answer to a request for a snapshot.
 *
 * @param text the index that the snapshot reaches, or why there is none
 */
@Internal
public record SnapshotResult(boolean taken, String text) {
}
