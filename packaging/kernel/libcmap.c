/*
 * mdadm and the OCFS2 tools ask corosync's libcmap for the cluster's name, and mdadm has no other source for it.
 * This library stands in front of corosync's and answers that one question where corosync does not.
 *
 * It defines three functions. The loader finds all others in corosync's library, which this one depends on (libcmap.sh),
 * so programs of a running corosync work as without it.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum {
    CS_OK = 1,
    CS_ERR_LIBRARY = 2,
    CS_ERR_INVALID_PARAM = 7,
    CS_ERR_NO_MEMORY = 8,
    CS_ERR_BAD_HANDLE = 9,
    CS_ERR_NOT_EXIST = 12,
};

/* The low half of corosync's handles is an index into a table. It rejects this one in every function. */
static const uint64_t own_handle = INT32_MAX;

/* The name that cluster-dlmd gave the kernel. One that dlm_controld gave it is corosync's to report. */
static int read_name(char *name, int size)
{
    if (access(ROOT "/run/cluster-dlmd", F_OK) != 0)
        return 0;

    FILE *file = fopen(ROOT "/sys/kernel/config/dlm/cluster/cluster_name", "re");
    if (file == NULL)
        return 0;

    if (fgets(name, size, file) == NULL)
        name[0] = '\0';
    fclose(file);
    name[strcspn(name, "\n")] = '\0';
    return name[0] != '\0';
}

int cmap_initialize(uint64_t *handle)
{
    int (*next)(uint64_t *) = dlsym(RTLD_NEXT, "cmap_initialize");
    int result = next == NULL ? CS_ERR_LIBRARY : next(handle);
    int error = errno;
    char name[128];
    if (result == CS_OK || !read_name(name, sizeof name)) {
        errno = error;
        return result;
    }

    *handle = own_handle;
    return CS_OK;
}

int cmap_get_string(uint64_t handle, const char *key, char **value)
{
    if (handle != own_handle) {
        int (*next)(uint64_t, const char *, char **) = dlsym(RTLD_NEXT, "cmap_get_string");
        return next == NULL ? CS_ERR_BAD_HANDLE : next(handle, key, value);
    }

    if (key == NULL || value == NULL)
        return CS_ERR_INVALID_PARAM;

    char name[128];
    if (strcmp(key, "totem.cluster_name") != 0 || !read_name(name, sizeof name))
        return CS_ERR_NOT_EXIST;

    *value = strdup(name);
    return *value == NULL ? CS_ERR_NO_MEMORY : CS_OK;
}

int cmap_finalize(uint64_t handle)
{
    if (handle == own_handle)
        return CS_OK;

    int (*next)(uint64_t) = dlsym(RTLD_NEXT, "cmap_finalize");
    return next == NULL ? CS_ERR_BAD_HANDLE : next(handle);
}
