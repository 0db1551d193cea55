/* SPDX-License-Identifier: Apache-2.0 */
/* The context in which one entry is checked for findings. It is private to this folder. */
#ifndef KZ_REPORT_FINDING_CHECK_H
#define KZ_REPORT_FINDING_CHECK_H

#include "client/replay/report/findings.h"

/* A failed allocation is recorded in `failed` and reported at the end. */
struct kz_finding_check {
    struct kz_findings *findings;
    const struct kz_machine *machine;
    const struct kz_entry *entry;
    const struct kz_action *action;
    uint64_t kinds;
    bool failed;
    struct kz_reorganising part; /* The entry's part in a join or a closing. */
};

static inline bool kz_check_is_in_operation(const struct kz_finding_check *check)
{
    return check->part.role == KZ_REORGANISING_JOIN || check->part.role == KZ_REORGANISING_CLOSING;
}

/* Records the entry as a finding of KIND. */
void kz_check_mark(struct kz_finding_check *check, enum kz_finding_kind kind);

/* Like kz_check_mark(), but describes the entry by ACTION, which may name other applications than
 * the entry itself does. One entry can be recorded in this way for several applications.
 * Returns false if the findings of ACTION's territory are not kept, or if the entry's operation
 * accounts for it. */
bool kz_check_mark_as(struct kz_finding_check *check, enum kz_finding_kind kind,
                      const struct kz_action *action);

/* Discards the finding of KIND that was kept for the entry INDEX. */
void kz_check_unmark(struct kz_finding_check *check, enum kz_finding_kind kind, uint64_t index);

/* Both functions return the value of KEY in MAP, or 0 if there is none or memory runs out.
 * kz_check_replace() then stores NUMBER as the new value. */
uint32_t kz_check_read(struct kz_finding_check *check, struct kz_count_map *map, uint32_t key);
uint32_t kz_check_replace(struct kz_finding_check *check, struct kz_count_map *map, uint32_t key,
                          uint32_t number);

/* Returns a map key for QUEUE's part of the kindergarten, territory or `publish` entry ID. */
uint32_t kz_check_queue_key(struct kz_finding_check *check, uint32_t id, struct kz_queue_id queue);

/* Returns the record of TERRITORY, which is valid until the next call for another territory. */
struct kz_territory_past *kz_check_past(struct kz_finding_check *check, uint32_t territory);

#endif
