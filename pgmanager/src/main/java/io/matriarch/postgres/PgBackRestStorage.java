package io.matriarch.postgres;

import io.matriarch.config.BackupAccess;
import io.matriarch.config.BackupSettings;
import java.util.Map;
import java.util.TreeMap;

/** The options of pgBackRest that say where the repository is, and how to log in to it. Pure. */
final class PgBackRestStorage {

    private PgBackRestStorage() {
    }

    static Map<String, String> options(BackupSettings settings, BackupAccess access) {
        Map<String, String> options = new TreeMap<>(Map.of("repo1-path", settings.path()));
        settings.s3().ifPresent(s3 -> {
            String[] address = s3.endpoint().split(":", 2);
            options.putAll(Map.of("repo1-type", "s3", "repo1-s3-endpoint", address[0],
                    "repo1-storage-port", address.length > 1 ? address[1] : "443",
                    "repo1-s3-bucket", s3.bucket(), "repo1-s3-region", s3.region(),
                    "repo1-s3-uri-style", address[0].endsWith(".amazonaws.com") ? "host" : "path"));
            access.s3Key().ifPresent(key -> options.put("repo1-s3-key", key.reveal()));
            access.s3Secret().ifPresent(secret -> options.put("repo1-s3-key-secret", secret.reveal()));
        });
        return options;
    }
}
