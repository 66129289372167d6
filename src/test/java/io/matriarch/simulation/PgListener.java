package io.matriarch.simulation;

/** Told of what invariants are about, at the moment it happens. */
interface PgListener {

    /** It is told to become primary, by a start or a promotion, and will accept commits soon. */
    void becomingPrimary(PgServer server);

    void promoted(PgServer server, boolean byHand);

    /** The content of the data directory is about to be replaced. */
    void discarding(PgServer server);

    /** Its agent has decided to make a new cluster. */
    void founding(PgServer server);

    /** A new cluster was made. */
    void founded(PgServer server);

    /**
     * The processes ended.
     *
     * @param wrote   they could acknowledge commits
     * @param byAgent its agent wanted it
     */
    void ended(PgServer server, boolean wrote, boolean byAgent);
}
