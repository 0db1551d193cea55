/* SPDX-License-Identifier: Apache-2.0 */
/* Formats and parses signed checkpoints, and verifies their signatures against a cluster file. */
#include "client/replay/proof/signed_checkpoint.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* The size of the signer's name, without a terminating zero. */
#define NAME_SIZE (sizeof "kezek/" - 1 + 2 * KZ_ID_SIZE)

static_assert(KZ_VOTER_PERIODS_MAX <= KZ_TRUSTED_NODES_MAX, "a cluster must fit all voters");

static void write_name(const uint8_t *cluster, char out_name[static NAME_SIZE + 1])
{
    memcpy(out_name, "kezek/", sizeof "kezek/");
    (void)kz_hex_write(cluster, KZ_ID_SIZE, out_name + 6);
}

static void make_key_id(const char *name, const uint8_t *key, uint8_t out_id[static KZ_KEY_ID_SIZE])
{
    struct kz_verifier_key verifier;

    kz_verifier_key_init(&verifier, name, KZ_KEY_TYPE_NOTE, key);
    memcpy(out_id, verifier.id, KZ_KEY_ID_SIZE);
}

/* ---- Formatting and parsing ---- */

size_t kz_signed_checkpoint_format(const uint8_t cluster[static KZ_ID_SIZE],
                                   const struct kz_checkpoint_fields *checkpoint,
                                   char out[static KZ_SIGNED_CHECKPOINT_SIZE])
{
    char name[NAME_SIZE + 1];
    size_t size = kz_checkpoint_text(cluster, checkpoint, out, KZ_SIGNED_CHECKPOINT_SIZE);

    write_name(cluster, name);
    out[size++] = '\n';
    for (unsigned i = 0; i < checkpoint->count; i++) {
        uint8_t bytes[KZ_KEY_ID_SIZE + KZ_SIGNATURE_SIZE];
        char text[KZ_BASE64_SIZE(sizeof bytes) + 1];

        make_key_id(name, checkpoint->signatures[i].key, bytes);
        memcpy(bytes + KZ_KEY_ID_SIZE, checkpoint->signatures[i].signature, KZ_SIGNATURE_SIZE);
        (void)kz_base64_write(bytes, sizeof bytes, text);
        size += (size_t)snprintf(out + size, KZ_SIGNED_CHECKPOINT_SIZE - size,
                                 KZ_SIGNATURE_LINE "%s %s\n", name, text);
        KZ_ASSERT(size < KZ_SIGNED_CHECKPOINT_SIZE);
    }
    out[size] = '\0';
    return size;
}

static void read_text(struct kz_proof_reader *reader, struct kz_signed_checkpoint *out)
{
    struct kz_checkpoint_fields *fields = &out->fields;

    kz_proof_reader_skip(reader, "kezek/");
    kz_proof_reader_hex(reader, out->cluster, KZ_ID_SIZE);
    kz_proof_reader_skip(reader, "\n");
    fields->at = kz_proof_reader_number(reader);
    kz_proof_reader_skip(reader, "\n");
    kz_proof_reader_base64(reader, fields->root, KZ_HASH_SIZE);
    kz_proof_reader_skip(reader, "\nstate ");
    uint64_t version = kz_proof_reader_number(reader);
    kz_proof_reader_skip(reader, " ");
    kz_proof_reader_hex(reader, fields->state, KZ_ID_SIZE);
    kz_proof_reader_skip(reader, " ");
    kz_proof_reader_hex(reader, fields->results, KZ_HASH_SIZE);
    kz_proof_reader_skip(reader, "\n");
    uint64_t queues = 0;
    if (kz_proof_reader_starts_with(reader, "positions ")) {
        kz_proof_reader_skip(reader, "positions ");
        queues = kz_proof_reader_number(reader);
        kz_proof_reader_skip(reader, " ");
        kz_proof_reader_base64(reader, fields->positions, KZ_HASH_SIZE);
        kz_proof_reader_skip(reader, "\n");
        if (queues == 0) reader->failed = true;
    }
    if (fields->at == 0 || version > UINT32_MAX || queues > UINT32_MAX) reader->failed = true;
    fields->version = (uint32_t)version;
    fields->queues = (uint32_t)queues;
}

/* Parses one signature line. The line is ignored if its signer name is not this cluster's, or if it
 * uses another type of key. Such a line is meant for other verifiers. */
static void read_signature(struct kz_proof_reader *reader, struct kz_signed_checkpoint *out)
{
    char name[NAME_SIZE + 1];
    uint8_t bytes[KZ_KEY_ID_SIZE + KZ_SIGNATURE_SIZE];
    size_t size = 0;
    size_t read = 0;

    write_name(out->cluster, name);
    kz_proof_reader_skip(reader, KZ_SIGNATURE_LINE);
    const char *line = kz_proof_reader_line(reader, &size);
    if (line == NULL) return;
    if (size != NAME_SIZE + 1 + KZ_BASE64_SIZE(sizeof bytes) || memcmp(line, name, NAME_SIZE) != 0)
        return;
    if (line[NAME_SIZE] != ' ' || out->count >= KZ_MEMBERS_MAX ||
        !kz_base64_read(line + NAME_SIZE + 1, size - NAME_SIZE - 1, bytes, sizeof bytes, &read) ||
        read != sizeof bytes) {
        reader->failed = true;
        return;
    }
    struct kz_note_signature *signature = &out->signatures[out->count++];
    memcpy(signature->key_id, bytes, KZ_KEY_ID_SIZE);
    memcpy(signature->bytes, bytes + KZ_KEY_ID_SIZE, KZ_SIGNATURE_SIZE);
}

