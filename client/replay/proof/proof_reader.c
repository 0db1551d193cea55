/* SPDX-License-Identifier: Apache-2.0 */
/* The strict reader for the lines of a proof. */
#include "client/replay/proof/proof_reader.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"

#include <string.h>

static size_t remaining(const struct kz_proof_reader *reader)
{
    return (size_t)(reader->end - reader->next);
}

/* Consumes and returns the next SIZE characters. Fails and returns NULL if fewer remain. */
static const char *take(struct kz_proof_reader *reader, size_t size)
{
    if (reader->failed || remaining(reader) < size) {
        reader->failed = true;
        return NULL;
    }
    const char *text = reader->next;
    reader->next += size;
    return text;
}

bool kz_proof_reader_starts_with(const struct kz_proof_reader *reader, const char *literal)
{
    size_t size = strlen(literal);
    return !reader->failed && remaining(reader) >= size && memcmp(reader->next, literal, size) == 0;
}

void kz_proof_reader_skip(struct kz_proof_reader *reader, const char *literal)
{
    if (kz_proof_reader_starts_with(reader, literal))
        reader->next += strlen(literal);
    else
        reader->failed = true;
}

uint64_t kz_proof_reader_number(struct kz_proof_reader *reader)
{
    uint64_t number = 0;
    const char *first = reader->next;

    if (reader->failed) return 0;
    while (reader->next != reader->end && *reader->next >= '0' && *reader->next <= '9') {
        unsigned digit = (unsigned)(*reader->next++ - '0');
        if (number > ((uint64_t)INT64_MAX - digit) / 10) {
            reader->failed = true;
            return 0;
        }
        number = 10 * number + digit;
    }
    if (reader->next == first || (*first == '0' && reader->next > first + 1)) reader->failed = true;
    return reader->failed ? 0 : number;
}

void kz_proof_reader_hex(struct kz_proof_reader *reader, uint8_t *out, size_t size)
{
    char digits[2 * KZ_LEAF_HASH_SIZE + 1] = "";
    const char *text = take(reader, 2 * size);

    KZ_ASSERT(size <= KZ_LEAF_HASH_SIZE);
    if (text == NULL) return;
    memcpy(digits, text, 2 * size);
    if (!kz_hex_read(digits, out, size) ||
        memcmp(kz_hex_write(out, size, digits), text, 2 * size) != 0)
        reader->failed = true;
}

void kz_proof_reader_base64(struct kz_proof_reader *reader, uint8_t *out, size_t size)
{
    size_t read = 0;
    const char *text = take(reader, KZ_BASE64_SIZE(size));
    if (text == NULL) return;
    if (!kz_base64_read(text, KZ_BASE64_SIZE(size), out, size, &read) || read != size)
        reader->failed = true;
}

size_t kz_proof_reader_bytes(struct kz_proof_reader *reader, uint8_t *out, size_t capacity)
{
    size_t size = 0;
    size_t read = 0;
    const char *text = kz_proof_reader_line(reader, &size);
    if (text == NULL) return 0;
    if (!kz_base64_read(text, size, out, capacity, &read)) reader->failed = true;
    return reader->failed ? 0 : read;
}

void kz_proof_reader_hashes(struct kz_proof_reader *reader, struct kz_proof *out_proof)
{
    out_proof->count = 0;
    while (!reader->failed && !kz_proof_reader_starts_with(reader, "\n")) {
        if (out_proof->count == KZ_PROOF_HASHES_MAX) {
            reader->failed = true;
            return;
        }
        kz_proof_reader_base64(reader, out_proof->hashes[out_proof->count++], KZ_LEAF_HASH_SIZE);
        kz_proof_reader_skip(reader, "\n");
    }
    kz_proof_reader_skip(reader, "\n");
}

const char *kz_proof_reader_line(struct kz_proof_reader *reader, size_t *out_size)
{
    const char *line = reader->next;
    const char *newline = reader->failed ? NULL : memchr(line, '\n', remaining(reader));
    if (newline == NULL) {
        reader->failed = true;
        return NULL;
    }
    reader->next = newline + 1;
    *out_size = (size_t)(newline - line);
    return line;
}
