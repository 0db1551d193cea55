/* SPDX-License-Identifier: Apache-2.0 */
/* Builds a new ledger from entries that arrive one by one. Each entry is validated: its index must
 * be the next one, its term must not decrease, its record must decode, and its result (the outcome
 * of applying it) must be a valid code. Only the last entries may lack a result, because they may
 * not have been applied yet. */
#ifndef KZ_BACKUP_LEDGER_BUILDER_H
#define KZ_BACKUP_LEDGER_BUILDER_H

#include "log/log.h"

/* An entry to be copied, with its index, term and result. */
struct kz_copied_entry {
    uint64_t index;
    uint64_t term;
    const uint8_t *record;
    uint32_t size;
    uint8_t result; /* KZ_RESULT_NONE if the entry has not been applied. */
};

struct kz_ledger_builder;

/* Creates a ledger in DIRECTORY, which must not have one. Errors: those of kz_log_open(). */
enum kz_status kz_ledger_builder_create(const char *directory, struct kz_ledger_builder **out_copy,
                                        struct kz_error *error);
void kz_ledger_builder_destroy(struct kz_ledger_builder *copy); /* COPY may be NULL. */

/* Adds the next entry. It is guaranteed to be durable only after kz_ledger_builder_finish().
 * Errors: KZ_CORRUPT and KZ_NEWER (ERROR names the index), and those of kz_log_append(). */
enum kz_status kz_ledger_builder_add(struct kz_ledger_builder *copy,
                                     const struct kz_copied_entry *entry, struct kz_error *error);

/* Writes the buffered entries to the ledger, durably. */
enum kz_status kz_ledger_builder_finish(struct kz_ledger_builder *copy, struct kz_error *error);

/* Returns the index of the last entry that was added, or 0 if there is none. */
uint64_t kz_ledger_builder_last_index(const struct kz_ledger_builder *copy);
struct kz_log *kz_ledger_builder_log(struct kz_ledger_builder *copy);

#endif
