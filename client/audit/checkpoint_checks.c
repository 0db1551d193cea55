/* SPDX-License-Identifier: Apache-2.0 */
#include "client/audit/checkpoint_checks.h"

#include "log/merkle/tree.h"
#include "statemachine/base/assert.h"
#include "statemachine/positions/waiting_list.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

/* So many checkpoints' positions are hashed at a time. */
#define POINTS_MAX 8

/* Who waited at a `barrier`, and what the checkpoint about it says. */
struct point {
    uint64_t at; /* 0: none */
    struct kz_waiting_copy waiting;
    uint64_t entry; /* the checkpoint's index; 0: none yet */
    uint8_t claimed[KZ_HASH_SIZE];
    uint8_t (*hashes)[KZ_HASH_SIZE]; /* of the queues; NULL before the entry */
    atomic_uint next;                /* queue to be hashed */
    pthread_t thread;
    bool has_thread;
};

struct kz_checkpoint_checks {
    struct kz_checkpoint_verifier *examiner;
    unsigned next;
    struct point points[POINTS_MAX]; /* a ring; the next one is the oldest */
};

struct kz_checkpoint_checks *kz_checkpoint_checks_create(const struct kz_trusted_cluster *known)
{
    struct kz_checkpoint_checks *examination = calloc(1, sizeof *examination);
    if (examination == NULL) return NULL;
    examination->examiner = kz_checkpoint_verifier_create(known);
    if (examination->examiner != NULL) return examination;
    free(examination);
    return NULL;
}

const struct kz_checkpoint_verifier *
kz_checkpoint_checks_verifier(const struct kz_checkpoint_checks *examination)
{
    return examination->examiner;
}

static enum kz_status bad(uint64_t entry, struct kz_error *error)
{
    return kz_error_set(
        error, KZ_CORRUPT,
        "entry %" PRIu64 " is bad: the replay gives other positions for its checkpoint", entry);
}

/* ---- A point's own thread, and whoever waits for it ---- */

/* Hashes the queues that nobody has begun. */
static void *hash(void *argument)
{
    struct point *point = argument;
    unsigned next = atomic_fetch_add(&point->next, 1);
    for (; next < point->waiting.count; next = atomic_fetch_add(&point->next, 1))
        kz_positions_hash(&point->waiting.queues[next], point->hashes[next]);
    return NULL;
}

static void begin(struct point *point)
{
    const struct kz_allocator *allocator = &kz_allocator_system;
    point->hashes =
        allocator->allocate(allocator->context, point->waiting.count * sizeof *point->hashes);
    point->has_thread = pthread_create(&point->thread, NULL, hash, point) == 0;
}

/* Hashes what is left, and compares. */
static bool is_right(struct point *point)
{
    struct kz_tree tree = {0};
    uint8_t root[KZ_HASH_SIZE];
    if (point->hashes == NULL) return true; /* no checkpoint came */

    (void)hash(point);
    if (point->has_thread) (void)pthread_join(point->thread, NULL);
    for (uint32_t i = 0; i < point->waiting.count; i++)
        kz_tree_add(&tree, point->hashes[i]);
    kz_tree_root(&tree, root);
    return memcmp(root, point->claimed, KZ_HASH_SIZE) == 0;
}

/* Finishes POINT, and forgets it. */
static enum kz_status end(struct point *point, struct kz_error *error)
{
    const struct kz_allocator *allocator = &kz_allocator_system;
    enum kz_status status = is_right(point) ? KZ_OK : bad(point->entry, error);
    allocator->release(allocator->context, point->hashes,
                       point->waiting.count * sizeof *point->hashes);
    kz_waiting_release(&point->waiting, allocator);
    *point = (struct point){.at = 0};
    return status;
}

/* ---- The replay's thread ---- */

