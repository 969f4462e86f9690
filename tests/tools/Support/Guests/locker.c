// Takes locks and writes files in a guest. It is C because an emulated guest needs seconds to start a runtime.
//
//   locker hold flock|fcntl|dlm TARGET [START LENGTH]   prints "asking PID", then "held" or, after SIGUSR1, "interrupted"; stays
//   locker try flock|fcntl|dlm TARGET [START LENGTH]    prints "held" or "busy"; for fcntl, "busy START LENGTH" from F_GETLK
//   locker count flock|fcntl FILE                       increments the number in FILE; prints "try N", and "did N" after fsync
//   locker files FOLDER                                 writes the files 1, 2, ...; prints "did N" after fsync
//
// TARGET is a file, or for dlm a lock space that this node has joined. The last two run until /run/stop-load exists.
// Each line is one write(), so a log on the host is exact up to the instant at which the guest dies.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

static struct flock range = { .l_type = F_WRLCK, .l_whence = SEEK_SET };

static long checked(long result, const char *what)
{
    if (result < 0)
        err(1, "%s", what);
    return result;
}

static bool is(const char *text, const char *word) { return strcmp(text, word) == 0; }

/* When two nodes create a file at once, OCFS2 fails one with EEXIST, also without O_EXCL. */
static int open_file(const char *path)
{
    int file = open(path, O_RDWR | O_CREAT, 0644);
    return checked(file < 0 && errno == EEXIST ? open(path, O_RDWR) : file, path);
}

static int lock_file(const char *kind, int file, bool wait)
{
    return is(kind, "flock") ? flock(file, LOCK_EX | (wait ? 0 : LOCK_NB)) : fcntl(file, wait ? F_SETLKW : F_SETLK, &range);
}

static int unlock_file(const char *kind, int file)
{
    return is(kind, "flock") ? flock(file, LOCK_UN) : fcntl(file, F_SETLK, &(struct flock) { .l_type = F_UNLCK });
}

// The library is loaded at run time, so that the host needs neither it nor its header.
static int lock_resource(const char *space, bool wait)
{
    enum { null_mode = 0, exclusive = 5, no_queue = 1, convert = 4, expedite = 0x400 };
    static struct { int status; uint32_t id; char flags; char *value; } block;
    void *library = dlopen("libdlm_lt.so.3", RTLD_NOW);
    if (!library)
        errx(1, "%s", dlerror());
    void *(*open_space)(const char *) = dlsym(library, "dlm_open_lockspace");
    int (*lock)(void *, uint32_t, void *, uint32_t, const char *, unsigned, uint32_t, void *, void *, void *) =
        dlsym(library, "dlm_ls_lock_wait");
    void *handle = open_space(space);
    if (!handle)
        err(1, "%s", space);
    // A try converts a null lock. If a new request is refused before dlm_user_request() has put it on the list of the process,
    // Linux 6.10 and later list a freed lock, and oops at the exit. A refused conversion frees nothing.
    if (!wait)
        checked(lock(handle, null_mode, &block, expedite, "resource", strlen("resource"), 0, NULL, NULL, NULL), "null lock");
    if (lock(handle, exclusive, &block, wait ? 0 : convert | no_queue, "resource", strlen("resource"), 0, NULL, NULL, NULL) < 0)
        return -1;
    errno = abs(block.status);
    return block.status == 0 ? 0 : -1;
}

static void interrupt(int signal) { (void)signal; }

static void take(const char *kind, const char *target, bool wait)
{
    int file = is(kind, "dlm") ? -1 : open_file(target);
    sigaction(SIGUSR1, &(struct sigaction) { .sa_handler = interrupt }, NULL);
    if (wait)
        dprintf(1, "asking %d\n", getpid());
    if ((file < 0 ? lock_resource(target, wait) : lock_file(kind, file, wait)) == 0) {
        dprintf(1, "held\n");
    } else if (errno == EINTR) {
        dprintf(1, "interrupted\n");
    } else if (errno != EAGAIN || wait) {
        err(1, "%s of %s", kind, target);
    } else if (is(kind, "fcntl")) {
        checked(fcntl(file, F_GETLK, &range), "F_GETLK");
        dprintf(1, "%s %ld %ld\n", range.l_type == F_WRLCK ? "busy" : "contradiction", range.l_start, range.l_len);
    } else {
        dprintf(1, "busy\n");
    }
    while (wait)
        pause();
}

// The pause leaves the guests' few CPUs to their daemons.
static bool goes_on(int pause_ms)
{
    usleep(pause_ms * 1000);
    return access("/run/stop-load", F_OK) != 0;
}

static void count(const char *kind, const char *path)
{
    int file = open_file(path);
    while (goes_on(100)) {
        char text[32] = "";
        checked(lock_file(kind, file, true), "lock");
        checked(pread(file, text, sizeof text - 1, 0), "read");
        long next = atol(text) + 1;
        int length = sprintf(text, "%012ld\n", next);
        dprintf(1, "try %ld\n", next);
        if (pwrite(file, text, length, 0) != length)
            err(1, "write");
        checked(fsync(file), "fsync");
        dprintf(1, "did %ld\n", next);
        checked(unlock_file(kind, file), "unlock");
    }
}

// Sizes range from data inside the inode to several blocks. LoadAudit computes the same content.
static void write_files(const char *path)
{
    checked(mkdir(path, 0755), path);
    checked(chdir(path), path);
    int folder = checked(open(".", O_RDONLY), path);
    checked(fsync(checked(open("..", O_RDONLY), path)), "fsync");
    // Slower, because every file is read back beside the load, which meanwhile writes more.
    for (int number = 1; goes_on(300); number++) {
        char name[16];
        sprintf(name, "%d", number);
        FILE *file = fopen(name, "wx");
        if (!file)
            err(1, "%s/%s", path, name);
        for (int line = 0; line <= number % 5 * 100; line++)
            fprintf(file, "%s/%d\n", path, number);
        if (fflush(file) != 0 || ferror(file) || fsync(fileno(file)) != 0 || fclose(file) != 0 || fsync(folder) != 0)
            err(1, "%s/%s", path, name);
        dprintf(1, "did %d\n", number);
    }
}

int main(int argc, char **argv)
{
    if (argc == 6) {
        range.l_start = atol(argv[4]);
        range.l_len = atol(argv[5]);
    }
    if ((argc == 4 || argc == 6) && (is(argv[1], "hold") || is(argv[1], "try")))
        take(argv[2], argv[3], is(argv[1], "hold"));
    else if (argc == 4 && is(argv[1], "count"))
        count(argv[2], argv[3]);
    else if (argc == 3 && is(argv[1], "files"))
        write_files(argv[2]);
    else
        errx(2, "usage: see the head of locker.c");
    return 0;
}
