/* SPDX-License-Identifier: Apache-2.0 */
/* The protocols by which the nodes agree on their state (`checkpoint` entries) and on the version
 * of the rules (`version` entries).
 *
 * Checkpoints:
 * 1. Each voter hashes its state and ledger as of the newest `barrier` entry. It reports these
 *    hashes to all other voters, on each new link and after each checkpoint. A new leader therefore
 *    does not need to ask for them.
 * 2. A voter halts if a majority of the voters agrees on hashes that differ from its own. If all
 *    voters have reported and no majority agrees, all halt. No node waits for a voter that does not
 *    report.
 * 3. The voters sign the majority's hashes (checkpoints.c).
 * 4. The leader appends the checkpoint. Every node that applies this entry compares the entry's
 *    hashes with its own, and halts if they differ. The `digest` entries of older ledgers are
 *    compared too.
 *
 * Rules: when all members are connected to the leader and support a newer version than the one in
 * force, the leader appends a `version` entry. A node that does not support that version halts
 * (apply.c).
 *
 * Invariants:
 * 1. Two nodes' hashes are compared only if they cover the same range of entries.
 * 2. A step compares the reports before it sends any response. If the comparison halts the node,
 *    the node stops serving clients at once. It delays its exit so that its own report is
 *    delivered, because the other voters may need that report to halt too.
 */
#include "node/core/ledger/digest_and_version_agreement.h"

#include "node/core/core.h"
#include "node/core/diagnostics.h"
#include "node/core/ledger/checkpoints.h"
#include "node/core/peers/membership_view.h"
#include "node/core/peers/peer_messages.h"
#include "node/core/peers/peers.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdio.h>
#include <string.h>

#define VERIFY_HINT                                                                                \
    "run kezek-audit verify on this node's directory: if it finds a bad entry, replace the node, " \
    "or restore the only one; otherwise the node's memory or program failed: check the machine, "  \
    "then restart the node"

/* The delay before a halting node exits, so that the messages that it has sent can arrive. */
#define HALT_DELAY_MS 200

struct kz_digests *kz_agreement_create_digests(const struct kz_core_options *options)
{
    return kz_digests_create(options->digest_interval > 0 ? options->digest_interval
                                                          : KZ_DIGEST_INTERVAL);
}

/* ---- Halting ---- */

/* A checkpoint's hashes as text, for error messages: the whole state hash, and prefixes of the
 * other hashes. */
struct description {
    char text[160];
};

static struct description describe(const struct kz_digest_value *value)
{
    struct description description;
    char state[2 * KZ_ID_SIZE + 1];
    char hashes[3][2 * 8 + 1];
    kz_hex_write(value->state, KZ_ID_SIZE, state);
    kz_hex_write(value->results, 8, hashes[0]);
    kz_hex_write(value->root, 8, hashes[1]);
    kz_hex_write(value->positions, 8, hashes[2]);
    snprintf(description.text, sizeof(description.text), "state %s results %s root %s positions %s",
             state, hashes[0], hashes[1], hashes[2]);
    return description;
}

static void halt_against(struct kz_core *core, const struct kz_digest_value *own,
                         const struct kz_digest_value *majority)
{
    kz_core_halt(
        core, KZ_CORRUPT,
        "at entry %llu this node has %s, but a majority of the voters has %s: " VERIFY_HINT,
        (unsigned long long)own->at, describe(own).text, describe(majority).text);
}

/* ---- Verifying applied entries ---- */

/* Returns the hashes that ENTRY, a `digest` or `checkpoint` entry, records. CLAIM holds the fields
 * that both entry types have. SINCE is the last index that the previous such entry covered. */
