/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the input as a witness's key, a witnessed note, a witness's response and a witness link.
 * Whatever is accepted must survive formatting and parsing again. */
#include "client/replay/proof/witnessed_checkpoint.h"
#include "statemachine/base/assert.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void parse_keys(const char *text, size_t size)
{
    struct kz_witness_keys keys = {.count = 0};
    struct kz_proof_reader reader = {text, text + size, false};
    char again[KZ_VERIFIER_KEY_TEXT_SIZE];
    struct kz_error error;

    for (const char *line; (line = kz_proof_reader_line(&reader, &size)) != NULL;) {
        if (kz_witness_keys_add(&keys, line, size, &error) != KZ_OK) continue;
        (void)kz_verifier_key_format(&keys.keys[keys.count - 1], again);
        KZ_ASSERT(strlen(again) == size && memcmp(again, line, size) == 0);
    }
}

static void parse_note(const char *text, size_t size)
{
    static struct kz_key *log_key;
    struct kz_witnessed_checkpoint first;
    struct kz_witnessed_checkpoint second;
    struct kz_verifier_key witness;
    struct kz_cosignature cosignature;
    char again[KZ_WITNESSED_NOTE_SIZE];
    struct kz_error error;

    if (kz_witnessed_note_parse(text, size, &first, &error) != KZ_OK) return;
    if (log_key == NULL) log_key = kz_key_create();
    size = kz_witnessed_note_format(&first, log_key, again);
    KZ_ASSERT(kz_witnessed_note_parse(again, size, &second, &error) == KZ_OK);
    KZ_ASSERT(second.size == first.size && second.count == first.count);
    (void)kz_origin_last_kept(first.origin);
    if (first.count == 0) return;

    /* The key has the name and id of a cosignature, but it has not cosigned anything. */
    kz_verifier_key_init(&witness, first.cosignatures[0].name, KZ_KEY_TYPE_COSIGNATURE,
                         kz_key_public(log_key));
    memcpy(witness.id, first.cosignatures[0].key_id, KZ_KEY_ID_SIZE);
    const char *lines = strstr(again, "\n\n") + 2;
    KZ_ASSERT(kz_cosignature_find(&first, &witness) == NULL);
    KZ_ASSERT(!kz_cosignature_read_response(lines, strlen(lines), &first, &witness, &cosignature));
}

static void parse_link(const char *text, size_t size)
{
    struct kz_proof_reader reader = {text, text + size, false};
    struct kz_witness_link link = {.checkpoint.size = 0};
    char again[KZ_WITNESS_LINK_SIZE];

    while (kz_witness_link_read_line(&reader, &link)) {
        if (reader.failed) return;
        size_t written = kz_witness_link_format(&link, again);
        KZ_ASSERT(written <= (size_t)(reader.next - text));
        KZ_ASSERT(memcmp(again, reader.next - written, written) == 0);
        (void)kz_witness_link_is_valid(&link, size, link.checkpoint.root);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) return 0;
    parse_keys((const char *)data, size);
    parse_note((const char *)data, size);
    parse_link((const char *)data, size);
    return 0;
}
