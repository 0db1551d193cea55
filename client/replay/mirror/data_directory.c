/* SPDX-License-Identifier: Apache-2.0 */
/* Opens and closes a mirror's data directory: its lock, identity file, ledger and queue change
 * index. */
#include "client/replay/mirror/data_directory.h"

#include "log/files/copy_kind.h"
#include "log/files/directory.h"
#include "log/files/identity_and_vote_file.h"

#include <inttypes.h>

/* Checks that DATA has a mirror's identity file. Returns KZ_NOT_FOUND if it has none. */
static enum kz_status read_identity(const char *data, struct kz_error *error)
{
    struct kz_identity identity = {.id = 0};
    struct kz_vote vote = {.term = 0};
    enum kz_status status = kz_identity_read(data, &identity, &vote, error);
    if (status != KZ_OK || identity.id == 0) return status;
    return kz_error_set(error, KZ_EXISTS,
                        "%s belongs to node %" PRIu64 ": a mirror needs a directory of its own",
                        data, identity.id);
}

static enum kz_status ensure_identity(const char *data, struct kz_error *error)
{
    const struct kz_identity identity = {.id = 0};
    const struct kz_vote vote = {.term = 0};
    enum kz_status status = read_identity(data, error);
    return status == KZ_NOT_FOUND ? kz_identity_write(data, &identity, &vote, error) : status;
}

enum kz_status kz_mirror_directory_check(const char *data, struct kz_error *error)
{
    enum kz_status status = kz_copy_kind_check(data, KZ_COPY_DIRECTORY, error);
    if (status == KZ_OK) status = read_identity(data, error);
    return status == KZ_NOT_FOUND ? KZ_OK : status;
}

static enum kz_status drop_unapplied(struct kz_log *log, struct kz_error *error)
{
    uint64_t applied = kz_log_applied_index(log);
    if (applied == kz_log_last_index(log)) return KZ_OK;
    return kz_log_append(log, &(struct kz_log_write){.drop_from = applied + 1}, error);
}

enum kz_status kz_mirror_directory_open(const char *data, struct kz_mirror_directory *out_directory,
                                        struct kz_error *error)
{
    struct kz_mirror_directory directory = {.lock = -1};
    enum kz_status status = kz_copy_kind_check(data, KZ_COPY_DIRECTORY, error);
    if (status == KZ_OK) status = kz_directory_lock(data, true, &directory.lock, error);
    if (status != KZ_OK) return status;
    status = ensure_identity(data, error);
    if (status == KZ_OK) status = kz_log_open(data, KZ_LOG_CREATE, 0, &directory.log, error);
    if (status != KZ_OK) {
        kz_directory_unlock(directory.lock);
        return status;
    }
    status = kz_log_watch(directory.log, KZ_WATCHED_IDENTITY, error);
    if (status == KZ_OK) status = kz_log_watch(directory.log, KZ_WATCHED_LOCK, error);
    if (status == KZ_OK) status = drop_unapplied(directory.log, error);
    if (status == KZ_OK)
        status = kz_change_index_open(data, directory.log, &directory.changes, error);
    if (status != KZ_OK) {
        kz_log_close(directory.log);
        kz_directory_unlock(directory.lock);
        return status;
    }
    *out_directory = directory;
    return KZ_OK;
}

void kz_mirror_directory_close(struct kz_mirror_directory *directory)
{
    kz_change_index_close(&directory->changes);
    kz_log_close(directory->log);
    kz_directory_unlock(directory->lock);
}
