package io.matriarch.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The section {@code backup} of the dynamic configuration.
 *
 * @param path        the directory, or the prefix in the bucket
 * @param incremental empty if it is {@code off}
 * @param keepDays    how far back a restore can go
 * @param keepIsSet   false if {@code keepDays} is the default
 * @param test        the time between restore tests; empty if it is {@code off}
 * @param options     further options of pgBackRest
 */
@Internal
public record BackupSettings(String path, Optional<S3> s3, BackupSchedule full, Optional<BackupSchedule> incremental, long keepDays,
                             boolean keepIsSet, Optional<Duration> test, Map<String, String> options) {

    public static final String KEY = "backup";
    private static final String OPTIONS = "a mapping of pgBackRest's option names to values of one line";
    private static final long DAY = Duration.ofDays(1).toSeconds();
    private static final Map<String, Optional<Duration>> TESTS = new TreeMap<>(Map.of("daily", Optional.of(Duration.ofDays(1)),
            "weekly", Optional.of(Duration.ofDays(7)), "monthly", Optional.of(Duration.ofDays(30)), "off", Optional.empty()));
    private static final Pattern SECRET = Pattern.compile("repo\\d*-(cipher-pass|s3-key|s3-key-secret|s3-token|s3-sse-customer-key|azure-key|sftp-private-key-passphrase)");
    private static final Pattern RESERVED = Pattern.compile("pg\\d*-.*|repo([2-9]|\\d\\d+)-.*|repo1?-(path|host.*|retention-.*)|stanza|config.*|(lock|spool)-path"
            + "|log-level-(console|stderr)|archive-(push-)?queue-max|archive-check|backup-standby|recovery-option|(tablespace|link)-.*|db-(in|ex)clude");

    /** A bucket. The endpoint is a host name with an optional port. */
    public record S3(String endpoint, String bucket, String region) {
    }

    /** Returns the settings; empty if the section is absent or has a fault, which {@link DynamicCheck} reports. */
    public static Optional<BackupSettings> of(Map<String, Object> dynamic) {
        return dynamic.get(KEY) == null ? Optional.empty() : read(DynamicCheck.section(Map.of(KEY, dynamic.get(KEY))));
    }

    /** Returns the repository as a path or an {@code s3://} URL. */
    public String location() {
        return s3.map(bucket -> "s3://" + bucket.endpoint + "/" + bucket.bucket).orElse("") + path;
    }

    static Optional<BackupSettings> read(Section dynamic) {
        int faults = dynamic.findings().problems().size();
        Section backup = dynamic.child(KEY);
        if (!backup.isPresent()) {
            return Optional.empty();
        }
        Section repository = backup.child("repository");
        Section bucket = repository.child("s3");
        Optional<S3> s3 = !bucket.isPresent() ? Optional.empty() : Optional.of(new S3(
                line(bucket, "endpoint", "[\\w.-]+(:\\d{1,5})?", "a host name with an optional port, without https://"),
                line(bucket, "bucket", "[\\w.-]+", "the name of a bucket"), line(bucket, "region", "[\\w.-]+", "a region, such as us-east-1")));
        if (s3.isPresent()) {
            repository.bad("path", "absent if s3 is set; the prefix in the bucket is s3.path");
        }
        String path = s3.isEmpty() ? line(repository, "path", "/\\P{Cntrl}*", "an absolute path that all nodes share, or s3 instead")
                : bucket.has("path") ? line(bucket, "path", "\\P{Cntrl}+", "a prefix in the bucket") : "/";
        Optional<BackupSchedule> full = schedule(backup, "full", "sun 02:00");
        Optional<BackupSchedule> incremental = backup.text("incremental").filter(List.of("off", "false")::contains).isPresent() ? Optional.empty()
                : schedule(backup, "incremental", "daily 02:00");
        OptionalLong keep = UnitText.parse(backup.text("keep", "14d"), "s");
        if (keep.isEmpty() || keep.getAsLong() < DAY || keep.getAsLong() % DAY != 0 || keep.getAsLong() > 36_500 * DAY) {
            backup.bad("keep", "a whole number of days, such as 14d");
        }
        Optional<Duration> test = backup.choice("test", TESTS, "weekly");
        Map<String, String> options = options(backup, false);
        backup.block().ifPresent(block -> refuseSecrets(block, dynamic.full(KEY), dynamic.findings()));
        return dynamic.findings().problems().size() > faults ? Optional.empty() : Optional.of(new BackupSettings(
                ("/" + path).replaceAll("/+", "/").replaceFirst("(?<=.)/$", ""), s3, full.orElseThrow(), incremental, keep.getAsLong() / DAY,
                backup.text("keep").isPresent(), test, options));
    }

    /** Refuses secrets in {@code bootstrap.dcs}. Other faults there are only warnings, and the section is copied to the store. */
    static void refuseSecrets(Section bootstrap) {
        if (bootstrap.block().map(block -> block.entries().get("dcs")).orElse(null) instanceof Setting.Block dcs) {
            refuseSecrets(dcs.entries().get(KEY), bootstrap.full("dcs") + "." + KEY, bootstrap.findings());
        }
    }

    private static void refuseSecrets(Setting setting, String path, Findings findings) {
        if (!(setting instanceof Setting.Block block)) {
            return;
        }
        block.entries().forEach((name, value) -> {
            boolean secret = path.endsWith(".options") ? SECRET.matcher(name).matches()
                    : Redaction.isSecretKey(name) || name.equals("key") || (name.equals("s3") && !path.endsWith(".repository"));
            if (secret) {
                findings.bad(value.origin(), path + "." + name, Redaction.MASK, "absent here: secrets belong in the section backup of each node's own file");
            } else if (name.equals("options") && !isOptions(value)) {
                findings.bad(value.origin(), path + "." + name, Redaction.MASK, OPTIONS);
            } else {
                refuseSecrets(value, path + "." + name, findings);
            }
        });
    }

    /** Checks the form of {@code options}. In any other form, a secret would not be recognized by its name. */
    private static boolean isOptions(Setting setting) {
        return setting instanceof Setting.Block block
                ? block.entries().entrySet().stream().allMatch(entry -> entry.getKey().matches("[a-z][a-z0-9-]*") && entry.getValue() instanceof Setting.Scalar)
                : setting instanceof Setting.Scalar scalar && scalar.value() == null;
    }

    /** Reads {@code options}. In the dynamic configuration, {@code refuseSecrets} reports secrets and a wrong form. */
    static Map<String, String> options(Section backup, boolean local) {
        Map<String, String> options = new TreeMap<>();
        if (backup.findTyped("options").filter(setting -> !isOptions(setting)).isPresent()) {
            if (local) {
                backup.findings().bad(backup.origin("options"), backup.full("options"), Redaction.MASK, OPTIONS);
            }
            return options;
        }
        backup.quietly().textMap("options").forEach((name, value) -> {
            String full = backup.full("options") + "." + name;
            if (RESERVED.matcher(name).matches()) {
                backup.findings().bad(backup.origin("options"), full, Redaction.MASK, "absent: the agent sets this option, or it would make backups unsafe");
            } else if (!value.matches("\\P{Cntrl}+")) {
                backup.findings().bad(backup.origin("options"), backup.full("options"), Redaction.MASK, OPTIONS);
            }
            options.put(name, value.equals("on") && !name.startsWith("log-level") ? "y" : value.equals("off") && !name.startsWith("log-level") ? "n" : value);
        });
        return options;
    }

    private static String line(Section section, String key, String form, String meaning) {
        String text = section.requiredText(key, meaning);
        if (!text.isBlank() && !text.matches(form)) {
            section.bad(key, meaning);
        }
        return text;
    }

    private static Optional<BackupSchedule> schedule(Section backup, String key, String otherwise) {
        Optional<BackupSchedule> schedule = BackupSchedule.parse(backup.text(key, otherwise));
        if (schedule.isEmpty()) {
            backup.bad(key, BackupSchedule.FORMS);
        }
        return schedule;
    }
}
