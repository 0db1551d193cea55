/* SPDX-License-Identifier: Apache-2.0 */
/* Formats and parses witnessed checkpoints and witness links, and verifies cosignatures. */
#include "client/replay/proof/witnessed_checkpoint.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define LINK_PREFIX        "kezek/witnessed/"
#define COSIGNATURE_PREFIX "kezek/cosignature/"

#define NUMBER_SIZE      8
#define COSIGNATURE_SIZE (KZ_KEY_ID_SIZE + NUMBER_SIZE + KZ_SIGNATURE_SIZE)
#define LINK_HEAD_SIZE   (NUMBER_SIZE + KZ_LEAF_HASH_SIZE)
#define LINK_SIZE_MAX    (LINK_HEAD_SIZE + KZ_PROOF_HASHES_MAX * KZ_LEAF_HASH_SIZE)
#define TEXT_SIZE        256 /* Enough for a checkpoint's text and a cosignature's header. */

/* The size of a signature line whose value has SIZE bytes. */
#define LINE_SIZE(size) \
    (sizeof KZ_SIGNATURE_LINE COSIGNATURE_PREFIX + KZ_KEY_NAME_SIZE_MAX + KZ_BASE64_SIZE(size) + 2)

static_assert(TEXT_SIZE + (KZ_COSIGNATURES_MAX + 1) * LINE_SIZE(COSIGNATURE_SIZE) <
                  KZ_WITNESSED_NOTE_SIZE,
              "a note must fit all cosignatures");
static_assert(LINE_SIZE(LINK_SIZE_MAX) + KZ_COSIGNATURES_MAX * LINE_SIZE(COSIGNATURE_SIZE) <
                  KZ_WITNESS_LINK_SIZE,
              "a link must fit all cosignatures");

/* ---- Signature lines ---- */

static void encode_number(uint64_t number, uint8_t out[static NUMBER_SIZE])
{
    for (unsigned i = 0; i < NUMBER_SIZE; i++)
        out[i] = (uint8_t)(number >> (56 - 8 * i));
}

/* Decodes a big-endian number. Returns 0 if it exceeds 2^63 − 1. */
static uint64_t decode_number(const uint8_t bytes[static NUMBER_SIZE])
{
    uint64_t number = 0;

    for (unsigned i = 0; i < NUMBER_SIZE; i++)
        number = number << 8 | bytes[i];
    return number > INT64_MAX ? 0 : number;
}

/* Writes a signature line and a terminating zero, and returns a pointer to that zero. */
static char *write_line(char *out, const char *prefix, const char *name, const uint8_t *value,
                        size_t size)
{
    out += sprintf(out, KZ_SIGNATURE_LINE "%s%s ", prefix, name);
    return stpcpy(kz_base64_write(value, size, out), "\n");
}

static char *write_cosignatures(char *out, const char *prefix,
                                const struct kz_witnessed_checkpoint *checkpoint)
{
    KZ_ASSERT(checkpoint->count <= KZ_COSIGNATURES_MAX);
    for (unsigned i = 0; i < checkpoint->count; i++) {
        const struct kz_cosignature *cosignature = &checkpoint->cosignatures[i];
        uint8_t value[COSIGNATURE_SIZE];

        memcpy(value, cosignature->key_id, KZ_KEY_ID_SIZE);
        encode_number((uint64_t)cosignature->time_s, value + KZ_KEY_ID_SIZE);
        memcpy(value + KZ_KEY_ID_SIZE + NUMBER_SIZE, cosignature->bytes, KZ_SIGNATURE_SIZE);
        out = write_line(out, prefix, cosignature->name, value, sizeof value);
    }
    return out;
}

/* Consumes the rest of a signature line, which should be a name, a space and a value in base64.
 * Returns the value's size, or 0 if the name is invalid or the value exceeds CAPACITY. */
