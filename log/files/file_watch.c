/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the files at a ledger's paths with the files that this process has open. */
#include "log/files/file_watch.h"

#include "log/files/file_io.h"
#include "log/files/metadata_file_format.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/xxh3_hash.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#define SAMPLE_SIZE_MAX 256
#define COPY_STEP_SIZE  ((size_t)1 << 30)
#define FILE_MODE       0600
/* The times are not requested. Since Linux 6.13, reading them makes the next write update the
 * inode. */
#define ATTRIBUTES (STATX_INO | STATX_SIZE)

static const char *const names[KZ_WATCHED_END] = {
    [KZ_WATCHED_DATA] = "ledger/data.mdb",
    [KZ_WATCHED_WAL] = "journal",
    [KZ_WATCHED_LMDB_LOCK] = "ledger/lock.mdb",
    [KZ_WATCHED_MARK] = "reached",
    [KZ_WATCHED_IDENTITY] = "identity",
    [KZ_WATCHED_KEY] = "key",
    [KZ_WATCHED_LOCK] = "lock",
};

struct open_file {
    int descriptor;    /* It is -1 if the file is not watched. */
    struct statx last; /* The attributes at the last successful check. */
    size_t sample_offset;
    size_t sample_size;
    uint64_t sample_hash;
    char path[KZ_PATH_SIZE];
};

struct kz_file_watch {
    struct open_file files[KZ_WATCHED_END];
    struct kz_identity identity;
    struct kz_vote vote;
    size_t directory_size;
    char directory[] __attribute__((counted_by(directory_size)));
};

struct kz_file_watch *kz_file_watch_create(const char *directory)
{
    size_t size = strlen(directory) + 1;
    struct kz_file_watch *watch = kz_alloc_zeroed(sizeof *watch + size);
    watch->directory_size = size;
    memcpy(watch->directory, directory, size);
    for (int file = 0; file < KZ_WATCHED_END; file++)
        watch->files[file].descriptor = -1;
    return watch;
}

void kz_file_watch_destroy(struct kz_file_watch *watch)
{
    if (watch == NULL) return;
    for (int file = 0; file < KZ_WATCHED_END; file++)
        if (watch->files[file].descriptor >= 0) (void)close(watch->files[file].descriptor);
    free(watch);
}

static enum kz_status report(const struct open_file *file, const char *change,
                             struct kz_error *error)
{
    return kz_error_set(error, KZ_MISMATCH, "%s was %s while it was in use", file->path, change);
}

enum kz_status kz_file_watch_report_overwritten(const struct kz_file_watch *watch,
                                                enum kz_watched_file file, struct kz_error *error)
{
    return report(&watch->files[file], "overwritten", error);
}

static enum kz_status fail(const struct open_file *file, struct kz_error *error)
{
    return kz_error_set(error, KZ_IO, "cannot examine %s: %s", file->path, strerror(errno));
}

/* ---- Content ---- */

static enum kz_status hash_sample(const struct open_file *file, uint64_t *out_hash,
                                  struct kz_error *error)
{
    uint8_t bytes[SAMPLE_SIZE_MAX];
    size_t size = 0;
    enum kz_status status = kz_file_read_at(file->descriptor, file->path, file->sample_offset,
                                            file->sample_size, bytes, &size, error);
    if (status == KZ_OK) *out_hash = kz_hash64(bytes, size, 0);
    explicit_bzero(bytes, file->sample_size); /* The sample may be a private key. */
    return status;
}

static enum kz_status check_sample(const struct open_file *file, struct kz_error *error)
{
    uint64_t hash = 0;
    if (file->sample_size == 0) return KZ_OK;
    enum kz_status status = hash_sample(file, &hash, error);
    if (status != KZ_OK || hash == file->sample_hash) return status;
    return report(file, "overwritten", error);
}

enum kz_status kz_file_watch_expect(struct kz_file_watch *watch, enum kz_watched_file file,
                                    size_t offset, const void *bytes, size_t size,
                                    struct kz_error *error)
{
    KZ_ASSERT(size <= SAMPLE_SIZE_MAX);
    watch->files[file].sample_offset = offset;
    watch->files[file].sample_size = size;
    watch->files[file].sample_hash = kz_hash64(bytes, size, 0);
    return check_sample(&watch->files[file], error);
}

