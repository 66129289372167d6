/*
 * matriarch-guard: the parent of a PostgreSQL server, which kills it when the proven time of the leader lock has ended.
 *
 *   matriarch-guard --run DIR --name PROGRAM... [--armed EPOCH INCARNATION DEADLINE] [--watchdog MODE DEVICE SECONDS]
 *                   (--adopt PID | -- PROGRAM ARGUMENT...)
 *   matriarch-guard --try-ptrace
 *
 * The working directory is the data directory. Orders are lines on the FIFO DIR/feed, answers are lines on DIR/reply:
 *   arm E I D     watch under epoch E for the agent incarnation I, until D      disarm E I   do not watch
 *   adopt E I D   as arm, but a guard that watches keeps its deadline           status       only answer
 *   feed E I D    a later deadline for the same E and I
 *   spare E I D   until D, suspend the server instead of killing it; has no answer
 *   agent E I P   while process P is neither dead nor stopped, spare the server for a moment unasked; has no answer
 *   follow E I J  the arm of incarnation J is for the same lock, so it counts as a feed; has no answer
 *   watchdog I MODE SECONDS DEVICE    what --watchdog says, from now on; has no answer
 * D is milliseconds of /proc/uptime: absolute, and it goes on while the machine is suspended. An order of an older
 * incarnation means nothing. Answer: state armed|off|refused E I D GUARD-PID POSTMASTER-PID WATCHDOG, the last of which is
 * none, on:SECONDS or failed:REASON; on alone is a plain file, which a test has in place of the device.
 *
 * Past the deadline, and when the postmaster has ended, every process whose program is PROGRAM and whose working
 * directory is the data directory is killed, again until a scan finds none. Nothing here waits for a disk or for the
 * agent: only forked children write. A second process waits for the guard's own end and then kills in its place.
 *
 * A server that is spared is suspended shortly before the deadline, so that the agent can verify it at the deadline.
 * From then on only a feed resumes it; an order to arm, adopt or disarm kills it. It is also suspended before the
 * watchdog would reset the machine for lack of feeds.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/watchdog.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

typedef long long ms_t;
enum { NAMES = 4, LOCK_PATIENCE = 10000, SENDING = 20000, QUICK_SCANS = 500, EXIT_USAGE = 2, EXIT_WATCHDOG = 3, EXIT_LOCKED = 4 };
enum { SETTLING_POLL = 10, SPARED_POLL = 130, WATCHDOG_LEAD = 2000, AGENT_GRACE = 1500 }; /* milliseconds */
enum { STOPPING = 2000 }; /* microseconds, as SENDING */

static const char *run, *names[NAMES + 1];
static char wd_mode[16] = "off", wd_device[4096], wd_state[128] = "none";
static int wd_seconds, wd_timeout, wd = -1, lock = -1, feed = -1, reply = -1, timer = -1, alive[2] = {-1, -1};
static struct stat data;
static DIR *proc;
static pid_t postmaster, child, twin, agent;
static int armed, fired, gone, suspended;
static int total; /* the most processes that one round has killed since the deadline */
static ms_t epoch, incarnation, deadline, pinged, offset;
static ms_t spared_until, refused_deadline; /* the second is the deadline at which the server could not be suspended */
static ms_t held_deadline; /* the deadline for which the server is suspended */
static ms_t span, follower; /* what the last feed left until the deadline; the incarnation that follow has named */
static ms_t longest_span; /* since the last order to watch */
static int settled; /* whether the suspended server can get no further process */
static ms_t unreported_kill; /* when it became due, or 0 */

/* The clock of the deadlines. */
static ms_t clock_now(void) {
    struct timespec t;
    clock_gettime(CLOCK_BOOTTIME, &t);
    return (ms_t)t.tv_sec * 1000 + t.tv_nsec / 1000000 - offset;
}

#include "lateness.h"
#include "processes.h"
#include "suspension.h"

/* Containers may show an uptime of their own. It is up to 10 ms behind when read, which counts against PostgreSQL. */
static void measure_offset(void) {
    ms_t now = clock_now();
    double uptime;
    FILE *f = fopen("/proc/uptime", "re");
    if (f && fscanf(f, "%lf", &uptime) == 1) {
        offset = now - (ms_t)(uptime * 1000 + 0.5) - 10;
        if (offset > -100 && offset < 100) offset = 0;
    }
    if (f) fclose(f);
}