static struct kz_digest_value hashes_in_entry(const struct kz_entry *entry,
                                              const struct kz_digest_fields *claim, uint64_t since)
{
    struct kz_digest_value value = {.at = claim->at, .since = since, .version = claim->version};
    memcpy(value.state, claim->state, KZ_ID_SIZE);
    memcpy(value.results, claim->results, KZ_HASH_SIZE);
    if (entry->type != KZ_CHECKPOINT) return value;
    memcpy(value.root, entry->checkpoint.root, KZ_HASH_SIZE);
    value.queues = entry->checkpoint.queues;
    memcpy(value.positions, entry->checkpoint.positions, KZ_HASH_SIZE);
    return value;
}

/* Compares the Merkle roots in the last checkpoint entry with this node's, if this node has
 * computed them. Returns false if the node has halted. */
static bool verify_hashes(struct kz_core *core)
{
    struct kz_digest_value own = core->comparison.verified;
    if (!kz_checkpoints_add_roots(core, &own)) return true;
    if (kz_digest_values_equal(&own, &core->comparison.verified)) return true;
    halt_against(core, &own, &core->comparison.verified);
    return false;
}

/* Compares the hashes in ENTRY, a `digest` or `checkpoint` entry, with those that this node
 * computed, and halts the node if they differ. Returns false if the node has halted. */
static bool verify_entry(struct kz_core *core, uint64_t index, const struct kz_entry *entry,
                         const struct kz_digest_fields *claim)
{
    struct kz_agreement *comparison = &core->comparison;
    struct kz_digest_value own;
    comparison->stale = true;
    enum kz_digest_outcome outcome = kz_digests_check(comparison->digests, claim, &own);
    if (outcome == KZ_DIGEST_UNKNOWN) {
        kz_core_log(core, KZ_LEVEL_WARNING, "digest_not_compared entry=%llu at=%llu",
                    (unsigned long long)index, (unsigned long long)claim->at);
        return true;
    }
    const struct kz_digest_value claimed = hashes_in_entry(entry, claim, own.since);
    if (outcome == KZ_DIGEST_MISMATCH) {
        halt_against(core, &own, &claimed);
        return false;
    }
    comparison->verified = claimed;
    return verify_hashes(core);
}

bool kz_agreement_applied(struct kz_core *core, uint64_t index, const struct kz_entry *entry,
                          enum kz_result result)
{
    struct kz_digests *digests = core->comparison.digests;
    const struct kz_digest_fields claim = kz_digests_fields_of(entry);
    if (claim.at > 0 && !verify_entry(core, index, entry, &claim)) return false;
    core->comparison.needs_evaluation |=
        entry->type == KZ_MEMBERSHIP; /* The voters may have changed. */
    kz_digests_record(digests, index, entry->type, result);
    kz_checkpoints_applied(core, entry);
    if (!kz_digests_is_point(digests, kz_machine_rules(core->machine))) return true;

    uint8_t state[KZ_ID_SIZE];
    kz_machine_digest(core->machine, state);
    kz_digests_record_point(digests, kz_machine_rules(core->machine), state);
    core->comparison.stale = true;
    return true;
}

/* ---- Exchanging reports ---- */

static bool is_voter(const struct kz_core *core, uint64_t id)
{
    return kz_member_votes(kz_core_members(core), id);
}

/* Compares the hashes that PEER has reported with this node's own hashes for the same ledger index.
 * If they differ, returns this node's hashes. Returns NULL if they are equal, or if this node has
 * no hashes for that index. */
static const struct kz_digest_value *difference(const struct kz_core *core,
                                                const struct kz_peer *peer)
{
    const struct kz_digest_value *candidates[] = {&core->comparison.own,
                                                  &core->comparison.verified};
    for (int i = 0; i < 2 && peer->reported.at != 0; i++) {
        if (kz_digest_values_have_same_range(&peer->reported, candidates[i]))
            return kz_digest_values_equal(&peer->reported, candidates[i]) ? NULL : candidates[i];
    }
    return NULL;
}

