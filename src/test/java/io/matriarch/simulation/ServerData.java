package io.matriarch.simulation;

/** The content of a data directory in which no server runs. */
record ServerData(String systemIdentifier, Branch branch, long end, boolean standbyFile, boolean cleanlyStopped, boolean broken) {

    /** Returns a primary that was shut down cleanly at this position. */
    static ServerData shutDown(String systemIdentifier, Branch branch, long end) {
        return new ServerData(systemIdentifier, branch, end, false, true, false);
    }

    boolean contains(Branch.Point commit) {
        return !broken && branch.follows(commit.branch(), end) >= commit.lsn();
    }
}
