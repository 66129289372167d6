package io.matriarch.tools.gate;

import io.matriarch.cluster.Operations.Entry;
import io.matriarch.cluster.Operations.Source;
import io.matriarch.config.Internal;
import java.util.Locale;

/** The commands that exclude each other, and the open operations for which each is refused. Pure. */
@Internal
public enum LongCommand {
    ROLL, RESTORE, RESTORE_UNDO, ROTATE_PASSWORDS, MIGRATE, MIGRATE_ROLLBACK, DEMOTE_CLUSTER, PROMOTE_CLUSTER,
    NODE_ADD, NODE_REPLACE, NODE_REMOVE, UPGRADE, UPGRADE_UNDO, SITE_SWITCHOVER;

    /** Returns the command as it is typed. */
    String words() {
        boolean isOneWord = this == DEMOTE_CLUSTER || this == PROMOTE_CLUSTER || this == SITE_SWITCHOVER;
        return name().toLowerCase(Locale.ROOT).replace('_', isOneWord ? '-' : ' ');
    }

    /** Checks whether an operator may need it to get out of trouble. A record alone does not stop it then. */
    boolean isForEmergencies() {
        return switch (this) {
            case PROMOTE_CLUSTER, NODE_ADD, NODE_REPLACE, NODE_REMOVE, MIGRATE_ROLLBACK -> true;
            case ROLL, RESTORE, RESTORE_UNDO, ROTATE_PASSWORDS, MIGRATE, DEMOTE_CLUSTER, UPGRADE, UPGRADE_UNDO,
                    SITE_SWITCHOVER -> false;
        };
    }

    /** Checks whether the command deals with the key itself: it resumes, replaces or refuses that operation. */
    boolean owns(Entry entry) {
        return switch (this) {
            case ROLL -> entry.source() == Source.ROLL_LOCK || entry.source() == Source.ROLL_PROGRESS;
            case RESTORE -> entry.source() == Source.RESTORE;
            case RESTORE_UNDO -> entry.source() == Source.RESTORE || isWatchOf(RESTORE, entry);
            case UPGRADE -> entry.source() == Source.UPGRADE;
            case UPGRADE_UNDO -> entry.source() == Source.UPGRADE || isWatchOf(UPGRADE, entry);
            case MIGRATE, MIGRATE_ROLLBACK -> entry.source() == Source.MIGRATION;
            case DEMOTE_CLUSTER, SITE_SWITCHOVER -> entry.source() == Source.SITE;
            case ROTATE_PASSWORDS, PROMOTE_CLUSTER, NODE_ADD, NODE_REPLACE, NODE_REMOVE -> false;
        };
    }

    /** Checks whether another open operation stops the command. Nothing stops the promotion of a standby cluster. */
    boolean isStoppedBy(Entry entry) {
        return this != PROMOTE_CLUSTER && (entry.isRunning() || !isForEmergencies());
    }

    /** That command still waits if the member with the new data is lost, which is when an undo is needed. */
    private static boolean isWatchOf(LongCommand watcher, Entry entry) {
        return entry.command().filter(command -> command.kind().equals(watcher.words())).isPresent();
    }
}
