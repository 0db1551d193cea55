/* SPDX-License-Identifier: Apache-2.0 */
/* Formats, parses and verifies the text of proofs. */
#include "client/replay/proof/proof_text.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define ENTRY_LINE    "c2sp.org/tlog-proof@v1\n"
#define POSITION_LINE "kezek position v1\n"

/* ---- Writing ---- */

struct proof_writer {
    char *out;
    size_t size;
};

static void write_text(struct proof_writer *writer, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static void write_text(struct proof_writer *writer, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    size_t capacity = KZ_PROOF_TEXT_SIZE - writer->size;
    int size = vsnprintf(writer->out + writer->size, capacity, format, arguments);
    va_end(arguments);
    KZ_ASSERT(size >= 0 && (size_t)size < capacity);
    writer->size += (size_t)size;
}

static void write_base64(struct proof_writer *writer, const uint8_t *bytes, size_t size)
{
    KZ_ASSERT(KZ_BASE64_SIZE(size) + 1 < KZ_PROOF_TEXT_SIZE - writer->size);
    char *end = kz_base64_write(bytes, size, writer->out + writer->size);
    writer->size = (size_t)(end - writer->out);
    write_text(writer, "\n");
}

static void write_hashes(struct proof_writer *writer, const struct kz_proof *proof)
{
    for (unsigned i = 0; i < proof->count; i++)
        write_base64(writer, proof->hashes[i], KZ_LEAF_HASH_SIZE);
    write_text(writer, "\n");
}

static size_t write_checkpoint(struct proof_writer *writer, const uint8_t *cluster,
                               const struct kz_checkpoint_fields *checkpoint)
{
    char text[KZ_SIGNED_CHECKPOINT_SIZE];
    (void)kz_signed_checkpoint_format(cluster, checkpoint, text);
    write_text(writer, "%s", text);
    return writer->size;
}

size_t kz_proof_text_of_entry(const uint8_t cluster[static KZ_ID_SIZE],
                              const struct kz_checkpoint_fields *checkpoint,
                              const struct kz_entry_proof *proof,
                              char out[static KZ_PROOF_TEXT_SIZE])
{
    struct proof_writer writer = {out, 0};

    write_text(&writer, ENTRY_LINE "extra ");
    write_base64(&writer, proof->record, proof->record_size);
    write_text(&writer, "index %" PRIu64 "\n", proof->index - 1);
    write_hashes(&writer, &proof->path);
    return write_checkpoint(&writer, cluster, checkpoint);
}

size_t kz_proof_text_of_position(const uint8_t cluster[static KZ_ID_SIZE],
                                 const struct kz_checkpoint_fields *checkpoint,
                                 const struct kz_position_proof *proof,
                                 char out[static KZ_PROOF_TEXT_SIZE])
{
    struct proof_writer writer = {out, 0};

    write_text(&writer, POSITION_LINE "%" PRIu64 " %" PRIu64 "\n%" PRIu64 " ", proof->application,
               proof->position, proof->queue);
    write_base64(&writer, proof->leaf, sizeof proof->leaf);
    write_hashes(&writer, &proof->in_list);
    write_hashes(&writer, &proof->in_queues);
    return write_checkpoint(&writer, cluster, checkpoint);
}

/* ---- Reading ---- */

static void read_entry(struct kz_proof_reader *reader, struct kz_entry_proof *out)
{
    kz_proof_reader_skip(reader, ENTRY_LINE);
    kz_proof_reader_skip(reader, "extra ");
    out->record_size = (uint32_t)kz_proof_reader_bytes(reader, out->record, sizeof out->record);
    kz_proof_reader_skip(reader, "index ");
    out->index = kz_proof_reader_number(reader) + 1;
    kz_proof_reader_skip(reader, "\n");
    kz_proof_reader_hashes(reader, &out->path);
}

static void read_position(struct kz_proof_reader *reader, struct kz_position_proof *out)
{
    kz_proof_reader_skip(reader, POSITION_LINE);
    out->application = kz_proof_reader_number(reader);
    kz_proof_reader_skip(reader, " ");
    out->position = kz_proof_reader_number(reader);
    kz_proof_reader_skip(reader, "\n");
    out->queue = kz_proof_reader_number(reader);
    kz_proof_reader_skip(reader, " ");
    kz_proof_reader_base64(reader, out->leaf, sizeof out->leaf);
    kz_proof_reader_skip(reader, "\n");
    kz_proof_reader_hashes(reader, &out->in_list);
    kz_proof_reader_hashes(reader, &out->in_queues);
}

/* Sets ERROR to the reason why a text could not be parsed. BEGIN is the reader at the start of the
 * text, and END is the reader where it failed. */
static enum kz_status report_malformed(const struct kz_proof_reader *begin,
                                       const struct kz_proof_reader *end, struct kz_error *error)
{
    bool is_ours = kz_proof_reader_starts_with(begin, POSITION_LINE) ||
                   kz_proof_reader_starts_with(begin, ENTRY_LINE) ||
                   kz_proof_reader_starts_with(begin, "kezek/");
    unsigned line = 1;

    if (!is_ours)
        return kz_error_set(error, KZ_MALFORMED,
                            "this is not a Kezek proof: its first line is not recognized");
    for (const char *next = begin->next; next < end->next; next++)
        line += *next == '\n';
    if (end->next == end->end || memchr(end->next, '\n', (size_t)(end->end - end->next)) == NULL)
        return kz_error_set(error, KZ_MALFORMED, "the proof is incomplete: it ends in line %u",
                            line);
    return kz_error_set(error, KZ_MALFORMED, "line %u is not valid in a Kezek proof", line);
}

enum kz_status kz_proof_text_parse(const char *text, size_t size, struct kz_proof_text *out_proof,
                                   struct kz_error *error)
{
    const struct kz_proof_reader begin = {text, text + size, false};
    struct kz_proof_reader reader = begin;

    *out_proof = (struct kz_proof_text){.kind = KZ_PROOF_OF_CHECKPOINT};
    if (kz_proof_reader_starts_with(&reader, ENTRY_LINE)) {
        out_proof->kind = KZ_PROOF_OF_ENTRY;
        read_entry(&reader, &out_proof->entry);
    } else if (kz_proof_reader_starts_with(&reader, POSITION_LINE)) {
        out_proof->kind = KZ_PROOF_OF_POSITION;
        read_position(&reader, &out_proof->position);
    }
    kz_signed_checkpoint_read(&reader, &out_proof->checkpoint);
    return reader.failed ? report_malformed(&begin, &reader, error) : KZ_OK;
}

/* ---- Verifying ---- */

static bool leads_to_root(const struct kz_proof_text *proof)
{
    const struct kz_checkpoint_fields *signed_fields = &proof->checkpoint.fields;
    uint8_t leaf[KZ_LEAF_HASH_SIZE];

    switch (proof->kind) {
    case KZ_PROOF_OF_CHECKPOINT: return true;
    case KZ_PROOF_OF_ENTRY:
        kz_hash_leaf(proof->entry.record, proof->entry.record_size, leaf);
        return kz_proof_includes(&proof->entry.path, proof->entry.index - 1, signed_fields->at,
                                 leaf, signed_fields->root);
    case KZ_PROOF_OF_POSITION:
        return kz_position_proof_is_valid(&proof->position, signed_fields->queues,
                                          signed_fields->positions);
    }
    return false;
}

enum kz_status kz_proof_text_check(const struct kz_proof_text *proof,
                                   const struct kz_trusted_cluster *cluster_file,
                                   struct kz_signers *out_signers, struct kz_error *error)
{
    enum kz_status status =
        kz_signed_checkpoint_check(&proof->checkpoint, cluster_file, out_signers, error);
    if (status != KZ_OK || leads_to_root(proof)) return status;
    return kz_error_set(error, KZ_CORRUPT,
                        "the nodes signed something else: %s is not in the checkpoint of "
                        "entry %" PRIu64,
                        proof->kind == KZ_PROOF_OF_ENTRY ? "this entry" : "this position",
                        proof->checkpoint.fields.at);
}
