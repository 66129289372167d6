package io.matriarch.tools;

import io.matriarch.cluster.BackupCatalog;
import io.matriarch.cluster.BackupCatalog.Backup;
import io.matriarch.cluster.BackupState;
import io.matriarch.cluster.ClusterView;
import io.matriarch.config.BackupSettings;
import io.matriarch.rest.Plan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the backups that a smaller {@code backup.keep} removes. Pure. */
final class BackupExpiry {

    private BackupExpiry() {
    }

    /** Returns the plan of a change of the configuration, with a remark if the change shortens the retention. */
    static Plan remarked(Plan plan, ClusterView view, Map<String, Object> after, Instant now) {
        Optional<BackupSettings> next = BackupSettings.of(after).filter(changed -> BackupSettings.of(view.config().document())
                .filter(old -> old.location().equals(changed.location()) && changed.keepDays() < old.keepDays()).isPresent());
        if (plan.isRefused() || next.isEmpty()) {
            return plan;
        }
        String remark = view.backup().value().flatMap(BackupState::catalog).map(catalog -> expired(catalog, now.minus(Duration.ofDays(next.get().keepDays()))))
                .map(labels -> labels.isEmpty() ? "The smaller backup.keep expires no backup now."
                        : "With the smaller backup.keep, the next backup removes these backups and their WAL for good: " + String.join(", ", labels) + ".")
                .orElse("It is unknown which backups the smaller backup.keep expires. See: matriarch backup list");
        return new Plan(plan.refusal(), plan.summary(), plan.outcome(), plan.steps(), Stream.concat(plan.remarks().stream(), Stream.of(remark)).toList());
    }

    /** pgBackRest keeps the newest full backup that ended before the period, and all later backups. */
    private static List<String> expired(BackupCatalog catalog, Instant from) {
        int oldestKept = catalog.backups().stream().filter(backup -> backup.full() && backup.finished().isBefore(from)).mapToInt(catalog.backups()::indexOf).max().orElse(0);
        return catalog.backups().subList(0, oldestKept).stream().map(Backup::label).toList();
    }
}
