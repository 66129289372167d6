package io.matriarch.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The section {@code backup.repository}: a directory, or a place on a storage server. It has no secrets.
 *
 * @param server  what precedes the path in a URL; empty for a directory
 * @param options the options of pgBackRest that name the server and the kind of credentials
 */
@Internal
public record BackupStorage(String server, String path, Map<String, String> options) {

    static final List<String> KINDS = List.of("s3", "azure", "gcs", "sftp");
    private static final String NAME = "[\\w.-]+";
    private static final String CREDENTIALS = "credentials";

    /** The result must not be used if a problem was reported. */
    static BackupStorage read(Section repository) {
        List<String> kinds = KINDS.stream().filter(kind -> repository.child(kind).isPresent()).toList();
        if (kinds.isEmpty()) {
            return new BackupStorage("", normal(line(repository, "path", "/\\P{Cntrl}*",
                    "an absolute path that all nodes share, or one of s3, azure, gcs and sftp instead")), Map.of());
        }
        String kind = kinds.get(0);
        repository.bad("path", "absent if " + kind + " is set; the path there is " + kind + ".path");
        kinds.stream().skip(1).forEach(other -> repository.findings().bad(repository.origin(other),
                repository.full(other), Redaction.MASK, "absent if " + kind + " is set"));
        Section section = repository.child(kind);
        Map<String, String> options = new TreeMap<>(Map.of("repo1-type", kind));
        String server = switch (kind) {
            case "s3" -> s3(section, options);
            case "azure" -> azure(section, options);
            case "gcs" -> gcs(section, options);
            default -> sftp(section, options);
        };
        String path = "/";
        if (kind.equals("sftp")) {
            path = line(section, "path", "/\\P{Cntrl}*", "an absolute path on the server");
        } else if (section.has("path")) {
            path = line(section, "path", "\\P{Cntrl}+", "a prefix for the names of the objects");
        }
        return new BackupStorage(kind + "://" + server, normal(path), options);
    }

    private static String s3(Section s3, Map<String, String> options) {
        String endpoint = address(s3, "endpoint", "repo1-s3-endpoint", "repo1-storage-port", options);
        String bucket = line(s3, "bucket", NAME, "the name of a bucket");
        // a certificate's wildcard does not cover a bucket with dots
        boolean inHostName = options.get("repo1-s3-endpoint").endsWith(".amazonaws.com") && !bucket.contains(".");
        options.putAll(Map.of("repo1-s3-bucket", bucket, "repo1-s3-uri-style", inHostName ? "host" : "path",
                "repo1-s3-region", line(s3, "region", NAME, "a region, such as us-east-1")));
        if (s3.has(CREDENTIALS)) {
            options.put("repo1-s3-key-type",
                    credentials(s3, Map.of("key", "shared", "role", "auto", "web-identity", "web-id")));
        }
        return endpoint + "/" + bucket;
    }

    private static String azure(Section azure, Map<String, String> options) {
        String account = line(azure, "account", NAME, "the name of a storage account");
        String container = line(azure, "container", NAME, "the name of a container");
        options.putAll(Map.of("repo1-azure-account", account, "repo1-azure-container", container,
                "repo1-azure-key-type", credentials(azure, Map.of("key", "shared", "sas", "sas", "role", "auto"))));
        if (!azure.has("endpoint")) {
            return account + "/" + container;
        }
        String endpoint = address(azure, "endpoint", "repo1-azure-endpoint", "repo1-storage-port", options);
        options.put("repo1-azure-uri-style", endpoint.startsWith("blob.") ? "host" : "path");
        return endpoint + "/" + account + "/" + container;
    }

    private static String gcs(Section gcs, Map<String, String> options) {
        String bucket = line(gcs, "bucket", NAME, "the name of a bucket");
        options.putAll(Map.of("repo1-gcs-bucket", bucket, "repo1-gcs-key-type",
                credentials(gcs, Map.of("key", "service", "role", "auto", "web-identity", "web-id"))));
        return bucket;
    }

    private static String sftp(Section sftp, Map<String, String> options) {
        String user = line(sftp, "user", "[\\w.@-]+", "the name of a user");
        options.putAll(Map.of("repo1-sftp-host-user", user, "repo1-sftp-host-key-hash-type", "sha256",
                "repo1-sftp-host-key-check-type", "strict"));
        return user + "@" + address(sftp, "host", "repo1-sftp-host", "repo1-sftp-host-port", options);
    }

    private static String credentials(Section section, Map<String, String> keyTypes) {
        return section.choice(CREDENTIALS, new TreeMap<>(keyTypes), "key");
    }

    private static String address(Section section, String key, String host, String port, Map<String, String> options) {
        String address = line(section, key, NAME + "(:\\d{1,5})?", "a host name with an optional port, not a URL");
        String[] parts = address.split(":", 2);
        options.put(host, parts[0]);
        if (parts.length > 1) {
            options.put(port, parts[1]);
        }
        return address;
    }

    private static String line(Section section, String key, String form, String meaning) {
        String text = section.requiredText(key, meaning);
        if (!text.isBlank() && !text.matches(form)) {
            section.bad(key, meaning);
        }
        return text;
    }

    private static String normal(String path) {
        return ("/" + path).replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
    }
}