static size_t read_line(struct kz_proof_reader *reader,
                        char out_name[static KZ_KEY_NAME_SIZE_MAX + 1], uint8_t *out_value,
                        size_t capacity)
{
    size_t size = 0;
    size_t value_size = 0;
    const char *line = kz_proof_reader_line(reader, &size);
    const char *space = line == NULL ? NULL : memchr(line, ' ', size);
    if (space == NULL) return 0;

    size_t name_size = (size_t)(space - line);
    if (!kz_key_name_is_valid(line, name_size) ||
        !kz_base64_read(space + 1, size - name_size - 1, out_value, capacity, &value_size))
        return 0;
    memcpy(out_name, line, name_size);
    out_name[name_size] = '\0';
    return value_size;
}

/* Consumes the rest of a signature line. Returns false unless it is an Ed25519 cosignature. */
static bool read_cosignature(struct kz_proof_reader *reader, struct kz_cosignature *out)
{
    uint8_t value[COSIGNATURE_SIZE];

    *out = (struct kz_cosignature){.time_s = 0};
    if (read_line(reader, out->name, value, sizeof value) != sizeof value) return false;
    memcpy(out->key_id, value, KZ_KEY_ID_SIZE);
    out->time_s = (int64_t)decode_number(value + KZ_KEY_ID_SIZE);
    memcpy(out->bytes, value + KZ_KEY_ID_SIZE + NUMBER_SIZE, KZ_SIGNATURE_SIZE);
    return out->time_s > 0;
}

/* ---- Notes ---- */

/* Writes the three lines of CHECKPOINT and a terminating zero, and returns a pointer to the zero.
 */
static char *write_text(char *out, const struct kz_witnessed_checkpoint *checkpoint)
{
    out += sprintf(out, "%s\n%" PRIu64 "\n", checkpoint->origin, checkpoint->size);
    return stpcpy(kz_base64_write(checkpoint->root, KZ_LEAF_HASH_SIZE, out), "\n");
}

size_t kz_witnessed_note_format(const struct kz_witnessed_checkpoint *checkpoint,
                                const struct kz_key *log_key,
                                char out[static KZ_WITNESSED_NOTE_SIZE])
{
    struct kz_verifier_key verifier;
    uint8_t value[KZ_KEY_ID_SIZE + KZ_SIGNATURE_SIZE];
    char *end = write_text(out, checkpoint);

    kz_verifier_key_init(&verifier, checkpoint->origin, KZ_KEY_TYPE_NOTE, kz_key_public(log_key));
    memcpy(value, verifier.id, KZ_KEY_ID_SIZE);
    if (!kz_key_sign(log_key, out, (size_t)(end - out), value + KZ_KEY_ID_SIZE)) return 0;
    end = write_line(stpcpy(end, "\n"), "", checkpoint->origin, value, sizeof value);
    return (size_t)(write_cosignatures(end, "", checkpoint) - out);
}

static void read_text(struct kz_proof_reader *reader, struct kz_witnessed_checkpoint *out)
{
    size_t size = 0;
    const char *origin = kz_proof_reader_line(reader, &size);

    if (origin != NULL && kz_key_name_is_valid(origin, size))
        memcpy(out->origin, origin, size);
    else
        reader->failed = true;
    out->size = kz_proof_reader_number(reader);
    kz_proof_reader_skip(reader, "\n");
    kz_proof_reader_base64(reader, out->root, KZ_LEAF_HASH_SIZE);
    kz_proof_reader_skip(reader, "\n\n");
    if (out->size == 0) reader->failed = true;
}

enum kz_status kz_witnessed_note_parse(const char *text, size_t size,
                                       struct kz_witnessed_checkpoint *out_checkpoint,
                                       struct kz_error *error)
{
    struct kz_proof_reader reader = {text, text + size, false};
    struct kz_witnessed_checkpoint checkpoint = {.count = 0};
    struct kz_cosignature cosignature;

