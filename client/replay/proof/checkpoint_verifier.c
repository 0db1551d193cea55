/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/proof/checkpoint_verifier.h"

#include "log/digests.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* A checkpoint is about the newest point, or about one before it if a leader fell in between. */
#define POINTS_KEPT 4

struct member {
    uint64_t id;
    uint8_t key[KZ_PUBLIC_KEY_SIZE];
    bool votes;
};

struct members {
    uint64_t count;
    struct member items[KZ_MEMBERS_MAX];
};

/* What the ledger was at a `barrier`. */
struct point {
    uint64_t at; /* 0: none */
    uint8_t root[KZ_HASH_SIZE];
    struct members members;
};

struct kz_checkpoint_verifier {
    const struct kz_trusted_cluster *known;
    struct kz_digests *digests;
    struct point points[POINTS_KEPT];
    unsigned next_point;
    uint8_t cluster[KZ_ID_SIZE];     /* in force */
    struct members members;          /* in force */
    struct members learned;          /* those of the last point that was vouched for */
    struct kz_checkpoint_fields own; /* what the last claim should have been */
    struct kz_vouched last;          /* good by the ledger's own word */
    struct kz_vouched vouched;       /* and by those whom the reader trusts */
    struct kz_vouched placed;        /* the last of these with positions */
};

struct kz_checkpoint_verifier *kz_checkpoint_verifier_create(const struct kz_trusted_cluster *known)
{
    struct kz_checkpoint_verifier *examiner = calloc(1, sizeof *examiner);
    if (examiner == NULL) return NULL;

    examiner->known = known;
    examiner->digests = kz_digests_create(KZ_DIGEST_INTERVAL);
    return examiner;
}

void kz_checkpoint_verifier_destroy(struct kz_checkpoint_verifier *examiner)
{
    if (examiner == NULL) return;
    kz_digests_destroy(examiner->digests);
    free(examiner);
}

const struct kz_vouched *
kz_checkpoint_verifier_vouched(const struct kz_checkpoint_verifier *examiner)
{
    return &examiner->vouched;
}

uint64_t kz_checkpoint_verifier_unvouched(const struct kz_checkpoint_verifier *examiner)
{
    return examiner->last.entry == examiner->vouched.entry ? 0 : examiner->last.entry;
}

bool kz_checkpoint_verifier_wants_positions(const struct kz_checkpoint_verifier *examiner,
                                            const struct kz_machine *machine)
{
    return kz_digests_has_positions(examiner->digests, kz_machine_waiting(machine));
}

const uint8_t *kz_checkpoint_verifier_cluster(const struct kz_checkpoint_verifier *examiner)
{
    return examiner->cluster;
}

const struct kz_checkpoint_fields *
kz_checkpoint_verifier_own(const struct kz_checkpoint_verifier *examiner)
{
    return &examiner->own;
}

const struct kz_vouched *
kz_checkpoint_verifier_placed(const struct kz_checkpoint_verifier *examiner)
{
    return &examiner->placed;
}

/* ---- 1. Who signed ---- */

static bool is_same(const struct member *member, uint64_t id,
                    const uint8_t key[static KZ_PUBLIC_KEY_SIZE])
{
    return member->id == id && memcmp(member->key, key, KZ_PUBLIC_KEY_SIZE) == 0;
}

/* Returns: whether MEMBERS have a voter with both ID and KEY. */
static bool has_voter(const struct members *members, uint64_t id,
                      const uint8_t key[static KZ_PUBLIC_KEY_SIZE])
{
    for (unsigned i = 0; i < members->count; i++) {
        const struct member *member = &members->items[i];
        if (member->votes && is_same(member, id, key)) return true;
    }
    return false;
}