static enum kz_status note_point(struct kz_checkpoint_checks *examination,
                                 const struct kz_replay_step *step, struct kz_error *error)
{
    struct point *point = &examination->points[examination->next];
    if (!kz_checkpoint_verifier_wants_positions(examination->examiner, step->machine)) return KZ_OK;
    enum kz_status status = end(point, error);
    if (status != KZ_OK) return status;

    examination->next = (examination->next + 1) % POINTS_MAX;
    point->at = step->index;
    kz_waiting_take(step->machine, &kz_allocator_system, &point->waiting);
    return KZ_OK;
}

static enum kz_status compare(struct kz_checkpoint_checks *examination, uint64_t entry,
                              const struct kz_checkpoint_fields *checkpoint, struct kz_error *error)
{
    struct point *point = NULL;
    for (unsigned i = 0; i < POINTS_MAX; i++) {
        if (examination->points[i].at == checkpoint->at) point = &examination->points[i];
    }
    uint64_t queues = point == NULL ? 0 : point->waiting.count;
    if (checkpoint->queues != queues) return bad(entry, error);
    if (queues == 0) return KZ_OK;
    KZ_ASSERT(point->entry == 0); /* the examiner refuses a second one about the same entry */
    point->entry = entry;
    memcpy(point->claimed, checkpoint->positions, KZ_HASH_SIZE);
    begin(point);
    return KZ_OK;
}

enum kz_status kz_checkpoint_checks_take(struct kz_checkpoint_checks *examination,
                                         const struct kz_replay_step *step, struct kz_error *error)
{
    const struct kz_examined examined = {.index = step->index,
                                         .entry = step->entry,
                                         .result = step->result,
                                         .machine = step->machine,
                                         .root = step->root};
    enum kz_status status = kz_checkpoint_verifier_take(examination->examiner, &examined, error);
    if (status != KZ_OK) return status;
    if (step->entry->type == KZ_BARRIER) return note_point(examination, step, error);
    if (step->entry->type != KZ_CHECKPOINT) return KZ_OK;
    return compare(examination, step->index, &step->entry->checkpoint, error);
}

enum kz_status kz_checkpoint_checks_finish(struct kz_checkpoint_checks *examination,
                                           struct kz_error *error)
{
    enum kz_status status = KZ_OK;
    for (unsigned i = 0; i < POINTS_MAX; i++) {
        struct point *point = &examination->points[(examination->next + i) % POINTS_MAX];
        struct kz_error later;
        enum kz_status of_point = end(point, status == KZ_OK ? error : &later);
        if (status == KZ_OK) status = of_point;
    }
    return status;
}

void kz_checkpoint_checks_destroy(struct kz_checkpoint_checks *examination)
{
    struct kz_error error;
    if (examination == NULL) return;
    (void)kz_checkpoint_checks_finish(examination, &error);
    kz_checkpoint_verifier_destroy(examination->examiner);
    free(examination);
}

enum kz_status kz_checkpoint_checks_evaluate(const struct kz_checkpoint_checks *examination,
                                             const char *cluster_file, struct kz_error *error)
{
    const struct kz_checkpoint_verifier *examiner = kz_checkpoint_checks_verifier(examination);
    uint64_t unvouched = kz_checkpoint_verifier_unvouched(examiner);
    if (cluster_file == NULL) return KZ_OK;
    if (kz_checkpoint_verifier_vouched(examiner)->entry == 0)
        return kz_error_set(error, KZ_CORRUPT,
                            "no checkpoint of this ledger is signed by a majority of the nodes "
                            "that %s names%s",
                            cluster_file,
                            unvouched == 0 ? "" : ". Get a new one: `kezek cluster describe`");
    if (unvouched == 0) return KZ_OK;
    return kz_error_set(error, KZ_CORRUPT,
                        "other nodes signed entry %" PRIu64
                        ", and no majority of the earlier ones signed that they are members. Get a "
                        "new cluster file: `kezek cluster describe`",
                        unvouched);
}
