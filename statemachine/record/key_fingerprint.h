/* SPDX-License-Identifier: Apache-2.0 */
/* The fingerprint of the pseudonym keys, and the ledger entry that records it. See "Fingerprint
 * entries" in docs/reference/ledger-format.md.
 *
 * The entry is a `territory` entry for territory 0, whose name is the fingerprint's text. Every
 * version of the rules refuses it, so it changes no state, and older programs can replay it.
 *
 *   OFFSET SIZE FIELD OF THE TEXT
 *        0   17 "pseudonym-keys-1:"
 *       17  800 8 hexadecimal digits for each year from 00 to 99; all zeros if it has no key
 */
#ifndef KZ_RECORD_KEY_FINGERPRINT_H
#define KZ_RECORD_KEY_FINGERPRINT_H

#include "statemachine/record/record.h"

#define KZ_FINGERPRINT_YEARS     100
#define KZ_FINGERPRINT_YEAR_SIZE 4
#define KZ_FINGERPRINT_PREFIX    "pseudonym-keys-1:"
/* The size of the text, without a terminating NUL. */
#define KZ_FINGERPRINT_TEXT_SIZE \
    (sizeof KZ_FINGERPRINT_PREFIX - 1 + (size_t)2 * KZ_FINGERPRINT_YEARS * KZ_FINGERPRINT_YEAR_SIZE)

/* The index is the last two digits of a year of birth. */
struct kz_fingerprint {
    uint8_t years[KZ_FINGERPRINT_YEARS][KZ_FINGERPRINT_YEAR_SIZE];
};

/* The meaning of a ledger entry for the recorded fingerprint. */
enum kz_fingerprint_effect {
    KZ_FINGERPRINT_NO_EFFECT,
    /* A gateway's entry. It takes effect only if no fingerprint was recorded before it. */
    KZ_FINGERPRINT_PROPOSAL,
    /* The entry of an administrator of all territories. It always takes effect. */
    KZ_FINGERPRINT_REPLACEMENT,
};

bool kz_fingerprint_has_year(const struct kz_fingerprint *fingerprint, unsigned year);

/* Writes the text of FINGERPRINT and a terminating NUL to OUT. Returns OUT. */
char *kz_fingerprint_format(const struct kz_fingerprint *fingerprint,
                            char out[static KZ_FINGERPRINT_TEXT_SIZE + 1]);

/* Parses the SIZE bytes at TEXT. Returns false unless kz_fingerprint_format() could have written
 * them. */
bool kz_fingerprint_parse(const char *text, size_t size, struct kz_fingerprint *out_fingerprint);

/* Encodes the entry that records FINGERPRINT, and returns the size of its record. */
size_t kz_fingerprint_encode(const struct kz_fingerprint *fingerprint,
                             const uint8_t request[static KZ_ID_SIZE], uint32_t actor,
                             uint8_t out[static KZ_RECORD_SIZE_MAX]);

/* Returns the meaning of ENTRY, to which the rules gave RESULT. OUT_FINGERPRINT receives the
 * entry's fingerprint unless the meaning is KZ_FINGERPRINT_NO_EFFECT. */
enum kz_fingerprint_effect kz_fingerprint_read(const struct kz_entry *entry, enum kz_result result,
                                               struct kz_fingerprint *out_fingerprint);

/* Returns true if ENTRY sets the recorded fingerprint. Call it for each entry in order, with a flag
 * IS_RECORDED that starts as false and that only this function changes. */
bool kz_fingerprint_follow(bool *is_recorded, const struct kz_entry *entry, enum kz_result result);

#endif
