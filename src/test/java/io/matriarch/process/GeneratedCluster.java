package io.matriarch.process;

import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.YamlSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster with random traits, and the upgrade that it is to get. Members are numbered from 1, and node1 is the
 * primary. Pure.
 *
 * @param replicas the first has no tags and is at the remote site, so a failover is always possible. The last has the
 *                 tags, and cascades from the one before it
 * @param differing the replica of {@link Trait#OTHER_CHECKSUMS}
 * @param wayBack  the replica of {@link Trait#NAMED_WAY_BACK}
 */
record GeneratedCluster(String name, int from, int to, Replication mode, Set<Trait> traits, List<Integer> replicas,
                        int differing, int wayBack) {

    /** Each has its chance in percent. Append new ones, so that the seeds keep their other traits. */
    enum Trait {
        WORKER(40), SUBSCRIPTION(35), BACKUPS(20), TABLESPACE(30), PERMANENT_SLOTS(25),
        NO_CHECKSUMS(30), SMALL_SEGMENTS(50), LATIN1(20), ICU(20), GROUP_ACCESS(20), OTHER_CHECKSUMS(25),
        NOFAILOVER(25), NOSYNC(25), REPLICATEFROM(35), DELAY(20), CLONEFROM(20),
        STRICT(40), SITES(15), REMOTE_ONLY(30), NAMED_WAY_BACK(25), NO_WAY_BACK(15),
        CLOSED_DATABASE(4), PREPARED_TRANSACTION(4);

        private final int percent;

        Trait(int percent) {
            this.percent = percent;
        }
    }

    private static final Set<Trait> RESTRICTING_TAGS =
            EnumSet.of(Trait.NOFAILOVER, Trait.NOSYNC, Trait.REPLICATEFROM, Trait.DELAY);
    private static final List<List<Integer>> VERSIONS = List.of(List.of(15, 18), List.of(15, 18), List.of(17, 18),
            List.of(17, 18), List.of(15, 19), List.of(17, 19), List.of(18, 19), List.of(18, 19));

    /** Reads a seed, a range such as {@code 1-30}, or traits such as {@code WORKER+STRICT}. */
    static Stream<GeneratedCluster> select(String selection) {
        if (selection.matches("\\d+(-\\d+)?")) {
            List<Integer> ends = Stream.of(selection.split("-")).map(Integer::valueOf).toList();
            return IntStream.rangeClosed(ends.get(0), ends.get(ends.size() - 1)).mapToObj(GeneratedCluster::of);
        }
        Set<Trait> traits = EnumSet.copyOf(Stream.of(selection.split("\\+")).map(Trait::valueOf).toList());
        List<Integer> replicas = Collections.disjoint(traits, RESTRICTING_TAGS) ? List.of(2) : List.of(2, 3);
        int from = traits.contains(Trait.ICU) ? 17 : 15;
        return Stream.of(new GeneratedCluster(selection, from, 18, Replication.QUORUM, traits, replicas, 2, 2));
    }

    private static GeneratedCluster of(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> versions = draw(random, VERSIONS);
        Replication mode = draw(random,
                List.of(Replication.ASYNC, Replication.SYNC, Replication.QUORUM, Replication.QUORUM));
        int size = draw(random, List.of(2, 2, 3, 3, 3, 4));
        List<Integer> replicas = new ArrayList<>(IntStream.rangeClosed(2, size).boxed().toList());
        Collections.rotate(replicas, random.nextInt(replicas.size()));
        int differing = draw(random, replicas);
        int wayBack = draw(random, replicas);
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        for (Trait trait : Trait.values()) {
            if (random.nextInt(100) < trait.percent) {
                traits.add(trait);
            }
        }
        if (versions.get(0) == 15) {
            traits.remove(Trait.ICU); // the build of conda-forge has none
        }
        if (size == 2) {
            traits.removeAll(RESTRICTING_TAGS);
        }
        if (mode == Replication.ASYNC) {
            traits.removeAll(EnumSet.of(Trait.STRICT, Trait.REMOTE_ONLY));
        }
        if (traits.contains(Trait.NAMED_WAY_BACK)) {
            traits.remove(Trait.NO_WAY_BACK);
        }
        return new GeneratedCluster("seed " + seed, versions.get(0), versions.get(1), mode, traits, replicas,
                differing, wayBack);
    }

    private static <T> T draw(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    int size() {
        return replicas.size() + 1;
    }

    private int tagged() {
        return replicas.get(replicas.size() - 1);
    }

    private boolean isRemote(int member) {
        return member == replicas.get(0);
    }

    private boolean isRestricted(int member) {
        return member == tagged() && !Collections.disjoint(traits, RESTRICTING_TAGS);
    }

    boolean mayLead(int member) {
        return member != tagged() || !(has(Trait.NOFAILOVER) || has(Trait.DELAY));
    }

    /** Before 17, pg_upgrade loses the position of a subscription. */
    boolean stopsPublisher() {
        return has(Trait.SUBSCRIPTION) && from < 17;
    }

    boolean mustBeRefused() {
        return has(Trait.CLOSED_DATABASE) || has(Trait.PREPARED_TRANSACTION);
    }

    /** Returns the words of each refusal that the traits justify. */
    List<String> refusals() {
        List<String> words = new ArrayList<>();
        if (has(Trait.CLOSED_DATABASE)) {
            words.add("closed_database");
        }
        if (has(Trait.PREPARED_TRANSACTION)) {
            words.add("left_prepared");
        }
        if (has(Trait.STRICT) && replicas.stream().noneMatch(this::canFollow)) {
            words.add("synchronous_mode_strict");
        }
        boolean wayBackCascades = has(Trait.REPLICATEFROM) && wayBack == tagged();
        if (has(Trait.NAMED_WAY_BACK) && wayBackCascades) {
            words.add("node" + wayBack + " cannot be the way back");
        }
        return words;
    }

    /** Checks whether nothing keeps a replica from linking its tables and being the synchronous standby. */
    boolean canFollow(int member) {
        boolean differs = has(Trait.OTHER_CHECKSUMS) && member == differing;
        boolean isWayBack = has(Trait.NAMED_WAY_BACK) && member == wayBack;
        boolean isAtWrongSite = has(Trait.REMOTE_ONLY) && !isRemote(member);
        return !differs && !isWayBack && !isAtWrongSite && !isRestricted(member);
    }

    /** Returns the options of {@code matriarch upgrade}. */
    List<String> options() {
        List<String> options = new ArrayList<>(List.of("--to=" + to, "--force"));
        add(options, Trait.NAMED_WAY_BACK, "--way-back=node" + wayBack);
        add(options, Trait.NO_WAY_BACK, "--no-way-back");
        if (stopsPublisher()) {
            options.add("--publisher-stopped=" + BusyPublisher.SUBSCRIPTION);
        }
        return options;
    }

    /** Applies the traits to the configuration that {@code LocalCluster} has written for a member. */
    void configure(int member, YamlSettings settings, String libraries, Path repository) {
        settings.remove("bootstrap");
        if (member == 1) {
            settings.addAll(YamlSettings.parse(bootstrap(libraries, repository)));
        }
        if (has(Trait.SITES) || has(Trait.REMOTE_ONLY)) {
            settings.add("site", isRemote(member) ? "west" : "east");
        }
        if (member != tagged()) {
            return;
        }
        if (has(Trait.DELAY)) {
            settings.add("postgresql.recovery_conf", Map.of("recovery_min_apply_delay", "1s"));
        }
        settings.add("tags", Map.of("nofailover", !mayLead(member), "nosync", has(Trait.NOSYNC) || has(Trait.DELAY),
                "clonefrom", has(Trait.CLONEFROM)));
        if (has(Trait.REPLICATEFROM)) {
            settings.add("tags.replicatefrom", "node" + replicas.get(replicas.size() - 2));
        }
    }

    private String bootstrap(String libraries, Path repository) {
        List<String> parameters = new ArrayList<>(List.of("shared_preload_libraries: '" + libraries + "'"));
        add(parameters, Trait.PREPARED_TRANSACTION, "max_prepared_transactions: 2");
        String synchronous = switch (mode) {
            case ASYNC, ANY -> "false";
            case SYNC -> "true";
            case QUORUM -> "quorum";
        };
        List<String> dcs = new ArrayList<>(List.of("loop_wait: 2", "synchronous_mode: " + synchronous,
                "postgresql: {use_pg_rewind: true, parameters: {" + String.join(", ", parameters) + "}}"));
        add(dcs, Trait.STRICT, "synchronous_mode_strict: true");
        add(dcs, Trait.BACKUPS, "backup: {repository: {path: " + repository + "}, test: 'off'}");
        add(dcs, Trait.PERMANENT_SLOTS, "slots: {node2: {type: physical}, node3: {type: physical}}");
        if (has(Trait.REMOTE_ONLY) || has(Trait.SITES)) {
            dcs.add("synchronous_cross_site: " + (has(Trait.REMOTE_ONLY) ? "remote_only" : "prefer_remote"));
        }
        return "bootstrap:\n  dcs: {" + String.join(", ", dcs) + "}\n  initdb: " + initdb() + "\n";
    }

    private List<String> initdb() {
        List<String> options = new ArrayList<>(List.of("no-sync", "locale: C",
                "encoding: " + (has(Trait.LATIN1) ? "LATIN1" : "UTF8")));
        if (!has(Trait.NO_CHECKSUMS)) {
            options.add("data-checksums");
        } else if (from >= 18) {
            options.add("no-data-checksums");
        }
        add(options, Trait.SMALL_SEGMENTS, "wal-segsize: 2");
        add(options, Trait.ICU, "locale-provider: icu, icu-locale: de");
        add(options, Trait.GROUP_ACCESS, "allow-group-access");
        return options;
    }

    private void add(List<String> list, Trait trait, String element) {
        if (has(trait)) {
            list.add(element);
        }
    }

    @Override
    public String toString() {
        return name + ": " + from + " to " + to + ", " + mode + ", replicas " + replicas + ", " + traits
                + (has(Trait.OTHER_CHECKSUMS) ? ", node" + differing + " differs" : "")
                + (has(Trait.NAMED_WAY_BACK) ? ", way back node" + wayBack : "");
    }
}