static void die(int code, const char *what) {
    dprintf(2, "matriarch-guard: %s%s%s\n", what, errno ? ": " : "", errno ? strerror(errno) : "");
    exit(code);
}

/* Writes to the agent and to the log of the server from a child: either may be stuck. At the limit on processes, the
 * twin passes the line to the agent instead; if it is stuck too, the line is dropped. */
static void say(int log, const char *format, ...) {
    char line[400];
    va_list arguments;
    va_start(arguments, format);
    int n = vsnprintf(line, sizeof line - 1, format, arguments);
    if (n > (int)sizeof line - 2) n = sizeof line - 2;
    line[n++] = '\n';
    pid_t writer = fork();
    if (writer < 0 && write(alive[1], line, n) < 0) return;
    if (writer != 0) return;
    close(alive[1]);
    close(lock);
    if (wd >= 0) close(wd); /* released by the last who has it */
    if (reply >= 0 && write(reply, line, n) < 0 && errno != EAGAIN) log = 1;
    if (log) dprintf(2, "matriarch-guard: %.*s", n, line);
    _exit(0);
}

static void tell(const char *watch) {
    say(0, "state %s %lld %lld %lld %d %d %s", watch, epoch, incarnation, deadline, getpid(), postmaster, wd_state);
}

/* Before all that wants the processor after a thaw, where LimitRTPRIO= permits it. What is started from here does not inherit it. */
static void go_first(void) {
    struct sched_param first = {.sched_priority = 1};
    sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK, &first);
}

static void start_twin(void) {
    if (alive[0] < 0 && pipe2(alive, O_CLOEXEC) != 0) die(1, "pipe");
    fcntl(alive[1], F_SETFL, O_NONBLOCK);
    twin = fork();
    if (twin != 0) return;
    char lines[4096];
    go_first();
    child = 0;
    close(alive[1]);
    close(feed);
    if (wd >= 0) close(wd);
    for (ssize_t n; (n = read(alive[0], lines, sizeof lines)) != 0;) {
        if (n > 0 && write(reply, lines, n) < 0) continue; /* the agent asks again */
    }
    for (int left; (left = kill_all());) usleep(1000 * rescan_delay(left));
    _exit(0);
}

static void wd_ping(void) {
    ms_t now = clock_now();
    int harmless = now < deadline || (suspended && !fired);
    if (wd >= 0 && harmless && now - pinged >= 1000 && write(wd, "1", 1) == 1) pinged = now;
}

static void wd_off(void) {
    if (wd >= 0 && write(wd, "V", 1) == 1) close(wd);
    wd = -1;
    pinged = 0;
    strcpy(wd_state, "none");
}

/* Always false. A reason has no blanks in an answer. */
static int wd_fail(const char *why) {
    wd_off();
    snprintf(wd_state, sizeof wd_state, "failed:%s", why);
    for (char *c = wd_state; *c; c++) if (*c == ' ') *c = '_';
    return 0;
}

/* Gives the device its time. One that refuses it keeps a time of its own. Returns the one in force, 0 when it is unknown. */
static int wd_time(void) {
    int seconds = wd_seconds;
    ioctl(wd, WDIOC_SETTIMEOUT, &seconds);
    if (ioctl(wd, WDIOC_GETTIMEOUT, &seconds) != 0) seconds = 0;
    snprintf(wd_state, sizeof wd_state, "on:%d", seconds);
    return wd_timeout = seconds;
}

