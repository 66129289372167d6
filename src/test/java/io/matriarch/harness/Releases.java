package io.matriarch.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The released versions. The resources in {@code released/} hold the class list and the stored files of each. */
public final class Releases {

    /** The commits, oldest first. */
    public static final List<String> COMMITS =
            List.of("1857a3f", "d3a07e19", "763e0d02", "e91052f3", "05137581", "00addc6a");

    private Releases() {
    }

    /** Returns the directories that {@code released/WriteFormats.java} filled, one for each release but the first, which had none of these formats. */
    public static List<Path> formats() {
        return COMMITS.stream().skip(1).map(Releases::file).toList();
    }

    /** Returns the releases for which {@code released/record-restore} ran. */
    public static List<String> withBackups() {
        return COMMITS.subList(COMMITS.indexOf("763e0d02"), COMMITS.size());
    }

    /** Returns the releases for which {@code released/record-upgrade} ran. */
    public static List<String> withUpgrades() {
        return COMMITS.subList(COMMITS.indexOf("e91052f3"), COMMITS.size());
    }

    /** Returns the releases for which {@code released/record-failover} and {@code record-migration} ran. */
    public static List<String> withKeptWal() {
        return COMMITS.subList(COMMITS.indexOf("05137581"), COMMITS.size());
    }

    /** Returns the releases for which {@code released/record-group} and {@code record-side-files} ran. */
    public static List<String> withIdentities() {
        return COMMITS.subList(COMMITS.indexOf("00addc6a"), COMMITS.size());
    }

    /** Returns a file or directory in {@code released/}. */
    public static Path file(String name) {
        return Path.of("src/test/resources/released", name);
    }

    /** Extracts an archive of {@code released/} into a directory. */
    public static void unpack(String archive, Path directory) throws IOException, InterruptedException {
        assertEquals(0, new ProcessBuilder("tar", "-C", directory.toString(), "-xJf", file(archive).toString()).inheritIO().start().waitFor());
    }

    /** Extracts an archive, and gives its files to the account of the servers. */
    public static void unpackForServers(String archive, Path directory) throws IOException, InterruptedException {
        unpack(archive, directory);
        ServerAccount account = ServerAccount.choose();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.toList()) {
                account.give(path);
            }
        }
    }
}
