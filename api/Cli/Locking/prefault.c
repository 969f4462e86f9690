// Linked into the native clusterctl. The runtime begins by unpacking megabytes of type data into the program's zeroed segment,
// with a fault for each page. Each "clusterctl lock" starts the program twice, so it asks for those pages at once.
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

// glibc passes the program's arguments to constructors.
#if defined(__GLIBC__) && defined(MADV_POPULATE_WRITE)
extern char edata[], end[];

__attribute__((constructor)) static void prefault(int count, char **arguments)
{
    if (count < 2 || strcmp(arguments[1], "lock") != 0) {
        return;
    }

    uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
    uintptr_t first = ((uintptr_t)edata + page - 1) / page * page;

    // If the kernel lacks either advice, the faults merely come later.
    madvise((void *)first, (uintptr_t)end - first, MADV_HUGEPAGE);
    madvise((void *)first, (uintptr_t)end - first, MADV_POPULATE_WRITE);
}
#endif
