/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which valid checkpoints of a ledger are trusted, from the cluster file and the chain of
 * signed memberships (docs/reference/ledger-format.md, "Which signatures count"). */
#include "client/replay/proof/checkpoint_verifier_internal.h"

#include <string.h>

static bool is_same(const struct kz_signing_member *member, uint64_t id,
                    const uint8_t key[static KZ_PUBLIC_KEY_SIZE])
{
    return member->id == id && memcmp(member->key, key, KZ_PUBLIC_KEY_SIZE) == 0;
}

bool kz_verifier_has_voter(const struct kz_signing_members *members, uint64_t id,
                           const uint8_t key[static KZ_PUBLIC_KEY_SIZE])
{
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_signing_member *member = &members->items[i];
        if (member->votes && is_same(member, id, key)) return true;
    }
    return false;
}

struct kz_signers kz_verifier_count_signers(const struct kz_signing_members *members,
                                            const struct kz_checkpoint_fields *checkpoint)
{
    struct kz_signers signers = {0};
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_signing_member *member = &members->items[i];
        const struct kz_node_signature *signature = checkpoint->signatures;
        const struct kz_node_signature *end = signature + checkpoint->count;
        if (!member->votes) continue;
        while (signature < end && !is_same(member, signature->node, signature->key))
            signature++;
        signers.nodes++;
        signers.signers += signature < end;
    }
    return signers;
}

/* Returns true if the voters in NOW differ from those in BEFORE by at most one change: a non-voting
 * member of BEFORE was promoted, or a voter was removed. A cluster makes at most one such change
 * between two checkpoints (docs/internals/node.md, "The chain of signers"). */
static bool is_successor(const struct kz_signing_members *before,
                         const struct kz_signing_members *now)
{
    unsigned voters = 0;
    unsigned changes = 0;
    unsigned voters_now = 0;
    for (unsigned i = 0; i < before->count; i++) {
        const struct kz_signing_member *member = &before->items[i];
        bool votes = kz_verifier_has_voter(now, member->id, member->key);
        voters += votes;
        changes += votes != member->votes;
    }
    for (unsigned i = 0; i < now->count; i++)
        voters_now += now->items[i].votes;
    return changes <= 1 && voters == voters_now;
}

/* Returns true if the chain of signed memberships confirms CHECKPOINT. Either voter of two could
 * forge the removal of the other, so a single voter also needs IS_CONFIRMED_BY_FILE. */
static bool continues_chain(const struct kz_checkpoint_verifier *verifier,
                            struct kz_checkpoint_fields checkpoint, bool is_confirmed_by_file)
{
    for (unsigned i = 0; i < checkpoint.count; i++) {
        struct kz_node_signature *signature = &checkpoint.signatures[i];
        if (kz_signers_is_retired(verifier->cluster_file, signature->key, checkpoint.at))
            memset(signature, 0, sizeof *signature);
    }
    const struct kz_signers before = kz_verifier_count_signers(&verifier->learned, &checkpoint);
    const struct kz_signers now = kz_verifier_count_signers(&verifier->members, &checkpoint);
    return kz_signers_are_majority(&before) ||
           (is_successor(&verifier->learned, &verifier->members) && kz_signers_are_majority(&now) &&
            (now.nodes > 1 || is_confirmed_by_file));
}

static bool has_member(const struct kz_signing_members *members, const struct kz_trusted_node *node)
{
    for (unsigned i = 0; i < members->count; i++) {
        if (is_same(&members->items[i], node->id, node->key)) return true;
    }
    return false;
}

/* Returns true if MEMBERS includes all current nodes of FILE, and no retired one. */
static bool has_nodes_of(const struct kz_signing_members *members,
                         const struct kz_trusted_cluster *file)
{
    for (unsigned i = 0; i < file->count; i++) {
        if (has_member(members, &file->nodes[i]) != (file->nodes[i].until == 0)) return false;
    }
    return true;
}

