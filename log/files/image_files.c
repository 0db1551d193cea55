/* SPDX-License-Identifier: Apache-2.0 */
/* Lists, reads, creates and removes the files of state images in DIR/state. */
#include "log/files/image_files.h"

#include "log/files/directory.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#define PREFIX         "image-"
#define READ_SIZE      ((size_t)8 << 20)
#define FREE_SIZE      ((off_t)8 << 20)
#define FILE_MODE      0600
#define DIRECTORY_MODE 0700

/* ---- File names ---- */

static void path_of(const char *directory, const char *name, char out_path[static KZ_PATH_SIZE])
{
    (void)snprintf(out_path, KZ_PATH_SIZE, "%s/state/%s", directory, name);
}

static void path_of_image(const char *directory, uint64_t index, char out_path[static KZ_PATH_SIZE])
{
    if (index == KZ_IMAGE_NEW)
        path_of(directory, "new", out_path);
    else
        (void)snprintf(out_path, KZ_PATH_SIZE, "%s/state/" PREFIX "%" PRIu64, directory, index);
}

/* Returns the entry index in an image's file name, or 0 if NAME is not the name of an image. */
static uint64_t index_of(const char *name)
{
    char *end = NULL;

    if (strncmp(name, PREFIX, strlen(PREFIX)) != 0) return 0;
    const char *digits = name + strlen(PREFIX);
    if (digits[0] < '1' || digits[0] > '9') return 0;
    uint64_t index = strtoull(digits, &end, 10);
    return *end == '\0' ? index : 0;
}

/* Inserts INDEX into the COUNT INDEXES, which are in descending order. */
static void insert(uint64_t *indexes, unsigned count, uint64_t index)
{
    for (; count > 0 && indexes[count - 1] < index; count--)
        indexes[count] = indexes[count - 1];
    indexes[count] = index;
}

/* opendir() and qsort() may allocate memory, which the process that saves an image must not do. */
unsigned kz_image_files_list(const char *directory, uint64_t out_indexes[static KZ_IMAGE_FILES_MAX],
                             struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    /* The last element is spare, because records are shorter than this type. */
    struct dirent64 entries[8];
    ssize_t size;
    unsigned count = 0;

    path_of(directory, "", path);
    int state = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (state < 0 && errno != ENOENT) (void)kz_file_fail("list", path, error);
    if (state < 0) return 0;
    while ((size = getdents64(state, entries, sizeof entries - sizeof entries[0])) > 0) {
        for (ssize_t offset = 0; offset < size && count < KZ_IMAGE_FILES_MAX;) {
            const struct dirent64 *entry = (const void *)((const char *)entries + offset);
            uint64_t index = index_of(entry->d_name);
            if (index != 0) insert(out_indexes, count++, index);
            offset += entry->d_reclen;
        }
    }
    if (size < 0) (void)kz_file_fail("list", path, error);
    (void)close(state);
    return count;
}

/* ---- Reading ---- */

static enum kz_status read_file(int file, const char *path, struct kz_arena *arena,
                                struct kz_image_file *out_file, struct kz_error *error)
{
    struct stat state;
    if (fstat(file, &state) != 0) return kz_file_fail("read", path, error);
    if (state.st_size <= 0) return kz_error_set(error, KZ_CORRUPT, "it is damaged");
    size_t size = (size_t)state.st_size;
    uint8_t *area = kz_arena_map(arena, size);
    if (area == NULL)
        return kz_error_set(error, KZ_NO_MEMORY, "there is not enough memory to load it");
    for (size_t done = 0; done < size;) {
        ssize_t got = read(file, area + done, size - done < READ_SIZE ? size - done : READ_SIZE);
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) return kz_file_fail("read", path, error);
        if (got == 0) return kz_error_set(error, KZ_CORRUPT, "it is damaged");
        done += (size_t)got;
    }
    *out_file = (struct kz_image_file){area, size, (double)state.st_mtime};
    return KZ_OK;
}

enum kz_status kz_image_files_read(const char *directory, uint64_t index, struct kz_arena *arena,
                                   struct kz_image_file *out_file, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    path_of_image(directory, index, path);
    int file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK); /* A named pipe must not block. */
    if (file < 0) return kz_file_fail("open", path, error);
    enum kz_status status = read_file(file, path, arena, out_file, error);
    (void)close(file);
    return status;
}

int64_t kz_image_files_age_seconds(const char *directory, uint64_t index)
{
    char path[KZ_PATH_SIZE];
    struct stat file;
    time_t now = time(NULL);

    path_of_image(directory, index, path);
    return stat(path, &file) == 0 && file.st_mtime < now ? now - file.st_mtime : 0;
}

/* ---- Saving ---- */

bool kz_image_files_have_space(const char *directory, uint64_t size, uint64_t reserve)
{
    struct statvfs disk;
    /* If the free space is unknown, the write itself will report a full disk. */
    if (statvfs(directory, &disk) != 0) return true;
    return (uint64_t)disk.f_bavail * disk.f_frsize >= 2 * size + reserve;
}

enum kz_status kz_image_files_create(const char *directory, int *out_file, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];

    path_of(directory, "", path);
    if (mkdir(path, DIRECTORY_MODE) != 0 && errno != EEXIST)
        return kz_file_fail("create", path, error);
    path_of_image(directory, KZ_IMAGE_NEW, path);
    int file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, FILE_MODE);
    if (file < 0) return kz_file_fail("create", path, error);
    *out_file = file;
    return KZ_OK;
}

enum kz_status kz_image_files_commit(const char *directory, uint64_t index, uint64_t *out_bytes,
                                     struct kz_error *error)
{
    char state[KZ_PATH_SIZE];
    char from[KZ_PATH_SIZE];
    char to[KZ_PATH_SIZE];

    path_of(directory, "", state);
    path_of_image(directory, KZ_IMAGE_NEW, from);
    path_of_image(directory, index, to);
    struct stat file;
    if (stat(from, &file) != 0) return kz_file_fail("find", from, error);
    enum kz_status status = kz_file_rename(state, from, to, error);
    if (status == KZ_OK) status = kz_directory_sync(directory, error);
    if (status != KZ_OK) return status;
    *out_bytes = (uint64_t)file.st_size;
    return KZ_OK;
}

void kz_image_files_remove(const char *directory, uint64_t index, atomic_uint *step_count)
{
    char path[KZ_PATH_SIZE];
    struct stat state;

    path_of_image(directory, index, path);
    int file = step_count == NULL ? -1 : open(path, O_WRONLY | O_CLOEXEC);
    (void)unlink(path);
    if (file < 0) return;
    /* A file that still has a name, as in a backup made of hard links, must stay intact. */
    off_t size = fstat(file, &state) == 0 && state.st_nlink == 0 ? state.st_size : 0;
    while (size > FREE_SIZE && ftruncate(file, size - FREE_SIZE) == 0 && fsync(file) == 0) {
        size -= FREE_SIZE;
        (*step_count)++;
    }
    (void)close(file);
}
