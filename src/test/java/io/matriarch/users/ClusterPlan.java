package io.matriarch.users;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A cluster as its user plans it, and what he then expects to see. */
public final class ClusterPlan {

    final long seed;
    public final Path dir;
    public final Path binDir;
    public final List<MemberPlan> members = new ArrayList<>();
    String scope = "main";
    public Login superuser = new Login("postgres", "change-me-too");
    public Login replication = new Login("replicator", "change-me-as-well");
    Login rest = new Login("matriarch", "change-me");
    /** Whose certificates the REST API has; null without TLS. */
    public Path restAuthority;
    /** What stands before a command that is to run as the members' user. */
    public final List<String> prefix = new ArrayList<>();
    /** The directory of the managed backups. */
    Optional<Path> repository = Optional.empty();
    boolean synchronous;
    /** Where commits wait as long as no synchronous standby is there. */
    boolean strict;
    /** Parameters as they were typed, by name. */
    final Map<String, Typed> parameters = new LinkedHashMap<>();
    /** Permanent slots that have to be there whoever leads. */
    final Set<String> slots = new LinkedHashSet<>();
    /** What was drawn, for the report. */
    final Set<String> drawn = new LinkedHashSet<>();
    final List<Check> checks = new ArrayList<>();
    /** Deeds that only such a configuration has, on top of everybody's. */
    final List<Deed> deeds = new ArrayList<>();
    final List<Workload> workloads = new ArrayList<>();
    /** What has to be on the disk before the first start. */
    public final List<Runnable> preparations = new ArrayList<>();
    /** What is done once, when the cluster is up. */
    final List<Deed> firstDeeds = new ArrayList<>();
    /** The events that follow all others. */
    final List<Deed> lastDeeds = new ArrayList<>();
    /** The steps that undo the preparations, once all processes have exited. */
    final List<Runnable> cleanups = new ArrayList<>();

    ClusterPlan(long seed, Path dir, Path binDir) {
        this.seed = seed;
        this.dir = dir;
        this.binDir = binDir;
    }

    /** Puts a value into the files of all members. */
    public void setAll(Object value, String... path) {
        members.forEach(member -> member.set(value, path));
    }

    /** Puts a value into {@code bootstrap.dcs}, which all files have alike. */
    public void setShared(Object value, String... path) {
        List<String> whole = new ArrayList<>(List.of("bootstrap", "dcs"));
        whole.addAll(List.of(path));
        setAll(value, whole.toArray(String[]::new));
    }

    /** A parameter of PostgreSQL for all members, which the servers then have to have. */
    public void parameter(String name, Typed value) {
        setShared(value, "postgresql", "parameters", name);
        parameters.put(name, value);
    }
}
