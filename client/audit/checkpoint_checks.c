/* SPDX-License-Identifier: Apache-2.0 */
/* Verification of checkpoints during a replay. A checkpoint describes the state at an earlier
 * `barrier` entry. The waiting applications are therefore copied at that barrier, and the copy is
 * hashed in the background once the replay reaches the checkpoint. */
#include "client/audit/checkpoint_checks.h"

#include "log/merkle/tree.h"
#include "statemachine/base/assert.h"
#include "statemachine/positions/waiting_list_copy.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

/* The maximum number of checkpoints whose queue positions are hashed at the same time. */
#define POINTS_MAX 8

/* The data for verifying the queue positions in one checkpoint. It holds a copy of the applications
 * that were waiting at the `barrier` entry to which the checkpoint refers, and the Merkle root that
 * the checkpoint gives for their positions. */
struct positions_point {
    uint64_t at; /* The barrier's index, or 0 if this slot is unused. */
    struct kz_waiting_copy waiting;
    uint64_t entry; /* The checkpoint's entry index, or 0 until the replay reaches it. */
    uint8_t claimed[KZ_HASH_SIZE];
    /* One hash for each queue of applications, or NULL until the replay reaches the checkpoint. */
    uint8_t (*hashes)[KZ_HASH_SIZE];
    atomic_uint next; /* The next queue to hash. */
    pthread_t thread;
    bool has_thread;
};

struct kz_checkpoint_checks {
    struct kz_checkpoint_verifier *verifier;
    unsigned next;
    struct positions_point
        points[POINTS_MAX]; /* A ring buffer, in which slot `next` is the oldest. */
};

struct kz_checkpoint_checks *kz_checkpoint_checks_create(const struct kz_trusted_cluster *known)
{
    struct kz_checkpoint_checks *checks = calloc(1, sizeof *checks);
    if (checks == NULL) return NULL;
    checks->verifier = kz_checkpoint_verifier_create(known);
    if (checks->verifier != NULL) return checks;
    free(checks);
    return NULL;
}

const struct kz_checkpoint_verifier *
kz_checkpoint_checks_verifier(const struct kz_checkpoint_checks *checks)
{
    return checks->verifier;
}

static enum kz_status fail_positions(uint64_t entry, struct kz_error *error)
{
    return kz_error_set(
        error, KZ_CORRUPT,
        "entry %" PRIu64 " is bad: the replay disagrees on the positions in its checkpoint", entry);
}

/* ---- Hashing, done by a background thread and by the thread that waits for it ---- */

/* Takes one queue of applications at a time and hashes its positions, until no queue is left.
 * Several threads can run this function at once, and each queue is taken by only one of them. */
static void *hash(void *argument)
{
    struct positions_point *point = argument;
    unsigned next = atomic_fetch_add(&point->next, 1);
    for (; next < point->waiting.count; next = atomic_fetch_add(&point->next, 1))
        kz_positions_hash(&point->waiting.queues[next], point->hashes[next]);
    return NULL;
}

static void start_hashing(struct positions_point *point)
{
    const struct kz_allocator *allocator = &kz_allocator_system;
    point->hashes =
        allocator->allocate(allocator->context, point->waiting.count * sizeof *point->hashes);
    point->has_thread = pthread_create(&point->thread, NULL, hash, point) == 0;
}

/* Helps to hash the remaining queues, and waits for the background thread. Returns true if the
 * Merkle root over all queues equals the one in the checkpoint. */
static bool positions_match(struct positions_point *point)
{
    struct kz_tree tree = {0};
    uint8_t root[KZ_HASH_SIZE];
    if (point->hashes == NULL) return true; /* No checkpoint refers to this barrier. */

    (void)hash(point);
    if (point->has_thread) (void)pthread_join(point->thread, NULL);
    for (uint32_t i = 0; i < point->waiting.count; i++)
        kz_tree_add(&tree, point->hashes[i]);
    kz_tree_root(&tree, root);
    return memcmp(root, point->claimed, KZ_HASH_SIZE) == 0;
}

/* Finishes comparing the queue positions in POINT with their checkpoint, and clears POINT for
 * reuse. */
