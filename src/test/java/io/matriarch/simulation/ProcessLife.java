package io.matriarch.simulation;

/**
 * The life of a server's processes: when they start, freeze and end. What they are about to do is put off while they are
 * frozen, and never happens once they have ended.
 */
final class ProcessLife {

    private final EventLoop loop;
    private final ServerStalls stalls;
    private int generation;
    private long startedAt;
    private long frozenUntil;

    ProcessLife(EventLoop loop) {
        this.loop = loop;
        this.stalls = new ServerStalls(loop);
    }

    ServerStalls stalls() {
        return stalls;
    }

    void begin() {
        generation++;
        startedAt = loop.now();
    }

    void end() {
        stalls.killed();
        generation++;
    }

    /** Changes with every start and end of the processes. */
    int generation() {
        return generation;
    }

    long startedAt() {
        return startedAt;
    }

    void freeze(long nanos) {
        frozenUntil = Math.max(frozenUntil, loop.now() + nanos);
    }

    boolean isFrozen() {
        return frozenUntil > loop.now();
    }

    /** Real time at which they were or will be scheduled again after a freeze. */
    long frozenUntil() {
        return frozenUntil;
    }

    /** Has the processes of now do something after a while. */
    void later(long delay, Runnable action) {
        int mine = generation;
        loop.after(delay, () -> unlessEnded(mine, action));
    }

    private void unlessEnded(int mine, Runnable action) {
        if (mine != generation) {
            return;
        }
        if (isFrozen() || stalls.until() > loop.now()) {
            loop.at(Math.max(frozenUntil, stalls.until()), () -> unlessEnded(mine, action));
            return;
        }
        action.run();
    }
}
