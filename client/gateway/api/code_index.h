/* SPDX-License-Identifier: Apache-2.0 */
/* An in-memory index from family codes to applications, for families that have lost their
 * application number. */
#ifndef KZ_API_CODE_INDEX_H
#define KZ_API_CODE_INDEX_H

#include "client/replay/mirror/mirror.h"

struct kz_codes;

struct kz_codes *kz_codes_create(void);
void kz_codes_destroy(struct kz_codes *codes);

/* Updates the index if ENTRY gives an application a new code. */
void kz_codes_take(struct kz_codes *codes, const struct kz_mirror_entry *entry);

/* Returns the number of the application whose code has the SHA-256 hash HASH, or 0 if there is
 * none. Costs O(1), except that the first lookup after the start indexes all applications, which
 * takes a few tenths of a second per million. */
uint64_t kz_codes_find(struct kz_codes *codes, const struct kz_machine *machine,
                       const uint8_t hash[static KZ_HASH_SIZE]);

#endif
