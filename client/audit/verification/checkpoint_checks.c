/* SPDX-License-Identifier: Apache-2.0 */
/* Verification of checkpoints during a replay. A checkpoint signs the state at an earlier marker
 * entry, called a barrier. When the replay reaches a barrier, it copies the list of waiting
 * applications. When it reaches the matching checkpoint, a background thread hashes that copy.
 * A queue whose list equals the one in an earlier copy has the same hash, and is not hashed again.
 */
#include "client/audit/verification/checkpoint_checks.h"

#include "client/replay/proof/ledger_voters.h"
#include "log/merkle/tree.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/positions/waiting_list_copy.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

/* The maximum number of checkpoints whose queue positions are hashed at the same time. */
#define PENDING_CHECKS_MAX 8

/* A pending check of the queue positions that one checkpoint signs. The checkpoint describes the
 * state at an earlier marker entry, called a barrier. `waiting` is a copy of the applications that
 * were waiting at that barrier. The Merkle root of their positions must equal the root in the
 * checkpoint. */
struct positions_check {
    uint64_t barrier_index; /* The index of the barrier entry, or 0 if this struct is unused. */
    struct kz_waiting_copy waiting;
    /* The index of the checkpoint entry, or 0 until the replay reaches that entry. */
    uint64_t checkpoint_index;
    uint8_t claimed[KZ_HASH_SIZE];
    /* The hash of each queue in `waiting`. It is NULL until the replay reaches the checkpoint
     * entry. */
    uint8_t (*hashes)[KZ_HASH_SIZE];
    uint32_t *changed; /* The indexes of the queues whose hash no earlier check had. */
    uint32_t changed_count;
    atomic_uint next; /* The element of `changed` that is to be hashed next. */
    pthread_t thread;
    bool has_thread;
};

struct kz_checkpoint_checks {
    struct kz_checkpoint_verifier *verifier;
    const struct kz_trusted_cluster *trusted; /* The cluster file, or NULL. */
    uint64_t bad_index; /* The first checkpoint whose positions had another hash, or 0. */
    unsigned next;
    struct positions_check
        pending[PENDING_CHECKS_MAX]; /* A ring buffer. The element at index `next` is the oldest. */
    /* The last finished check's copy of the waiting applications, and the hashes of its queues. */
    struct kz_waiting_copy known;
    uint8_t (*known_hashes)[KZ_HASH_SIZE];
};

struct kz_checkpoint_checks *kz_checkpoint_checks_create(const struct kz_trusted_cluster *trusted)
{
    struct kz_checkpoint_checks *checks = calloc(1, sizeof *checks);
    if (checks == NULL) return NULL;
    checks->trusted = trusted;
    checks->verifier = kz_checkpoint_verifier_create(trusted);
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
    struct positions_check *check = argument;
    unsigned next = atomic_fetch_add(&check->next, 1);
    for (; next < check->changed_count; next = atomic_fetch_add(&check->next, 1)) {
        uint32_t queue = check->changed[next];
        kz_positions_hash(&check->waiting.queues[queue], check->hashes[queue]);
    }
    return NULL;
}

static void start_hashing(const struct kz_checkpoint_checks *checks, struct positions_check *check)
{
    uint32_t known = 0;

    check->hashes = kz_alloc_resize(NULL, check->waiting.count * sizeof *check->hashes);
    check->changed = kz_alloc_resize(NULL, check->waiting.count * sizeof *check->changed);
    for (uint32_t i = 0; i < check->waiting.count; i++) {
        if (kz_waiting_find_equal(&checks->known, &check->waiting.queues[i], &known))
            memcpy(check->hashes[i], checks->known_hashes[known], KZ_HASH_SIZE);
        else
            check->changed[check->changed_count++] = i;
    }
    check->has_thread = pthread_create(&check->thread, NULL, hash, check) == 0;
}

/* Completes the hashing for CHECK. The calling thread hashes the queues that the background thread
 * has not taken yet, and then waits for that thread. Returns true if the Merkle root over all
 * queues equals the root in the checkpoint. */
static bool positions_match(struct positions_check *check)
{
    struct kz_tree tree = {0};
    uint8_t root[KZ_HASH_SIZE];
    if (check->hashes == NULL) return true; /* No hashing was started, so nothing can differ. */

    (void)hash(check);
    if (check->has_thread) (void)pthread_join(check->thread, NULL);
    for (uint32_t i = 0; i < check->waiting.count; i++)
        kz_tree_add(&tree, check->hashes[i]);
    kz_tree_root(&tree, root);
    return memcmp(root, check->claimed, KZ_HASH_SIZE) == 0;
}

static void forget_known(struct kz_checkpoint_checks *checks)
{
    kz_waiting_release(&checks->known, &kz_allocator_system);
    free(checks->known_hashes);
}

/* Waits until the queue positions in CHECK are hashed, and compares the result with the checkpoint.
 * Then keeps its hashes in CHECKS, and clears CHECK for reuse.
 * Errors: KZ_CORRUPT if the hashes differ. */
static enum kz_status finish_check(struct kz_checkpoint_checks *checks,
                                   struct positions_check *check, struct kz_error *error)
{
    enum kz_status status =
        positions_match(check) ? KZ_OK : fail_positions(check->checkpoint_index, error);
    if (status != KZ_OK && checks->bad_index == 0) checks->bad_index = check->checkpoint_index;
    if (check->hashes == NULL) {
        kz_waiting_release(&check->waiting, &kz_allocator_system);
    } else {
        forget_known(checks);
        checks->known = check->waiting;
        checks->known_hashes = check->hashes;
    }
    free(check->changed);
    *check = (struct positions_check){.barrier_index = 0};
    return status;
}

