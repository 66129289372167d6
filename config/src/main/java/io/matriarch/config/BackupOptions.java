package io.matriarch.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Checks {@code backup.options} against the options of pgBackRest 2.45 to 2.60. pgBackRest itself ignores a wrong name,
 * and notices a wrong value only in the command that uses it, which may be the archiving.
 */
final class BackupOptions {

    private record Form(String meaning, Predicate<String> accepts) {
    }

    private static final Map<String, Form> FORMS = new HashMap<>();
    private static final Map<String, Form> LEVELS =
            Map.of("bz2", range(1, 9), "gz", range(-1, 9), "lz4", range(-5, 12), "zst", range(-7, 22));

    static {
        add(oneOf("y", "n"), """
                allow-root archive-async archive-copy archive-header-check archive-missing-retry archive-mode-check
                checksum-page checksum-page-error compress delta expire-auto log-subprocess log-timestamp neutral-umask
                page-header-check resume sck-keep-alive start-fast stop-auto repo1-block repo1-bundle repo1-hardlink
                repo1-s3-requester-pays repo1-storage-verify-tls repo1-symlink""");
        add(matching("(?i)\\d+([kmgtp](i?b)?|b)?", "a size, such as 16MiB"), """
                archive-get-queue-max archive-push-batch-size buffer-size manifest-save-threshold repo1-block-size-super
                repo1-block-size-super-full repo1-bundle-limit repo1-bundle-size repo1-storage-read-over
                repo1-storage-upload-chunk-size""");
        add(matching("(?=.*[1-9])\\d+(\\.\\d+|ms|[smhdw])?", "a number of seconds"),
                "archive-timeout db-timeout io-timeout protocol-timeout");
        add(matching("[^=]+=.*", "KEY=VALUE"), """
                annotation repo1-block-age-map repo1-block-checksum-size-map repo1-block-size-map repo1-storage-tag""");
        add(matching("/.*", "an absolute path"), "log-path");
        add(matching("(?!(base|global|PG_VERSION|pg_(xact|multixact|commit_ts|twophase|tblspc|logical|wal))(/|$))"
                + "(?!pg_(dynshmem|notify|replslot|serial|snapshots|stat|stat_tmp|subtrans)$).+",
                "a path that a restore does not need, such as log/"), "exclude");
        add(matching(".+", "a string"), """
                cmd cmd-ssh tls-cipher-12 tls-cipher-13 repo1-azure-account
                repo1-azure-container repo1-azure-endpoint repo1-azure-key repo1-cipher-pass repo1-gcs-bucket
                repo1-gcs-endpoint repo1-gcs-key repo1-gcs-user-project repo1-s3-bucket repo1-s3-endpoint repo1-s3-key
                repo1-s3-key-secret repo1-s3-kms-key-id repo1-s3-process-cmd repo1-s3-region repo1-s3-role
                repo1-s3-service repo1-s3-sse-customer-key repo1-s3-sts-host repo1-s3-token repo1-sftp-host
                repo1-sftp-host-fingerprint repo1-sftp-host-user repo1-sftp-known-host repo1-sftp-private-key-file
                repo1-sftp-private-key-passphrase repo1-sftp-public-key-file repo1-storage-ca-file repo1-storage-ca-path
                repo1-storage-host""");
        add(range(-7, 22), "compress-level");
        add(range(-5, 12), "compress-level-network");
        add(range(-20, 19), "priority");
        add(range(1, 999), "process-max");
        add(range(0, 1024), "repo1-storage-prefetch");
        add(range(1, 65_535), "repo1-sftp-host-port repo1-storage-port");
        add(range(1, 32), "tcp-keep-alive-count");
        add(range(1, 3600), "tcp-keep-alive-idle");
        add(range(1, 900), "tcp-keep-alive-interval");
        add(oneOf("preserve"), "archive-mode");
        add(oneOf("none", "bz2", "gz", "lz4", "zst"), "compress-type");
        add(oneOf("off", "error", "warn", "info", "detail", "debug", "trace"), "log-level-file");
        add(oneOf("azure", "cifs", "gcs", "posix", "s3", "sftp"), "repo1-type");
        add(oneOf("none", "aes-256-cbc"), "repo1-cipher-type");
        add(oneOf("host", "path"), "repo1-azure-uri-style repo1-s3-uri-style");
        add(oneOf("shared", "sas", "auto"), "repo1-azure-key-type");
        add(oneOf("auto", "service", "token", "web-id"), "repo1-gcs-key-type");
        add(oneOf("shared", "auto", "web-id", "pod-id", "process"), "repo1-s3-key-type");
        add(oneOf("strict", "accept-new", "fingerprint", "none"), "repo1-sftp-host-key-check-type");
        add(oneOf("md5", "sha1", "sha256"), "repo1-sftp-host-key-hash-type");
    }

    private BackupOptions() {
    }

    /** Reports a problem for each option with an unknown name or a wrong value. */
    static void check(Section backup, Map<String, String> options) {
        options.forEach((written, value) -> {
            String key = backup.full("options") + "." + written;
            String name = present(written);
            Form form = FORMS.get(name);
            if (name.equals("compress-level")) {
                form = LEVELS.getOrDefault(options.getOrDefault("compress-type", "zst"), form);
            }
            if (form == null) {
                backup.findings().problem(backup.origin("options") + ": " + key + ": pgBackRest 2.60 has no such option"
                        + NearestKey.of(name, FORMS.keySet()).map(near -> "; did you mean " + near + "?")
                                .orElse("; one of a later version can be set in each node's own file"));
            } else if (!form.accepts().test(value)) {
                backup.findings().bad(backup.origin("options"), key, value, form.meaning());
            }
        });
    }

    /** Returns the present name of an option, for a deprecated one. */
    private static String present(String name) {
        return name.replaceFirst("^repo-", "repo1-").replace("-verify-ssl", "-verify-tls")
                .replaceFirst("-(?:s3|azure)-(ca-file|ca-path|host|port|verify-tls)$", "-storage-$1");
    }

    private static void add(Form form, String names) {
        List.of(names.split("\\s+", -1)).forEach(name -> FORMS.put(name, form));
    }

    private static Form oneOf(String... values) {
        return new Form("one of " + String.join(", ", values), List.of(values)::contains);
    }

    private static Form matching(String pattern, String meaning) {
        return new Form(meaning, value -> value.matches(pattern));
    }

    private static Form range(int least, int most) {
        return new Form("a whole number from " + least + " to " + most, value -> value.matches("-?\\d{1,9}")
                && least <= Integer.parseInt(value) && Integer.parseInt(value) <= most);
    }
}
