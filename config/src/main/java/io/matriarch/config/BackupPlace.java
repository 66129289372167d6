package io.matriarch.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Where a repository is, without its server, which has many spellings.
 *
 * @param container the bucket, or the account and container; empty for a file system, also one behind SFTP
 */
record BackupPlace(String container, List<String> path, boolean isLocal) {

    static BackupPlace of(BackupSettings settings, BackupAccess access) {
        Map<String, String> options = new HashMap<>(settings.storage().options());
        options.putAll(settings.options());
        options.putAll(access.options());
        String type = options.getOrDefault("repo1-type", "posix");
        String container = switch (type) {
            case "s3", "gcs" -> options.getOrDefault("repo1-" + type + "-bucket", "");
            case "azure" -> options.get("repo1-azure-account") + "/" + options.get("repo1-azure-container");
            default -> "";
        };
        List<String> path = new ArrayList<>();
        for (String name : settings.storage().path().split("/", -1)) {
            if (name.equals("..") && !path.isEmpty()) {
                path.remove(path.size() - 1);
            } else if (!List.of("", ".", "..").contains(name)) {
                path.add(name);
            }
        }
        return new BackupPlace(container.toLowerCase(Locale.ROOT), path, !BackupStorage.KINDS.contains(type));
    }

    boolean mayBe(BackupPlace other) {
        return container.equals(other.container) && path.equals(other.path);
    }

    /** Blocks while the mount of either hangs. */
    boolean isSameDirectory(BackupPlace other) {
        try {
            return isLocal && other.isLocal && Files.isSameFile(directory(), other.directory());
        } catch (IOException | InvalidPathException e) {
            return false; // they are not one existing directory
        }
    }

    private Path directory() {
        return Path.of("/" + String.join("/", path));
    }
}
