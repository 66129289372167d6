package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.architecture.CompatibilityPage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Patroni's keys are on the compatibility page, and Matriarch's own keys are in the configuration reference. */
class KeysPageTest {

    private static final Pattern OWN = Pattern.compile(String.join("|",
            "(backup|console|etcd_adapter|guard|other_site|router|site)(\\..*)?",
            "bootstrap\\.from_backup(\\..*)?",
            "crash_handover_threshold|manage_synchronized_standby_slots|maximum_lag_counts_unconfirmed_wal",
            "strict_guard_deadline|accepted_findings|failsafe_removed_members|(max_)?leader_lease",
            "primary_stall_timeout|synchronous_cross_site|synchronous_private_names",
            "postgresql\\.(environment|pg_hba_secrets)|restapi\\.authenticate_reads|.*\\.(next|previous)_password",
            "raft\\.(allowed_names|cafile|certfile|group|keyfile(_password)?|(max_)?leader_lease|leave_on_stop|role)"));
    private static final String USER = "^postgresql\\.(authentication\\.(superuser|replication|rewind)|pg_rewind)\\b";

    @Test
    void everyKeyOfTheFile() throws Exception {
        String reference = Files.readString(Path.of("packaging/docs/configuration.md"));
        Set<String> patroni = new TreeSet<>();
        Set<String> all = ConfigLoader.knownKeys(Optional.of(Path.of("config/samples/matriarch.yml")), Map.of());
        for (String known : all) {
            if (known.endsWith("_file") && all.contains(known.replaceFirst("_file$", ""))) {
                continue; // one section describes the files of all secrets
            }
            String key = known.replace("bootstrap.dcs.", "").replaceFirst(USER, "postgresql.authentication.USER");
            if (OWN.matcher(key).matches()) {
                Pattern name = Pattern.compile("[`.]" + key.substring(key.lastIndexOf('.') + 1) + "[`.]");
                assertTrue(name.matcher(sectionsFor(key, reference)).find(), "configuration.md lacks " + key);
            } else {
                patroni.add(key);
            }
        }
        new CompatibilityPage().assertCovers("Keys", patroni);
    }

    /** Several sections have keys of the same name, such as {@code cafile}. */
    private static String sectionsFor(String key, String reference) {
        String own = "`" + key.split("\\.", -1)[0] + "`";
        return reference.replaceAll("(?ms)^### (?!" + own + ")`.*?(?=^###? )", "");
    }
}
