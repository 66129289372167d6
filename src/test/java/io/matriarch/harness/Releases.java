package io.matriarch.harness;

import java.nio.file.Path;
import java.util.List;

/** The released versions. The resources in {@code released/} hold the class list and the stored files of each. */
public final class Releases {

    /** The commits, oldest first. */
    public static final List<String> COMMITS = List.of("1857a3f", "d3a07e19", "763e0d02");

    private Releases() {
    }

    /** Returns the directories that {@code released/WriteFormats.java} filled, one for each release but the first, which had none of these formats. */
    public static List<Path> formats() {
        return COMMITS.stream().skip(1).map(commit -> Path.of("src/test/resources/released", commit)).toList();
    }
}
