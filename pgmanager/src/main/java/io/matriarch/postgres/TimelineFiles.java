package io.matriarch.postgres;

import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import java.io.IOException;
import java.util.Optional;

/** Prepares the files that determine which timeline PostgreSQL follows after a start, and takes in a promotion. */
record TimelineFiles(DataDirectory dataDirectory, ControlFile control) {

    void beforeStartOfPrimary() throws IOException {
        Optional<ControlFile.Contents> contents = control.read();
        if (contents.isPresent()) {
            new HistoryFiles(dataDirectory).completeBelow(WalOnDisk.recordedTimeline(contents.get()));
        }
    }

    void beforeStartOfStandby(boolean hasSource) throws IOException {
        Optional<ControlFile.Contents> found = control.read();
        if (found.isEmpty()) {
            return; // the start fails, and PostgreSQL reports why
        }
        ControlFile.Contents contents = found.get();
        boolean isCopy = dataDirectory.isFreshCopy() || contents.inBackup();
        OwnTimelineFile own = new OwnTimelineFile(dataDirectory);
        if (hasSource || isCopy) {
            own.delete();
        } else if (Rewind.wasKilledPrimary(contents.data()) || contents.data().clusterState().equals("shut down")) {
            own.write(WalOnDisk.recordedTimeline(contents));
        }
        if (!isCopy) {
            new AbandonedWal(dataDirectory, contents).removeUnreached();
        }
        new HistoryFiles(dataDirectory).completeBelow(WalOnDisk.dataTimeline(dataDirectory.path(), contents));
    }

    /** Makes the promotion of the running standby take the granted number, if that is known. */
    void beforePromotion(Timeline granted) throws IOException {
        ControlFile.Contents contents = control.read()
                .orElseThrow(() -> new IOException("the control file cannot be read"));
        Timeline data = WalOnDisk.dataTimeline(dataDirectory.path(), contents);
        HistoryFiles files = new HistoryFiles(dataDirectory);
        files.completeBelow(data);
        if (!granted.isKnown()) {
            return;
        }
        if (data.compareTo(granted) >= 0 || hasHistory(granted)) {
            throw new IOException("timeline " + granted + " was granted, but pg_wal already has that timeline");
        }
        files.reserveBelow(granted, data);
    }

    /** Fails if PostgreSQL has taken another number than the granted one, as when its archive has that number. */
    void checkPromotion(Timeline granted) throws OperationFailedException {
        if (granted.isKnown() && !hasHistory(granted)) {
            throw new OperationFailedException("PostgreSQL has not taken timeline " + granted
                    + ", which was granted; it is stopped and promoted again");
        }
    }

    private boolean hasHistory(Timeline timeline) {
        return !dataDirectory.history(timeline).orElse(TimelineHistory.ABSENT).entries().isEmpty();
    }
}