/* Whether the device is held and keeps its time. It has to answer as a watchdog does: that it can be written to proves nothing. */
static int wd_take(void) {
    struct watchdog_info info;
    struct stat kind;
    if (wd < 0) wd = open(wd_device, O_WRONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    if (wd < 0) return wd_fail(strerror(errno));
    if (ioctl(wd, WDIOC_GETSUPPORT, &info) == 0) {
        int seconds = wd_time();
        if (seconds == 1) return wd_fail("its timeout is too short"); /* signs of life are a second apart */
        return seconds > 0 && seconds <= wd_seconds;
    }
    if (strcmp(wd_mode, "automatic") == 0 && fstat(wd, &kind) == 0 && S_ISREG(kind.st_mode)) return !!strcpy(wd_state, "on");
    close(wd);
    wd = -1;
    return wd_fail("it is not a watchdog device");
}

/* False when a required watchdog cannot be had. */
static int wd_on(void) {
    if (strcmp(wd_mode, "off") == 0) wd_off();
    else if (!wd_take() && strcmp(wd_mode, "required") == 0) return wd < 0 ? 0 : wd_fail("its timeout cannot be set so low");
    return 1;
}

static void wd_change(const char *line) {
    char mode[sizeof wd_mode];
    int seconds, device = 0;
    ms_t i;
    if (sscanf(line, "watchdog %lld %15s %d %n", &i, mode, &seconds, &device) != 3 || !device || i < incarnation) return;
    if (strcmp(line + device, wd_device) != 0 || strcmp(mode, "off") == 0) wd_off();
    strcpy(wd_mode, mode);
    snprintf(wd_device, sizeof wd_device, "%s", line + device);
    wd_seconds = seconds;
    if (wd >= 0) wd_time(); /* held on in any case: too late is better than never */
    else if (armed && !fired) wd_on();
}

static void set_timer(void) {
    ms_t at = deadline + offset;
    struct itimerspec t = {{0, 0}, {0, 0}};
    if (armed && !fired) t.it_value = (struct timespec){at > 0 ? at / 1000 : 0, (at > 0 ? at % 1000 : 0) * 1000000 + 1};
    timerfd_settime(timer, TFD_TIMER_ABSTIME, &t, NULL);
}

static void fire(void) {
    if (fired) return;
    fired = 1;
    total = 0;
    unreported_kill = suspended ? clock_now() : deadline;
}

/* A sudden load can keep the agent from asking in time. The suspension gives it the CPU to do so. */
static int awaits_agent(ms_t now) {
    return agent && now >= deadline - MOST_LATE_LEAD && now < deadline + AGENT_GRACE && may_run(agent);
}

static int is_spared(ms_t now) {
    return armed && !fired && !gone && deadline != refused_deadline && (now < spared_until || awaits_agent(now));
}

static ms_t suspension_due(ms_t now) {
    ms_t due = deadline - suspension_lead(span, longest_span, children_to_hold(now), now);
    ms_t timeout = 1000LL * (wd_timeout ? wd_timeout : wd_seconds);
    return wd < 0 ? due : least(due, pinged + timeout - least(timeout / 4, WATCHDOG_LEAD));
}

/* Returns whether all are held. Once the postmaster has stopped, one more pass finds the last of its children. */
static int keep_held(void) {
    if (settled) return 1;
    int forks_no_more = is_stopped(postmaster), held = hold_family();
    settled = forks_no_more && held;
    return held;
}

static void resume(void) {
    suspended = settled = 0;
    release(postmaster);
    each_process(release); /* reap() releases those that stop later */
}

static int read_feed(void);

/* Suspends, resumes or fires, as the time demands. Before it fires, it may look once more for waiting orders. */
static void enforce(int looks_again) {
    ms_t now = clock_now();
    if (fired || gone) return;
    int awaits_feed = suspended && deadline == held_deadline && now < deadline && deadline != refused_deadline;
    if (awaits_feed || (is_spared(now) && now >= suspension_due(now))) {
        int begins = !suspended;
        suspended = 1;
        held_deadline = deadline;
        if (begins ? hold_all() : keep_held()) {
            if (begins) say(1, "suspended the server until the leader lock is renewed");
            return wd_ping();
        }
        refused_deadline = deadline;
        say(1, "cannot suspend the server, so it is killed at the deadline; "
                "that needs ptrace, /proc/PID/task/PID/children, and no attached debugger");
    }
    if (armed && clock_now() >= deadline) {
        if (looks_again && (read_feed() || now < deadline)) enforce(0);
        else fire();
    } else if (suspended) {
        resume();
        if (deadline != refused_deadline) say(1, "resumed the server");
    }
}

static void arm(ms_t e, ms_t i, ms_t d, int keep) {
    int newer = i > incarnation || (i == incarnation && e > epoch);
    if (!newer && (!armed || e != epoch || i != incarnation)) return tell(armed ? "armed" : "off");
    if (!wd_on()) return say(1, "state refused %lld %lld %lld %d %d %s", e, i, d, getpid(), postmaster, wd_state);
    if (newer && !(keep && armed)) {
        fired = 0;
        deadline = d;
    } else if (d > deadline && !fired && !keep) deadline = d;
    longest_span = span = deadline - clock_now();
    armed = 1;
    epoch = e;
    incarnation = i;
    set_timer();
    wd_ping();
    tell("armed");
}

static void order(const char *line) {
    ms_t e = 0, i = 0, d = 0;
    char verb[16] = "";
    int n = sscanf(line, "%15s %lld %lld %lld", verb, &e, &i, &d);
    int takes_over = i >= incarnation && (!strcmp(verb, "arm") || !strcmp(verb, "adopt") || !strcmp(verb, "disarm"));
    if (follower && i == follower && !strcmp(verb, "arm") && !fired) takes_over = 0;
    if (takes_over && suspended && (fired || clock_now() >= deadline)) return fire();
    if (takes_over) spared_until = held_deadline = agent = 0;
    if (n == 4 && strcmp(verb, "spare") == 0 && e == epoch && i == incarnation) spared_until = d;
    else if (n == 4 && strcmp(verb, "agent") == 0 && e == epoch && i == incarnation) agent = (pid_t)d;
    else if (n == 4 && strcmp(verb, "follow") == 0 && armed && e == epoch && i == incarnation) follower = d;
    else if (n == 4 && strcmp(verb, "arm") == 0) arm(e, i, d, 0);
    else if (n == 4 && strcmp(verb, "adopt") == 0) arm(e, i, d, 1);
    else if (n == 4 && strcmp(verb, "feed") == 0) {
        if (!armed || fired || e != epoch || i != incarnation || d <= deadline) return;
        deadline = d;
        span = d - clock_now();
        if (span > longest_span) longest_span = span;
        set_timer();
        wd_ping();
    } else if (n == 3 && strcmp(verb, "disarm") == 0) {
        if (i >= incarnation) {
            armed = fired = 0;
            epoch = e;
            incarnation = i;
            set_timer();
            wd_off();
        }
        tell(armed ? "armed" : "off");
    } else if (strcmp(verb, "watchdog") == 0) wd_change(line);
    else if (strcmp(verb, "status") == 0) tell(armed ? "armed" : "off");
}

/* Returns whether anything was waiting. */
static int read_feed(void) {
    int any = 0;
    static char text[8192];
    static size_t kept;
    ssize_t n;
    while ((n = read(feed, text + kept, sizeof text - 1 - kept)) > 0) {
        any = 1;
        kept += n;
        text[kept] = 0;
        char *line = text, *end;
        for (; (end = strchr(line, '\n')); line = end + 1) {
            *end = 0;
            order(line);
        }
        kept = strlen(line);
        if (kept >= sizeof text - 1) kept = 0;
        memmove(text, line, kept);
    }
    return any;
}

static void reap(void) {
    int status;
    for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;) {
        if (WIFSTOPPED(status)) {
            if (!suspended && !fired && !gone) release(pid);
            continue;
        }
        if (pid == child) {
            child = 0;
            gone = 1;
        }
        if (pid == twin) start_twin();
    }
}