void kz_signed_checkpoint_read(struct kz_proof_reader *reader,
                               struct kz_signed_checkpoint *out_checkpoint)
{
    *out_checkpoint = (struct kz_signed_checkpoint){.count = 0};
    read_text(reader, out_checkpoint);
    kz_proof_reader_skip(reader, "\n");
    while (!reader->failed && reader->next != reader->end) {
        if (!kz_witness_link_read_line(reader, &out_checkpoint->link))
            read_signature(reader, out_checkpoint);
    }
}

/* ---- Verifying ---- */

/* The results of verifying a checkpoint's signatures. */
struct signature_tally {
    /* The ids of the nodes that signed with a key that was not yet retired at the checkpoint. Each
     * id appears once. */
    uint64_t signers[KZ_TRUSTED_NODES_MAX];
    unsigned count;
    /* The number of signatures that were made with a key from the cluster file, whether that key is
     * current or retired. */
    unsigned known;
    /* A node whose signature does not count, because its key was retired before the entry that the
     * checkpoint signs. It is NULL if there is no such node. */
    const struct kz_trusted_node *retired;
};

static void add_signer(struct signature_tally *tally, uint64_t id)
{
    for (unsigned i = 0; i < tally->count; i++) {
        if (tally->signers[i] == id) return;
    }
    tally->signers[tally->count++] = id;
}

bool kz_signers_are_majority(const struct kz_signers *signers)
{
    return signers->nodes > 0 && 2 * signers->signers > signers->nodes;
}

static bool may_sign(const struct kz_trusted_node *node, uint64_t at)
{
    return node->until == 0 || at <= node->until;
}

bool kz_signers_in_history(const struct kz_voter_history *history,
                           const uint8_t cluster[static KZ_ID_SIZE], uint64_t at,
                           struct kz_trusted_cluster *out_voters)
{
    out_voters->count = 0;
    memcpy(out_voters->id, cluster, KZ_ID_SIZE);
    for (unsigned i = 0; i < history->count; i++) {
        const struct kz_voter_period *period = &history->periods[i];
        if (memcmp(period->cluster, cluster, KZ_ID_SIZE) != 0 || at < period->from ||
            at > period->until)
            continue;
        struct kz_trusted_node *node = &out_voters->nodes[out_voters->count++];
        *node = (struct kz_trusted_node){.id = period->id};
        memcpy(node->key, period->key, KZ_KEY_SIZE);
    }
    return out_voters->count > 0;
}

struct kz_signers kz_signers_count(const struct kz_checkpoint_fields *checkpoint,
                                   const struct kz_trusted_cluster *cluster_file)
{
    struct signature_tally tally = {.count = 0};
    struct kz_signers signers = {0};

    for (unsigned i = 0; i < cluster_file->count; i++) {
        const struct kz_trusted_node *node = &cluster_file->nodes[i];
        signers.nodes += node->until == 0;
        for (unsigned j = 0; j < checkpoint->count && may_sign(node, checkpoint->at); j++) {
            if (memcmp(checkpoint->signatures[j].key, node->key, KZ_KEY_SIZE) == 0)
                add_signer(&tally, node->id);
        }
    }
    signers.signers = tally.count;
    return signers;
}

/* Verifies NODE's signature in CHECKPOINT over the signed TEXT, and records it in TALLY. Returns
 * false if the signature is invalid. Returns true if it is valid, or if NODE did not sign. */
static bool check_node(const struct kz_signed_checkpoint *checkpoint, const char *text,
                       size_t text_size, const struct kz_trusted_node *node,
                       struct signature_tally *tally)
{
    char name[NAME_SIZE + 1];
    uint8_t key_id[KZ_KEY_ID_SIZE];
    uint8_t spki[KZ_KEY_SPKI_SIZE];

    write_name(checkpoint->cluster, name);
    make_key_id(name, node->key, key_id);
    kz_key_spki(node->key, spki);
    for (unsigned i = 0; i < checkpoint->count; i++) {
        const struct kz_note_signature *signature = &checkpoint->signatures[i];
        if (memcmp(signature->key_id, key_id, KZ_KEY_ID_SIZE) != 0) continue;
        if (!kz_signature_verify(spki, sizeof spki, text, text_size, signature->bytes))
            return false;
        tally->known++;
        if (may_sign(node, checkpoint->fields.at))
            add_signer(tally, node->id);
        else
            tally->retired = node;
    }
    return true;
}

