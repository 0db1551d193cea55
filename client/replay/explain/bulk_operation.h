/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes the entries of a bulk operation, which a family's history shows as one event.
 *
 * The marks are conventions that any author can imitate (docs/reference/ledger-format.md). They
 * therefore count only in an administrator's entry, and the audit's explanations ignore them.
 */
#ifndef KZ_EXPLAIN_BULK_OPERATION_H
#define KZ_EXPLAIN_BULK_OPERATION_H

#include "statemachine/rules/machine.h"

/* The numbers are stored in the change index. */
enum kz_bulk {
    KZ_BULK_NONE,
    KZ_BULK_IMPORT, /* The import of a register, its corrections, and its undoing. */
    KZ_BULK_MOVE,   /* The move of applications from another territory. */
};

/* The entries of a bulk operation belong to an application's arrival for this long after it. The
 * import of a large city takes a few minutes. */
#define KZ_BULK_ARRIVAL_MS INT64_C(3600000)

/* Returns the bulk operation of ENTRY, which is the last entry that MACHINE applied. */
enum kz_bulk kz_bulk_of(const struct kz_machine *machine, const struct kz_entry *entry);

#endif
