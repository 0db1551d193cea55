/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the cause of a SIGBUS. This code runs in a signal handler, so it uses neither the heap nor
 * stdio. */
#include "log/store/bus_error.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

#define UNKNOWN_PATH    "a memory-mapped file"
#define CHUNK_SIZE      1024
#define META_PAGES_SIZE 8192
/* A disk with fewer free bytes than this counts as full, because btrfs refuses writes while it
 * still reports free space. */
#define FULL_BYTES (UINT64_C(4) << 20)

struct mapping {
    uint64_t offset; /* The file offset that the address corresponds to. */
    bool is_writable;
};

/* Parses a LINE of /proc/self/maps: "START-END rwxs OFFSET DEVICE INODE PATH". Returns true if it
 * describes a file that is mapped at ADDRESS. */
static bool parse_mapping(const char *line, uint64_t address, struct mapping *out_mapping)
{
    char *rest = NULL;
    if (strchr(line, '/') == NULL) return false;
    uint64_t start = strtoull(line, &rest, 16);
    uint64_t end = strtoull(rest + 1, &rest, 16);
    if (address < start || address >= end) return false;

    const char *permissions = rest + 1;
    out_mapping->is_writable = permissions[1] == 'w' && permissions[3] == 's';
    out_mapping->offset = strtoull(permissions + 4, NULL, 16) + (address - start);
    return true;
}

/* Returns true if a file is mapped at ADDRESS. LINE then holds its line of /proc/self/maps. */
static bool find_mapping(uint64_t address, char line[static PATH_MAX], struct mapping *out_mapping)
{
    char chunk[CHUNK_SIZE];
    size_t length = 0;
    ssize_t size = 0;
    bool is_found = false;
    int maps = open("/proc/self/maps", O_RDONLY | O_CLOEXEC);
    if (maps < 0) return false;

    while (!is_found && (size = read(maps, chunk, sizeof chunk)) > 0) {
        for (ssize_t i = 0; i < size && !is_found; i++) {
            if (chunk[i] == '\n') {
                line[length] = '\0';
                length = 0;
                is_found = parse_mapping(line, address, out_mapping);
            } else if (length < PATH_MAX - 1) {
                line[length++] = chunk[i];
            }
        }
    }
    (void)close(maps);
    return is_found;
}

void kz_bus_error_examine(const void *address, struct kz_bus_error *out_error)
{
    struct mapping mapping = {0};
    struct stat file;
    char *line = out_error->path;
    bool is_found = find_mapping((uintptr_t)address, line, &mapping);
    const char *path = is_found ? strchr(line, '/') : UNKNOWN_PATH;

    memmove(out_error->path, path, strlen(path) + 1);
    out_error->cause = mapping.is_writable ? KZ_BUS_WRITE_FAILED : KZ_BUS_READ_FAILED;
    if (is_found && stat(out_error->path, &file) == 0 && mapping.offset >= (uint64_t)file.st_size)
        out_error->cause = mapping.is_writable || mapping.offset < META_PAGES_SIZE
                               ? KZ_BUS_TRUNCATED
                               : KZ_BUS_BEYOND_END;
}

bool kz_disk_is_full(const char *path)
{
    struct statfs disk;
    return statfs(path, &disk) == 0 && disk.f_blocks > 0 &&
           disk.f_bavail * (uint64_t)disk.f_bsize < FULL_BYTES;
}

void kz_bus_error_exit(const struct kz_bus_error *error)
{
    char message[PATH_MAX + 256];
    const char *action = ": cannot read ";
    const char *reason = ": Input/output error; check the disk and the kernel log\n";

    if (error->cause == KZ_BUS_WRITE_FAILED) {
        action = ": cannot write ";
        reason = kz_disk_is_full(error->path)
                     ? ": No space left on device; free some space on the disk\n"
                     : ": the file system refused the write; check its quota and the kernel log\n";
    }
    if (error->cause == KZ_BUS_TRUNCATED) {
        action = ": ";
        reason = " was truncated while it was in use; put the original file back, or replace this "
                 "copy of the ledger\n";
    }
    char *end =
        mempcpy(message, program_invocation_short_name, strnlen(program_invocation_short_name, 64));
    end = stpcpy(stpcpy(stpcpy(end, action), error->path), reason);
    ssize_t written = write(STDERR_FILENO, message, (size_t)(end - message));
    (void)written; /* A failure to write to standard error cannot be reported anywhere. */
    _exit(EXIT_FAILURE);
}