static void start_server(char **command, sigset_t *before) {
    pid_t me = getpid();
    postmaster = child = fork();
    if (child < 0) die(1, "fork");
    if (child > 0) return;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != me) _exit(1);
    setsid();
    sigprocmask(SIG_SETMASK, before, NULL);
    execvp(command[0], command);
    die(127, command[0]);
}

static void take_lock(void) {
    char path[4096];
    snprintf(path, sizeof path, "%s/lock", run);
    mkdir(run, 0700);
    int waited = 0;
    lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (lock < 0) die(1, path);
    for (; flock(lock, LOCK_EX | LOCK_NB) != 0; waited += 2) {
        if (waited >= LOCK_PATIENCE)
            die(EXIT_LOCKED, "another guard watches this data directory; "
                    "if the agent does not find it, check for PrivateUsers= in its unit");
        usleep(2000);
    }
}

static int open_fifo(const char *which, int flags) {
    char path[4096];
    snprintf(path, sizeof path, "%s/%s", run, which);
    if (mkfifo(path, 0600) != 0 && errno != EEXIST) die(1, path);
    int fd = open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC | flags);
    if (fd < 0) fd = open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC); /* the other flag is for the owner alone */
    if (fd < 0) die(1, path);
    return fd;
}

/* Returns the milliseconds until enforce() is due, or -1. The polls of a spared server measure the guard's lateness. */
static int enforcement_delay(ms_t now) {
    ms_t until_lead = deadline - MOST_LATE_LEAD - now;
    if (!suspended && !is_spared(now)) return armed && agent && until_lead > 0 ? (int)least(until_lead, INT_MAX) : -1;
    ms_t end = now < spared_until ? spared_until : deadline + AGENT_GRACE;
    ms_t due = !suspended ? suspension_due(now) : now < deadline ? deadline : end;
    return due <= now ? 0 : (int)least(due - now, suspended && !settled ? SETTLING_POLL : SPARED_POLL);
}

