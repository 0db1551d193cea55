/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/mirror/data_directory.h"

#include "log/files/directory.h"
#include "log/files/node_files.h"

#include <inttypes.h>

static enum kz_status sign(const char *data, struct kz_error *error)
{
    struct kz_identity identity = {.id = 0};
    struct kz_vote vote = {.term = 0};
    enum kz_status status = kz_identity_read(data, &identity, &vote, error);
    if (status == KZ_NOT_FOUND) return kz_identity_write(data, &identity, &vote, error);
    if (status != KZ_OK || identity.id == 0) return status;
    return kz_error_set(error, KZ_EXISTS,
                        "%s belongs to node %" PRIu64 ": a follower needs a directory of its own",
                        data, identity.id);
}

static enum kz_status drop_unapplied(struct kz_log *log, struct kz_error *error)
{
    uint64_t applied = kz_log_applied_index(log);
    if (applied == kz_log_last_index(log)) return KZ_OK;
    return kz_log_append(log, &(struct kz_log_write){.drop_from = applied + 1}, error);
}

enum kz_status kz_mirror_directory_open(const char *data, struct kz_mirror_directory *out_home,
                                        struct kz_error *error)
{
    struct kz_mirror_directory home = {.lock = -1};
    enum kz_status status = kz_directory_lock(data, true, &home.lock, error);
    if (status != KZ_OK) return status;
    status = sign(data, error);
    if (status == KZ_OK) status = kz_log_open(data, KZ_LOG_CREATE, 0, &home.log, error);
    if (status != KZ_OK) {
        kz_directory_unlock(home.lock);
        return status;
    }
    status = drop_unapplied(home.log, error);
    if (status == KZ_OK) status = kz_change_index_open(data, home.log, &home.trail, error);
    if (status != KZ_OK) {
        kz_log_close(home.log);
        kz_directory_unlock(home.lock);
        return status;
    }
    *out_home = home;
    return KZ_OK;
}

void kz_mirror_directory_close(struct kz_mirror_directory *home)
{
    kz_change_index_close(&home->trail);
    kz_log_close(home->log);
    kz_directory_unlock(home->lock);
}
