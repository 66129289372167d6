package io.matriarch.harness;

import java.util.List;

/** The released versions. The resources in {@code released/} hold the class list and the stored files of each. */
public final class Releases {

    /** The commits, oldest first. */
    public static final List<String> COMMITS = List.of("1857a3f", "d3a07e19");

    private Releases() {
    }
}