static enum kz_status finish_point(struct positions_point *point, struct kz_error *error)
{
    const struct kz_allocator *allocator = &kz_allocator_system;
    enum kz_status status = positions_match(point) ? KZ_OK : fail_positions(point->entry, error);
    allocator->release(allocator->context, point->hashes,
                       point->waiting.count * sizeof *point->hashes);
    kz_waiting_release(&point->waiting, allocator);
    *point = (struct positions_point){.at = 0};
    return status;
}

/* ---- The replay thread ---- */

static enum kz_status note_point(struct kz_checkpoint_checks *checks,
                                 const struct kz_replay_step *step, struct kz_error *error)
{
    struct positions_point *point = &checks->points[checks->next];
    if (!kz_checkpoint_verifier_wants_positions(checks->verifier, step->machine)) return KZ_OK;
    enum kz_status status = finish_point(point, error);
    if (status != KZ_OK) return status;

    checks->next = (checks->next + 1) % POINTS_MAX;
    point->at = step->index;
    kz_waiting_capture(step->machine, &kz_allocator_system, &point->waiting);
    return KZ_OK;
}

static enum kz_status compare(struct kz_checkpoint_checks *checks, uint64_t entry,
                              const struct kz_checkpoint_fields *checkpoint, struct kz_error *error)
{
    struct positions_point *point = NULL;
    for (unsigned i = 0; i < POINTS_MAX; i++) {
        if (checks->points[i].at == checkpoint->at) point = &checks->points[i];
    }
    uint64_t queues = point == NULL ? 0 : point->waiting.count;
    if (checkpoint->queues != queues) return fail_positions(entry, error);
    if (queues == 0) return KZ_OK;
    KZ_ASSERT(point->entry == 0); /* The verifier rejects a second checkpoint for a barrier. */
    point->entry = entry;
    memcpy(point->claimed, checkpoint->positions, KZ_HASH_SIZE);
    start_hashing(point);
    return KZ_OK;
}

enum kz_status kz_checkpoint_checks_take(struct kz_checkpoint_checks *checks,
                                         const struct kz_replay_step *step, struct kz_error *error)
{
    const struct kz_verifier_entry examined = {.index = step->index,
                                               .entry = step->entry,
                                               .result = step->result,
                                               .machine = step->machine,
                                               .root = step->root};
    enum kz_status status = kz_checkpoint_verifier_take(checks->verifier, &examined, error);
    if (status != KZ_OK) return status;
    if (step->entry->type == KZ_BARRIER) return note_point(checks, step, error);
    if (step->entry->type != KZ_CHECKPOINT) return KZ_OK;
    return compare(checks, step->index, &step->entry->checkpoint, error);
}

enum kz_status kz_checkpoint_checks_finish(struct kz_checkpoint_checks *checks,
                                           struct kz_error *error)
{
    enum kz_status status = KZ_OK;
    for (unsigned i = 0; i < POINTS_MAX; i++) {
        struct positions_point *point = &checks->points[(checks->next + i) % POINTS_MAX];
        struct kz_error later;
        enum kz_status of_point = finish_point(point, status == KZ_OK ? error : &later);
        if (status == KZ_OK) status = of_point;
    }
    return status;
}

void kz_checkpoint_checks_destroy(struct kz_checkpoint_checks *checks)
{
    struct kz_error error;
    if (checks == NULL) return;
    (void)kz_checkpoint_checks_finish(checks, &error);
    kz_checkpoint_verifier_destroy(checks->verifier);
    free(checks);
}

enum kz_status kz_checkpoint_checks_evaluate(const struct kz_checkpoint_checks *checks,
                                             const char *cluster_file, struct kz_error *error)
{
    const struct kz_checkpoint_verifier *verifier = kz_checkpoint_checks_verifier(checks);
    uint64_t unvouched = kz_checkpoint_verifier_untrusted_index(verifier);
    if (cluster_file == NULL) return KZ_OK;
    if (kz_checkpoint_verifier_last_trusted(verifier)->entry == 0)
        return kz_error_set(
            error, KZ_CORRUPT,
            "no checkpoint of this ledger is signed by a majority of the nodes in %s%s",
            cluster_file,
            unvouched == 0 ? "" : ". Get a newer cluster file with `kezek cluster describe`");
    if (unvouched == 0) return KZ_OK;
    return kz_error_set(error, KZ_CORRUPT,
                        "entry %" PRIu64
                        " was signed by nodes whose membership no majority of the earlier nodes "
                        "has signed. Get a newer cluster file with `kezek cluster describe`",
                        unvouched);
}
