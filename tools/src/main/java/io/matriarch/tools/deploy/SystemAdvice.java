package io.matriarch.tools.deploy;

import io.matriarch.config.Internal;
import io.matriarch.platform.Family;
import io.matriarch.platform.Platform;
import io.matriarch.platform.Platform.Feature;
import java.util.ArrayList;
import java.util.List;

/** The advice for firewalld and SELinux. Pure. */
@Internal
public final class SystemAdvice {

    private SystemAdvice() {
    }

    /** Returns what firewalld and SELinux require, if the other machines are like this one. */
    public static List<String> of(Platform platform, int postgresPort, boolean withRouters) {
        return of(platform, platform.openNode(postgresPort, withRouters));
    }

    static List<String> of(Platform platform, String opening) {
        List<String> advice = new ArrayList<>();
        if (platform.has(Feature.FIREWALLD)) {
            advice.add("If firewalld runs, first open the ports on each node: " + opening);
        }
        if (platform.family() == Family.RED_HAT || platform.has(Feature.SELINUX_ENFORCING)) {
            advice.add("With SELinux, allow HAProxy its ports on its machine: setsebool -P haproxy_connect_any on");
        }
        return advice;
    }
}
