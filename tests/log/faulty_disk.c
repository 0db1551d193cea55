/* SPDX-License-Identifier: Apache-2.0 */
/* The model of a disk. It identifies files by their inodes, and keeps them open so that no inode is
 * reused. Its recursion is bounded by the depth of the modelled directory. */
#include "tests/log/faulty_disk.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SECTOR_SIZE 512
#define NAME_SIZE   96
#define NAMES_MAX   16
#define INODES_MAX  64

enum version { CURRENT, DURABLE };

/* A name in a directory, with the inode that it has in each version, or NULL. */
struct disk_name {
    char text[NAME_SIZE];
    struct disk_inode *inodes[2];
};

struct disk_content {
    uint8_t *bytes;
    size_t size;
};

struct disk_inode {
    struct stat stat;
    int descriptor;
    struct disk_content durable;
    struct disk_name names[NAMES_MAX];
    size_t name_count;
};

static struct {
    struct disk_inode inodes[INODES_MAX]; /* The first is the modelled directory. */
    size_t inode_count;                   /* It is 0 while the model is stopped. */
    faulty_disk_hook *hook;
    bool is_in_hook;
    uint64_t syncs;
} disk;

/* ---- The current state ---- */

static struct disk_inode *find_inode(const struct stat *stat)
{
    for (struct disk_inode *inode = disk.inodes; inode < disk.inodes + disk.inode_count; inode++)
        if (inode->stat.st_ino == stat->st_ino && inode->stat.st_dev == stat->st_dev) return inode;
    return NULL;
}

static struct disk_inode *open_inode(int parent, const char *name)
{
    struct stat stat;
    int failed = fstatat(parent, name, &stat, AT_SYMLINK_NOFOLLOW);

    KZ_ASSERT(failed == 0);
    struct disk_inode *inode = find_inode(&stat);
    if (inode != NULL) return inode;
    int mode = S_ISREG(stat.st_mode) ? O_RDWR : S_ISDIR(stat.st_mode) ? O_RDONLY : O_PATH;
    KZ_ASSERT(disk.inode_count < INODES_MAX);
    inode = &disk.inodes[disk.inode_count++];
    *inode = (struct disk_inode){.stat = stat,
                                 .descriptor = openat(parent, name, mode | O_NOFOLLOW | O_CLOEXEC)};
    KZ_ASSERT(inode->descriptor >= 0);
    return inode;
}

/* Returns the name of DIRECTORY that has the SIZE characters of TEXT, and adds it if it is new. The
 * names are sorted, so that a seed gives the same crash on every file system. */
static struct disk_name *find_name(struct disk_inode *directory, const char *text, size_t size)
{
    struct disk_name wanted = {.text = ""};
    struct disk_name *name = directory->names;
    struct disk_name *end = name + directory->name_count;

    KZ_ASSERT(size < NAME_SIZE);
    memcpy(wanted.text, text, size);
    while (name < end && strcmp(name->text, wanted.text) < 0)
        name++;
    if (name < end && strcmp(name->text, wanted.text) == 0) return name;
    KZ_ASSERT(directory->name_count < NAMES_MAX);
    directory->name_count++;
    memmove(name + 1, name, (size_t)(end - name) * sizeof *name);
    *name = wanted;
    return name;
}

/* Reads the current names in and below DIRECTORY. */
static void scan(struct disk_inode *directory)
{
    DIR *list = fdopendir(fcntl(directory->descriptor, F_DUPFD_CLOEXEC, 0));

    KZ_ASSERT(list != NULL);
    rewinddir(list);
    for (size_t i = 0; i < directory->name_count; i++)
        directory->names[i].inodes[CURRENT] = NULL;
    for (const struct dirent *entry; (entry = readdir(list)) != NULL;) {
        if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0) continue;
        struct disk_inode *inode = open_inode(directory->descriptor, entry->d_name);
        find_name(directory, entry->d_name, strlen(entry->d_name))->inodes[CURRENT] = inode;
        if (S_ISDIR(inode->stat.st_mode)) scan(inode);
    }
    (void)closedir(list);
}

/* Returns the inode that PATH has in VERSION, or NULL. */
static struct disk_inode *resolve(const char *path, enum version version)
{
    struct disk_inode *inode = disk.inodes;

    KZ_ASSERT(disk.inode_count > 0);
    scan(inode);
    while (inode != NULL && *path != '\0') {
        size_t size = strcspn(path, "/");
        inode = find_name(inode, path, size)->inodes[version];
        path += size + (path[size] == '/');
    }
    return inode;
}

