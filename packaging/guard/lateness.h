/* Part of matriarch-guard.c: keeps a guard that is short of CPU time ahead of its deadline. */
#include <stdint.h>
#include <sys/resource.h>

enum { LEAST_LEAD = 100, MOST_LATE_LEAD = 1000, LATENESS_KEPT = 60000 }; /* milliseconds */
enum { TURNS_TO_SUSPEND = 8, SPAN_PER_LEAD = 25, SLICE_NANOS = 500000 };
enum { HELD_PER_MILLISECOND = 5 }; /* processes; less than half of what the guard achieves */

static ms_t worst_lateness, worst_lateness_at;

static ms_t least(ms_t a, ms_t b) {
    return a < b ? a : b;
}

static ms_t lateness(ms_t now) {
    return now - worst_lateness_at < LATENESS_KEPT ? worst_lateness : 0;
}

/* Returns 0 if a process has exited or is stopped. */
static int may_run(int pid) {
    char path[64], text[128];
    snprintf(path, sizeof path, "/proc/%d/stat", pid);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return 0;
    ssize_t length = read(file, text, sizeof text - 1);
    close(file);
    text[length > 0 ? length : 0] = 0;
    const char *name_end = strrchr(text, ')');
    return name_end && name_end[1] && name_end[2] && strchr("RSD", name_end[2]);
}

static void note_wake_up(ms_t due, ms_t now) {
    if (now - due < lateness(now)) return;
    worst_lateness = now - due;
    worst_lateness_at = now;
}

/*
 * Returns how long before the deadline a suspension begins. The span is the time that the last feed left. Lateness
 * and processes take at most half of the longest one, or no feed would resume the server under a short lease.
 */
static ms_t suspension_lead(ms_t span, ms_t longest_span, int processes, ms_t now) {
    ms_t most = longest_span / 2 < LEAST_LEAD ? LEAST_LEAD : least(longest_span / 2, MOST_LATE_LEAD);
    ms_t needed = least(LEAST_LEAD + processes / HELD_PER_MILLISECOND + TURNS_TO_SUSPEND * lateness(now), most);
    return needed > span / SPAN_PER_LEAD ? needed : span / SPAN_PER_LEAD;
}

/*
 * From Linux 6.12 on, a process with a shorter time slice runs sooner after it wakes. That needs no privilege, and
 * earlier kernels ignore it. Children inherit it, so the server must have been started.
 */
static void shorten_slice(void) {
    struct {
        uint32_t size, policy;
        uint64_t flags;
        int32_t nice;
        uint32_t priority;
        uint64_t runtime, deadline, period;
    } wanted = {.size = sizeof wanted, .nice = getpriority(PRIO_PROCESS, 0), .runtime = SLICE_NANOS};
    if (sched_getscheduler(0) == SCHED_OTHER) syscall(SYS_sched_setattr, 0, &wanted, 0);
}