/* Another thread may be storing a vote, but one of the file's two copies is always intact. */
static enum kz_status read_identity(const struct open_file *file, struct kz_identity *out_identity,
                                    struct kz_vote *out_vote, struct kz_error *error)
{
    uint8_t bytes[KZ_METADATA_FILE_SIZE] = {0};
    const uint8_t *content = NULL;
    size_t size = 0;
    enum kz_status status =
        kz_file_read_at(file->descriptor, file->path, 0, sizeof bytes, bytes, &size, error);
    if (status != KZ_OK) return status;
    if (kz_metadata_file_decode(names[KZ_WATCHED_IDENTITY], bytes, &content) == KZ_OK &&
        kz_identity_decode(content, out_identity, out_vote))
        return KZ_OK;
    return report(file, "overwritten", error);
}

static enum kz_status check_identity(struct kz_file_watch *watch, struct kz_error *error)
{
    const struct open_file *file = &watch->files[KZ_WATCHED_IDENTITY];
    struct kz_identity identity = {.id = 0};
    struct kz_vote vote = {.term = 0};
    enum kz_status status = read_identity(file, &identity, &vote, error);
    if (status != KZ_OK) return status;
    if (memcmp(identity.incarnation, watch->identity.incarnation, KZ_ID_SIZE) != 0 ||
        vote.term < watch->vote.term)
        return report(file, "overwritten", error);
    watch->vote = vote;
    return KZ_OK;
}

/* ---- Paths ---- */

enum kz_status kz_file_watch_add(struct kz_file_watch *watch, enum kz_watched_file file,
                                 struct kz_error *error)
{
    struct open_file *watched = &watch->files[file];
    KZ_ASSERT(watched->descriptor < 0);
    enum kz_status status = kz_path_join(watch->directory, names[file], watched->path, error);
    if (status != KZ_OK) return status;
    int descriptor = open(watched->path, O_RDONLY | O_CLOEXEC);
    if (descriptor < 0) return fail(watched, error);
    if (statx(descriptor, "", AT_EMPTY_PATH, ATTRIBUTES, &watched->last) != 0) {
        status = fail(watched, error);
        (void)close(descriptor);
        return status;
    }
    /* This saves an update of the inode after each write. Only the file's owner may set it. */
    (void)fcntl(descriptor, F_SETFL, O_NOATIME);
    watched->descriptor = descriptor;

    if (file == KZ_WATCHED_IDENTITY)
        return read_identity(watched, &watch->identity, &watch->vote, error);
    if (file != KZ_WATCHED_KEY) return KZ_OK;
    watched->sample_size = SAMPLE_SIZE_MAX;
    return hash_sample(watched, &watched->sample_hash, error);
}

bool kz_file_watch_is_deleted(const struct kz_file_watch *watch, enum kz_watched_file file)
{
    struct stat info;
    int descriptor = watch->files[file].descriptor;
    return descriptor >= 0 && fstat(descriptor, &info) == 0 && info.st_nlink == 0;
}

static bool is_same_inode(const struct statx *a, const struct statx *b)
{
    return a->stx_ino == b->stx_ino && a->stx_dev_major == b->stx_dev_major &&
           a->stx_dev_minor == b->stx_dev_minor;
}

enum kz_status kz_file_watch_check(struct kz_file_watch *watch, enum kz_watched_file file,
                                   struct kz_error *error)
{
    struct open_file *watched = &watch->files[file];
    struct statx now;
    if (watched->descriptor < 0) return KZ_OK;
    if (statx(AT_FDCWD, watched->path, 0, ATTRIBUTES, &now) != 0) {
        if (errno != ENOENT && errno != ENOTDIR) return fail(watched, error);
        bool is_deleted = kz_file_watch_is_deleted(watch, file);
        return report(watched, is_deleted ? "removed" : "moved or hidden by a mount", error);
    }
    if (!is_same_inode(&now, &watched->last)) return report(watched, "replaced", error);
    if (now.stx_size < watched->last.stx_size) return report(watched, "truncated", error);
    watched->last = now;
    return file == KZ_WATCHED_IDENTITY ? check_identity(watch, error)
                                       : check_sample(watched, error);
}

enum kz_status kz_file_watch_copy(const struct kz_file_watch *watch, enum kz_watched_file file,
                                  const char *directory, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    int source = watch->files[file].descriptor;
    enum kz_status status = kz_path_join(directory, names[file], path, error);
    if (status != KZ_OK || source < 0) return status;
    int copy = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, FILE_MODE);
    if (copy < 0) return kz_file_fail("create", path, error);

    off_t offset = 0;
    ssize_t size = 0;
    do {
        size = sendfile(copy, source, &offset, COPY_STEP_SIZE);
    } while (size > 0 || (size < 0 && errno == EINTR));
    if (size < 0 || fsync(copy) != 0) {
        status = kz_file_fail("write", path, error);
        (void)unlink(path);
    }
    (void)close(copy);
    return status;
}
