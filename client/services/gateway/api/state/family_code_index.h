/* SPDX-License-Identifier: Apache-2.0 */
/* An in-memory index that finds an application by the hash of its family's secret code. It serves
 * families that have lost their application number. */
#ifndef KZ_API_FAMILY_CODE_INDEX_H
#define KZ_API_FAMILY_CODE_INDEX_H

#include "client/replay/mirror/mirror.h"

struct kz_code_index;

struct kz_code_index *kz_code_index_create(void);
void kz_code_index_destroy(struct kz_code_index *codes);

/* Updates the index if ENTRY replaces the secret code of an application. */
void kz_code_index_update(struct kz_code_index *codes, const struct kz_mirror_entry *entry);

/* Indexes a limited number of new applications. Returns true if none is left, and false if it must
 * be called again. */
bool kz_code_index_catch_up(struct kz_code_index *codes, const struct kz_machine *machine);

/* Returns the number of the indexed application whose code has the SHA-256 hash HASH, or 0 if there
 * is none. */
uint64_t kz_code_index_find(struct kz_code_index *codes, const struct kz_machine *machine,
                            const uint8_t hash[static KZ_HASH_SIZE]);

#endif