static void watch(int signals, int adopted) {
    for (;;) {
        enforce(1);
        int left = fired || gone ? kill_all() : 0;
        if (fired && unreported_kill && !left) {
            say(1, "killed %lld %lld %d processes, none left %lld ms after the deadline", epoch, incarnation, total,
                    clock_now() - unreported_kill);
            unreported_kill = 0;
        }
        if (gone && !left) return;
        int alarm = fired || suspended ? -1 : timer;
        struct pollfd fds[4] = {{signals, POLLIN, 0}, {feed, POLLIN, 0}, {alarm, POLLIN, 0}, {adopted, POLLIN, 0}};
        int delay = rescan_delay(left);
        ms_t asleep = clock_now();
        if (!left && !fired) delay = enforcement_delay(asleep);
        poll(fds, 4, delay);
        if (delay >= 0) note_wake_up(asleep + delay, clock_now());
        struct signalfd_siginfo got;
        while (read(signals, &got, sizeof got) > 0) continue;
        if (fds[3].revents) {
            gone = 1;
            close(adopted);
            adopted = -1;
        }
        reap();
        read_feed();
    }
}

int main(int argc, char **argv) {
    char **command = NULL;
    int named = 0;
    for (int i = 1; i < argc && !command; i++) {
        if (strcmp(argv[i], "--version") == 0) return puts("matriarch-guard 1 binary") < 0;
        else if (strcmp(argv[i], "--try-ptrace") == 0) return try_ptrace();
        else if (strcmp(argv[i], "--run") == 0 && i + 1 < argc) run = argv[++i];
        else if (strcmp(argv[i], "--name") == 0 && i + 1 < argc && named < NAMES) names[named++] = argv[++i];
        else if (strcmp(argv[i], "--adopt") == 0 && i + 1 < argc) postmaster = atoi(argv[++i]);
        else if (strcmp(argv[i], "--armed") == 0 && i + 3 < argc) {
            armed = 1;
            epoch = atoll(argv[++i]);
            incarnation = atoll(argv[++i]);
            deadline = atoll(argv[++i]);
        } else if (strcmp(argv[i], "--watchdog") == 0 && i + 3 < argc) {
            snprintf(wd_mode, sizeof wd_mode, "%s", argv[++i]);
            snprintf(wd_device, sizeof wd_device, "%s", argv[++i]);
            wd_seconds = atoi(argv[++i]);
        } else if (strcmp(argv[i], "--") == 0 && i + 1 < argc) command = argv + i + 1;
        else break;
    }
    errno = 0;
    if (!run || !named || !command == !postmaster) die(EXIT_USAGE, "usage: see the head of matriarch-guard.c");
    setsid();
    proc = opendir("/proc");
    if (!proc || stat(".", &data) != 0) die(1, "cannot open /proc or the working directory");
    take_lock();
    sigset_t mask, before;
    sigemptyset(&mask);
    int blocked[] = {SIGCHLD, SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGPIPE, SIGALRM};
    for (size_t i = 0; i < sizeof blocked / sizeof *blocked; i++) sigaddset(&mask, blocked[i]);
    sigprocmask(SIG_BLOCK, &mask, &before);
    int signals = signalfd(-1, &mask, SFD_NONBLOCK | SFD_CLOEXEC);
    timer = timerfd_create(CLOCK_BOOTTIME, TFD_NONBLOCK | TFD_CLOEXEC);
    feed = open_fifo("feed", O_NOATIME);
    reply = open_fifo("reply", 0);
    if (signals < 0 || timer < 0) die(1, "signalfd, timerfd");
    measure_offset();
    mlockall(MCL_CURRENT);
    go_first();
    if (armed && !wd_on()) {
        errno = 0;
        die(EXIT_WATCHDOG, wd_state);
    }
    set_timer();
    wd_ping();
    int adopted = -1;
    if (!command) {
        adopted = syscall(SYS_pidfd_open, postmaster, 0);
        if (adopted < 0 || !is_server(postmaster))
            die(1, "cannot adopt the process: it is not a PostgreSQL server of this data directory");
    }
    start_twin();
    if (command) start_server(command, &before);
    shorten_slice();
    tell(armed ? "armed" : "off");
    watch(signals, adopted);
    wd_off();
    if (twin > 0 && kill(twin, SIGKILL) == 0) waitpid(twin, NULL, 0);
    say(0, "ended %lld %lld", epoch, incarnation);
    return 0;
}
