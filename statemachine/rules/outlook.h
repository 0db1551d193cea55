/* SPDX-License-Identifier: Apache-2.0 */
/* What the rules would do directly after a family's `decline`, `ready` or `wish`, if no other entry
 * came first. The query changes nothing. */
#ifndef KZ_RULES_OUTLOOK_H
#define KZ_RULES_OUTLOOK_H

#include "statemachine/rules/machine.h"

#define KZ_SIBLINGS_MAX (1 + KZ_TWINS_MAX)

/* Entries that are appended together. */
struct kz_intention {
    enum kz_entry_type type; /* KZ_DECLINE, KZ_READY or KZ_WISH. */
    bool has_list;           /* True for a `wish`, and for a `decline` that a `wish` follows. */
    uint32_t wishes[KZ_WISHES_MAX];
    /* The application, and then the twins whose kindergartens the caller may know. Each of them for
     * which the rules accept a `ready` or a `wish` gets it too. Only the first one declines. */
    uint64_t applications[KZ_SIBLINGS_MAX];
    unsigned count;
};

enum kz_togetherness {
    KZ_TWINS_UNPLACED, /* Neither the child nor a twin has a place, or the child has no twin. */
    KZ_TWINS_TOGETHER,
    KZ_TWINS_APART, /* They have different kindergartens, or only some of them have a place. */
    KZ_TWINS_UNCERTAIN,
};

struct kz_child_outlook {
    uint64_t application;
    uint8_t state;  /* Waiting, resting or, if that is certain, referred. */
    uint8_t unused; /* The count of unused grants afterwards (R27). */
    /* The kindergartens to which the child can be referred at once (R25b). There are several only
     * if the choice depends on other families, or on a kindergarten that the caller may not know.
     * Unused elements are 0. */
    uint32_t kindergartens[KZ_WISHES_MAX];
    /* True if the child has to claim (R58), and the places that have not come into priority yet can
     * be enough to call it, in its own turn or after a twin that it names (R25). If it is false,
     * the next morning does not call the child, unless other entries change the queue. */
    bool may_be_called;
};

struct kz_outlook {
    struct kz_child_outlook children[KZ_SIBLINGS_MAX]; /* Those that get an entry, in order. */
    unsigned count;
    enum kz_togetherness twins;
};

/* Returns true if the rules accept an entry of TYPE for an application of the queue in STATE. */
bool kz_outlook_applies(enum kz_entry_type type, uint8_t state);

/* Computes the outlook of INTENTION, whose applications must be distinct and in one queue. Returns
 * false if its type does not apply to the first. A wish that is no kindergarten of the territory
 * has no places. The cost is linear in the territory's place records. */
bool kz_machine_outlook(const struct kz_machine *machine, const struct kz_intention *intention,
                        struct kz_outlook *out_outlook);

#endif
