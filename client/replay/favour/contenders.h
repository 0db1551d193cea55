/* SPDX-License-Identifier: Apache-2.0 */
/* The applications that contend for an offer. */
#ifndef KZ_FAVOUR_CONTENDERS_H
#define KZ_FAVOUR_CONTENDERS_H

#include "client/replay/favour/distribution.h"
#include "client/replay/favour/shortlist.h"

/* Returns the places of KINDERGARTEN that are on offer, or NULL. The result is valid until the next
 * call. */
struct kz_offered_places *kz_contenders_places(struct kz_distribution *distribution,
                                               uint32_t kindergarten);

static inline bool kz_contenders_is_offered(const struct kz_distribution *distribution,
                                            uint32_t kindergarten)
{
    return kz_application_map_get(&distribution->place_ordinals, kindergarten) != 0 ||
           (distribution->shortlist != NULL &&
            kz_shortlist_places(distribution->shortlist, distribution->machine,
                                distribution->offer.queue, kindergarten) > 0);
}

static inline bool kz_contenders_wish_for_offer(const struct kz_distribution *distribution,
                                                const uint32_t wishes[static KZ_WISHES_MAX])
{
    if (wishes[0] == 0) return distribution->offer.kind == KZ_OFFER_BULLETIN;
    for (int i = 0; i < KZ_WISHES_MAX && wishes[i] != 0; i++)
        if (kz_contenders_is_offered(distribution, wishes[i])) return true;
    return false;
}

static inline bool kz_contender_is_undone(const struct kz_contender *contender)
{
    return contender->undone != NULL && !contender->undone->is_left_out;
}

static inline uint32_t kz_contenders_set_of(const struct kz_facts *facts)
{
    return kz_calling_set(facts->is_owed, facts->category);
}

/* Returns a copy of WINNER that has these FACTS at its real turn. */
static inline struct kz_contender kz_contender_with(const struct kz_contender *winner,
                                                    const struct kz_facts *facts)
{
    struct kz_contender copy = *winner;
    copy.real = *facts;
    copy.awards[KZ_WORLD_REAL].set = kz_contenders_set_of(facts);
    return copy;
}

static inline bool kz_contender_is_in_queue(const struct kz_distribution *distribution,
                                            const struct kz_contender *contender)
{
    const struct kz_facts *facts = kz_distribution_facts(contender);
    return facts->queue == kz_facts_queue(distribution->offer.queue) &&
           (!kz_contender_is_undone(contender) ||
            kz_facts_equal(facts, &contender->real, KZ_FACT_CHILD));
}

/* Returns true if CONTENDER would be in STATE, but really is not. */
static inline bool kz_contender_has_lost(const struct kz_contender *contender,
                                         enum kz_application_state state)
{
    const struct kz_facts *facts = kz_distribution_facts(contender);
    return facts->standing.state == state &&
           !kz_facts_equal(facts, &contender->real, KZ_FACT_STANDING);
}

static inline bool kz_contender_is_waiting(const struct kz_distribution *distribution,
                                           const struct kz_contender *contender)
{
    const struct kz_facts *facts = kz_distribution_facts(contender);
    /* A child that holds a later call competes only for the places that have opened. */
    bool is_served = contender->real.standing.state == KZ_CALLED &&
                     distribution->offer.kind == KZ_OFFER_BULLETIN;
    return (facts->standing.state == KZ_WAITING ||
            (kz_contender_has_lost(contender, KZ_CALLED) && !is_served)) &&
           facts->is_live && kz_contender_is_in_queue(distribution, contender);
}

/* Orders two pointers to contenders by R5. */
static inline int kz_contenders_by_date(const void *left, const void *right)
{
    const struct kz_contender *a = *(struct kz_contender *const *)left;
    const struct kz_contender *b = *(struct kz_contender *const *)right;
    int order =
        kz_array_order(kz_distribution_facts(a)->applied_at, kz_distribution_facts(b)->applied_at);
    return order != 0 ? order : kz_array_order(a->number, b->number);
}

/* Returns the contender at RANK in the real waiting SET, or NULL past its end. */
struct kz_contender *kz_contenders_waiting_at(struct kz_distribution *distribution,
                                              enum kz_queue_reading_kind kind, uint32_t set,
                                              uint32_t rank);

/* Returns the first rank from RANK on, in SET of a bulletin's filtered reading, that accepts one of
 * the places left or is not read yet. It searches the wishers of each kindergarten. */
uint32_t kz_contenders_next_accepting(const struct kz_distribution *distribution, uint32_t set,
                                      uint32_t rank);

#endif
