package io.matriarch.config;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * How the agent finds PostgreSQL's own programs and what it tells them.
 *
 * @param binDir              where they are; empty means the search path and the usual places
 * @param binNames            other names for them, by their usual name
 * @param database            the database the agent connects to
 * @param basebackupOptions   options of pg_basebackup, each ready for the command line (for example {@code --checkpoint=fast})
 * @param rewindOptions       options of pg_rewind, each ready for the command line
 * @param pgCtlTimeoutSeconds how long a start, stop or promotion may take
 * @param given               the keys of this record that are written; the others have their default
 */
public record ToolSettings(Optional<Path> binDir, Map<String, String> binNames, String database, List<String> basebackupOptions,
                           List<String> rewindOptions, int pgCtlTimeoutSeconds, boolean usePgRewind, Set<String> given) {

    public static final ToolSettings STANDARD =
        new ToolSettings(Optional.empty(), Map.of(), "postgres", List.of(), List.of(), 60, false, Set.of());
    private static final List<String> KEYS =
        List.of("bin_dir", "bin_name", "database", "basebackup", "rewind", "pg_ctl_timeout", "use_pg_rewind");
    private static final List<String> PROGRAMS = List.of("pg_ctl", "initdb", "pg_controldata", "pg_basebackup", "postgres",
        "pg_isready", "pg_rewind");

    public ToolSettings {
        binNames = Map.copyOf(binNames);
        basebackupOptions = List.copyOf(basebackupOptions);
        rewindOptions = List.copyOf(rewindOptions);
        given = Set.copyOf(given);
    }

    /**
     * Reads the keys of either configuration; what cannot be used is reported.
     *
     * @param rewinds whether pg_rewind is to be used when no key says so
     */
    static ToolSettings read(Section section, boolean rewinds) {
        Set<String> given = KEYS.stream().filter(section::has).collect(Collectors.toCollection(TreeSet::new));
        Section names = section.child("bin_name", "POSTGRESQL_BIN_");
        Map<String, String> programs = new LinkedHashMap<>();
        PROGRAMS.forEach(program -> names.text(program).ifPresent(name -> programs.put(program, name)));
        if (!programs.isEmpty()) {
            given.add("bin_name"); // also from the environment
        }
        if (rewinds) {
            given.add("use_pg_rewind");
        }
        long written = given.contains("pg_ctl_timeout")
            ? section.number("pg_ctl_timeout", STANDARD.pgCtlTimeoutSeconds, 0, Long.MAX_VALUE)
            : STANDARD.pgCtlTimeoutSeconds;
        int timeout = (int) Math.min(written, Integer.MAX_VALUE);
        return new ToolSettings(section.file("bin_dir"), programs, section.text("database").orElse(STANDARD.database),
            ToolOptions.read(section, "basebackup", ToolOptions.BASEBACKUP_OWN), ToolOptions.read(section, "rewind", ToolOptions.REWIND_OWN),
            timeout, section.flag("use_pg_rewind").orElse(rewinds), given);
    }

    /** This, and for what is not given that of the section {@code postgresql} of the dynamic configuration. */
    public ToolSettings over(Map<?, ?> dynamic) {
        Map<String, Object> theirs = new LinkedHashMap<>();
        KEYS.stream().filter(key -> !given.contains(key) && dynamic.get(key) != null).forEach(key -> theirs.put(key, dynamic.get(key)));
        if (theirs.isEmpty()) {
            return this;
        }
        ToolSettings others = read(DynamicCheck.section(theirs), false);
        Function<String, ToolSettings> of = key -> theirs.containsKey(key) ? others : this;
        return new ToolSettings(of.apply("bin_dir").binDir, of.apply("bin_name").binNames, of.apply("database").database,
            of.apply("basebackup").basebackupOptions, of.apply("rewind").rewindOptions,
            of.apply("pg_ctl_timeout").pgCtlTimeoutSeconds, of.apply("use_pg_rewind").usePgRewind, given);
    }
}