static struct disk_content read_current(const struct disk_inode *file)
{
    off_t size = lseek(file->descriptor, 0, SEEK_END);

    KZ_ASSERT(size >= 0);
    struct disk_content content = {kz_alloc_resize(NULL, (size_t)size + 1), (size_t)size};
    ssize_t read_size = pread(file->descriptor, content.bytes, content.size, 0);
    KZ_ASSERT(read_size == size);
    return content;
}

/* Returns the number of bytes that CONTENT has in the sector at OFFSET. */
static size_t size_at(const struct disk_content *content, size_t offset)
{
    size_t rest = content->size > offset ? content->size - offset : 0;
    return rest < SECTOR_SIZE ? rest : SECTOR_SIZE;
}

/* ---- The durable state ---- */

static void make_durable(struct disk_inode *inode)
{
    for (size_t i = 0; i < inode->name_count; i++)
        inode->names[i].inodes[DURABLE] = inode->names[i].inodes[CURRENT];
    if (!S_ISREG(inode->stat.st_mode)) return;
    free(inode->durable.bytes);
    inode->durable = read_current(inode);
}

static void make_all_durable(void)
{
    scan(disk.inodes);
    for (size_t i = 0; i < disk.inode_count; i++)
        make_durable(&disk.inodes[i]);
}

void faulty_disk_start(const char *root, faulty_disk_hook *hook)
{
    faulty_disk_stop();
    (void)open_inode(AT_FDCWD, root);
    make_all_durable();
    disk.hook = hook;
}

void faulty_disk_stop(void)
{
    for (; disk.inode_count > 0; disk.inode_count--) {
        (void)close(disk.inodes[disk.inode_count - 1].descriptor);
        free(disk.inodes[disk.inode_count - 1].durable.bytes);
    }
    disk.is_in_hook = false;
}

void faulty_disk_forget(const char *path)
{
    struct disk_inode *file = resolve(path, CURRENT);

    KZ_ASSERT(file != NULL);
    file->durable.size = 0;
}

size_t faulty_disk_unsynced_size(const char *path)
{
    const struct disk_inode *file = resolve(path, CURRENT);
    size_t begin = 0;
    size_t end = 0;

    if (file == NULL || !S_ISREG(file->stat.st_mode)) return 0;
    struct disk_content current = read_current(file);
    for (size_t at = 0; at < current.size || at < file->durable.size; at += SECTOR_SIZE) {
        size_t size = size_at(&current, at);
        if (size == size_at(&file->durable, at) &&
            memcmp(current.bytes + at, file->durable.bytes + at, size) == 0)
            continue;
        if (end == 0) begin = at;
        end = at + SECTOR_SIZE;
    }
    free(current.bytes);
    return end - begin;
}

bool faulty_disk_is_durable(const char *path)
{
    const struct disk_inode *inode = resolve(path, CURRENT);
    return inode != NULL && inode == resolve(path, DURABLE) && faulty_disk_unsynced_size(path) == 0;
}

bool faulty_disk_is_gone(const char *path)
{
    return resolve(path, CURRENT) == NULL && resolve(path, DURABLE) == NULL;
}

uint64_t faulty_disk_syncs(void)
{
    return disk.syncs;
}

/* ---- Crashes ---- */

struct disk_crash {
    enum crash_kind kind;
    unsigned seed;
};

static enum version draw_survivor(struct disk_crash *crash)
{
    if (crash->kind == CRASH_LOSES_SOME) return rand_r(&crash->seed) % 4 != 0 ? CURRENT : DURABLE;
    return crash->kind == CRASH_KILL ? CURRENT : DURABLE;
}

