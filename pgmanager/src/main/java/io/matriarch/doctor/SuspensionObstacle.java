package io.matriarch.doctor;

import io.matriarch.config.Internal;
import io.matriarch.platform.Pod.Chore;

/** Why the guard would kill a primary instead of suspending it. Facts carry the name. */
@Internal
public enum SuspensionObstacle {

    SCRIPT("its guard is the bash script",
            "Install a package with the compiled guard, or build with a C compiler. Then restart the agent and"
            + " PostgreSQL"),
    PTRACE("ptrace is forbidden",
            "Set kernel.yama.ptrace_scope to 1, and permit ptrace in the unit's SystemCallFilter= or the container's"
            + " seccomp profile. Then restart the agent and PostgreSQL"),
    ADOPTED("its guard did not start it, and kernel.yama.ptrace_scope is 1",
            "Restart PostgreSQL or switch over at a convenient time"),
    DEBUGGER("a debugger is attached to one of its processes", "Detach the debugger or strace"),
    KERNEL("the kernel does not list the children of a process", "Use a kernel with CONFIG_PROC_CHILDREN");

    final String cause;
    final String remedy;

    SuspensionObstacle(String cause, String remedy) {
        this.cause = cause;
        this.remedy = remedy;
    }

    Remedy fix() {
        return switch (this) {
            case SCRIPT -> Remedy.of(remedy).inPod(Chore.CHANGE_IMAGE, "Use the compiled guard");
            case PTRACE -> Remedy.of(remedy).inPod(Chore.ON_NODE,
                    "Set kernel.yama.ptrace_scope to 1, and permit ptrace in the seccomp profile");
            case ADOPTED, DEBUGGER, KERNEL -> Remedy.of(remedy);
        };
    }
}
