package io.matriarch.doctor;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.Internal;
import io.matriarch.platform.Pod.Chore;
import java.util.Optional;
import java.util.regex.Pattern;

/** The common errors of PostgreSQL and its programs, in English, with their cures. The first that matches counts. */
@Internal
public enum KnownCause {
    FROM_BACKUP("bootstrap\\.from_backup", "the backups of bootstrap.from_backup",
            "after a change of the configuration file, restart the agents"),
    /** Such a command, as for WAL-G's daemon, looks for the file in pg_wal. */
    NO_PATH("archive_command has no %p", "an archive_command without %p",
            "use one that reads %p, such as wal-g wal-push %p, until the backlog is empty"),
    MEMORY("could not (map anonymous|create|resize) shared memory|Cannot allocate memory", "too little memory",
            "lower shared_buffers or max_connections, or provide the memory or the huge pages"),
    SEMAPHORES("could not create semaphores", "too few semaphores", "raise kernel.sem, or lower max_connections"),
    NO_SPACE("No space left on device|Disk quota exceeded", "a full disk",
            "enlarge the disk or free space on it, but never in pg_wal"),
    READ_ONLY("Read-only file system", "a read-only file system",
            "mount the volume for writing; a path outside the data directory may need ReadWritePaths in the unit"),
    /** Precedes NO_RULE: after a rejected password, libpq tries again without TLS and reports both errors. */
    PASSWORD("password authentication failed|no password supplied", "a rejected password",
            "set that role's password under postgresql.authentication in the member's configuration file, and reload"),
    NO_RULE("no pg_hba\\.conf entry|pg_hba\\.conf rejects", "a missing rule in pg_hba.conf",
            "add a rule for that user and host to postgresql.pg_hba or, if that is not set, to the pg_hba.conf of"
            + " the server that refuses"),
    BAD_RULE("could not load \\S*pg_hba\\.conf", "an invalid pg_hba.conf",
            "fix that line in postgresql.pg_hba, or in pg_hba.conf if that key is not set. Reload after editing the"
            + " member's own file; for the dynamic configuration"),
    CERTIFICATE("certificate verify failed|certificate expired|could not load (server certificate|private key) file",
            "an unusable certificate", "renew the certificate, or correct its file"),
    OPEN_KEY("private key file .* has group or world access", "a private key that others may use",
            "run chmod 0600 on the file of ssl_key_file"),
    /** The agent repairs the mode if it can. */
    OPEN_DATA("data directory .* has invalid permissions", "a data directory that others may use",
            "run chmod 0700 on the data directory, or mount its volume with that mode"),
    /** The severity marks an error that the source's server has sent. */
    SOURCE_FILE("pg_(basebackup|rewind): error: [^;]*ERROR: +could not (open|stat) (file|directory)[^;]*"
            + ": Permission denied", "a file that the source of the copy cannot read",
            "let PostgreSQL's user on the source read that file, or move it out of the data directory. The doctor"
            + " names the member and the file"),
    LIBRARY("could not access file \"[^\"]*\": No such file|could not load library", "a missing library",
            "install that library, or remove it from shared_preload_libraries"),
    PORT("Address already in use|of postgresql\\.listen is taken", "a port that is in use",
            "stop the process that has the port, or change postgresql.listen"),
    SENDERS("exceeds \"?max_wal_senders", "too few WAL senders", "raise max_wal_senders, and restart the source"),
    WAL_REMOVED("has already been removed", "WAL that the source has removed",
            "restore that WAL from an archive, or see whether the doctor advises a new clone");

    private final Pattern pattern;
    private final String summary;
    private final String cure;

    KnownCause(String pattern, String summary, String cure) {
        this.pattern = Pattern.compile(pattern);
        this.summary = summary;
        this.cure = cure;
    }

    static Optional<KnownCause> in(String error) {
        for (KnownCause cause : values()) {
            if (cause.pattern.matcher(error).find()) {
                return Optional.of(cause);
            }
        }
        return Optional.empty();
    }

    /** Returns a fixed phrase, which any client may see. */
    String summary() {
        return summary;
    }

    /** Returns what to do, as a clause. */
    public String cure() {
        return cure;
    }

    /** Returns what replaces the cure and its command in a pod, if they do not fit there. */
    public Optional<Remedy.OfPod> cureInPod() {
        return Optional.ofNullable(switch (this) {
            case PASSWORD -> new Remedy.OfPod(Chore.CHANGE_SECRET, "give the member that role's password");
            case CERTIFICATE -> new Remedy.OfPod(Chore.CHANGE_SECRET, "renew the certificate");
            case OPEN_KEY -> new Remedy.OfPod(Chore.CHANGE_SECRET, "mount the key with mode 0440");
            case NO_RULE, BAD_RULE -> new Remedy.OfPod(Chore.CHANGE_VALUES, "correct the rules of pg_hba.conf");
            case FROM_BACKUP -> new Remedy.OfPod(Chore.CHANGE_VALUES, "correct cloneFrom");
            case LIBRARY -> new Remedy.OfPod(Chore.CHANGE_IMAGE, "stop preloading that library, or add it");
            case READ_ONLY -> new Remedy.OfPod(Chore.LOOK_AT_POD, "use a path on a writable volume");
            case MEMORY, SENDERS, NO_PATH -> new Remedy.OfPod(Chore.CHANGE_VALUES, cure);
            case SEMAPHORES, NO_SPACE, OPEN_DATA, SOURCE_FILE, PORT, WAL_REMOVED -> null;
        });
    }

    /** Returns the command that goes with the cure, if there is one. */
    public Optional<Remedy> command(String cluster, MemberName member) {
        return switch (this) {
            case NO_SPACE -> Optional.of(Remedy.run("df -h").on(member));
            case PASSWORD -> Optional.of(Remedy.run("matriarch reload " + Words.shell(cluster)));
            case MEMORY, NO_RULE, BAD_RULE, SENDERS ->
                    Optional.of(Remedy.run("matriarch edit-config " + Words.shell(cluster)));
            case SOURCE_FILE, WAL_REMOVED -> Optional.of(Remedy.run("matriarch doctor"));
            case FROM_BACKUP, SEMAPHORES, READ_ONLY, CERTIFICATE, OPEN_KEY, OPEN_DATA, LIBRARY, PORT, NO_PATH ->
                    Optional.empty();
        };
    }
}
