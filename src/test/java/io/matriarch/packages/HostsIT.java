package io.matriarch.packages;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the scripts of {@code src/test/hosts} with a package of this build, on machines with systemd and ssh. */
@Tag(Part.HOSTS)
@Needs({Program.DPKG_DEB, Program.IP, Program.MMDEBSTRAP, Program.SSH_KEYGEN, Program.SYSTEMD_NSPAWN})
@ExtendWith(TestHosts.Shared.class)
class HostsIT {

    @Test
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    void anAdoptedServerServesItsApplicationWhileNodesAndSecretsChange(TestHosts hosts) throws Exception {
        hosts.run("day-two");
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void anAdoptedServerIsUpgradedAsTheManualSays(TestHosts hosts) throws Exception {
        hosts.run("major-upgrade");
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aMigratedClusterKeepsItsCallbacksAndSupportsAllProcedures(TestHosts hosts) throws Exception {
        hosts.run("migration");
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aMigratedClusterRepairsItselfWithoutPatroniAndEtcd(TestHosts hosts) throws Exception {
        hosts.run("without-patroni");
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aClusterMovesToAnotherNetworkAsTheManualSays(TestHosts hosts) throws Exception {
        hosts.run("new-addresses");
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void twoClustersShareTheirHosts(TestHosts hosts) throws Exception {
        hosts.run("two-clusters");
    }
}
