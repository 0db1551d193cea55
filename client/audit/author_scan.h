/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the authors of entries without replaying the queues. The queue change index does not store
 * authors, and an entry has only its actor's number, whose role can change. */
#ifndef KZ_AUDIT_AUTHOR_SCAN_H
#define KZ_AUDIT_AUTHOR_SCAN_H

#include "client/audit/result_finder.h"
#include "client/replay/explain/application_map.h"
#include "client/replay/history/change_index.h"
#include "client/replay/report/entry_summary.h"

/* To begin a scan, set `log` and `changes`, and zero the other fields. */
struct kz_author_scan {
    struct kz_log *log;
    const struct kz_change_index *changes;
    struct kz_result_finder results;
    uint64_t scanned; /* The index of the last entry that was read. */
    bool has_signatures;
    struct kz_machine *actors; /* It has applied only the entries that decide who has a role. */
    struct kz_action *codes;   /* The accepted `secret` entries. */
    uint32_t code_count;
    uint32_t code_capacity;
    struct kz_application_map latest_codes; /* The place in `codes`, from 1. */
};

/* In both actions, only the index, time, type, author, actor and application are set. */
struct kz_authorship {
    struct kz_action entry;
    /* The entry that had just replaced the family code. Its index is 0 if there is none. */
    struct kz_action new_code;
};

/* Finds who wrote the entry INDEX, which the change index must cover. INDEX must not decrease from
 * call to call. All calls together read the ledger at most once.
 * Errors: KZ_CORRUPT, KZ_NEWER, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_author_scan_find(struct kz_author_scan *scan, uint64_t index,
                                   struct kz_authorship *out_authorship, struct kz_error *error);
void kz_author_scan_finish(struct kz_author_scan *scan);

#endif
