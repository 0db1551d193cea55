/* SPDX-License-Identifier: Apache-2.0 */
/* Builds a ledger from entries that come one by one. Each is checked: its index is the next one,
 * its term does not fall, its record decodes, its result is one. The last ones may have no results
 * yet. */
#ifndef KZ_BACKUP_LEDGER_COPY_H
#define KZ_BACKUP_LEDGER_COPY_H

#include "log/log.h"

/* An entry with its place and its result. */
struct kz_copied {
    uint64_t index;
    uint64_t term;
    const uint8_t *record;
    uint32_t size;
    uint8_t result; /* KZ_RESULT_NONE: not applied */
};

struct kz_ledger_copy;

/* Makes the ledger in DIRECTORY, which has none. Errors: those of kz_log_open(). */
enum kz_status kz_ledger_copy_create(const char *directory, struct kz_ledger_copy **out_copy,
                                     struct kz_error *error);
void kz_ledger_copy_destroy(struct kz_ledger_copy *copy); /* NULL is fine */

/* Takes the next entry; it is durable with kz_ledger_copy_finish() at the latest. Errors:
 * KZ_CORRUPT and KZ_NEWER (ERROR names the index), and those of kz_log_append(). */
enum kz_status kz_ledger_copy_add(struct kz_ledger_copy *copy, const struct kz_copied *entry,
                                  struct kz_error *error);

/* Stores what is not stored yet. */
enum kz_status kz_ledger_copy_finish(struct kz_ledger_copy *copy, struct kz_error *error);

/* Returns: the last entry taken; 0 before the first. */
uint64_t kz_ledger_copy_last_index(const struct kz_ledger_copy *copy);
struct kz_log *kz_ledger_copy_log(struct kz_ledger_copy *copy);

#endif
