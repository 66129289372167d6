package io.matriarch.agent;

import io.matriarch.config.ConfigDocument;
import io.matriarch.config.ConfigException;
import io.matriarch.config.EtcdAdapterConfig;
import io.matriarch.config.KeyFiles;
import io.matriarch.config.PeerTls;
import io.matriarch.config.RaftConfig;
import io.matriarch.config.RestApiConfig;
import io.matriarch.config.ServerTls;
import io.matriarch.doctor.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at who else may read secrets. A private key of the store that everybody on the host can read is no secret any more,
 * so the start is refused; a key of the REST API is warned of, since Patroni takes it, and so is the configuration with its
 * passwords. Reading by the group is fine: keys are often kept so.
 */
final class FileModes {

    private static final Logger LOG = LoggerFactory.getLogger(FileModes.class);

    private FileModes() {
    }

    /** @throws StartupException naming the key, its file and the command that closes it */
    static void requireSecret(Optional<RaftConfig> raft, EtcdAdapterConfig adapter) throws StartupException {
        requireSecret("raft.keyfile", raft.flatMap(RaftConfig::tls).map(PeerTls::own));
        requireSecret("etcd_adapter.keyfile", adapter.tls().map(ServerTls::own));
    }

    private static void requireSecret(String setting, Optional<KeyFiles> files) throws StartupException {
        if (files.isPresent() && isOpen(files.get().key())) {
            throw new StartupException(setting + ": every user on this host can read " + files.get().key()
                    + ". Create a new key, and protect it with: chmod 600 " + Words.shell(files.get().key()));
        }
    }

    /** Warns only. */
    static void look(Optional<Path> configuration, RestApiConfig rest) {
        configuration.filter(FileModes::exposesSecrets).ifPresent(file -> LOG.warn(
                "every user on this host can read {} and the passwords in it; protect it with: chmod 600 {}", file, file));
        rest.tls().map(tls -> tls.own().key()).filter(FileModes::isOpen).ifPresent(file -> LOG.warn(
                "restapi.keyfile: every user on this host can read {}; protect it with: chmod 600 {}", file, file));
    }

    /** Files with secrets that everybody on this host can read. */
    static List<String> readable(Optional<Path> configuration, RestApiConfig rest) {
        return Stream.concat(configuration.filter(FileModes::exposesSecrets).stream(),
                        rest.tls().map(tls -> tls.own().key()).stream())
                .filter(file -> isOpen(file) && isReached(file)).map(Path::toString).toList();
    }

    /** A configuration whose secrets are all in other files or in variables may be readable, but not writable. */
    private static boolean exposesSecrets(Path file) {
        if (!Files.isRegularFile(file) || !isOpen(file)) {
            return false;
        }
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_WRITE)
                    || ConfigDocument.of(Map.of(file.toString(), Files.readString(file))).holdsSecret();
        } catch (IOException | ConfigException unknown) {
            return true;
        }
    }

    /** Whether everybody gets through the directories above it. */
    private static boolean isReached(Path file) {
        for (Path above = file.toAbsolutePath().getParent(); above != null; above = above.getParent()) {
            try {
                if (!Files.getPosixFilePermissions(above).contains(PosixFilePermission.OTHERS_EXECUTE)) {
                    return false;
                }
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }

    private static boolean isOpen(Path file) {
        try {
            Set<PosixFilePermission> modes = Files.getPosixFilePermissions(file);
            return modes.contains(PosixFilePermission.OTHERS_READ) || modes.contains(PosixFilePermission.OTHERS_WRITE);
        } catch (IOException | UnsupportedOperationException e) {
            // whoever needs the file says that it is not there
            return false;
        }
    }
}
