package io.matriarch.users;

import io.matriarch.tools.drill.PostgresPrograms;
import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One user: what he configures, his week, and what he finds wrong. */
final class Seed {

    private static final int DEEDS = Integer.getInteger("matriarch.users.deeds", 4);

    private final long number;
    private final Ground ground;
    private final Set<String> with = Set.of(System.getProperty("matriarch.users.with", "").split(","));
    /** Names of choices and deeds that this time are left out. */
    private final Set<String> without = Set.of(System.getProperty("matriarch.users.without", "").split(","));
    private final List<String> diary = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();
    /** The last deed. */
    private String after = "the start";
    private final long began = System.nanoTime();

    /** What all seeds of a run share. */
    record Ground(Path dir, PostgresPrograms programs, ServerAccount account, Reference reference) {
    }

    Seed(long number, Ground ground) {
        this.number = number;
        this.ground = ground;
    }

    /** What came of it. */
    record Outcome(List<Finding> findings, long seconds) {
    }

    /** @param keep where the files go when there are findings */
    Outcome play(Path keep) {
        Path dir = ground.dir().resolve("s" + number);
        ClusterPlan plan = draw(dir);
        try {
            try {
                prepare(dir, plan);
                live(plan);
            } catch (Complaint e) {
                add(new Finding(e.kind(), after, e.getMessage()));
            } finally {
                finish(dir, keep, plan);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Outcome(findings, seconds());
    }

    private void prepare(Path dir, ClusterPlan plan) throws IOException {
        Files.createDirectory(dir);
        ground.account().own(dir);
        for (MemberPlan member : plan.members) {
            Files.createDirectories(member.dir);
            ground.account().own(member.dir);
            Files.createDirectories(member.seenDir);
            ground.account().give(member.seenDir);
            Files.createSymbolicLink(member.dir.resolve("bin"), plan.binDir);
        }
        plan.preparations.forEach(Runnable::run);
    }

    private void live(ClusterPlan plan) {
        try (PlayedCluster cluster = new PlayedCluster(plan, ground.account())) {
            try {
                cluster.found();
                note("founded with " + plan.drawn);
                Chance week = Chance.of(number, "week");
                for (Deed deed : deeds(plan)) {
                    if (deed.possible().test(cluster)) {
                        after = deed.name();
                        if (!plan.firstDeeds.contains(deed)) {
                            cluster.beginWorkloads();
                        }
                        deed.what().accept(cluster, Chance.of(number, after + week.below(1000)));
                        cluster.awaitWhole();
                        cluster.awaitWrites();
                        note(after);
                        check(cluster, false);
                    }
                }
            } catch (Complaint e) {
                add(new Finding(e.kind(), after, e.getMessage()));
            } finally {
                cluster.complaints().forEach(earlier -> add(new Finding(earlier.kind(), after, earlier.getMessage())));
            }
            if (cluster.findPrimary().isPresent()) {
                check(cluster, true);
            }
        }
    }

    private ClusterPlan draw(Path dir) {
        Chance size = Chance.of(number, "size");
        ClusterPlan plan = OrdinaryPlan.of(number, dir, ground.programs().binDir(), size.percent(8) ? 1 : size.percent(10) ? 2 : 3);
        List<Choice> choices = Choices.all(ground.reference());
        choices.stream().filter(Choice::early).forEach(choice -> draw(plan, choice));
        OrdinaryPlan.write(plan);
        choices.stream().filter(choice -> !choice.early()).forEach(choice -> draw(plan, choice));
        plan.prefix.addAll(ground.account().prefix());
        plan.checks.addAll(Checks.ofEverybody(ground.reference()));
        plan.repository.ifPresent(repository -> BackupChoices.complete(plan, repository));
        return plan;
    }

    private void draw(ClusterPlan plan, Choice choice) {
        Chance chance = Chance.of(number, choice.name());
        boolean drawn = chance.percent(choice.percent());
        if ((drawn || with.contains(choice.name())) && !without.contains(choice.name())) {
            plan.drawn.add(choice.name());
            choice.apply().accept(plan, chance);
        }
    }

    private List<Deed> deeds(ClusterPlan plan) {
        List<Deed> all = new ArrayList<>(Deeds.ofEverybody());
        all.addAll(TroubleDeeds.ofEverybody());
        all.addAll(plan.deeds);
        int weights = all.stream().mapToInt(Deed::weight).sum();
        List<Deed> week = new ArrayList<>(plan.firstDeeds);
        for (int i = 0; i < DEEDS; i++) {
            int drawn = Chance.of(number, "deed " + i).below(weights);
            for (Deed deed : all) {
                drawn -= deed.weight();
                if (drawn < 0) {
                    week.add(deed);
                    break;
                }
            }
        }
        // drawn separately, so that these do not change the other events of a seed
        List<Deed> further = new ArrayList<>(DiskDeeds.all());
        further.add(Deeds.WITH_SILENT_MEMBER);
        Chance chance = Chance.of(number, "further deed");
        if (DEEDS > 0 && chance.percent(60)) {
            week.add(chance.pick(further));
        }
        all.addAll(further);
        all.stream().filter(deed -> with.contains(deed.name()) && !week.contains(deed)).forEach(week::add);
        week.addAll(plan.lastDeeds);
        week.removeIf(deed -> without.contains(deed.name()));
        return week;
    }

    private void check(PlayedCluster cluster, boolean atEnd) {
        cluster.complaints().forEach(complaint -> add(new Finding(complaint.kind(), after, complaint.getMessage())));
        for (Check check : cluster.plan().checks) {
            if (check.atEnd() == atEnd && !isFound(check.kind())) {
                try {
                    check.look().apply(cluster).ifPresent(wrong -> add(new Finding(check.kind(), after, wrong)));
                } catch (Complaint e) {
                    add(new Finding(e.kind(), after, e.getMessage()));
                }
            }
        }
    }

    /** The same is said once. */
    private void add(Finding finding) {
        if (!isFound(finding.kind())) {
            findings.add(finding);
            note("FINDING " + finding);
        }
    }

    private boolean isFound(String kind) {
        return findings.stream().anyMatch(finding -> finding.kind().equals(kind));
    }

    private void note(String what) {
        String line = "%5.1f s  %s".formatted((System.nanoTime() - began) / 1e9, what);
        diary.add(line);
        System.out.println("seed " + number + " " + line);
    }

    private long seconds() {
        return (System.nanoTime() - began) / 1_000_000_000;
    }

    private void finish(Path dir, Path keep, ClusterPlan plan) throws IOException {
        if (!findings.isEmpty()) {
            Path kept = Files.createDirectories(keep.resolve("seed-" + number));
            for (MemberPlan member : plan.members) {
                keep(member.configFile(), kept.resolve(member.index + 1 + "-matriarch.yml"));
                keep(member.log(), kept.resolve(member.index + 1 + "-agent.log"));
                keep(member.dir.resolve(member.data + "-postgres.log"), kept.resolve(member.index + 1 + "-postgres.log"));
            }
            Files.writeString(kept.resolve("diary.txt"), "drawn: " + plan.drawn + "\n" + String.join("\n", diary) + "\n");
        }
        plan.cleanups.forEach(Runnable::run);
        Processes.run(List.of("rm", "-rf", dir.toString()));
    }

    private static void keep(Path file, Path copy) throws IOException {
        Optional<Path> there = Optional.of(file).filter(Files::exists);
        if (there.isPresent()) {
            Files.write(copy, Files.readAllBytes(file));
        }
    }
}
