package io.matriarch.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The section {@code bootstrap.from_backup}: the backups of another cluster, from which a new one starts.
 *
 * @param target   as it is written
 * @param timeline empty for the one on which the source ran
 * @param problems what is wrong in the section. They prevent a founding, and not the agent of an existing cluster
 */
@Internal
public record BackupOrigin(BackupStorage storage, String scope, String target, Optional<Long> timeline,
                           BackupAccess access, List<String> problems) {

    public static final String KEY = "bootstrap.from_backup";
    public static final String TARGET = KEY + ".target";
    public static final String SHARED = KEY + ".repository is also this cluster's backup.repository, to which it would"
            + " write. ";
    private static final String VARIABLES = "BOOTSTRAP_FROM_BACKUP_";

    static Optional<BackupOrigin> read(Section bootstrap, boolean hasCustomMethod) {
        Section section = bootstrap.child("from_backup", VARIABLES);
        if (section.block().isEmpty()) {
            return Optional.empty();
        }
        if (hasCustomMethod) {
            bootstrap.bad("method", "absent if " + KEY + " is set");
        }
        return Optional.of(section.findings().warningsOf(() -> read(section)));
    }

    private static BackupOrigin read(Section section) {
        int known = section.findings().problems().size();
        BackupStorage storage = BackupStorage.read(section.child("repository"));
        String scope = section.requiredText("scope", "the name of the cluster that took the backups");
        String target = section.text("target", "latest");
        Optional<Long> timeline = section.has("timeline")
                ? Optional.of(section.number("timeline", 1, 1, Integer.MAX_VALUE)) : Optional.empty();
        BackupAccess access = BackupAccess.read(section, VARIABLES);
        List<String> problems = section.findings().problems();
        return new BackupOrigin(storage, scope, target, timeline, access,
                List.copyOf(problems.subList(known, problems.size())));
    }

    /** Returns the repository in the form of managed backups. Nothing acts on their schedule. */
    public BackupSettings settings() {
        return new BackupSettings(storage, BackupSchedule.parse("sun 02:00").orElseThrow(), Optional.empty(), 1, false,
                Optional.empty(), Map.of(), Duration.ZERO);
    }
}
