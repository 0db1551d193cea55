/* SPDX-License-Identifier: Apache-2.0 */
/* Distributes the places of one offer by R7, R25, R32 and R59, with some facts replaced, and
 * without changing the state machine. All distributions of an offer share what was read of the
 * queue, and read only as far as they need. */
#ifndef KZ_FAVOUR_DISTRIBUTION_H
#define KZ_FAVOUR_DISTRIBUTION_H

#include "client/replay/favour/change_log.h"

enum kz_offer_kind {
    KZ_OFFER_BULLETIN,
    KZ_OFFER_OPEN,     /* Open places, which go to the families that wish for them. */
    KZ_OFFER_CLAIM,    /* The same, and then to `application`. */
    KZ_OFFER_SINGLE,   /* The same, and then to the movers. */
    KZ_OFFER_EXCHANGE, /* The place that `holder` leaves to `application`. */
};

/* What an entry is about to give away. */
struct kz_place_offer {
    enum kz_offer_kind kind;
    struct kz_queue_id queue;
    uint32_t turns;
    uint32_t application;  /* The entry's child. */
    uint32_t kindergarten; /* The kindergarten that it gets, or 0 if that is not known yet. */
    uint32_t holder;
    uint32_t holder_destination;
};

/* The changes that are undone together, in the order of their comparisons. */
enum kz_scope {
    KZ_SCOPE_AUTHOR,    /* The recent changes of one author. */
    KZ_SCOPE_RECENT,    /* Those of all authors. */
    KZ_SCOPE_OLD_ENTRY, /* The changes of one entry that is not recent. */
    KZ_SCOPE_ALL,
    KZ_SCOPE_END,
};

/* Returns true if CHANGE has the age of the changes that SCOPE undoes. */
static inline bool kz_scope_covers(const struct kz_change_log *log, enum kz_scope scope,
                                   const struct kz_fact_change *change)
{
    if (kz_change_log_is_recent(log, change->act)) return scope != KZ_SCOPE_OLD_ENTRY;
    return scope >= KZ_SCOPE_OLD_ENTRY && change->fact != KZ_FACT_OPEN;
}

/* A subject as it would be without some changes. */
struct kz_undone {
    struct kz_fact_subject *subject;
    struct kz_facts facts;
    enum kz_scope scope;
    uint32_t owner;   /* The author or the entry's index, if the scope has one, and otherwise 0. */
    bool is_left_out; /* True to use the real facts after all. */
    bool is_named;
};

/* The worlds in which an offer is distributed. */
enum kz_world { KZ_WORLD_REAL, KZ_WORLD_UNDONE, KZ_WORLD_TRIAL, KZ_WORLD_END };

/* What a child gets. A call has kindergarten 0. */
struct kz_award {
    bool is_given;
    uint32_t kindergarten;
    uint32_t cycle; /* The cycle position before the child's turn. */
    uint32_t set;   /* The waiting set from which it was selected. */
};

struct kz_contender {
    uint32_t number;
    struct kz_facts real;
    struct kz_undone *undone;
    struct kz_award awards[KZ_WORLD_END];
    bool is_reported[KZ_WORLD_END]; /* True once a difference has it as better off there. */
    bool was_consulted;             /* True if the real run depended on its facts. */
};

struct kz_contenders {
    KZ_ARRAY(struct kz_contender *) list;
};

/* Ascending ranks in one waiting set of a bulletin's filtered reading. */
struct kz_ranks {
    KZ_ARRAY(uint32_t) list;
};

struct kz_offered_places {
    uint32_t kindergarten;
    uint32_t count;
    uint32_t left; /* It equals `count` between runs. */
    /* Whether the real run gave the last one away, and the distribution's `reach` at that turn. */
    bool is_exhausted;
    int64_t reach[KZ_WAITING_SETS];
    struct kz_ranks wishers[KZ_WAITING_SETS];
};

/* The part of the queue that was read. */
struct kz_queue_reading {
    struct kz_contenders waiting[KZ_WAITING_SETS];
    uint32_t count;
};

/* A filtered reading omits the applications whose wishes exclude all places on offer. */
enum kz_queue_reading_kind { KZ_READING_FILTERED, KZ_READING_COMPLETE, KZ_READING_END };

struct kz_distribution {
    const struct kz_machine *machine;
    const struct kz_change_log *log;
    struct kz_place_offer offer;
    struct kz_shortlist *shortlist;             /* NULL unless the offer is KZ_OFFER_OPEN. */
    struct kz_contenders awarded[KZ_WORLD_END]; /* In the order of their turns. */

    /* The other members are private. */
    struct kz_calling calling;
    struct kz_facts settings;
    int64_t reach[KZ_WAITING_SETS];            /* The latest date that could affect a real turn. */
    KZ_ARRAY(struct kz_offered_places) places; /* Open ones are added when they are needed. */
    struct kz_application_map place_ordinals;
    struct kz_table contenders;
    struct kz_application_map contender_ordinals;
    struct kz_queue_reading readings[KZ_READING_END];
    struct kz_ranks without_wishes[KZ_WAITING_SETS];
    /* The undone applications in order of date, and the other undone subjects. */
    struct kz_contenders undone;
    KZ_ARRAY(const struct kz_undone *) undone_settings;
    /* The parts of `undone` that a run reads: those that would wait in each set, and those that
     * would hold a referral. One comparison can need a run for each of its turns. */
    struct kz_contenders undone_waiting[KZ_WAITING_SETS];
    struct kz_contenders undone_referred;
};

void kz_distribution_init(struct kz_distribution *distribution, const struct kz_change_log *log,
                          const struct kz_machine *machine, const struct kz_place_offer *offer);
void kz_distribution_finish(struct kz_distribution *distribution);

/* Adds COUNT places of KINDERGARTEN to the offer. All places must be added before the first run. */
void kz_distribution_add_places(struct kz_distribution *distribution, uint32_t kindergarten,
                                uint32_t count);

/* Offers all open places instead, before the first run. SHORTLIST must have been refreshed. Its
 * applications are reduced to those that wait and wish for an open place. */
void kz_distribution_add_open_places(struct kz_distribution *distribution,
                                     struct kz_shortlist *shortlist);

/* Makes the following runs use the COUNT subjects at UNDONE, instead of any earlier ones. */
void kz_distribution_undo(struct kz_distribution *distribution, struct kz_undone *undone,
                          uint32_t count);

/* Distributes the places, and replaces the awards of WORLD with the result. */
void kz_distribution_run(struct kz_distribution *distribution, enum kz_world world);

/* Returns the record of the application NUMBER, which lives as long as DISTRIBUTION. */
struct kz_contender *kz_distribution_contender(struct kz_distribution *distribution,
                                               uint32_t number);

/* Returns the facts of CONTENDER that a run would use now. */
const struct kz_facts *kz_distribution_facts(const struct kz_contender *contender);

/* Returns false if the real distribution would certainly stay the same with only UNDONE undone. */
bool kz_distribution_may_change(struct kz_distribution *distribution,
                                const struct kz_undone *undone);

/* Returns true if CONTENDER, as undone, would have been selected at the real turn of WINNER. */
bool kz_distribution_precedes(const struct kz_distribution *distribution,
                              const struct kz_contender *contender,
                              const struct kz_contender *winner);

#endif
