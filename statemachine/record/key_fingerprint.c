/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes and decodes the fingerprint of the pseudonym keys and its ledger entry. */
#include "statemachine/record/key_fingerprint.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <string.h>

#define PREFIX_SIZE (sizeof KZ_FINGERPRINT_PREFIX - 1)

bool kz_fingerprint_has_year(const struct kz_fingerprint *fingerprint, unsigned year)
{
    static const uint8_t none[KZ_FINGERPRINT_YEAR_SIZE];

    KZ_ASSERT(year < KZ_FINGERPRINT_YEARS);
    return memcmp(fingerprint->years[year], none, sizeof none) != 0;
}

char *kz_fingerprint_format(const struct kz_fingerprint *fingerprint,
                            char out[static KZ_FINGERPRINT_TEXT_SIZE + 1])
{
    memcpy(out, KZ_FINGERPRINT_PREFIX, PREFIX_SIZE + 1);
    kz_hex_write((const uint8_t *)fingerprint->years, sizeof fingerprint->years, out + PREFIX_SIZE);
    return out;
}

bool kz_fingerprint_parse(const char *text, size_t size, struct kz_fingerprint *out_fingerprint)
{
    char copy[KZ_FINGERPRINT_TEXT_SIZE + 1] = {0};
    struct kz_fingerprint fingerprint;

    if (size != KZ_FINGERPRINT_TEXT_SIZE) return false;
    memcpy(copy, text, size);
    if (!kz_hex_read(copy + PREFIX_SIZE, (uint8_t *)fingerprint.years, sizeof fingerprint.years))
        return false;
    /* The comparison checks the prefix, and that the digits are in lower case. */
    if (memcmp(kz_fingerprint_format(&fingerprint, copy), text, size) != 0) return false;
    *out_fingerprint = fingerprint;
    return true;
}

size_t kz_fingerprint_encode(const struct kz_fingerprint *fingerprint,
                             const uint8_t request[static KZ_ID_SIZE], uint32_t actor,
                             uint8_t out[static KZ_RECORD_SIZE_MAX])
{
    char text[KZ_FINGERPRINT_TEXT_SIZE + 1];
    struct kz_entry entry = {
        .type = KZ_TERRITORY,
        .actor = actor,
        .territory.name = {kz_fingerprint_format(fingerprint, text), KZ_FINGERPRINT_TEXT_SIZE},
    };

    memcpy(entry.request, request, KZ_ID_SIZE);
    size_t size = kz_record_encode(&entry, out, KZ_RECORD_SIZE_MAX);
    KZ_ASSERT(size > 0);
    return size;
}

/* The result identifies the author. The rules check the role before the range of the territory's
 * number, so an actor gets `invalid` only if it is an administrator of all territories. Among the
 * other actors, only those with the role `portal` can append an entry without signing it. */
enum kz_fingerprint_effect kz_fingerprint_read(const struct kz_entry *entry, enum kz_result result,
                                               struct kz_fingerprint *out_fingerprint)
{
    const struct kz_territory_fields *fields = &entry->territory;

    if (entry->type != KZ_TERRITORY || fields->territory != 0) return KZ_FINGERPRINT_NO_EFFECT;
    bool is_portal = result == KZ_RESULT_NOT_ALLOWED && entry->signature.key_size == 0;
    if ((result != KZ_RESULT_INVALID && !is_portal) ||
        !kz_fingerprint_parse(fields->name.bytes, fields->name.size, out_fingerprint))
        return KZ_FINGERPRINT_NO_EFFECT;
    return is_portal || entry->actor == 0 ? KZ_FINGERPRINT_PROPOSAL : KZ_FINGERPRINT_REPLACEMENT;
}

bool kz_fingerprint_follow(bool *is_recorded, const struct kz_entry *entry, enum kz_result result)
{
    struct kz_fingerprint fingerprint;
    enum kz_fingerprint_effect effect = kz_fingerprint_read(entry, result, &fingerprint);

    if (effect == KZ_FINGERPRINT_NO_EFFECT) return false;
    if (effect == KZ_FINGERPRINT_PROPOSAL && *is_recorded) return false;
    *is_recorded = true;
    return true;
}
