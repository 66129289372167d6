/*
 * Part of matriarch-guard.c: suspends and resumes the server's processes.
 *
 * The guard becomes their tracer, because anybody's SIGCONT would undo a SIGSTOP. Only the tracer can let a traced
 * process go on, and the kernel kills it if the tracer dies. A process that has been interrupted does not return from
 * the kernel, so nothing here waits for one that hangs on a disk.
 */
#include <sys/ptrace.h>

/* A zombie has no memory. */
static int has_exited(int pid) {
    char path[64], size = 0;
    snprintf(path, sizeof path, "/proc/%d/statm", pid);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return errno == ENOENT || errno == ESRCH;
    int exited = read(file, &size, 1) < 0 ? errno == ESRCH : size == '0';
    close(file);
    return exited;
}

/* Returns 0 if the process may still run: ptrace is forbidden, or a debugger is attached. */
static int hold(int pid) {
    if (ptrace(PTRACE_INTERRUPT, pid, NULL, NULL) == 0) return 1;
    ptrace(PTRACE_SEIZE, pid, NULL, (long)PTRACE_O_EXITKILL);
    return ptrace(PTRACE_INTERRUPT, pid, NULL, NULL) == 0 || has_exited(pid);
}

/* Resumes a process with the signal that it was about to handle. Returns 0 if it is not held, or not stopped yet. */
static int release(int pid) {
    siginfo_t stop;
    if (ptrace(PTRACE_GETSIGINFO, pid, NULL, &stop) != 0) return 0;
    long pending = stop.si_code >> 8 == PTRACE_EVENT_STOP ? 0 : stop.si_signo;
    return ptrace(PTRACE_DETACH, pid, NULL, pending) == 0;
}

static int is_stopped(int pid) {
    siginfo_t stop;
    return ptrace(PTRACE_GETSIGINFO, pid, NULL, &stop) == 0;
}

static int escapes(int pid) {
    return !hold(pid);
}

/* Only a process that is held accepts the interrupt, which costs much less than a look at its program. */
static int server_escapes(int pid) {
    return ptrace(PTRACE_INTERRUPT, pid, NULL, NULL) != 0 && is_server(pid) && !hold(pid);
}

static int release_sender(int pid) {
    return is_sender(pid) && release(pid);
}

static int one(int pid) {
    return pid > 0;
}

/* Counts once for each deadline, when that is near. */
static int children_to_hold(ms_t now) {
    static ms_t counted_for;
    static int count;
    if (counted_for != deadline && now >= deadline - MOST_LATE_LEAD) {
        counted_for = deadline;
        count = each_child(postmaster, one);
    }
    return count > 0 ? count : 0;
}

/* Has to be repeated, because a fork that the postmaster had begun still completes. Returns whether all are held. */
static int hold_family(void) {
    return hold(postmaster) && each_child(postmaster, escapes) == 0;
}

/* Returns whether all are held. With time to spare, WAL senders get a moment for the last commits, as before a kill. */
static int hold_all(void) {
    /* The children come first, because the agent takes a held postmaster for a held server. */
    if (!is_server(postmaster) || each_child(postmaster, escapes) != 0) return 0;
    if (!hold_family() || each_process(server_escapes) != 0) return 0;
    if (clock_now() >= deadline) return 1;
    usleep(STOPPING);
    if (each_child(postmaster, release_sender) > 0) usleep(SENDING);
    return hold_family();
}

/* Returns the exit code of --try-ptrace: 0 if a child can be held, 1 if not, EXIT_USAGE if that is unknown. */
static int try_ptrace(void) {
    int ends[2];
    char byte;
    pid_t trial = pipe(ends) == 0 ? fork() : -1;
    if (trial < 0) return EXIT_USAGE;
    if (trial == 0) {
        close(ends[1]);
        _exit(read(ends[0], &byte, 1) < 0);
    }
    prctl(PR_SET_DUMPABLE, 0); /* a system call filter may answer with SIGSYS */
    int held = hold(trial);
    kill(trial, SIGKILL);
    while (waitpid(trial, NULL, 0) > 0) continue;
    return !held;
}