void kz_agreement_on_hashed(struct kz_core *core, const struct kz_hashes *hashes)
{
    if (hashes->failed_index > 0) {
        kz_checkpoints_on_hash_failed(core, hashes->failed_index);
        return;
    }
    core->checkpoints.hashes = *hashes;
    core->comparison.stale = true;
    /* The other voters can complete a checkpoint while this node is still computing its Merkle
     * roots. This node may therefore have applied the `checkpoint` entry without comparing the
     * roots. Compare them now. */
    verify_hashes(core);
}

void kz_agreement_on_report(struct kz_core *core, struct kz_link_state *link, struct kz_peer *peer,
                            const struct kz_frame *frame)
{
    struct kz_digest_value reported;
    if (kz_peer_digest_report_decode(frame, &reported, peer->signature) != KZ_OK) {
        kz_peers_refuse(core, link, KZ_REFUSED_MALFORMED, "the digest report is malformed");
        return;
    }
    peer->reported = reported;
    core->comparison.needs_evaluation = true;
    const struct kz_digest_value *own = difference(core, peer);
    if (own == NULL) return;
    kz_core_log(core, KZ_LEVEL_ERROR, "digest_differs at=%llu peer=%llu here=\"%s\" there=\"%s\"",
                (unsigned long long)reported.at, (unsigned long long)peer->id, describe(own).text,
                describe(&reported).text);
}

/* Sends this node's hashes for the next checkpoint, and its signature, to PEER. It sends nothing if
 * PEER is not a voter or has already received them on this link. */
