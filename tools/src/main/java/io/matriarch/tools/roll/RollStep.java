package io.matriarch.tools.roll;

/** One step of a roll. The member of a switchover is the leader that gives up its lock. */
record RollStep(Action action, String member) {

    /** The names of the actions are stored with the progress. */
    enum Action { INSTALL, RESTART, REBOOT, SWITCHOVER, RESTART_PRIMARY }

    String text() {
        return switch (action) {
            case INSTALL -> "run the command for " + member;
            case RESTART -> "restart PostgreSQL on " + member;
            case REBOOT -> "reboot " + member + " with the command";
            case SWITCHOVER -> "switch over from " + member;
            case RESTART_PRIMARY -> "restart PostgreSQL on " + member + " in place, as the primary";
        };
    }
}
