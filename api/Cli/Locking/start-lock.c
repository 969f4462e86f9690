// Linked into the native clusterctl, whose runtime takes longer to start than a lock does. For "clusterctl lock" it blocks
// Signals.Blocked before any thread exists, and executes the small program clusterctl-lock. That one hands unusual command
// lines back, with the signals blocked already. Without the small program, clusterctl takes the lock itself.
#include <limits.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

// glibc passes the program's arguments to constructors.
#ifdef __GLIBC__
__attribute__((constructor)) static void start_lock(int count, char **arguments, char **variables)
{
    enum { HURRY = 40 };
    static const int blocked[] = { SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2, SIGTERM, SIGCHLD, HURRY, SIGTTOU };
    static const char suffix[] = "-lock";
    if (count < 2 || strcmp(arguments[1], "lock") != 0) {
        return;
    }

    sigset_t set, before;
    sigemptyset(&set);
    for (size_t at = 0; at < sizeof blocked / sizeof *blocked; at++) {
        sigaddset(&set, blocked[at]);
    }

    sigprocmask(SIG_BLOCK, &set, &before);
    char path[PATH_MAX + sizeof suffix];
    ssize_t length = readlink("/proc/self/exe", path, PATH_MAX);
    if (length > 0 && !sigismember(&before, HURRY)) {
        memcpy(path + length, suffix, sizeof suffix);
        execve(path, arguments, variables);
    }
}
#endif
