/* SPDX-License-Identifier: Apache-2.0 */
/* The lists of delayed claims. A territory is in the list `waiting` exactly while it has a claim.
 */
#include "client/services/gateway/api/state/delayed_claims.h"

#include "statemachine/base/assert.h"

struct territory_claims {
    struct kz_queue_id id; /* Only `territory` is set. */
    struct kz_delayed_claim *first;
    struct kz_delayed_claim *last; /* It is valid only if `first` is not NULL. */
    struct territory_claims *next;
};

void kz_delayed_claims_init(struct kz_delayed_claims *claims)
{
    kz_queue_map_init(&claims->territories, sizeof(struct territory_claims));
    claims->waiting = NULL;
}

void kz_delayed_claims_finish(struct kz_delayed_claims *claims)
{
    kz_queue_map_finish(&claims->territories, NULL);
}

bool kz_delayed_claims_has(const struct kz_delayed_claims *claims, uint32_t territory)
{
    const struct territory_claims *list =
        kz_queue_map_find(&claims->territories, (struct kz_queue_id){.territory = territory});
    return list != NULL && list->first != NULL;
}

void kz_delayed_claims_add(struct kz_delayed_claims *claims, uint32_t territory,
                           struct kz_delayed_claim *claim, uint64_t deadline_ms)
{
    struct territory_claims *list = kz_queue_map_find_or_add(
        &claims->territories, (struct kz_queue_id){.territory = territory});

    *claim = (struct kz_delayed_claim){.deadline_ms = deadline_ms};
    if (list->first == NULL) {
        list->first = claim;
        list->next = claims->waiting;
        claims->waiting = list;
    } else {
        KZ_ASSERT(list->last->deadline_ms <= deadline_ms);
        list->last->next = claim;
    }
    list->last = claim;
}

struct kz_delayed_claim *kz_delayed_claims_take(struct kz_delayed_claims *claims, uint64_t now_ms,
                                                bool (*must_wait)(void *data, uint32_t territory),
                                                void *data)
{
    struct kz_delayed_claim *taken = NULL;
    struct kz_delayed_claim **end = &taken;

    for (struct territory_claims **link = &claims->waiting; *link != NULL;) {
        struct territory_claims *list = *link;
        bool is_open = !must_wait(data, list->id.territory);
        while (list->first != NULL && (is_open || list->first->deadline_ms <= now_ms)) {
            *end = list->first;
            end = &list->first->next;
            list->first = *end;
        }
        if (list->first == NULL) {
            *link = list->next;
        } else {
            link = &list->next;
        }
    }
    *end = NULL;
    return taken;
}
