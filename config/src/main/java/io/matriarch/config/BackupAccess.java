package io.matriarch.config;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The section {@code backup} of a node's own file: the secrets, which never reach the store.
 *
 * @param passphrase encrypts the repository; without one it is not encrypted
 * @param program    pgBackRest, if it is not in the search path
 * @param options    further options of pgBackRest, which take precedence over those of the dynamic configuration
 */
@Internal
public record BackupAccess(Optional<Secret> passphrase, Optional<Secret> s3Key, Optional<Secret> s3Secret, Optional<Path> program,
                           Map<String, String> options) {

    public static final BackupAccess NONE = new BackupAccess(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Map.of());

    static BackupAccess read(Section top) {
        Section backup = top.child(BackupSettings.KEY, "BACKUP_");
        if (backup.find("s3").filter(setting -> !(setting instanceof Setting.Block)).isPresent()) {
            backup.findings().bad(backup.origin("s3"), backup.full("s3"), Redaction.MASK, "a mapping with key and secret");
            return NONE;
        }
        Section s3 = backup.child("s3", "BACKUP_S3_");
        return new BackupAccess(line(backup, "passphrase"), line(s3, "key"), line(s3, "secret"), backup.file("program"), BackupSettings.options(backup, true));
    }

    /** pgBackRest reads one line, and removes the spaces around it. */
    private static Optional<Secret> line(Section section, String key) {
        if (section.find(key).filter(setting -> !(setting instanceof Setting.Scalar)).isPresent()) {
            section.findings().bad(section.origin(key), section.full(key), Redaction.MASK, "a string");
            return Optional.empty();
        }
        Optional<Secret> secret = section.secret(key);
        if (secret.filter(found -> !found.reveal().matches("\\P{Cntrl}+") || !found.reveal().equals(found.reveal().strip())).isPresent()) {
            section.findings().bad(section.origin(key), section.full(key), Redaction.MASK, "one line that does not begin or end with a space");
        }
        return secret;
    }

    /** Omits the options, which may hold secrets. */
    @Override
    public String toString() {
        return "BackupAccess[program=" + program + "]";
    }
}
