/* Prints how many milliseconds before its deadline the guard suspends a server: suspension-lead SESSIONS SPAN. */
#define main guard_main
#include "matriarch-guard.c"
#undef main

int main(int argc, char **argv) {
    int ends[2];
    char byte;
    if (argc != 3 || pipe(ends) != 0) return 1;
    for (int left = atoi(argv[1]); left > 0; left--) {
        pid_t session = fork();
        if (session < 0) return 1;
        if (session > 0) continue;
        close(ends[1]);
        _exit(read(ends[0], &byte, 1) < 0);
    }
    postmaster = getpid();
    longest_span = span = atoll(argv[2]);
    deadline = 1000000;
    printf("%lld\n", deadline - suspension_due(deadline - MOST_LATE_LEAD));
    close(ends[1]);
    while (wait(NULL) > 0) continue;
    return 0;
}
