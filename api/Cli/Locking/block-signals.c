// Linked into the native clusterctl. For "clusterctl lock" it blocks Signals.Blocked before the runtime starts a thread, so
// that OwnProcess.RestartWithSignalsBlocked need not execute the program again.
#include <signal.h>
#include <string.h>

// glibc passes the program's arguments to constructors.
#ifdef __GLIBC__
__attribute__((constructor)) static void block_signals(int count, char **arguments)
{
    enum { HURRY = 40 };
    static const int blocked[] = { SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2, SIGTERM, SIGCHLD, HURRY, SIGTTOU };
    if (count < 2 || strcmp(arguments[1], "lock") != 0) {
        return;
    }

    sigset_t set;
    sigemptyset(&set);
    for (size_t at = 0; at < sizeof blocked / sizeof *blocked; at++) {
        sigaddset(&set, blocked[at]);
    }

    sigprocmask(SIG_BLOCK, &set, NULL);
}
#endif
