/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the invitations in a sorted array, and in a file that each change replaces. */
#include "client/services/gateway/invitations/store.h"

#include "client/common/process/logger.h"
#include "log/files/atomic_file.h"
#include "log/files/directory.h"
#include "log/files/file_io.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/binary_search.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define FILE_NAME      "invitations"
#define DISK_TIMEOUT_S 5

typedef enum kz_status file_operation(struct kz_invitation_store *store, struct kz_error *error);

struct kz_invitation_store {
    const char *data;
    bool is_loaded;
    bool is_read_failing;
    bool is_write_failing;
    bool has_thread;
    pthread_t thread; /* Until it is joined, it owns the members below. */
    file_operation *operation;
    struct kz_error outcome;
    struct kz_invitations invitations;
    /* The additional byte reveals a file that is too long. */
    uint8_t bytes[KZ_INVITATION_FILE_SIZE(KZ_INVITATIONS_MAX) + 1];
};

struct kz_invitation_store *kz_invitation_store_create(const char *data)
{
    struct kz_invitation_store *store = kz_allocator_system.allocate(NULL, sizeof *store);

    store->data = data;
    return store;
}

void kz_invitation_store_destroy(struct kz_invitation_store *store)
{
    if (store != NULL && store->has_thread) (void)pthread_join(store->thread, NULL);
    free(store);
}

/* ---- The file ---- */

static enum kz_status read_file(struct kz_invitation_store *store, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    size_t size = 0;
    enum kz_status status = kz_path_join(store->data, FILE_NAME, path, error);

    if (status != KZ_OK) return status;
    store->invitations.count = 0;
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return errno == ENOENT ? KZ_OK : kz_file_fail("open", path, error);
    status = kz_file_read_at(file, path, 0, sizeof store->bytes, store->bytes, &size, error);
    (void)close(file);
    if (status != KZ_OK) return status;
    status = kz_invitation_file_decode(store->bytes, size, &store->invitations);
    if (status == KZ_OK) return KZ_OK;
    return kz_error_set(error, status, "%s %s; delete it, and have new links created", path,
                        status == KZ_NEWER ? "is from a newer version of Kezek" : "is damaged");
}

static enum kz_status write_file(struct kz_invitation_store *store, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    const struct kz_atomic_file file = {.bytes = store->bytes,
                                        .size = KZ_INVITATION_FILE_SIZE(store->invitations.count),
                                        .mode = 0600,
                                        .is_sole_writer = true};
    enum kz_status status = kz_path_join(store->data, FILE_NAME, path, error);

    if (status != KZ_OK) return status;
    kz_invitation_file_encode(&store->invitations, store->bytes);
    return kz_atomic_file_write(path, &file, error);
}

static void *run_operation(void *data)
{
    struct kz_invitation_store *store = data;

    store->outcome.status = store->operation(store, &store->outcome);
    return NULL;
}

static enum kz_status fail_hung(const struct kz_invitation_store *store, struct kz_error *error)
{
    return kz_error_set(error, KZ_IO, "the disk of %s does not answer; check it", store->data);
}

/* Runs OPERATION on a thread, so that the caller can stop waiting for it. */
static enum kz_status run_with_timeout(struct kz_invitation_store *store, file_operation *operation,
                                       struct kz_error *error)
{
    struct timespec deadline;

    if (store->has_thread && pthread_tryjoin_np(store->thread, NULL) != 0)
        return fail_hung(store, error);
    store->operation = operation;
    store->has_thread = pthread_create(&store->thread, NULL, run_operation, store) == 0;
    if (!store->has_thread) return kz_error_set(error, KZ_NO_MEMORY, "cannot start a thread");
    (void)timespec_get(&deadline, TIME_UTC);
    deadline.tv_sec += DISK_TIMEOUT_S;
    if (pthread_timedjoin_np(store->thread, NULL, &deadline) != 0) return fail_hung(store, error);
    store->has_thread = false;
    *error = store->outcome;
    return error->status;
}

/* Logs ERROR unless the previous attempt failed too. Returns true if STATUS is KZ_OK. */
static bool note_outcome(enum kz_status status, const struct kz_error *error, bool *is_failing)
{
    if (status != KZ_OK && !*is_failing)
        kz_logger_write(KZ_LEVEL_ERROR, "invitations_failed reason=%s", error->text);
    *is_failing = status != KZ_OK;
    return status == KZ_OK;
}

struct kz_invitations *kz_invitation_store_load(struct kz_invitation_store *store)
{
    struct kz_error error = {.text = ""};

    if (!store->is_loaded)
        store->is_loaded = note_outcome(run_with_timeout(store, read_file, &error), &error,
                                        &store->is_read_failing);
    return store->is_loaded ? &store->invitations : NULL;
}

bool kz_invitation_store_save(struct kz_invitation_store *store)
{
    struct kz_error error = {.text = ""};

    KZ_ASSERT(store->is_loaded);
    store->is_loaded =
        note_outcome(run_with_timeout(store, write_file, &error), &error, &store->is_write_failing);
    return store->is_loaded;
}

/* ---- The array ---- */

/* Returns the slot of KINDERGARTEN's invitation, or the slot at which to insert it. */
static uint32_t slot_of(const struct kz_invitations *invitations, uint32_t kindergarten)
{
    return KZ_PARTITION_POINT(i, invitations->count,
                              invitations->items[i].kindergarten < kindergarten);
}

struct kz_invitation *kz_invitations_find(struct kz_invitations *invitations, uint32_t kindergarten)
{
    uint32_t slot = slot_of(invitations, kindergarten);
    bool is_found =
        slot < invitations->count && invitations->items[slot].kindergarten == kindergarten;

    return is_found ? &invitations->items[slot] : NULL;
}

struct kz_invitation *kz_invitations_find_secret(struct kz_invitations *invitations,
                                                 const uint8_t secret_hash[static KZ_HASH_SIZE])
{
    /* The time of a comparison can reveal only a part of a hash, which does not help to find its
     * secret. */
    for (uint32_t i = 0; i < invitations->count; i++)
        if (memcmp(invitations->items[i].secret_hash, secret_hash, KZ_HASH_SIZE) == 0)
            return &invitations->items[i];
    return NULL;
}

bool kz_invitations_put(struct kz_invitations *invitations, const struct kz_invitation *invitation)
{
    uint32_t slot = slot_of(invitations, invitation->kindergarten);
    struct kz_invitation *item = invitations->items + slot;

    KZ_ASSERT(invitation->kindergarten != 0);
    if (slot == invitations->count || item->kindergarten != invitation->kindergarten) {
        if (invitations->count == KZ_INVITATIONS_MAX) return false;
        memmove(item + 1, item, (invitations->count - slot) * sizeof *item);
        invitations->count++;
    }
    *item = *invitation;
    return true;
}

void kz_invitations_remove(struct kz_invitations *invitations, struct kz_invitation *invitation)
{
    struct kz_invitation *end = invitations->items + invitations->count;

    KZ_ASSERT(invitation >= invitations->items && invitation < end);
    memmove(invitation, invitation + 1, (size_t)(end - invitation - 1) * sizeof *invitation);
    invitations->count--;
}

void kz_invitations_remove_ended(struct kz_invitations *invitations,
                                 const struct kz_change_index *changes,
                                 const struct kz_machine *machine, int64_t now)
{
    uint32_t count = 0;

    for (uint32_t i = 0; i < invitations->count; i++)
        if (kz_invitation_state(&invitations->items[i], changes, machine, now) !=
            KZ_INVITATION_ENDED)
            invitations->items[count++] = invitations->items[i];
    invitations->count = count;
}
