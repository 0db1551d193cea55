/* SPDX-License-Identifier: Apache-2.0 */
/* Creates signed checkpoints. A checkpoint goes through these steps:
 * 1. The leader appends a `barrier` entry, which marks the index that the checkpoint will cover.
 * 2. Each voter applies the barrier. It then hashes its state, the ledger up to the barrier, and
 *    the queue positions of the waiting applications. It reports these hashes to the other voters.
 * 3. Once a majority has reported the same hashes, each voter that has those hashes signs them and
 *    reports its signature.
 * 4. The leader appends a `checkpoint` entry with the hashes and the signatures of at least a
 *    majority. It waits for the other voters until one second after it applied the barrier, because
 *    their signatures help a verifier that has an older list of the nodes' keys.
 *
 * The leader appends a barrier at these times:
 * - After a daily `publish` or `morning` entry, once all entries that it made due are appended.
 * - After many entries.
 * - A few seconds after a client's entry.
 * - At once after a membership change, because the next change of the voters must wait for that
 *   checkpoint.
 * - After its election, because every new leader begins with a barrier.
 * - When the previous barrier got no checkpoint. This happens if nodes restart and lose their
 *   hashes, or if they cannot compute them until a corrupted entry is repaired.
 *
 * No node signs two different checkpoints for the same barrier:
 * - While a process runs, it signs barriers only in the order of increasing indexes.
 * - A node signs only after it has stored the barrier's result. After a restart, the startup replay
 *   therefore includes every barrier that the node may have signed. A node never signs a barrier
 *   that it applied during this replay.
 *
 * The exception is a node whose stored results were corrupted. It may apply some barriers after the
 * replay, and sign them again. Even then, it signs only hashes that a majority has reported.
 */
#include "node/core/ledger/checkpoints.h"

#include "log/checkpoint.h"
#include "node/core/diagnostics.h"
#include "node/core/ledger/scheduled_entries.h"
#include "node/core/ledger/storage_requests.h"
#include "node/core/limits.h"
#include "node/core/peers/membership_view.h"
#include "node/core/peers/peers.h"
#include "node/core/state.h"

#include <string.h>

/* ---- Starting a checkpoint at a barrier ---- */

void kz_checkpoints_cancel_request(struct kz_core *core)
{
    kz_waiting_release(&core->checkpoints.request.waiting, &kz_allocator_system);
    kz_waiting_cancel(&core->checkpoints.copier);
    core->checkpoints.request.at = 0;
}

static bool is_in_progress(const struct kz_core *core)
{
    return core->checkpoints.barrier_index > kz_digests_last(core->comparison.digests);
}

/* Returns true if the checkpoint that began at the last barrier is still incomplete after
 * KZ_CHECKPOINT_TIMEOUT_MS. */
static bool is_overdue(const struct kz_core *core)
{
    return is_in_progress(core) &&
           core->now_ms >= core->checkpoints.barrier_ms + KZ_CHECKPOINT_TIMEOUT_MS;
}

static void begin_checkpoint(struct kz_core *core)
{
    struct kz_checkpoints *checkpoints = &core->checkpoints;
    if (is_overdue(core))
        kz_core_log(core, KZ_LEVEL_WARNING,
                    "checkpoint_missing at=%llu hint=\"a new checkpoint has been started; if "
                    "this repeats, look for hash_failed in the nodes' logs\"",
                    (unsigned long long)checkpoints->barrier_index);
    checkpoints->barrier_index = core->applied;
    checkpoints->barrier_ms = core->now_ms;
    checkpoints->uncovered_since_ms = 0;
    /* Only the newest barrier gets a checkpoint, so the work for an earlier one is cancelled. */
    kz_checkpoints_cancel_request(core);
    if (!kz_member_votes(kz_core_members(core), core->options.id)) return;

    checkpoints->copied_index = core->applied;
    if (kz_digests_has_positions(core->comparison.digests, kz_machine_waiting(core->machine)))
        kz_waiting_begin(&checkpoints->copier, core->machine);
    else
        checkpoints->request.at = core->applied;
}

void kz_checkpoints_run(struct kz_core *core)
{
    struct kz_checkpoints *checkpoints = &core->checkpoints;
    if (checkpoints->copier.machine == NULL || core->now_ms < checkpoints->slice_ms) return;

    if (kz_waiting_continue(&checkpoints->copier, KZ_WAITING_SLICE, &checkpoints->request.waiting))
        checkpoints->slice_ms = core->now_ms + KZ_WAITING_SLICE_MS;
    else
        checkpoints->request.at = checkpoints->copied_index;
}

void kz_checkpoints_applied(struct kz_core *core, const struct kz_entry *entry)
{
    struct kz_checkpoints *checkpoints = &core->checkpoints;
    if (core->phase != KZ_RUNNING || kz_machine_rules(core->machine) < KZ_RULES_WITH_CHECKPOINTS)
        return;
    if (entry->type == KZ_MEMBERSHIP) {
        /* The voters or their keys may have changed, so the collected signatures are void. */
        checkpoints->signed_fields.count = 0;
        /* Abandon the unfinished checkpoint. A voter that was just added did not compute the hashes
         * for it, and so could not sign it. */
        checkpoints->barrier_index = 0;
    } else if (entry->type == KZ_BARRIER) {
        begin_checkpoint(core);
    } else if (!kz_type_is_cluster(entry->type) && checkpoints->uncovered_since_ms == 0) {
        checkpoints->uncovered_since_ms = core->now_ms;
    }
}

