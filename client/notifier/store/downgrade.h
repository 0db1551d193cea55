/* SPDX-License-Identifier: Apache-2.0 */
/* The conversion of the database back to version 1 of the store. It keeps no copy, because a
 * release that reads version 1 could not erase a family's data from it. */
#ifndef KZ_NOTIFIER_STORE_DOWNGRADE_H
#define KZ_NOTIFIER_STORE_DOWNGRADE_H

#include "statemachine/base/status.h"

#include <stdbool.h>
#include <stdint.h>

struct kz_store_downgrade {
    bool was_needed; /* False if there was no database. */
    uint64_t kept_count;
    uint64_t unsent_count; /* The addresses that lose an unsent event or a final notification. */
    /* Counts the contacts, looks and reasons, which version 1 cannot hold. It is "" without any. */
    char losses[160];
};

/* Converts the store in DIRECTORY, or leaves its data unchanged.
 * Errors: KZ_USAGE (there would be `losses`, and MAY_ERASE is false), KZ_LOCKED (a notifier is
 * running), and those of kz_database_file_open(). */
enum kz_status kz_store_downgrade(const char *directory, bool may_erase,
                                  struct kz_store_downgrade *out_result, struct kz_error *error);

#endif
