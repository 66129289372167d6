package io.matriarch.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the files that keys such as {@code password_file} name, during one pass over a configuration. */
final class SecretFiles {

    static final String SUFFIX = "_file";
    private static final int MOST_KIB = 64;
    private static final String CREDENTIALS = "CREDENTIALS_DIRECTORY";
    private static final Pattern IN_CREDENTIALS =
            Pattern.compile("\\$(?:" + CREDENTIALS + "|\\{" + CREDENTIALS + "})/(.*)");
    private static final Pattern SECRET_KEY = Pattern.compile("(\\w*password|\\w*passphrase|secret|key)(_file)?");

    private final Findings findings;
    private final String credentials;
    private final Map<String, String> unread = new HashMap<>();
    private final Set<String> skipped = new HashSet<>();
    private boolean isNeeded = true;
    private boolean skipsCredentials;

    SecretFiles(Findings findings, Map<String, String> environment) {
        this.findings = findings;
        this.credentials = environment.getOrDefault(CREDENTIALS, "");
    }

    /** Returns the other key that gives the same secret. A later configuration file replaces both. */
    static Optional<String> rivalOf(String key) {
        Matcher name = SECRET_KEY.matcher(key);
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(name.group(2) == null ? key + SUFFIX : name.group(1));
    }

    /** Returns whether the key with this full name, such as {@code backup.s3.key_file}, names a secret's file. */
    static boolean namesFile(String key) {
        return key.matches(".*(password|passphrase|\\.s3\\.(key|secret)|\\.azure\\.key)_file"
                + "|postgresql\\.(pg_hba_secrets|environment)_file\\..*");
    }

    /** Runs a reader that can do without its secrets: one whose file cannot be used is absent, and no problem. */
    <T> T ifReadable(Supplier<T> reader) {
        boolean before = isNeeded;
        isNeeded = false;
        try {
            return reader.get();
        } finally {
            isNeeded = before;
        }
    }

    /** As {@link #ifReadable}, for the rest of the pass. */
    void needNone() {
        isNeeded = false;
    }

    /** Outside a unit, turns systemd credentials that are out of reach into warnings for the rest of the pass. */
    void skipCredentials() {
        skipsCredentials = credentials.isEmpty();
    }

    /** Returns the full names of the keys that {@link #skipCredentials} has affected. */
    Set<String> skipped() {
        return Set.copyOf(skipped);
    }

    /** Returns why {@link #ifReadable} did without the secret, given the full name of its file's key. */
    Optional<String> unread(String key) {
        return Optional.ofNullable(unread.get(key));
    }

    /** Returns the content of the file without one trailing newline, or reports why there is none. */
    Optional<Secret> read(String key, Setting.Scalar written, boolean isOneLine) {
        try {
            return Optional.of(new Secret(text(bytes(path(written.text())), isOneLine)));
        } catch (Unusable e) {
            if (skipsCredentials && isOutOfReach(written.text(), e)) {
                if (skipped.add(key)) {
                    findings.warn(written.origin(), key + ": " + written.text() + " is not checked, because systemd"
                            + " provides it only to the running unit; make sure that the unit has its LoadCredential=");
                }
                return Optional.empty();
            }
            // Anything else may be the secret itself, under the wrong key.
            boolean isPath = written.text().matches("(/|~/|\\.\\.?/|\\$\\{?" + CREDENTIALS + ").*");
            String line = written.origin() + ": " + key + ": " + (isPath ? written.text() : "the file") + " "
                    + e.getMessage();
            if (isNeeded) {
                findings.problem(line);
            } else {
                unread.put(key, line);
            }
            return Optional.empty();
        }
    }

    private static boolean isOutOfReach(String path, Unusable why) {
        boolean isHidden = why.getCause() instanceof NoSuchFileException
                || why.getCause() instanceof AccessDeniedException;
        return IN_CREDENTIALS.matcher(path).matches() || (path.startsWith("/run/credentials/") && isHidden);
    }

    private Path path(String text) throws Unusable {
        Matcher credential = IN_CREDENTIALS.matcher(text);
        if (credential.matches() && credentials.isEmpty()) {
            throw new Unusable("cannot be found, because " + CREDENTIALS + " is not set; systemd sets it only inside"
                    + " a unit with LoadCredential=. For use elsewhere, write the full path");
        }
        try {
            if (credential.matches()) {
                return Path.of(credentials, credential.group(1));
            }
            return Path.of(text.startsWith("~/") ? System.getProperty("user.home") + text.substring(1) : text);
        } catch (InvalidPathException e) {
            throw new Unusable("has no valid path; correct the key", e);
        }
    }

    private byte[] bytes(Path file) throws Unusable {
        try {
            // A pipe would block, and could not be read again at a reload.
            if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
                throw new Unusable("is not a regular file; name a file that contains only the secret");
            }
            try (InputStream in = Files.newInputStream(file)) {
                return in.readNBytes(MOST_KIB * 1024 + 1);
            }
        } catch (NoSuchFileException e) {
            boolean isCredential = !credentials.isEmpty() && file.startsWith(credentials);
            throw new Unusable("does not exist; " + (isCredential ? "add its LoadCredential= and restart the unit"
                    : "create it") + ", or correct the path", e);
        } catch (AccessDeniedException e) {
            throw new Unusable("is not readable for the user " + System.getProperty("user.name")
                    + "; change its owner or mode, or run as a user who may read it", e);
        } catch (IOException e) {
            throw new Unusable("cannot be read (" + String.valueOf(e.getMessage()).replace(file + ": ", "")
                    + "); check the path and its mount", e);
        }
    }

    private static String text(byte[] bytes, boolean isOneLine) throws Unusable {
        if (bytes.length > MOST_KIB * 1024) {
            throw new Unusable("is larger than " + MOST_KIB + " KiB; name a file that contains only the secret");
        }
        String text;
        try {
            text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new Unusable("is not UTF-8 text; convert it, or encode random bytes with base64", e);
        }
        text = text.replaceFirst("\\A\\uFEFF", "").replaceFirst("\\r?\\n\\z", "");
        if (text.isEmpty()) {
            throw new Unusable("is empty; write the secret into it, or remove the key");
        }
        if (text.indexOf(0) >= 0) {
            throw new Unusable("contains a NUL byte; save it as UTF-8 text");
        }
        if (isOneLine && (text.contains("\n") || text.contains("\r"))) {
            throw new Unusable("has more than one line; leave only the secret in it");
        }
        return text;
    }

    /** The message continues a sentence that begins with the file. */
    private static final class Unusable extends Exception {

        private static final long serialVersionUID = 1L;

        Unusable(String message) {
            super(message);
        }

        Unusable(String message, Exception cause) {
            super(message, cause);
        }
    }
}
