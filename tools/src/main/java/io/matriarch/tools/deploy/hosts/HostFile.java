package io.matriarch.tools.deploy.hosts;

import io.matriarch.config.Internal;
import io.matriarch.tools.setup.ShellWord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A file of a machine, with the shell scripts that read and create it. Its content may be secret. Pure.
 *
 * @param owner the names of its user and group, with a colon between them
 */
@Internal
public record HostFile(Path path, String mode, String owner, String base64) {

    public static HostFile of(Path path, String mode, String owner, String text) {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        return new HostFile(path, mode, owner, Base64.getEncoder().encodeToString(content));
    }

    /**
     * Returns a script that replaces files from their {@link #base64}, one per line of its standard input. It renames
     * none before it has received all, since a key must match its certificate. The old files get a {@code ~}.
     */
    public static String replacing(List<HostFile> files) {
        StringBuilder staging = new StringBuilder();
        StringBuilder renaming = new StringBuilder();
        for (HostFile file : files) {
            HostFile staged = new HostFile(Path.of(file.path + ".new"), file.mode, file.owner, file.base64);
            staging.append("read -r line\nprintf %s \"$line\" | (\n").append(staged.creating()).append(")\n");
            renaming.append("""
                    f=%s
                    if test -e "$f"; then ln -fT "$f" "$f~"; fi
                    mv -T "$f.new" "$f"
                    """.formatted(ShellWord.of(file.path.toString())));
        }
        return staging.append(renaming).toString();
    }

    /** Returns a script that prints the regular files that match. In a pattern, only {@code *} is special. */
    public static String reading(Collection<String> patterns) {
        String words = patterns.stream().map(pattern -> ShellWord.of(pattern).replace("*", "'*'"))
                .collect(Collectors.joining(" "));
        return """
                for f in %s; do
                  test -f "$f" || continue
                  content=$(base64 -w0 "$f")
                  printf 'file %%s %%s %%s\\n' "$(stat -Lc '%%a %%U:%%G' "$f")" "$content" "$f"
                done
                """.formatted(words);
    }

    /** Parses the output of {@link #reading}, and ignores other lines. */
    public static List<HostFile> parse(String output) {
        return output.lines().filter(line -> line.startsWith("file ")).map(line -> line.split(" ", 5))
                .map(fields -> new HostFile(Path.of(fields[4]), fields[1], fields[2], fields[3])).distinct().toList();
    }

    /** Returns a script that creates the file from {@link #base64} on its standard input, unless that ends early. */
    public String creating() {
        return """
                f=%s
                umask 022
                mkdir -p "${f%%/*}"
                new=$(mktemp "$f.XXXXXX")
                trap 'rm -f "$new"' EXIT
                base64 -d >"$new"
                test "$(wc -c <"$new")" -eq %d
                chmod %s "$new"
                chown -h %s "$new"
                sync "$new"
                mv -T "$new" "$f"
                """.formatted(ShellWord.of(path.toString()), Base64.getDecoder().decode(base64).length,
                ShellWord.of(mode), ShellWord.of(owner));
    }

    /** Returns the lasting copy of an operator's file. The one with {@code ~} is lost at the next replacement. */
    public HostFile preserved() {
        return new HostFile(Path.of(path + ".before-matriarch"), mode, owner, base64);
    }

    public String text() {
        return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    }

    /** Omits the content. */
    @Override
    public String toString() {
        return path.toString();
    }
}
