/* SPDX-License-Identifier: Apache-2.0 */
/* Finds favours: places that would have gone to another child without certain entries of
 * staff or of a portal. docs/reference/favours.md specifies the computation.
 *
 * Call kz_favours_prepare() before the state machine applies each entry of a ledger, and
 * kz_favours_take() afterwards. The module performs no I/O, and aborts if memory runs out. */
#ifndef KZ_FAVOUR_FAVOURS_H
#define KZ_FAVOUR_FAVOURS_H

#include "client/replay/favour/array.h"
#include "statemachine/rules/machine.h"

#define KZ_FAVOUR_DAYS_DEFAULT 30
#define KZ_FAVOUR_DAYS_MAX     3660

struct kz_favour_options {
    uint32_t days;      /* The period in which an entry counts as recent. */
    uint32_t territory; /* 0 for all. */
    uint64_t from;      /* Places that were given before this entry are not listed. */
};

/* The signs by which favours are ranked. docs/reference/audit.md defines them. */
enum kz_favour_sign {
    KZ_SIGN_UNDONE,
    KZ_SIGN_SEVERAL,
    KZ_SIGN_NO_DOCUMENT,
    KZ_SIGN_SHORTLY_BEFORE,
    KZ_SIGN_FREQUENT,
    KZ_SIGN_FAR_AHEAD,
    KZ_SIGN_REPLACED_CODE,
    KZ_SIGN_UNUSUAL,
    KZ_SIGN_TRADED,
    KZ_SIGN_REPLACED_KEY,
    KZ_SIGN_END,
};

enum kz_favour_outcome { KZ_PASSED_WAITING, KZ_PASSED_PLACED, KZ_PASSED_LEFT };

/* A child that gained or was passed. */
struct kz_favour_child {
    uint32_t application;
    uint32_t index; /* The entry at which it happened. */
    int64_t time;
    struct kz_queue_id queue;
    /* The kindergarten that it got or would have got, or 0 for a call. */
    uint32_t kindergarten;
    /* For a passed child: what became of it, and how many days later. If it still waits, the days
     * are counted up to the last entry. */
    enum kz_favour_outcome outcome;
    uint32_t days;
};

struct kz_favour {
    uint32_t territory;
    uint32_t named_after;  /* An entry after which no other favour of the territory is named. */
    uint32_t author_entry; /* Its first entry by the author of the deciding one. */
    uint32_t signs;        /* One bit for each enum kz_favour_sign. */
    uint32_t score;
    uint32_t leap; /* The positions by which the entry with these signs moved a child ahead. */
    /* That entry, a child that gained by it, and the child's positions before and after it. They
     * are 0 unless the entry moved the child's own application within the queue. */
    struct {
        uint32_t index;
        uint32_t application;
        uint32_t position_before;
        uint32_t position_after;
    } deciding;
    /* With KZ_SIGN_UNDONE, the entry that undid that entry. Otherwise both are 0. */
    uint32_t reversal_index;
    int64_t reversal_time;
    KZ_ARRAY(uint32_t) entries;    /* The indexes of its entries, in ascending order. */
    KZ_ARRAY(uint32_t) admissions; /* The same for the `actor` entries behind their keys. */
    KZ_ARRAY(struct kz_favour_child) gained;
    KZ_ARRAY(struct kz_favour_child) passed;
};

struct kz_favour_list {
    KZ_ARRAY(struct kz_favour) favours; /* The highest score comes first. */
    uint32_t place_count;               /* A place that is in two favours counts once. */
};

struct kz_favours;

struct kz_favours *kz_favours_create(const struct kz_favour_options *options);
void kz_favours_destroy(struct kz_favours *favours); /* FAVOURS may be NULL. */

void kz_favours_prepare(struct kz_favours *favours, const struct kz_machine *machine,
                        const struct kz_entry *entry);

/* Returns true if a favour may come to name ENTRY. */
bool kz_favours_take(struct kz_favours *favours, const struct kz_machine *machine,
                     const struct kz_entry *entry, enum kz_result result);

/* Returns the ranked favours, which belong to FAVOURS. Call it once, after the last entry. */
const struct kz_favour_list *kz_favours_conclude(struct kz_favours *favours);

#endif