/* Counts the voters among MEMBERS who signed CHECKPOINT, whose signatures are right. */
static struct kz_signers count_signers(const struct members *members,
                                       const struct kz_checkpoint_fields *checkpoint)
{
    struct kz_signers signers = {0};
    for (unsigned i = 0; i < members->count; i++) {
        const struct member *member = &members->items[i];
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

static enum kz_status check_signatures(const struct kz_checkpoint_verifier *examiner,
                                       uint64_t index,
                                       const struct kz_checkpoint_fields *checkpoint,
                                       struct kz_signers *out_signers, struct kz_error *error)
{
    char text[KZ_CHECKPOINT_TEXT_SIZE];
    size_t size = kz_checkpoint_text(examiner->cluster, checkpoint, text, sizeof text);

    for (unsigned i = 0; i < checkpoint->count; i++) {
        const struct kz_node_signature *signature = &checkpoint->signatures[i];
        uint8_t spki[KZ_KEY_SPKI_SIZE];
        if (!has_voter(&examiner->members, signature->node, signature->key))
            return kz_error_set(error, KZ_CORRUPT,
                                "entry %" PRIu64 " is bad: it is signed for node %" PRIu64
                                " with a key that the ledger does not name for a voter",
                                index, signature->node);
        kz_key_spki(signature->key, spki);
        if (!kz_signature_is_right(spki, sizeof spki, text, size, signature->signature))
            return kz_error_set(error, KZ_CORRUPT,
                                "entry %" PRIu64 " is bad: the signature of node %" PRIu64
                                " is not that of this checkpoint of this cluster",
                                index, signature->node);
    }
    *out_signers = count_signers(&examiner->members, checkpoint);
    if (kz_signers_are_majority(out_signers)) return KZ_OK;
    return kz_error_set(error, KZ_CORRUPT,
                        "entry %" PRIu64 " is bad: %u of %u voters signed it, which is no majority",
                        index, out_signers->signers, out_signers->nodes);
}

/* ---- 2. The entries ---- */

static enum kz_status changed(const struct kz_checkpoint_verifier *examiner, uint64_t index,
                              uint64_t at, struct kz_error *error)
{
    const struct kz_vouched *last = &examiner->last;
    uint64_t from = last->entry == 0 ? 1 : last->checkpoint.at + 1;

    if (last->entry > 0 && at <= last->checkpoint.at)
        return kz_error_set(error, KZ_CORRUPT,
                            "the checkpoints in the entries %" PRIu64 " and %" PRIu64
                            " disagree: the nodes signed two histories, or one was moved here. "
                            "Keep this copy: it proves it",
                            last->entry, index);
    return kz_error_set(error, KZ_CORRUPT,
                        "an entry from %" PRIu64 " to %" PRIu64
                        " is bad: one was changed, added or removed after the nodes signed the "
                        "checkpoint in entry %" PRIu64,
                        from, at < index ? at : index, index);
}

static const struct point *find_point(const struct kz_checkpoint_verifier *examiner, uint64_t at)
{
    for (unsigned i = 0; i < POINTS_KEPT; i++) {
        if (examiner->points[i].at == at) return &examiner->points[i];
    }
    return NULL;
}

/* ---- 3. What the rules make of them ---- */

static void note_own(struct kz_checkpoint_verifier *examiner, const struct kz_digest_value *value)
{
    const struct point *point = find_point(examiner, value->at);
    struct kz_checkpoint_fields *own = &examiner->own;
    own->at = value->at;
    own->version = value->version;
    memcpy(own->state, value->state, KZ_ID_SIZE);
    memcpy(own->results, value->results, KZ_HASH_SIZE);
    if (point != NULL) memcpy(own->root, point->root, KZ_HASH_SIZE);
}

static enum kz_status check_claim(struct kz_checkpoint_verifier *examiner, uint64_t index,
                                  const struct kz_digest_fields *claimed, struct kz_error *error)
{
    struct kz_digest_value own = {.at = 0};
    if (claimed->version > kz_rules_known()) {
        return kz_error_set(error, KZ_NEWER,
                            "entry %" PRIu64 " is of rules %" PRIu32
                            "; this program knows rules %" PRIu32,
                            index, claimed->version, kz_rules_known());
    }
    enum kz_digest_verdict verdict = kz_digests_judge(examiner->digests, claimed, &own);
    note_own(examiner, &own);
    switch (verdict) {
    case KZ_DIGEST_RIGHT: return KZ_OK;
    case KZ_DIGEST_UNKNOWN:
        return kz_error_set(error, KZ_CORRUPT,
                            "entry %" PRIu64 " is bad: a digest of entry %" PRIu64
                            ", which is not one to have a digest here",
                            index, claimed->at);
    case KZ_DIGEST_WRONG: break;
    }
    const char *what = "results up to";
    if (memcmp(own.state, claimed->state, KZ_ID_SIZE) != 0) what = "state for";
    if (own.version != claimed->version) what = "version of the rules for";
    return kz_error_set(error, KZ_CORRUPT,
                        "entry %" PRIu64 " is bad: the replay gives another %s entry %" PRIu64,
                        index, what, claimed->at);
}

/* ---- Together ---- */

/* Returns: whether NOW has the voters of BEFORE but for one: a standby of BEFORE votes, or a voter
 * is gone. No more than that changes between two checkpoints (node/core/README.md), so a majority
 * of NOW speaks for BEFORE, too. One voter alone does not: he could have removed the other himself.
 */
static bool is_next(const struct members *before, const struct members *now)
{
    unsigned voters = 0;
    unsigned changes = 0;
    unsigned voters_now = 0;
    for (unsigned i = 0; i < before->count; i++) {
        const struct member *member = &before->items[i];
        bool votes = has_voter(now, member->id, member->key);
        voters += votes;
        changes += votes != member->votes;
    }
    for (unsigned i = 0; i < now->count; i++)
        voters_now += now->items[i].votes;
    return changes <= 1 && voters == voters_now && voters > 1;
}

/* Finds out whether GOOD, whose signatures are right, vouches: a majority of the cluster file's
 * nodes signed it, or of the voters that were learned, or of those who came next. */
static bool is_trusted(const struct kz_checkpoint_verifier *examiner, struct kz_vouched *good)
{
    const struct kz_trusted_cluster *known = examiner->known;
    if (known == NULL) return true;
    if (memcmp(known->id, good->cluster, KZ_ID_SIZE) != 0) return false;

    const struct kz_signers by_file = kz_signers_count(&good->checkpoint, known);
    const struct kz_signers by_learned = count_signers(&examiner->learned, &good->checkpoint);
    good->is_learned = !kz_signers_are_majority(&by_file);
    if (!good->is_learned) good->signers = by_file;
    return !good->is_learned || kz_signers_are_majority(&by_learned) ||
           is_next(&examiner->learned, &examiner->members);
}

/* Notes the good CHECKPOINT of POINT. If it vouches, then for the members at its point, too, but
 * not for those of a later membership: nobody signed that yet. */
static void note_good(struct kz_checkpoint_verifier *examiner, uint64_t index,
                      const struct point *point, const struct kz_checkpoint_fields *checkpoint,
                      struct kz_signers signers)
{
    struct kz_vouched *last = &examiner->last;
    last->entry = index;
    last->checkpoint = *checkpoint;
    last->signers = signers;
    memcpy(last->cluster, examiner->cluster, KZ_ID_SIZE);
    struct kz_vouched vouched = *last;
    if (!is_trusted(examiner, &vouched)) return;
    examiner->vouched = vouched;
    examiner->learned = point->members;
    if (checkpoint->queues > 0) examiner->placed = examiner->vouched;
}

static enum kz_status check_checkpoint(struct kz_checkpoint_verifier *examiner, uint64_t index,
                                       const struct kz_checkpoint_fields *checkpoint,
                                       const struct kz_digest_fields *claimed,
                                       struct kz_error *error)
{
    struct kz_signers signers;
    struct kz_checkpoint_fields *own = &examiner->own;
    const struct point *point = find_point(examiner, checkpoint->at);

    enum kz_status status = check_signatures(examiner, index, checkpoint, &signers, error);
    if (status != KZ_OK) return status;
    status = check_claim(examiner, index, claimed, error);
    if (point == NULL || memcmp(point->root, checkpoint->root, KZ_HASH_SIZE) != 0)
        return changed(examiner, index, checkpoint->at, error);
    if (status != KZ_OK) return status;
    own->queues = checkpoint->queues;
    memcpy(own->positions, checkpoint->positions, KZ_HASH_SIZE);
    note_good(examiner, index, point, checkpoint, signers);
    return KZ_OK;
}

/* A membership that names no cluster leaves the one before in force. */
static void note_members(struct kz_checkpoint_verifier *examiner,
                         const struct kz_membership_fields *members)
{
    static const uint8_t none[KZ_ID_SIZE];
    if (memcmp(members->cluster, none, KZ_ID_SIZE) != 0)
        memcpy(examiner->cluster, members->cluster, KZ_ID_SIZE);
    examiner->members.count = members->count;
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        examiner->members.items[i] =
            (struct member){.id = member->id, .votes = member->role == KZ_VOTER};
        memcpy(examiner->members.items[i].key, member->key, KZ_PUBLIC_KEY_SIZE);
    }
}

static void note_point(struct kz_checkpoint_verifier *examiner, const struct kz_examined *entry)
{
    uint8_t state[KZ_ID_SIZE];
    uint32_t rules = kz_machine_rules(entry->machine);
    struct point *point = &examiner->points[examiner->next_point];

    kz_machine_digest(entry->machine, state);
    kz_digests_note_point(examiner->digests, rules, state);
    if (rules < KZ_RULES_WITH_CHECKPOINTS) return;
    KZ_ASSERT(entry->root != NULL);
    examiner->next_point = (examiner->next_point + 1) % POINTS_KEPT;
    point->at = entry->index;
    memcpy(point->root, entry->root, KZ_HASH_SIZE);
    point->members = examiner->members;
}

enum kz_status kz_checkpoint_verifier_take(struct kz_checkpoint_verifier *examiner,
                                           const struct kz_examined *entry, struct kz_error *error)
{
    const struct kz_digest_fields claimed = kz_digests_claim(entry->entry);
    enum kz_status status = KZ_OK;
    if (claimed.at > 0) memset(&examiner->own, 0, sizeof examiner->own);

    if (entry->entry->type == KZ_CHECKPOINT)
        status =
            check_checkpoint(examiner, entry->index, &entry->entry->checkpoint, &claimed, error);
    else if (claimed.at > 0)
        status = check_claim(examiner, entry->index, &claimed, error);
    if (status != KZ_OK) return status;

    if (entry->entry->type == KZ_MEMBERSHIP) note_members(examiner, &entry->entry->membership);
    kz_digests_note(examiner->digests, entry->index, entry->entry->type, entry->result);
    if (kz_digests_is_point(examiner->digests, kz_machine_rules(entry->machine)))
        note_point(examiner, entry);
    return KZ_OK;
}

/* ---- In an image ---- */

#define TAG_EXAMINER 0x33415845U /* "EXA3" */

/* Images are read by the version of the program that wrote them, so this is its own form. */
struct saved {
    uint64_t points[POINTS_KEPT]; /* their `at` */
    uint8_t roots[POINTS_KEPT][KZ_HASH_SIZE];
    uint64_t next_point;
    struct members members;
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_vouched last;
    struct kz_vouched vouched;
    struct kz_vouched placed;
};

void kz_checkpoint_verifier_save(const struct kz_checkpoint_verifier *examiner,
                                 struct kz_image_writer *writer)
{
    struct saved saved;
    memset(&saved, 0, sizeof saved);
    for (unsigned i = 0; i < POINTS_KEPT; i++) {
        saved.points[i] = examiner->points[i].at;
        memcpy(saved.roots[i], examiner->points[i].root, KZ_HASH_SIZE);
    }
    saved.next_point = examiner->next_point;
    saved.members = examiner->members;
    memcpy(saved.cluster, examiner->cluster, KZ_ID_SIZE);
    saved.last = examiner->last;
    saved.vouched = examiner->vouched;
    saved.placed = examiner->placed;
    kz_image_write(writer, TAG_EXAMINER, &saved, sizeof saved);
    kz_digests_save(examiner->digests, TAG_EXAMINER, writer);
}

bool kz_checkpoint_verifier_restore(struct kz_checkpoint_verifier *examiner,
                                    struct kz_image_reader *reader)
{
    const struct saved *saved = kz_image_read(reader, TAG_EXAMINER, sizeof *saved);
    if (saved == NULL || saved->members.count > KZ_MEMBERS_MAX || saved->next_point >= POINTS_KEPT)
        return false;
    for (unsigned i = 0; i < POINTS_KEPT; i++) {
        examiner->points[i] = (struct point){.at = saved->points[i]};
        memcpy(examiner->points[i].root, saved->roots[i], KZ_HASH_SIZE);
    }
    examiner->next_point = (unsigned)saved->next_point;
    examiner->members = saved->members;
    memcpy(examiner->cluster, saved->cluster, KZ_ID_SIZE);
    examiner->last = saved->last;
    examiner->vouched = saved->vouched;
    examiner->placed = saved->placed;
    return kz_digests_open(examiner->digests, TAG_EXAMINER, reader);
}
