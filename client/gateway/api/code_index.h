/* SPDX-License-Identifier: Apache-2.0 */
/* Finds an application by its family's code, for who lost the number. */
#ifndef KZ_API_CODE_INDEX_H
#define KZ_API_CODE_INDEX_H

#include "client/replay/mirror/mirror.h"

struct kz_codes;

struct kz_codes *kz_codes_create(void);
void kz_codes_destroy(struct kz_codes *codes);

/* Takes notice of ENTRY if it gives a family a new code. */
void kz_codes_take(struct kz_codes *codes, const struct kz_mirror_entry *entry);

/* HASH is the SHA-256 of a code. Returns: the application whose code it is; 0 for none. O(1); the
 * first call after the start reads all applications once, some tenths of a second for a million. */
uint64_t kz_codes_find(struct kz_codes *codes, const struct kz_machine *machine,
                       const uint8_t hash[static KZ_HASH_SIZE]);

#endif