    read_text(&reader, &checkpoint);
    if (reader.failed)
        return kz_error_set(error, KZ_MALFORMED,
                            "this is not a witnessed checkpoint: it must begin with an origin, a "
                            "size, a hash and an empty line");
    for (unsigned line = 5; reader.next != reader.end; line++) {
        kz_proof_reader_skip(&reader, KZ_SIGNATURE_LINE);
        bool is_cosignature = read_cosignature(&reader, &cosignature);
        if (reader.failed)
            return kz_error_set(error, KZ_MALFORMED, "line %u is not a complete signature line",
                                line);
        if (!is_cosignature) continue;
        if (checkpoint.count == KZ_COSIGNATURES_MAX)
            return kz_error_set(error, KZ_MALFORMED,
                                "line %u exceeds the limit of %d cosignatures; delete the lines of "
                                "witnesses that you do not need",
                                line, KZ_COSIGNATURES_MAX);
        checkpoint.cosignatures[checkpoint.count++] = cosignature;
    }
    *out_checkpoint = checkpoint;
    return KZ_OK;
}

/* ---- Cosignatures ---- */

static bool has_key(const struct kz_cosignature *cosignature, const struct kz_verifier_key *witness)
{
    return strcmp(cosignature->name, witness->name) == 0 &&
           memcmp(cosignature->key_id, witness->id, KZ_KEY_ID_SIZE) == 0;
}

static bool is_cosigned(const struct kz_witnessed_checkpoint *checkpoint,
                        const struct kz_cosignature *cosignature,
                        const struct kz_verifier_key *witness)
{
    char text[TEXT_SIZE];
    uint8_t spki[KZ_KEY_SPKI_SIZE];

    if (!has_key(cosignature, witness)) return false;
    int header_size = sprintf(text, "cosignature/v1\ntime %" PRId64 "\n", cosignature->time_s);
    const char *end = write_text(text + header_size, checkpoint);
    kz_key_spki(witness->key, spki);
    return kz_signature_verify(spki, sizeof spki, text, (size_t)(end - text), cosignature->bytes);
}

const struct kz_cosignature *kz_cosignature_find(const struct kz_witnessed_checkpoint *checkpoint,
                                                 const struct kz_verifier_key *witness)
{
    for (unsigned i = 0; i < checkpoint->count; i++) {
        const struct kz_cosignature *cosignature = &checkpoint->cosignatures[i];
        if (is_cosigned(checkpoint, cosignature, witness)) return cosignature;
    }
    return NULL;
}

bool kz_cosignature_read_response(const char *text, size_t size,
                                  const struct kz_witnessed_checkpoint *checkpoint,
                                  const struct kz_verifier_key *witness,
                                  struct kz_cosignature *out_cosignature)
{
    struct kz_proof_reader reader = {text, text + size, false};
    struct kz_cosignature cosignature;

    while (!reader.failed && reader.next != reader.end) {
        kz_proof_reader_skip(&reader, KZ_SIGNATURE_LINE);
        if (!read_cosignature(&reader, &cosignature) || !has_key(&cosignature, witness)) continue;
        /* Only the first line with the witness's key is verified, so that a hostile response
         * costs at most one verification. */
        if (!is_cosigned(checkpoint, &cosignature, witness)) return false;
        *out_cosignature = cosignature;
        return true;
    }
    return false;
}

/* ---- Links ---- */

enum kz_status kz_witness_link_build(const struct kz_subtrees *subtrees, uint64_t at,
                                     const struct kz_witnessed_checkpoint *checkpoint,
                                     struct kz_witness_link *out_link)
{
    KZ_ASSERT(at > 0);
    enum kz_status status =
        kz_proof_consistency(subtrees, at, checkpoint->size, &out_link->consistency);
    if (status == KZ_OK) out_link->checkpoint = *checkpoint;
    return status;
}

