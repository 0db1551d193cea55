/* SPDX-License-Identifier: Apache-2.0 */
/* Classifies what remains of two words without their common beginning and end. */
#include "client/services/gateway/details/search_typo.h"

#include <stdint.h>
#include <string.h>

/* Removes the characters with which both LEFT and RIGHT begin, and those with which both end. */
static void trim_common(struct kz_search_span *left, struct kz_search_span *right)
{
    while (left->size > 0 && right->size > 0) {
        size_t step = (uint8_t)left->bytes[0] < 0x80 ? 1 : KZ_SEARCH_LETTER_SIZE;
        if (step > right->size || memcmp(left->bytes, right->bytes, step) != 0) break;
        *left = (struct kz_search_span){left->bytes + step, left->size - step};
        *right = (struct kz_search_span){right->bytes + step, right->size - step};
    }
    while (left->size > 0 && right->size > 0) {
        size_t step = (uint8_t)left->bytes[left->size - 1] < 0x80 ? 1 : KZ_SEARCH_LETTER_SIZE;
        if (step > right->size ||
            memcmp(left->bytes + left->size - step, right->bytes + right->size - step, step) != 0)
            break;
        left->size -= step;
        right->size -= step;
    }
}

static bool has_digit(struct kz_search_span span)
{
    for (size_t i = 0; i < span.size; i++)
        if ((uint8_t)span.bytes[i] < 0x80) return true;
    return false;
}

enum kz_typo kz_search_typo(struct kz_search_span typed, struct kz_search_span meant)
{
    const size_t letter = KZ_SEARCH_LETTER_SIZE;
    size_t typed_count = typed.size / letter;

    if (typed.size > meant.size + letter || meant.size > typed.size + 2 * letter)
        return KZ_TYPO_UNRELATED;
    trim_common(&typed, &meant);
    if (typed.size == 0 && meant.size == 0) return KZ_TYPO_NONE;
    if (typed_count < 3 || meant.size > 2 * letter || has_digit(typed) || has_digit(meant))
        return KZ_TYPO_UNRELATED;
    if (typed.size == 0 && meant.size == letter) return KZ_TYPO_OMISSION;
    /* One letter, such as "я", can be two after folding. */
    if (typed.size == 0) return typed_count > 4 ? KZ_TYPO_OTHER : KZ_TYPO_UNRELATED;
    if (typed.size == letter && meant.size <= letter) return KZ_TYPO_OTHER;
    bool are_exchanged = typed.size == 2 * letter && meant.size == 2 * letter &&
                         memcmp(typed.bytes, meant.bytes + letter, letter) == 0 &&
                         memcmp(typed.bytes + letter, meant.bytes, letter) == 0;
    return are_exchanged ? KZ_TYPO_OTHER : KZ_TYPO_UNRELATED;
}
