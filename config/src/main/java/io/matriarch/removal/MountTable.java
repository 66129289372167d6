package io.matriarch.removal;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The mount points that this process saw at one moment. Device numbers cannot replace them: they change between boots,
 * and a bind mount has that of its source.
 *
 * @param text one mount point in each line, escaped as by the kernel. A point appears once for each mount on it
 */
@Internal
public record MountTable(String text) {
    private static final Path KERNEL = Path.of("/proc/self/mountinfo");
    private static final int POINT = 4;
    private static final Pattern ESCAPED = Pattern.compile("\\\\([0-7]{3})");

    /** Returns the present table. It is empty on systems other than Linux, where only commands run. */
    public static MountTable read() throws IOException {
        StringBuilder points = new StringBuilder();
        if (System.getProperty("os.name").equals("Linux")) {
            mountinfo().lines().map(line -> line.split(" ", -1))
                    .filter(fields -> fields.length > POINT)
                    .forEach(fields -> points.append(fields[POINT]).append('\n'));
        }
        return new MountTable(points.toString());
    }

    /** Returns the table of the Linux kernel, with all its fields. */
    public static String mountinfo() throws IOException {
        return new String(Files.readAllBytes(KERNEL), StandardCharsets.UTF_8);
    }

    /** Returns all mount points. They are strings, since the locale may be unable to make a path of one. */
    public List<String> points() {
        return text.lines().map(MountTable::unescape).toList();
    }

    /** Resolves the octal escapes of the kernel. */
    public static String unescape(String path) {
        return ESCAPED.matcher(path).replaceAll(
                octal -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(octal.group(1), 8))));
    }

    /** Checks a path without symbolic links. */
    public boolean isMountPoint(Path real) {
        return points().contains(real.toString());
    }

    /** Checks whether a path without symbolic links still leads through the same mounts. */
    public boolean stillHoldsFor(Path real) throws IOException {
        return above(real).equals(read().above(real));
    }

    private List<String> above(Path real) {
        return points().stream().filter(point -> contains(point, real.toString())).sorted().toList();
    }

    List<String> within(Path real) {
        return points().stream().filter(point -> contains(real.toString(), point)).toList();
    }

    private static boolean contains(String directory, String path) {
        return directory.equals("/") || (path + "/").startsWith(directory + "/");
    }
}
