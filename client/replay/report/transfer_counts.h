/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the transfers (R49, R50) that began, were completed and were cancelled, by their size. */
#ifndef KZ_REPORT_TRANSFER_COUNTS_H
#define KZ_REPORT_TRANSFER_COUNTS_H

#include "client/replay/report/count_map.h"
#include "statemachine/rules/machine.h"

enum kz_transfer_shape { KZ_SHAPE_SINGLE, KZ_SHAPE_PAIR, KZ_SHAPE_RING, KZ_SHAPE_END };

enum kz_transfer_shape kz_transfer_shape_of(const struct kz_transfer_fields *members);

/* Returns "single", "pair" or "ring", which is the key of SHAPE in the catalogue's group "report".
 */
const char *kz_transfer_shape_name(enum kz_transfer_shape shape);

/* What an entry did to the transfer of one application. */
enum kz_transfer_end {
    KZ_TRANSFER_NOT_ENDED, /* The application was in no transfer, or it still is in it. */
    KZ_TRANSFER_COMPLETED,
    KZ_TRANSFER_CANCELLED,
};

enum kz_transfer_end kz_transfer_end_of(const struct kz_machine_change *change);

/* The transfers of one shape in the reporting period. They always satisfy
 * before + begun = completed + cancelled + open. */
struct kz_transfer_totals {
    uint64_t before; /* The number of transfers that were open when the period began. */
    uint64_t begun;
    uint64_t completed;
    uint64_t cancelled;
    uint64_t open;
};

/* A zeroed struct is the initial state. */
struct kz_transfer_counts {
    struct kz_transfer_totals totals[KZ_SHAPE_END];
    struct kz_count_map shapes; /* Maps the number of each open transfer to its shape, plus 1. */
};

/* Updates COUNTS for ENTRY. It must be the last entry that MACHINE applied, and the rules must have
 * accepted it. Returns false if memory runs out. */
bool kz_transfer_counts_add_entry(struct kz_transfer_counts *counts,
                                  const struct kz_machine *machine, const struct kz_entry *entry);

/* Starts a new reporting period, into which the open transfers are carried over. */
void kz_transfer_counts_begin(struct kz_transfer_counts *counts);

/* Returns true if a transfer was open at any time in the reporting period. */
bool kz_transfer_counts_any(const struct kz_transfer_counts *counts);

void kz_transfer_counts_finish(struct kz_transfer_counts *counts);

#endif