/* ---- The replay thread ---- */

static enum kz_status copy_positions(struct kz_checkpoint_checks *checks,
                                     const struct kz_replay_step *step, struct kz_error *error)
{
    struct positions_check *check = &checks->pending[checks->next];
    if (!kz_checkpoint_verifier_wants_positions(checks->verifier, step->machine)) return KZ_OK;
    enum kz_status status = finish_check(checks, check, error);
    if (status != KZ_OK) return status;

    checks->next = (checks->next + 1) % PENDING_CHECKS_MAX;
    check->barrier_index = step->index;
    kz_waiting_capture(step->machine, &kz_allocator_system, &check->waiting);
    return KZ_OK;
}

static enum kz_status compare(struct kz_checkpoint_checks *checks, uint64_t entry,
                              const struct kz_checkpoint_fields *checkpoint, struct kz_error *error)
{
    struct positions_check *check = NULL;
    for (unsigned i = 0; i < PENDING_CHECKS_MAX; i++) {
        if (checks->pending[i].barrier_index == checkpoint->at) check = &checks->pending[i];
    }
    uint64_t queues = check == NULL ? 0 : check->waiting.count;
    if (checkpoint->queues != queues) return fail_positions(entry, error);
    if (queues == 0) return KZ_OK;
    KZ_ASSERT(check->checkpoint_index ==
              0); /* A duplicate checkpoint would have been rejected earlier. */
    check->checkpoint_index = entry;
    memcpy(check->claimed, checkpoint->positions, KZ_HASH_SIZE);
    start_hashing(checks, check);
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
    if (step->entry->type == KZ_BARRIER) return copy_positions(checks, step, error);
    if (step->entry->type != KZ_CHECKPOINT) return KZ_OK;
    return compare(checks, step->index, &step->entry->checkpoint, error);
}

uint64_t kz_checkpoint_checks_find_bad(struct kz_checkpoint_checks *checks, struct kz_error *error)
{
    for (unsigned i = 0; i < PENDING_CHECKS_MAX; i++)
        (void)finish_check(checks, &checks->pending[(checks->next + i) % PENDING_CHECKS_MAX], NULL);
    if (checks->bad_index > 0) (void)fail_positions(checks->bad_index, error);
    return checks->bad_index;
}

void kz_checkpoint_checks_destroy(struct kz_checkpoint_checks *checks)
{
    struct kz_error error;
    if (checks == NULL) return;
    (void)kz_checkpoint_checks_find_bad(checks, &error);
    forget_known(checks);
    kz_checkpoint_verifier_destroy(checks->verifier);
    free(checks);
}

/* Fails if a restore explains why the keys in CLUSTER_FILE do not cover the end of LOG. */
static enum kz_status explain_by_restore(const struct kz_checkpoint_checks *checks,
                                         struct kz_log *log, const char *cluster_file,
                                         struct kz_error *error)
{
    struct kz_voter_history ledger;
    enum kz_status status = kz_ledger_voters_read(log, kz_log_last_index(log), &ledger, error);
    if (status != KZ_OK) return status;

    uint64_t kept = kz_voter_history_kept(&ledger, checks->trusted->id, ledger.cluster);
    if (kept > 0)
        return kz_error_set(error, KZ_CORRUPT,
                            "the ledger was restored as a new cluster after entry %" PRIu64
                            ", and %s describes the cluster before that. Confirm the restore with "
                            "the operator. Get a newer cluster file with `kezek cluster describe`",
                            kept, cluster_file);
    kept = kz_cluster_file_kept(checks->trusted, ledger.cluster);
    if (kept == 0 || ledger.last <= kept) return KZ_OK;
    return kz_error_set(error, KZ_CORRUPT,
                        "according to %s, the cluster was restored from a backup that ends with "
                        "entry %" PRIu64 ". The later entries of this copy were lost in the "
                        "restore. Keep the copy, and verify it with the earlier cluster file",
                        cluster_file, kept);
}

enum kz_status kz_checkpoint_checks_evaluate(const struct kz_checkpoint_checks *checks,
                                             struct kz_log *log, const char *cluster_file,
                                             struct kz_error *error)
{
    const struct kz_checkpoint_verifier *verifier = kz_checkpoint_checks_verifier(checks);
    uint64_t untrusted_index = kz_checkpoint_verifier_untrusted_index(verifier);
    enum kz_status status =
        untrusted_index == 0 ? KZ_OK : explain_by_restore(checks, log, cluster_file, error);
    if (status != KZ_OK) return status;
    if (kz_checkpoint_verifier_last_trusted(verifier)->entry == 0)
        return kz_error_set(
            error, KZ_CORRUPT,
            "no checkpoint of this ledger is signed by a majority of the nodes in %s%s",
            cluster_file,
            untrusted_index == 0 ? "" : ". Get a newer cluster file with `kezek cluster describe`");
    if (untrusted_index == 0) return KZ_OK;
    return kz_error_set(error, KZ_CORRUPT,
                        "entry %" PRIu64
                        " was signed by nodes whose membership no majority of the earlier nodes "
                        "has signed. Get a newer cluster file with `kezek cluster describe`",
                        untrusted_index);
}