size_t kz_witness_link_format(const struct kz_witness_link *link,
                              char out[static KZ_WITNESS_LINK_SIZE])
{
    uint8_t value[LINK_SIZE_MAX];
    size_t proof_size = (size_t)link->consistency.count * KZ_LEAF_HASH_SIZE;

    encode_number(link->checkpoint.size, value);
    memcpy(value + NUMBER_SIZE, link->checkpoint.root, KZ_LEAF_HASH_SIZE);
    memcpy(value + LINK_HEAD_SIZE, link->consistency.hashes, proof_size);
    char *end =
        write_line(out, LINK_PREFIX, link->checkpoint.origin, value, LINK_HEAD_SIZE + proof_size);
    return (size_t)(write_cosignatures(end, COSIGNATURE_PREFIX, &link->checkpoint) - out);
}

static bool read_link_head(struct kz_proof_reader *reader, struct kz_witness_link *link)
{
    uint8_t value[LINK_SIZE_MAX];

    *link = (struct kz_witness_link){.checkpoint.size = 0};
    size_t size = read_line(reader, link->checkpoint.origin, value, sizeof value);
    if (size < LINK_HEAD_SIZE || (size - LINK_HEAD_SIZE) % KZ_LEAF_HASH_SIZE != 0) return false;
    link->checkpoint.size = decode_number(value);
    memcpy(link->checkpoint.root, value + NUMBER_SIZE, KZ_LEAF_HASH_SIZE);
    link->consistency.count = (unsigned)((size - LINK_HEAD_SIZE) / KZ_LEAF_HASH_SIZE);
    memcpy(link->consistency.hashes, value + LINK_HEAD_SIZE, size - LINK_HEAD_SIZE);
    return link->checkpoint.size > 0;
}

bool kz_witness_link_read_line(struct kz_proof_reader *reader, struct kz_witness_link *link)
{
    struct kz_witnessed_checkpoint *checkpoint = &link->checkpoint;
    bool is_valid = false;

    /* A link may be appended to a file that ends with an empty line, as `jq -r` writes it. */
    if (kz_proof_reader_starts_with(reader, "\n" KZ_SIGNATURE_LINE LINK_PREFIX))
        kz_proof_reader_skip(reader, "\n");
    const char *line = reader->next;
    if (kz_proof_reader_starts_with(reader, KZ_SIGNATURE_LINE LINK_PREFIX)) {
        kz_proof_reader_skip(reader, KZ_SIGNATURE_LINE LINK_PREFIX);
        is_valid = read_link_head(reader, link);
    } else if (kz_proof_reader_starts_with(reader, KZ_SIGNATURE_LINE COSIGNATURE_PREFIX)) {
        kz_proof_reader_skip(reader, KZ_SIGNATURE_LINE COSIGNATURE_PREFIX);
        is_valid = checkpoint->size > 0 && checkpoint->count < KZ_COSIGNATURES_MAX &&
                   read_cosignature(reader, &checkpoint->cosignatures[checkpoint->count]);
        checkpoint->count += is_valid;
    } else {
        return false;
    }
    /* The caller derives the line number in its error message from the reader's position. */
    if (!is_valid) *reader = (struct kz_proof_reader){line, reader->end, true};
    return true;
}

bool kz_witness_link_is_valid(const struct kz_witness_link *link, uint64_t at,
                              const uint8_t root[static KZ_LEAF_HASH_SIZE])
{
    return kz_proof_is_consistent(&link->consistency, at, root, link->checkpoint.size,
                                  link->checkpoint.root);
}

/* ---- Restarted histories ---- */

uint64_t kz_origin_last_kept(const char *origin)
{
    const char *slash = strrchr(origin, '/');
    if (slash == NULL) return 0;

    struct kz_proof_reader reader = {slash, slash + strlen(slash), false};
    kz_proof_reader_skip(&reader, "/restart-");
    uint64_t kept = kz_proof_reader_number(&reader);
    return reader.next == reader.end ? kept : 0;
}
