package io.matriarch.tools.deploy.nodes;

import io.matriarch.doctor.CollationVersions;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.ServerNeeds;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.setup.ShellWord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Warns if a new node sorts strings differently. Both probes print a line for each library: its name and version. */
record NodeCollations(Deployment deployment, ClusterNode added) {

    private static final String QUERY = """
            SELECT coalesce(string_agg(library || ' ' || version, E'\\n'), '') FROM (
              SELECT CASE collprovider WHEN 'c' THEN 'glibc' ELSE 'ICU' END, max(pg_collation_actual_version(oid))
              FROM pg_collation WHERE collprovider = 'c' AND collcollate !~ '^(C|POSIX)' OR collname = 'und-x-icu'
              GROUP BY 1) AS found (library, version)""";
    private static final Pattern LINE = Pattern.compile("(?m)^(glibc|ICU) ([\\d.]+)$");

    /** Compares the installed libraries, before the node has a server. A machine without ssh is not compared. */
    List<String> ofMachines(ClusterNode model, ServerNeeds needs) {
        String script = script(needs.files());
        return compare(model, node -> deployment.hosts().query(node, script).orElse(""));
    }

    List<String> ofServers(ClusterNode primary) {
        return compare(primary, node -> deployment.sql(node, "postgres", QUERY));
    }

    /** Returns the probe of a machine, given files among which is the server program. */
    private static String script(Collection<String> files) {
        return "getconf GNU_LIBC_VERSION 2>/dev/null || true\n" + files.stream()
                .filter(file -> file.endsWith("/postgres")).map(file -> "{ runuser -u postgres -- ldd "
                        + ShellWord.of(file) + " 2>/dev/null || true; }"
                        + " | sed -n 's/.*libicui18n[.]so[.]\\([0-9]*\\).*/ICU \\1/p'\n").collect(Collectors.joining());
    }

    private static Map<String, String> versions(String output) {
        Map<String, String> versions = new TreeMap<>();
        LINE.matcher(output).results().forEach(line -> versions.put(line.group(1), line.group(2)));
        return versions;
    }

    private List<String> compare(ClusterNode model, Function<ClusterNode, String> probe) {
        try {
            return CollationVersions.warnings(added.member(), versions(probe.apply(added)), model.member(),
                    versions(probe.apply(model)));
        } catch (CtlError e) {
            return List.of("It is unknown whether " + added.name() + " has the collation versions of " + model.name()
                    + " (" + e.getMessage().lines().findFirst().orElse("") + "). Check with matriarch doctor.");
        }
    }
}
