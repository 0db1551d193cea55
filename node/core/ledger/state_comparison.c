/* SPDX-License-Identifier: Apache-2.0 */
/* What the nodes agree on: their states (`checkpoint` entries) and their rules (`version` entries).
 *
 * Checkpoints:
 *   1. Each voter reports the value of the newest point to all others, on each new link and after
 *      each checkpoint. So a new leader need not ask.
 *   2. A voter halts when a majority of the voters reported another value. If all reported and no
 *      value has a majority, all halt. Silent voters hold nothing up.
 *   3. The voters sign the value of a majority (checkpoints.c).
 *   4. The leader appends it. Every node that applies this entry compares it with its own value,
 *      and halts if they differ. The `digest` entries of older ledgers are compared too.
 *
 * Rules: when all members are linked to the leader and know a newer version than the one that
 * holds, the leader appends that version. A node that does not know it halts (apply.c).
 *
 * Invariants:
 * 1. Two values are compared only if they are of one index, and count results from the same index.
 * 2. Reports are judged before a step answers anything. A node that halts by them stays silent
 *    until its own report is delivered, since the others may need it to halt too. */
#include "node/core/ledger/state_comparison.h"

#include "node/core/core.h"
#include "node/core/ledger/checkpoints.h"
#include "node/core/log_events.h"
#include "node/core/peers/members.h"
#include "node/core/peers/peer_messages.h"
#include "node/core/peers/peers.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/checksum.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <string.h>

#define VERIFY_HINT                                                                           \
    "run kezek-audit verify on this node's directory: if it finds an entry bad, replace the " \
    "node; "                                                                                  \
    "if not, its memory or program failed: check the machine, then start it again"

#define LAST_WORDS_MS 200 /* until what a halting node sent in earlier steps has arrived */

struct kz_digests *kz_state_comparison_digests(const struct kz_core_options *options)
{
    return kz_digests_create(options->digest_interval > 0 ? options->digest_interval
                                                          : KZ_DIGEST_INTERVAL);
}

/* ---- Halting ---- */

/* A value in words: its state, and the beginnings of the other hashes. */
struct words {
    char text[160];
};

static struct words words_of(const struct kz_digest_value *value)
{
    struct words words;
    char state[2 * KZ_ID_SIZE + 1];
    char hashes[3][2 * 8 + 1];
    kz_hex_write(value->state, KZ_ID_SIZE, state);
    kz_hex_write(value->results, 8, hashes[0]);
    kz_hex_write(value->root, 8, hashes[1]);
    kz_hex_write(value->positions, 8, hashes[2]);
    snprintf(words.text, sizeof(words.text), "state %s results %s root %s positions %s", state,
             hashes[0], hashes[1], hashes[2]);
    return words;
}

static void halt_against(struct kz_core *core, const struct kz_digest_value *own,
                         const struct kz_digest_value *majority)
{
    kz_core_halt(
        core, KZ_CORRUPT,
        "at entry %llu this node has %s, and a majority of the voters has %s: " VERIFY_HINT,
        (unsigned long long)own->at, words_of(own).text, words_of(majority).text);
}

/* ---- What is applied ---- */

