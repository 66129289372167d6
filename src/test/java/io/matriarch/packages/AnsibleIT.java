package io.matriarch.packages;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs {@code hosts/ansible.bash} with a package of this build, on machines with systemd and ssh. */
@Tag(Part.HOSTS)
@Needs({Program.DPKG_DEB, Program.IP, Program.MMDEBSTRAP, Program.SSH_KEYGEN, Program.SYSTEMD_NSPAWN})
@ExtendWith(TestHosts.Shared.class)
class AnsibleIT {

    @Test
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    void theRoleCreatesKeepsAndUpgradesAClusterWithoutARootLogin(TestHosts hosts) throws Exception {
        hosts.run("ansible");
    }
}