/* Returns true if no change in HISTORY follows entry AT. */
static bool follows_changes(const struct kz_voter_history *history, uint64_t at)
{
    for (unsigned i = 0; i < history->count; i++) {
        const struct kz_voter_period *period = &history->periods[i];
        if (at < period->from || (at <= period->until && period->until < history->last))
            return false;
    }
    return true;
}

static void add_member(struct kz_signing_members *members, uint64_t id, const uint8_t *key,
                       bool votes)
{
    if (members->count == KZ_MEMBERS_MAX || kz_verifier_has_voter(members, id, key)) return;
    struct kz_signing_member *member = &members->items[members->count++];
    *member = (struct kz_signing_member){.id = id, .votes = votes};
    memcpy(member->key, key, KZ_PUBLIC_KEY_SIZE);
}

/* Returns the last voters of FILE's history, with its other nodes as standbys. */
static struct kz_signing_members last_members(const struct kz_trusted_cluster *file)
{
    struct kz_signing_members members = {.count = 0};
    for (unsigned i = 0; i < file->history.count; i++) {
        const struct kz_voter_period *period = &file->history.periods[i];
        if (period->until == file->history.last)
            add_member(&members, period->id, period->key, true);
    }
    for (unsigned i = 0; i < file->count; i++) {
        const struct kz_trusted_node *node = &file->nodes[i];
        if (!kz_signers_is_retired(file, node->key, file->history.last))
            add_member(&members, node->id, node->key, false);
    }
    return members;
}

bool kz_verifier_take_if_trusted(struct kz_checkpoint_verifier *verifier,
                                 struct kz_verified_checkpoint *candidate,
                                 const struct kz_signing_members *members)
{
    const struct kz_trusted_cluster *file = verifier->cluster_file;
    const struct kz_checkpoint_fields *checkpoint = &candidate->checkpoint;
    if (file == NULL) return true;
    bool is_earlier = memcmp(file->id, candidate->cluster, KZ_ID_SIZE) != 0;
    if (is_earlier && checkpoint->at > kz_cluster_file_kept(file, candidate->cluster)) return false;

    const struct kz_signers signers = kz_signers_count(file, candidate->cluster, checkpoint);
    bool by_file = kz_signers_are_majority(&signers);
    bool is_in_history = kz_voter_history_covers(&file->history, checkpoint->at);
    bool by_chain = !is_in_history && continues_chain(verifier, *checkpoint, by_file);
    if (!by_chain && !(by_file && (is_in_history || !verifier->has_reached_file))) return false;

    candidate->is_learned = !by_file;
    if (by_file) candidate->signers = signers;
    verifier->has_reached_file |=
        follows_changes(&file->history, checkpoint->at) && has_nodes_of(members, file);
    /* Former voters must not choose who signs after the history ends. */
    const struct kz_signers latest = kz_signers_count_latest(file, checkpoint);
    if (!is_in_history || verifier->has_reached_file)
        verifier->learned = *members;
    else if (kz_signers_are_majority(&latest))
        verifier->learned = last_members(file);
    return true;
}

bool kz_checkpoint_verifier_has_former_keys(const struct kz_checkpoint_verifier *verifier)
{
    const struct kz_trusted_cluster *file = verifier->cluster_file;
    const struct kz_verified_checkpoint *trusted = &verifier->trusted;
    return file != NULL && trusted->entry > 0 &&
           !kz_signers_are_present(file, trusted->cluster, &trusted->checkpoint);
}

bool kz_checkpoint_verifier_is_refuted(const struct kz_checkpoint_verifier *verifier,
                                       char out_reason[static KZ_SIGNERS_TEXT_SIZE])
{
    const struct kz_trusted_cluster *file = verifier->cluster_file;
    const struct kz_checkpoint_fields *last = &verifier->last.checkpoint;
    const struct kz_signers signers = kz_signers_count(file, verifier->last.cluster, last);
    if (signers.nodes == 0 || kz_signers_are_majority(&signers)) return false;
    return kz_signers_explain(file, last, signers, out_reason) ||
           kz_voter_history_covers(&file->history, last->at);
}
