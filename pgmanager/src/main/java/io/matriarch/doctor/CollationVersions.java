package io.matriarch.doctor;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Compares the libraries with which two members sort strings. Versions are given by the library's name. */
@Internal
public final class CollationVersions {

    private static final Map<String, String> LIBRARIES = Map.of("c", "glibc", "i", "ICU");

    private CollationVersions() {
    }

    /** Returns the remarks on a member, given the facts of its server and of the primary's. */
    public static List<String> remarks(MemberName member, ServerFacts its, MemberName primary, ServerFacts model) {
        List<String> remarks = new ArrayList<>(warnings(member, of(its), primary, of(model)));
        if (!remarks.isEmpty() && model.databases().stream().noneMatch(ServerFacts.Database::sortsByLibrary)) {
            remarks.add("No database has a language's collation as its default, so this concerns C.UTF-8, and"
                    + " columns and indexes with COLLATE.");
        }
        return remarks;
    }

    /** Returns a warning for each library that both members have, in different versions. */
    public static List<String> warnings(MemberName member, Map<String, String> its, MemberName model,
            Map<String, String> models) {
        List<String> warnings = new ArrayList<>();
        new TreeMap<>(its).forEach((library, version) -> {
            if (!version.equals(models.getOrDefault(library, version))) {
                warnings.add("Warning: " + member + " has the collation version " + version + " of " + library
                        + ", and " + model + " has " + models.get(library) + ". On " + member + ", indexes that use"
                        + " it can miss rows, and allow duplicates after a promotion. See os-upgrade.md.");
            }
        });
        return warnings;
    }

    /** Returns the versions that a server reports; none if it does not answer. */
    private static Map<String, String> of(ServerFacts server) {
        Map<String, String> byProvider = new TreeMap<>(server.collations());
        server.databases().stream().filter(database -> !database.actual().isEmpty())
                .forEach(database -> byProvider.putIfAbsent(database.provider(), database.actual()));
        Map<String, String> versions = new TreeMap<>();
        LIBRARIES.forEach((provider, library) -> versions.put(library, byProvider.getOrDefault(provider, "")));
        versions.values().removeIf(String::isEmpty);
        return versions;
    }
}
