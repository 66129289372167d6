package io.matriarch.doctor;

import java.util.List;
import java.util.Optional;

/**
 * The file systems of a member.
 *
 * @param oldestSegment name of the oldest file of WAL; empty when there is none
 * @param unwritable    why nothing can be written to the data directory; empty when that can be done
 * @param syncMillis    what it takes to make a small write beside the Raft log durable, the median of a few; absent without a peer, or when the write fails
 */
public record DiskFacts(List<Volume> volumes, String oldestSegment, String unwritable, Optional<Long> syncMillis) {

    public static final String DATA = "data";
    public static final String WAL = "WAL";
    public static final String RAFT = "the Raft log";

    /**
     * A directory with the file system that it is on.
     *
     * @param holds         what it is for
     * @param device        tells file systems of one machine apart
     * @param secondsToFull at the speed of the last hour; absent when it does not fill
     */
    public record Volume(String holds, String path, String device, long free, long total, Optional<Long> secondsToFull) {
    }

    Optional<Volume> volume(String holds) {
        return volumes.stream().filter(volume -> volume.holds().equals(holds)).findFirst();
    }
}
