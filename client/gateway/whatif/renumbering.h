/* SPDX-License-Identifier: Apache-2.0 */
/* An application's number is the index of its entry, and the same entries have other indexes when
 * the clock acts more or less often. So each new application has a number in either ledger. */
#ifndef KZ_WHATIF_RENUMBERING_H
#define KZ_WHATIF_RENUMBERING_H

#include <stdint.h>

struct kz_number_pair {
    uint32_t was; /* in the town's own ledger */
    uint32_t is;  /* with the other settings */
};

/* Zero: every application has the same number in both. */
struct kz_renumbering {
    struct kz_number_pair *pairs; /* both numbers rise */
    uint32_t count;
    uint32_t capacity;
};

/* Adds the next application. */
void kz_renumbering_add(struct kz_renumbering *numbers, uint64_t was, uint64_t is);

/* Return: the other number of an application. O(log applications). */
uint64_t kz_renumbering_is(const struct kz_renumbering *numbers, uint64_t was);
uint64_t kz_renumbering_was(const struct kz_renumbering *numbers, uint64_t is);

void kz_renumbering_finish(struct kz_renumbering *numbers);

#endif