static void copy_file(const struct disk_inode *file, const char *target, struct disk_crash *crash)
{
    const struct disk_content versions[] = {read_current(file), file->durable};
    size_t size = versions[draw_survivor(crash)].size;
    uint8_t *bytes = kz_alloc_zeroed(size + SECTOR_SIZE);

    for (size_t at = 0; at < size; at += SECTOR_SIZE) {
        enum version version = at < versions[CURRENT].size ? draw_survivor(crash) : DURABLE;
        if (at < versions[version].size)
            memcpy(bytes + at, versions[version].bytes + at, size_at(&versions[version], at));
    }
    int copy = open(target, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    ssize_t written = write(copy, bytes, size);
    KZ_ASSERT(written == (ssize_t)size);
    (void)close(copy);
    free(bytes);
    free(versions[CURRENT].bytes);
}

static void copy_directory(const struct disk_inode *directory, const char *target,
                           struct disk_crash *crash)
{
    char path[PATH_MAX];
    int failed = mkdir(target, 0700);

    KZ_ASSERT(failed == 0);
    for (size_t i = 0; i < directory->name_count; i++) {
        const struct disk_inode *inode = directory->names[i].inodes[draw_survivor(crash)];
        (void)snprintf(path, sizeof path, "%s/%s", target, directory->names[i].text);
        if (inode != NULL && S_ISDIR(inode->stat.st_mode)) copy_directory(inode, path, crash);
        if (inode != NULL && S_ISREG(inode->stat.st_mode)) copy_file(inode, path, crash);
    }
}

void faulty_disk_crash(const char *target, enum crash_kind kind, unsigned seed)
{
    copy_directory(resolve("", CURRENT), target, &(struct disk_crash){kind, seed});
}

/* ---- The replaced functions ---- */

static bool is_modelled(void)
{
    return disk.inode_count > 0 && !disk.is_in_hook;
}

/* Returns the errno with which CALL fails, or 0. */
static int run_hook(enum disk_call call)
{
    if (!is_modelled() || disk.hook == NULL) return 0;
    disk.is_in_hook = true;
    int code = disk.hook(call);
    disk.is_in_hook = false;
    return code;
}

static int fail_with(int code)
{
    errno = code;
    return -1;
}

/* Returns the inode of DESCRIPTOR, or NULL if it is not modelled. */
static struct disk_inode *inode_of(int descriptor)
{
    struct stat stat;

    if (!is_modelled() || fstat(descriptor, &stat) != 0) return NULL;
    scan(disk.inodes);
    return find_inode(&stat);
}

/* LMDB writes its meta pages this way. It makes only the written bytes durable. */
static ssize_t write_durably(int descriptor, const void *bytes, size_t size, off_t offset)
{
    int code = run_hook(DISK_SYNC);
    struct disk_inode *file = inode_of(descriptor);

    if (code != 0) return fail_with(code);
    if (file == NULL) return syscall(SYS_pwrite64, descriptor, bytes, size, offset);
    KZ_ASSERT((size_t)offset + size <= file->durable.size);
    memcpy(file->durable.bytes + offset, bytes, size);
    return syscall(SYS_pwrite64, file->descriptor, bytes, size, offset);
}

static ssize_t model_write(int descriptor, const void *bytes, size_t size, off_t offset)
{
    if ((fcntl(descriptor, F_GETFL) & O_DSYNC) != 0)
        return write_durably(descriptor, bytes, size, offset);
    int code = run_hook(DISK_WRITE);
    ssize_t written = syscall(SYS_pwrite64, descriptor, bytes, code == 0 ? size : size / 2, offset);
    return code == 0 ? written : fail_with(code);
}

static int model_truncate(int descriptor, off_t size)
{
    int code = run_hook(DISK_TRUNCATE);
    return code == 0 ? (int)syscall(SYS_ftruncate, descriptor, size) : fail_with(code);
}

static void lose_unsynced_data(const struct disk_inode *file)
{
    off_t size = lseek(file->descriptor, 0, SEEK_END);

    (void)syscall(SYS_ftruncate, file->descriptor, file->durable.size);
    (void)syscall(SYS_ftruncate, file->descriptor, size);
    (void)syscall(SYS_pwrite64, file->descriptor, file->durable.bytes, file->durable.size, 0);
}

static int model_sync(int descriptor)
{
    disk.syncs++;
    int code = run_hook(DISK_SYNC);
    struct disk_inode *inode = inode_of(descriptor);

    if (inode != NULL && code == 0) make_durable(inode);
    if (inode != NULL && code != 0 && S_ISREG(inode->stat.st_mode)) lose_unsynced_data(inode);
    return code == 0 ? 0 : fail_with(code);
}

static int model_sync_all(int descriptor)
{
    disk.syncs++;
    int code = run_hook(DISK_SYNC);

    if (code == 0 && inode_of(descriptor) != NULL) make_all_durable();
    return code == 0 ? 0 : fail_with(code);
}

/* Defines the C library's SYMBOL as another name of FUNCTION. */
#define REPLACE(symbol, function)                              \
    extern typeof(function) replaced_##symbol __asm__(#symbol) \
        __attribute__((alias(#function), visibility("default")))

REPLACE(pwrite, model_write);
REPLACE(pwrite64, model_write);
REPLACE(ftruncate, model_truncate);
REPLACE(ftruncate64, model_truncate);
REPLACE(fsync, model_sync);
REPLACE(fdatasync, model_sync);
REPLACE(syncfs, model_sync_all);
