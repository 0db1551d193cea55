/* SPDX-License-Identifier: Apache-2.0 */
/* Formats and parses the saved state of the witnesses. */
#include "client/services/gateway/witness/state_file.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define FIRST_LINE "kezek witnesses v1\n"
#define TIME_MAX_S INT64_C(253402214400) /* The last day of the year 9999. */

size_t kz_witness_state_file_format(const struct kz_witness *witnesses, unsigned count,
                                    const char *note, char out[static KZ_WITNESS_STATE_FILE_SIZE])
{
    char key[2 * KZ_KEY_SIZE + 1];
    char *end = stpcpy(out, FIRST_LINE);

    KZ_ASSERT(count <= KZ_WITNESSES_MAX && strlen(note) < KZ_WITNESSED_NOTE_SIZE);
    for (const struct kz_witness *witness = witnesses; witness < witnesses + count; witness++) {
        end += sprintf(end, "%s %" PRId64 " %" PRIu64 " %" PRId64 " %d",
                       kz_hex_write(witness->key.key, KZ_KEY_SIZE, key), witness->silent_since_s,
                       witness->cosigned_size, witness->cosigned_time_s,
                       witness->state == KZ_WITNESS_FORK);
        if (witness->retry_time_s > 0) end += sprintf(end, " %" PRId64, witness->retry_time_s);
        end = stpcpy(end, "\n");
    }
    return (size_t)(end + sprintf(end, "\n%s", note) - out);
}

static uint64_t read_field(struct kz_proof_reader *reader, uint64_t max)
{
    kz_proof_reader_skip(reader, " ");
    uint64_t number = kz_proof_reader_number(reader);
    if (number > max) reader->failed = true;
    return number;
}

static void read_witness(struct kz_proof_reader *reader, struct kz_witness *witnesses,
                         unsigned count)
{
    uint8_t key[KZ_KEY_SIZE] = {0};
    struct kz_witness removed = {.state = KZ_WITNESS_WAITING};
    struct kz_witness *witness = &removed;

    kz_proof_reader_hex(reader, key, sizeof key);
    for (unsigned i = 0; i < count; i++) {
        if (memcmp(witnesses[i].key.key, key, sizeof key) == 0) witness = &witnesses[i];
    }
    witness->silent_since_s = (int64_t)read_field(reader, TIME_MAX_S);
    witness->cosigned_size = read_field(reader, INT64_MAX);
    witness->cosigned_time_s = (int64_t)read_field(reader, TIME_MAX_S);
    witness->reported_size = witness->cosigned_size;
    if (read_field(reader, 1) == 1) kz_witness_set_fork(witness);
    if (kz_proof_reader_starts_with(reader, " "))
        witness->retry_time_s = (int64_t)read_field(reader, TIME_MAX_S);
    kz_proof_reader_skip(reader, "\n");
}

enum kz_status kz_witness_state_file_parse(const char *text, size_t size, const char *origin,
                                           struct kz_witness *witnesses, unsigned count,
                                           struct kz_witnessed_checkpoint *out_published)
{
    struct kz_proof_reader reader = {text, text + size, false};
    struct kz_witness restored[KZ_WITNESSES_MAX];
    struct kz_witnessed_checkpoint saved;

    KZ_ASSERT(count <= KZ_WITNESSES_MAX);
    memcpy(restored, witnesses, count * sizeof *witnesses);
    kz_proof_reader_skip(&reader, FIRST_LINE);
    while (!reader.failed && !kz_proof_reader_starts_with(&reader, "\n"))
        read_witness(&reader, restored, count);
    kz_proof_reader_skip(&reader, "\n");
    if (reader.failed || kz_witnessed_note_parse(reader.next, (size_t)(reader.end - reader.next),
                                                 &saved, NULL) != KZ_OK)
        return KZ_MALFORMED;
    if (strcmp(saved.origin, origin) != 0) return KZ_MISMATCH;

    memcpy(witnesses, restored, count * sizeof *witnesses);
    *out_published = saved;
    out_published->count = 0;
    for (unsigned i = 0; i < count; i++) {
        const struct kz_cosignature *cosignature = kz_cosignature_find(&saved, &witnesses[i].key);
        if (cosignature != NULL) out_published->cosignatures[out_published->count++] = *cosignature;
    }
    return KZ_OK;
}