static void report_to(struct kz_core *core, const struct kz_peer *peer)
{
    static const uint8_t none[KZ_SIGNATURE_SIZE];
    const struct kz_agreement *comparison = &core->comparison;
    if (peer->dialed == NULL || !is_voter(core, peer->id)) return;

    uint8_t frame[KZ_PEER_SMALL_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(frame, sizeof(frame));
    kz_peer_digest_report_encode(&writer, &comparison->own,
                                 comparison->is_signed ? core->checkpoints.signature : none);
    uint64_t hash = kz_checksum(frame, kz_writer_size(&writer));
    if (peer->dialed->report_hash == hash) return;
    if (kz_peers_send(core, peer->id, frame, kz_writer_size(&writer)))
        peer->dialed->report_hash = hash;
}

void kz_agreement_run(struct kz_core *core)
{
    struct kz_agreement *comparison = &core->comparison;
    struct kz_digest_value *own = &comparison->own;
    if (comparison->stale) {
        comparison->stale = false;
        comparison->agreed = false;
        comparison->is_signed = false;
        comparison->needs_evaluation =
            kz_digests_next(comparison->digests, own) && kz_checkpoints_add_roots(core, own);
        if (!comparison->needs_evaluation) own->at = 0;
    }
    if (own->at == 0 || !is_voter(core, core->options.id)) return;
    if (comparison->agreed && kz_checkpoints_sign(core, own))
        comparison->is_signed = comparison->needs_evaluation = true;
    for (uint32_t i = 0; i < core->peer_count; i++)
        report_to(core, &core->peers[i]);
}

/* ---- Evaluating reports ---- */

/* The checkpoint hashes that the voters, including this node, have reported. A report is counted
 * only if it refers to the same ledger index as this node's hashes, because other reports cannot be
 * compared. */
struct digest_tally {
    const struct kz_digest_value *values[KZ_MEMBERS_MAX];
    unsigned voters;
    unsigned reported;
};

static struct digest_tally count_reports(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    struct digest_tally tally = {.voters = 0};
    for (unsigned i = 0; i < members->count; i++) {
        if (members->members[i].role != KZ_VOTER) continue;
        tally.voters++;
        const struct kz_digest_value *value = &core->comparison.own;
        if (members->members[i].id != core->options.id) {
            const struct kz_peer *peer = kz_peers_find(core, members->members[i].id);
            if (peer == NULL || !kz_digest_values_have_same_range(&peer->reported, value)) continue;
            value = &peer->reported;
        }
        tally.values[tally.reported++] = value;
    }
    return tally;
}

/* Returns the checkpoint hashes that more than half of all voters have reported, or NULL if no
 * majority agrees. */
static const struct kz_digest_value *majority_of(const struct digest_tally *tally)
{
    for (unsigned i = 0; i < tally->reported; i++) {
        unsigned equal = 0;
        for (unsigned j = 0; j < tally->reported; j++)
            equal += kz_digest_values_equal(tally->values[i], tally->values[j]);
        if (2 * equal > tally->voters) return tally->values[i];
    }
    return NULL;
}

void kz_agreement_evaluate(struct kz_core *core)
{
    struct kz_agreement *comparison = &core->comparison;
    if (!comparison->needs_evaluation) return;
    comparison->needs_evaluation = false;
    if (comparison->own.at == 0 || !is_voter(core, core->options.id)) return;

    struct digest_tally tally = count_reports(core);
    const struct kz_digest_value *majority = majority_of(&tally);
    comparison->agreed = majority != NULL && kz_digest_values_equal(majority, &comparison->own);
    if (comparison->agreed && core->role == KZ_LEADER)
        kz_checkpoints_gather(core, &comparison->own);
    if (comparison->agreed) return;
    if (majority == NULL && tally.reported < tally.voters) return;
    core->halt_due_ms = core->now_ms + HALT_DELAY_MS;
    if (majority != NULL) {
        halt_against(core, &comparison->own, majority);
    } else {
        kz_core_halt(core, KZ_CORRUPT,
                     "at entry %llu the %u voters have different states and no majority; this node "
                     "has %s. All nodes halt; " VERIFY_HINT,
                     (unsigned long long)comparison->own.at, tally.voters,
                     describe(&comparison->own).text);
    }
}

/* ---- Choosing the entry to append ---- */

/* Returns the newest version of the rules that all members support, or 0 if a member is not
 * connected. */
static uint32_t common_rules(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    uint32_t common = kz_rules_known();
    for (unsigned i = 0; i < members->count; i++) {
        if (members->members[i].id == core->options.id) continue;
        const struct kz_peer *peer = kz_peers_find(core, members->members[i].id);
        uint32_t rules = peer != NULL && peer->accepted != NULL ? peer->state.rules : 0;
        if (rules < common) common = rules;
    }
    return common;
}

bool kz_agreement_due(struct kz_core *core, struct kz_entry *out_entry)
{
    const struct kz_agreement *comparison = &core->comparison;
    if (comparison->appended_index > core->applied ||
        kz_driver_membership_index(core->driver) > core->applied)
        return false;

    const struct kz_digest_value *own = &comparison->own;
    uint32_t rules = common_rules(core);
    struct kz_entry entry = {.type = KZ_CHECKPOINT};
    if (comparison->agreed && !comparison->stale && kz_checkpoints_is_signed(core, own)) {
        entry.checkpoint = core->checkpoints.signed_fields;
    } else if (rules > kz_machine_rules(core->machine)) {
        entry.type = KZ_VERSION_ENTRY;
        entry.version.rules = rules;
    } else if (kz_checkpoints_is_barrier_due(core)) {
        entry.type = KZ_BARRIER;
    } else {
        return false;
    }
    *out_entry = entry;
    return true;
}

void kz_agreement_metrics(const struct kz_core *core, struct kz_core_metrics *out_metrics)
{
    out_metrics->digest_at = kz_digests_last(core->comparison.digests);
    out_metrics->digests_due = kz_digests_pending_count(core->comparison.digests);
    for (uint32_t i = 0; i < core->peer_count; i++)
        out_metrics->digest_differs += difference(core, &core->peers[i]) != NULL;
    out_metrics->rules = kz_machine_rules(core->machine);
    out_metrics->rules_known = kz_rules_known();
}