static enum kz_status report_too_few(const struct kz_signed_checkpoint *checkpoint,
                                     const struct signature_tally *tally,
                                     const struct kz_signers *signers, struct kz_error *error)
{
    char why[160] = "";

    if (tally->retired != NULL)
        (void)snprintf(why, sizeof why,
                       "; the key that node %" PRIu64
                       " signed with was retired after entry %" PRIu64,
                       tally->retired->id, tally->retired->until);
    else if (tally->known < checkpoint->count)
        (void)snprintf(
            why, sizeof why,
            "; %u signed with keys that are not in the cluster file, so try a newer file",
            checkpoint->count - tally->known);
    return kz_error_set(error, KZ_CORRUPT,
                        "the checkpoint of entry %" PRIu64
                        " is signed by %u of %u nodes, which is not a majority%s",
                        checkpoint->fields.at, signers->signers, signers->nodes, why);
}

/* Verifies that a majority of the `nodes` of CLUSTER_FILE signed CHECKPOINT. */
static enum kz_status check_majority(const struct kz_signed_checkpoint *checkpoint,
                                     const struct kz_trusted_cluster *cluster_file,
                                     struct kz_signers *out_signers, struct kz_error *error)
{
    char text[KZ_CHECKPOINT_TEXT_SIZE];
    struct signature_tally tally = {.count = 0};
    struct kz_signers signers = {0};
    size_t size = kz_checkpoint_text(checkpoint->cluster, &checkpoint->fields, text, sizeof text);

    for (unsigned i = 0; i < cluster_file->count; i++) {
        const struct kz_trusted_node *node = &cluster_file->nodes[i];
        signers.nodes += node->until == 0;
        if (check_node(checkpoint, text, size, node, &tally)) continue;
        return kz_error_set(error, KZ_CORRUPT,
                            "the signature of node %" PRIu64
                            " does not match this checkpoint: one of the two was changed",
                            node->id);
    }
    signers.signers = tally.count;
    *out_signers = signers;
    if (kz_signers_are_majority(&signers)) return KZ_OK;
    return report_too_few(checkpoint, &tally, &signers, error);
}

static enum kz_status report_other_cluster(const struct kz_signed_checkpoint *checkpoint,
                                           const struct kz_trusted_cluster *cluster_file,
                                           struct kz_error *error)
{
    char own[2 * KZ_ID_SIZE + 1];
    char other[2 * KZ_ID_SIZE + 1];
    return kz_error_set(
        error, KZ_MISMATCH,
        "the checkpoint belongs to cluster %s, but the cluster file describes %s. If the cluster "
        "was restored, get a new file from the portal's /api/v1/cluster, or from `kezek cluster "
        "describe` with an operator's or auditor's key. If that file does not name the signers "
        "either, the checkpoint is from another ledger, or from entries that a restore lost",
        kz_hex_write(checkpoint->cluster, KZ_ID_SIZE, own),
        kz_hex_write(cluster_file->id, KZ_ID_SIZE, other));
}

/* A voter can be removed between a checkpoint's entry AT and its signing. A majority of the others
 * then signs. If the first change of VOTERS after AT was a removal, this function applies it and
 * returns true. */
static bool remove_next_leaver(const struct kz_voter_history *history, uint64_t at,
                               struct kz_trusted_cluster *voters)
{
    uint8_t cluster[KZ_ID_SIZE];
    uint64_t until = UINT64_MAX;
    unsigned count = voters->count;

    memcpy(cluster, voters->id, KZ_ID_SIZE);
    for (unsigned i = 0; i < history->count; i++) {
        const struct kz_voter_period *period = &history->periods[i];
        if (memcmp(period->cluster, cluster, KZ_ID_SIZE) != 0 || period->until < at) continue;
        uint64_t unchanged_until = period->from > at ? period->from - 1 : period->until;
        if (unchanged_until < until) until = unchanged_until;
    }
    return kz_signers_in_history(history, cluster, until + 1, voters) && voters->count + 1 == count;
}

enum kz_status kz_signed_checkpoint_check(const struct kz_signed_checkpoint *checkpoint,
                                          const struct kz_trusted_cluster *cluster_file,
                                          struct kz_signers *out_signers, struct kz_error *error)
{
    struct kz_trusted_cluster voters;
    uint64_t kept = kz_cluster_file_kept(cluster_file, checkpoint->cluster);
    uint64_t at = kept > 0 && kept < checkpoint->fields.at ? kept : checkpoint->fields.at;

    if (kz_signers_in_history(&cluster_file->history, checkpoint->cluster, at, &voters)) {
        struct kz_error ignored;
        enum kz_status status = check_majority(checkpoint, &voters, out_signers, error);
        bool is_signed_by_rest =
            status != KZ_OK && remove_next_leaver(&cluster_file->history, at, &voters) &&
            check_majority(checkpoint, &voters, out_signers, &ignored) == KZ_OK;
        return is_signed_by_rest ? KZ_OK : status;
    }
    if (memcmp(checkpoint->cluster, cluster_file->id, KZ_ID_SIZE) != 0)
        return report_other_cluster(checkpoint, cluster_file, error);
    return check_majority(checkpoint, cluster_file, out_signers, error);
}