/* Returns: what ENTRY, a digest or a checkpoint that counts results as OWN does, says. */
static struct kz_digest_value value_of(const struct kz_entry *entry,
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

/* Compares the hashes of the last checkpoint entry with this node's, once both are there. Returns:
 * false when it halted. */
static bool judge_hashes(struct kz_core *core)
{
    struct kz_digest_value own = core->agreement.judged;
    if (!kz_checkpoints_complete(core, &own)) return true;
    if (kz_digest_values_equal(&own, &core->agreement.judged)) return true;
    halt_against(core, &own, &core->agreement.judged);
    return false;
}

/* Compares ENTRY, a digest or a checkpoint, with what this node has. Returns: false when it halted.
 */
static bool judge_entry(struct kz_core *core, uint64_t index, const struct kz_entry *entry,
                        const struct kz_digest_fields *claim)
{
    struct kz_state_comparison *agreement = &core->agreement;
    struct kz_digest_value own;
    agreement->stale = true;
    enum kz_digest_verdict verdict = kz_digests_judge(agreement->digests, claim, &own);
    if (verdict == KZ_DIGEST_UNKNOWN) {
        kz_core_notice(core, KZ_LEVEL_WARNING, "digest_not_compared entry=%llu at=%llu",
                       (unsigned long long)index, (unsigned long long)claim->at);
        return true;
    }
    const struct kz_digest_value claimed = value_of(entry, claim, own.since);
    if (verdict == KZ_DIGEST_WRONG) {
        halt_against(core, &own, &claimed);
        return false;
    }
    agreement->judged = claimed;
    return judge_hashes(core);
}

bool kz_state_comparison_applied(struct kz_core *core, uint64_t index, const struct kz_entry *entry,
                                 enum kz_result result)
{
    struct kz_digests *digests = core->agreement.digests;
    const struct kz_digest_fields claim = kz_digests_claim(entry);
    if (claim.at > 0 && !judge_entry(core, index, entry, &claim)) return false;
    core->agreement.look |= entry->type == KZ_MEMBERSHIP; /* other voters */
    kz_digests_note(digests, index, entry->type, result);
    kz_checkpoints_applied(core, entry);
    if (!kz_digests_is_point(digests, kz_machine_rules(core->machine))) return true;

    uint8_t state[KZ_ID_SIZE];
    kz_machine_digest(core->machine, state);
    kz_digests_note_point(digests, kz_machine_rules(core->machine), state);
    core->agreement.stale = true;
    return true;
}

/* ---- What is reported ---- */

static bool is_voter(const struct kz_core *core, uint64_t id)
{
    return kz_member_votes(kz_core_members(core), id);
}

/* Returns: what this node has where PEER reported something else; NULL when it did not, or this
 * node has nothing to compare it with. */
static const struct kz_digest_value *difference(const struct kz_core *core,
                                                const struct kz_peer *peer)
{
    const struct kz_digest_value *kept[] = {&core->agreement.own, &core->agreement.judged};
    for (int i = 0; i < 2 && peer->reported.at != 0; i++) {
        if (kz_digest_values_match(&peer->reported, kept[i]))
            return kz_digest_values_equal(&peer->reported, kept[i]) ? NULL : kept[i];
    }
    return NULL;
}

void kz_state_comparison_on_hashed(struct kz_core *core, const struct kz_hashes *hashes)
{
    if (hashes->unread > 0) {
        kz_checkpoints_on_unread(core, hashes->unread);
        return;
    }
    core->checkpoints.hashes = *hashes;
    core->agreement.stale = true;
    judge_hashes(core); /* late: the others agreed without this node */
}

void kz_state_comparison_on_report(struct kz_core *core, struct kz_link_state *link,
                                   struct kz_peer *peer, const struct kz_frame *frame)
{
    struct kz_digest_value reported;
    if (kz_peer_digest_report_decode(frame, &reported, peer->signature) != KZ_OK) {
        kz_peers_refuse(core, link, KZ_REFUSED_MALFORMED, "the digest report is malformed");
        return;
    }
    peer->reported = reported;
    core->agreement.look = true;
    const struct kz_digest_value *own = difference(core, peer);
    if (own == NULL) return;
    kz_core_notice(core, KZ_LEVEL_ERROR,
                   "digest_differs at=%llu peer=%llu here=\"%s\" there=\"%s\"",
                   (unsigned long long)reported.at, (unsigned long long)peer->id,
                   words_of(own).text, words_of(&reported).text);
}

/* Sends our value, and its signature, to a voter that was not told them on this link. */
static void report_to(struct kz_core *core, const struct kz_peer *peer)
{
    static const uint8_t none[KZ_SIGNATURE_SIZE];
    const struct kz_state_comparison *agreement = &core->agreement;
    if (peer->dialed == NULL || !is_voter(core, peer->id)) return;

    uint8_t frame[KZ_PEER_SMALL_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(frame, sizeof(frame));
    kz_peer_digest_report_encode(&writer, &agreement->own,
                                 agreement->is_signed ? core->checkpoints.signature : none);
    uint64_t hash = kz_checksum(frame, kz_writer_size(&writer));
    if (peer->dialed->report_hash == hash) return;
    if (kz_peers_send(core, peer->id, frame, kz_writer_size(&writer)))
        peer->dialed->report_hash = hash;
}

void kz_state_comparison_run(struct kz_core *core)
{
    struct kz_state_comparison *agreement = &core->agreement;
    struct kz_digest_value *own = &agreement->own;
    if (agreement->stale) {
        agreement->stale = false;
        agreement->agreed = false;
        agreement->is_signed = false;
        agreement->look =
            kz_digests_next(agreement->digests, own) && kz_checkpoints_complete(core, own);
        if (!agreement->look) own->at = 0;
    }
    if (own->at == 0 || !is_voter(core, core->options.id)) return;
    if (agreement->agreed && kz_checkpoints_sign(core, own))
        agreement->is_signed = agreement->look = true;
    for (uint32_t i = 0; i < core->peer_count; i++)
        report_to(core, &core->peers[i]);
}

/* ---- What the reports say ---- */

/* The voters' values that can be compared with this node's. */
struct tally {
    const struct kz_digest_value *values[KZ_MEMBERS_MAX];
    unsigned voters;
    unsigned reported;
};

static struct tally count_reports(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    struct tally tally = {.voters = 0};
    for (unsigned i = 0; i < members->count; i++) {
        if (members->members[i].role != KZ_VOTER) continue;
        tally.voters++;
        const struct kz_digest_value *value = &core->agreement.own;
        if (members->members[i].id != core->options.id) {
            const struct kz_peer *peer = kz_peers_find(core, members->members[i].id);
            if (peer == NULL || !kz_digest_values_match(&peer->reported, value)) continue;
            value = &peer->reported;
        }
        tally.values[tally.reported++] = value;
    }
    return tally;
}

/* Returns: the value that more than half of all voters reported, NULL for none. */
static const struct kz_digest_value *majority_of(const struct tally *tally)
{
    for (unsigned i = 0; i < tally->reported; i++) {
        unsigned equal = 0;
        for (unsigned j = 0; j < tally->reported; j++)
            equal += kz_digest_values_equal(tally->values[i], tally->values[j]);
        if (2 * equal > tally->voters) return tally->values[i];
    }
    return NULL;
}

void kz_state_comparison_evaluate(struct kz_core *core)
{
    struct kz_state_comparison *agreement = &core->agreement;
    if (!agreement->look) return;
    agreement->look = false;
    if (agreement->own.at == 0 || !is_voter(core, core->options.id)) return;

    struct tally tally = count_reports(core);
    const struct kz_digest_value *majority = majority_of(&tally);
    agreement->agreed = majority != NULL && kz_digest_values_equal(majority, &agreement->own);
    if (agreement->agreed && core->role == KZ_LEADER) kz_checkpoints_gather(core, &agreement->own);
    if (agreement->agreed) return;
    if (majority == NULL && tally.reported < tally.voters) return;
    core->halt_due_ms = core->now_ms + LAST_WORDS_MS;
    if (majority != NULL) {
        halt_against(core, &agreement->own, majority);
    } else {
        kz_core_halt(core, KZ_CORRUPT,
                     "at entry %llu the %u voters have different states and none that a majority "
                     "has, this node %s: all stop; " VERIFY_HINT,
                     (unsigned long long)agreement->own.at, tally.voters,
                     words_of(&agreement->own).text);
    }
}

/* ---- What is appended ---- */

/* Returns: the newest version of the rules that every member is known to know. */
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

bool kz_state_comparison_due(struct kz_core *core, struct kz_entry *out_entry)
{
    const struct kz_state_comparison *agreement = &core->agreement;
    if (agreement->appended_index > core->applied ||
        kz_driver_membership_index(core->driver) > core->applied)
        return false;

    const struct kz_digest_value *own = &agreement->own;
    uint32_t rules = common_rules(core);
    struct kz_entry entry = {.type = KZ_CHECKPOINT};
    if (agreement->agreed && !agreement->stale && kz_checkpoints_is_signed(core, own)) {
        entry.checkpoint = core->checkpoints.signed_fields;
    } else if (rules > kz_machine_rules(core->machine)) {
        entry.type = KZ_VERSION_ENTRY;
        entry.version.rules = rules;
    } else if (kz_checkpoints_want_point(core)) {
        entry.type = KZ_BARRIER;
    } else {
        return false;
    }
    *out_entry = entry;
    return true;
}

void kz_state_comparison_metrics(const struct kz_core *core, struct kz_core_figures *out_figures)
{
    out_figures->digest_at = kz_digests_last(core->agreement.digests);
    out_figures->digests_due = kz_digests_points(core->agreement.digests);
    for (uint32_t i = 0; i < core->peer_count; i++)
        out_figures->digest_differs += difference(core, &core->peers[i]) != NULL;
    out_figures->rules = kz_machine_rules(core->machine);
    out_figures->rules_known = kz_rules_known();
}