/* Returns true if the ledger contains the cluster's id and this node's key. Until then, this node's
 * signature could not be verified. */
static bool is_key_in_ledger(const struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    const struct kz_member *self = kz_member_find(members, core->options.id);
    return kz_has_request(members->cluster) && self != NULL &&
           memcmp(self->key, core->options.self.key, KZ_PUBLIC_KEY_SIZE) == 0;
}

bool kz_checkpoints_is_barrier_due(const struct kz_core *core)
{
    const struct kz_digests *digests = core->comparison.digests;
    uint64_t unproven_ms = core->checkpoints.uncovered_since_ms;
    if (!is_key_in_ledger(core)) return false;
    if (core->checkpoints.barrier_index == 0) return true;
    if (is_in_progress(core)) return is_overdue(core);
    if (unproven_ms != 0 && core->now_ms >= unproven_ms + KZ_CHECKPOINT_DELAY_MS) return true;
    if (kz_digests_has_uncovered_daily_entry(digests)) return kz_scheduled_entries_is_idle(core);
    return kz_digests_is_due(digests);
}

/* ---- Hashes ---- */

bool kz_checkpoints_add_roots(const struct kz_core *core, struct kz_digest_value *hashes)
{
    const struct kz_hashes *roots = &core->checkpoints.hashes;
    if (hashes->at == 0 || hashes->at != roots->at) return false;
    memcpy(hashes->root, roots->root, KZ_HASH_SIZE);
    hashes->queues = roots->queues;
    memcpy(hashes->positions, roots->positions, KZ_HASH_SIZE);
    return true;
}

void kz_checkpoints_on_hash_failed(struct kz_core *core, uint64_t first)
{
    const struct kz_pending_load load = {
        .purpose = KZ_LOAD_HASH,
        .request = {.first = first,
                    .count_max = KZ_HASHED_AT_ONCE,
                    .size_max = (size_t)KZ_HASHED_AT_ONCE * KZ_RECORD_SIZE_MAX}};
    if (core->checkpoints.load == 0) core->checkpoints.load = kz_storage_load(core, &load);
}

/* ---- Signatures ---- */

static struct kz_checkpoint_fields fields_of(const struct kz_digest_value *hashes)
{
    struct kz_checkpoint_fields fields = {
        .at = hashes->at, .version = hashes->version, .queues = hashes->queues};
    memcpy(fields.state, hashes->state, KZ_ID_SIZE);
    memcpy(fields.results, hashes->results, KZ_HASH_SIZE);
    memcpy(fields.root, hashes->root, KZ_HASH_SIZE);
    memcpy(fields.positions, hashes->positions, KZ_HASH_SIZE);
    return fields;
}

bool kz_checkpoints_sign(struct kz_core *core, const struct kz_digest_value *hashes)
{
    struct kz_checkpoints *checkpoints = &core->checkpoints;
    char text[KZ_CHECKPOINT_TEXT_SIZE];
    if (hashes->at <= checkpoints->signed_at || hashes->at > core->results.stored) return false;
    if (!is_key_in_ledger(core)) return false;

    const struct kz_checkpoint_fields fields = fields_of(hashes);
    size_t size = kz_checkpoint_text(kz_core_members(core)->cluster, &fields, text, sizeof(text));
    checkpoints->signed_at = hashes->at;
    return core->options.sign(core->options.sign_key, text, size, checkpoints->signature);
}

void kz_checkpoints_gather(struct kz_core *core, const struct kz_digest_value *hashes)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    struct kz_checkpoint_fields fields = fields_of(hashes);
    char text[KZ_CHECKPOINT_TEXT_SIZE];
    size_t size = kz_checkpoint_text(members->cluster, &fields, text, sizeof(text));
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        const uint8_t *signature = core->checkpoints.signature;
        if (member->role != KZ_VOTER) continue;
        if (member->id != core->options.id) {
            const struct kz_peer *peer = kz_peers_find(core, member->id);
            if (peer == NULL || !kz_digest_values_equal(&peer->reported, hashes)) continue;
            signature = peer->signature;
        }
        if (!core->options.is_signed(member->key, text, size, signature)) continue;
        struct kz_node_signature *slot = &fields.signatures[fields.count++];
        slot->node = member->id;
        memcpy(slot->key, member->key, KZ_PUBLIC_KEY_SIZE);
        memcpy(slot->signature, signature, KZ_SIGNATURE_SIZE);
    }
    if (2 * fields.count <= kz_member_voters(members)) fields.count = 0;
    core->checkpoints.signed_fields = fields;
}

bool kz_checkpoints_is_signed(const struct kz_core *core, const struct kz_digest_value *hashes)
{
    const struct kz_checkpoint_fields *fields = &core->checkpoints.signed_fields;
    if (fields->count == 0 || fields->at != hashes->at) return false;
    return fields->count == kz_member_voters(kz_core_members(core)) ||
           core->now_ms >= core->checkpoints.barrier_ms + KZ_SIGNATURES_MS;
}
