package io.matriarch.tools.bench;

/** What a machine can suffer from. */
public enum Trouble {

    /** More work than processors. */
    BUSY("pgbench with 32 clients on each primary, and four busy loops"),
    /** A disk that is slow because others write to it. */
    DISK("large synced writes to the disk of the data directories"),
    /** A virtual machine that gets no processor now and then. */
    STALL("every process of the primary's node is frozen for 1.5 s every ten seconds"),
    /** A virtual machine that is moved or saved. */
    PAUSE("every process of the primary's node is frozen for 4 s once a minute");

    private final String description;

    Trouble(String description) {
        this.description = description;
    }

    /** In a few words. */
    String description() {
        return description;
    }
}
