/* SPDX-License-Identifier: Apache-2.0 */
/* The model of a disk. Files are identified by their inodes, which it keeps open. */
#include "tests/client/notifier/faulty_disk.h"

#include "tests/statemachine/base/testing.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SECTOR_SIZE   512
#define FILE_SIZE_MAX (256 * 1024)

static const char *const NAMES[] = {"addresses", "addresses-wal", "addresses.new"};

struct modelled_file {
    ino_t inode;
    int descriptor;
    size_t durable_size;
    uint8_t durable[FILE_SIZE_MAX];
};

static struct {
    int directory;
    int (*before_call)(void); /* NULL while the model is stopped. */
    struct modelled_file files[16];
    size_t file_count;
    struct modelled_file *durable_names[COUNT_OF(NAMES)];
    uint64_t syncs;
} disk;

/* Returns the file that has the INDEX-th name now, or NULL. */
static struct modelled_file *find_named(size_t index)
{
    struct stat stat;

    if (fstatat(disk.directory, NAMES[index], &stat, 0) != 0) return NULL;
    for (size_t i = 0; i < disk.file_count; i++)
        if (disk.files[i].inode == stat.st_ino) return &disk.files[i];
    assert_true(disk.file_count < COUNT_OF(disk.files));
    struct modelled_file *file = &disk.files[disk.file_count++];
    file->inode = stat.st_ino;
    file->descriptor = openat(disk.directory, NAMES[index], O_RDWR | O_CLOEXEC);
    file->durable_size = 0;
    return file;
}

static size_t read_current(const struct modelled_file *file, uint8_t out[static FILE_SIZE_MAX])
{
    ssize_t size = pread(file->descriptor, out, FILE_SIZE_MAX, 0);

    assert_in_range(size, 0, FILE_SIZE_MAX - 1);
    return (size_t)size;
}

void faulty_disk_start(const char *directory, int (*before_call)(void))
{
    disk.directory = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    disk.before_call = before_call;
    for (size_t i = 0; i < COUNT_OF(NAMES); i++) {
        struct modelled_file *file = disk.durable_names[i] = find_named(i);
        if (file != NULL) file->durable_size = read_current(file, file->durable);
    }
}

void faulty_disk_stop(void)
{
    disk.before_call = NULL;
    while (disk.file_count > 0)
        (void)close(disk.files[--disk.file_count].descriptor);
    (void)close(disk.directory);
}

static bool survives(enum crash_kind kind, unsigned *seed)
{
    return kind == CRASH_KILL || (kind == CRASH_LOSES_SOME && rand_r(seed) % 4 != 0);
}

static void write_survivor(const char *path, const struct modelled_file *file, enum crash_kind kind,
                           unsigned *seed)
{
    static uint8_t bytes[FILE_SIZE_MAX];
    size_t current_size = read_current(file, bytes);
    size_t size = survives(kind, seed) ? current_size : file->durable_size;

    for (size_t sector = 0; sector < size; sector += SECTOR_SIZE) {
        bool is_current = survives(kind, seed);
        for (size_t i = sector; i < sector + SECTOR_SIZE; i++)
            if (!is_current || i >= current_size)
                bytes[i] = i < file->durable_size ? file->durable[i] : 0;
    }
    FILE *out = fopen(path, "we");
    assert_non_null(out);
    assert_int_equal(fwrite(bytes, 1, size, out), size);
    assert_int_equal(fclose(out), 0);
}

void faulty_disk_crash(const char *target, enum crash_kind kind, unsigned seed)
{
    char path[256];

    assert_int_equal(mkdir(target, 0700), 0);
    for (size_t i = 0; i < COUNT_OF(NAMES); i++) {
        struct modelled_file *file = survives(kind, &seed) ? find_named(i) : disk.durable_names[i];
        (void)snprintf(path, sizeof path, "%s/%s", target, NAMES[i]);
        if (file != NULL) write_survivor(path, file, kind, &seed);
    }
}

uint64_t faulty_disk_syncs(void)
{
    return disk.syncs;
}

/* ---- The replaced functions ---- */

static bool next_call_fails(void)
{
    int code = disk.before_call == NULL ? 0 : disk.before_call();

    if (code != 0) errno = code;
    return code != 0;
}

static ssize_t model_write(int descriptor, const void *bytes, size_t size, off_t offset)
{
    if (!next_call_fails()) return syscall(SYS_pwrite64, descriptor, bytes, size, offset);
    (void)syscall(SYS_pwrite64, descriptor, bytes, size / 2, offset);
    return -1;
}

static int model_truncate(int descriptor, off_t size)
{
    return next_call_fails() ? -1 : (int)syscall(SYS_ftruncate, descriptor, size);
}

static int model_sync(int descriptor)
{
    struct stat stat;

    disk.syncs++;
    if (disk.before_call == NULL) return 0;
    assert_int_equal(fstat(descriptor, &stat), 0);
    int code = disk.before_call();
    for (size_t i = 0; i < COUNT_OF(NAMES); i++) {
        struct modelled_file *file = find_named(i);
        if (S_ISDIR(stat.st_mode) && code == 0) disk.durable_names[i] = file;
        if (file == NULL || file->inode != stat.st_ino) continue;
        if (code == 0) {
            file->durable_size = read_current(file, file->durable);
        } else {
            (void)syscall(SYS_ftruncate, descriptor, file->durable_size);
            (void)syscall(SYS_ftruncate, descriptor, stat.st_size);
            (void)syscall(SYS_pwrite64, descriptor, file->durable, file->durable_size, 0);
        }
    }
    if (code != 0) errno = code;
    return code == 0 ? 0 : -1;
}

/* Defines the C library's SYMBOL as another name of FUNCTION. */
#define REPLACE(symbol, function)                                  \
    extern __typeof__(function) replaced_##symbol __asm__(#symbol) \
        __attribute__((alias(#function), visibility("default")))

REPLACE(pwrite, model_write);
REPLACE(pwrite64, model_write);
REPLACE(ftruncate, model_truncate);
REPLACE(ftruncate64, model_truncate);
REPLACE(fsync, model_sync);
REPLACE(fdatasync, model_sync);
