/* SPDX-License-Identifier: Apache-2.0 */
/* Unwinds the stacks of changes, and selects the subjects that a comparison needs. */
#include "client/replay/favour/undoing.h"

#include "client/replay/favour/outcomes.h"

/* ---- One subject ---- */

static uint32_t owner_of(const struct kz_act *act, enum kz_scope scope)
{
    if (scope == KZ_SCOPE_AUTHOR) return act->author;
    return scope == KZ_SCOPE_OLD_ENTRY ? act->index : 0;
}

static bool is_in_scope(const struct kz_change_log *log, const struct kz_fact_change *change,
                        const struct kz_undone *undone)
{
    if (owner_of(change->act, undone->scope) != undone->owner) return false;
    if (kz_change_log_is_recent(log, change->act)) return undone->scope != KZ_SCOPE_OLD_ENTRY;
    return undone->scope >= KZ_SCOPE_OLD_ENTRY && change->fact != KZ_FACT_OPEN;
}

/* Returns true if CHANGE is undone. The changes must be passed newest first. STOPPED is the set of
 * facts whose stacks cannot be unwound any further. */
static bool unwinds(const struct kz_change_log *log, const struct kz_fact_change *change,
                    const struct kz_undone *undone, uint32_t *stopped)
{
    bool is_spent = change->spent_by != NULL && change->spent_by->standing_gains > 0;
    if (!is_in_scope(log, change, undone) || is_spent || change->fact >= KZ_FACT_ACCESS)
        *stopped |= 1U << change->fact;
    return (*stopped & 1U << change->fact) == 0;
}

bool kz_undoing_apply(const struct kz_change_log *log, struct kz_undone *undone,
                      struct kz_change_list *out_list)
{
    const struct kz_fact_subject *subject = undone->subject;
    uint32_t stopped = 0;
    bool differs = false;
    undone->facts = subject->facts;
    for (struct kz_fact_change *change = subject->newest; change != NULL; change = change->older)
        if (unwinds(log, change, undone, &stopped))
            kz_facts_copy(&undone->facts, &change->before, change->fact);

    stopped = 0;
    for (struct kz_fact_change *change = subject->newest; change != NULL; change = change->older) {
        if (!unwinds(log, change, undone, &stopped) ||
            kz_facts_equal(&undone->facts, &subject->facts, change->fact))
            continue;
        differs = true;
        if (out_list != NULL) KZ_ARRAY_PUSH(out_list->changes, change);
    }
    return differs;
}

/* ---- The subjects of an offer ---- */

static bool concerns(const struct kz_fact_subject *subject, const struct kz_facts *facts,
                     uint32_t queue)
{
    if (subject->kind == KZ_SUBJECT_APPLICATION) return facts->queue == queue;
    return subject->kind != KZ_SUBJECT_QUEUE || subject->number == queue;
}

static bool may_compete(const struct kz_facts *facts, uint32_t kindergarten)
{
    return facts->standing.state == KZ_CALLED || facts->standing.kindergarten == kindergarten ||
           facts->twin != 0 || kz_facts_wish_rank(facts, kindergarten) < KZ_WISHES_MAX;
}

/* Returns false if SUBJECT has no part in OFFER, whichever of its changes are undone. */
static bool may_affect(const struct kz_fact_subject *subject, const struct kz_place_offer *offer)
{
    if (subject->number == offer->application || subject->number == offer->holder ||
        may_compete(&subject->facts, offer->kindergarten))
        return true;
    for (const struct kz_fact_change *change = subject->newest; change != NULL;
         change = change->older)
        if (may_compete(&change->before, offer->kindergarten)) return true;
    return false;
}

static bool is_collected(const struct kz_undone_list *list, const struct kz_fact_subject *subject,
                         uint32_t owner)
{
    for (uint32_t i = list->subjects.count; i-- > 0 && list->subjects.items[i].subject == subject;)
        if (list->subjects.items[i].owner == owner) return true;
    return false;
}

static void collect_subject(struct kz_undone_list *list, const struct kz_distribution *distribution,
                            struct kz_fact_subject *subject, enum kz_scope scope)
{
    const struct kz_change_log *log = distribution->log;
    uint32_t queue = kz_facts_queue(distribution->offer.queue);
    uint32_t seen_facts = 0;
    if (scope < KZ_SCOPE_OLD_ENTRY && log->now - subject->changed_at > log->period_ms) return;

    for (const struct kz_fact_change *change = subject->newest; change != NULL;
         change = change->older) {
        /* Only the owner of the top of a stack has anything to undo. */
        if ((seen_facts & 1U << change->fact) != 0) continue;
        seen_facts |= 1U << change->fact;
        struct kz_undone undone = {subject, .scope = scope, .owner = owner_of(change->act, scope)};
        if (!is_collected(list, subject, undone.owner) && kz_undoing_apply(log, &undone, NULL) &&
            (concerns(subject, &subject->facts, queue) || concerns(subject, &undone.facts, queue)))
            KZ_ARRAY_PUSH(list->subjects, undone);
    }
}

static int by_owner(const void *left, const void *right)
{
    const struct kz_undone *a = left;
    const struct kz_undone *b = right;
    if (a->owner != b->owner) return kz_array_order(a->owner, b->owner);
    if (a->subject->kind != b->subject->kind)
        return kz_array_order(a->subject->kind, b->subject->kind);
    return kz_array_order(a->subject->number, b->subject->number);
}

void kz_undoing_collect(struct kz_undone_list *list, struct kz_territory_changes *territory,
                        const struct kz_distribution *distribution, enum kz_scope scope)
{
    const struct kz_change_log *log = distribution->log;
    const struct kz_place_offer *offer = &distribution->offer;
    const struct kz_subject_list *applications =
        &kz_change_log_queue(territory, kz_facts_queue(offer->queue))->changed;
    /* Any family may count as wishing for a kindergarten that would be closed. */
    bool affects_all =
        offer->kind == KZ_OFFER_BULLETIN || offer->kind == KZ_OFFER_OPEN ||
        kz_change_log_last(log, kz_change_log_find(log, &log->kindergartens, offer->kindergarten),
                           KZ_FACT_OPEN) != NULL;

    list->subjects.count = 0;
    for (uint32_t i = 0; i < territory->changed.subjects.count; i++)
        collect_subject(list, distribution, territory->changed.subjects.items[i], scope);
    for (uint32_t i = 0; i < applications->subjects.count; i++)
        if (affects_all || may_affect(applications->subjects.items[i], offer))
            collect_subject(list, distribution, applications->subjects.items[i], scope);
    KZ_ARRAY_SORT(list->subjects, by_owner);
}

static bool may_decide(const struct kz_change_log *log, const struct kz_fact_subject *subject)
{
    if (subject->has_moved || log->now - subject->changed_at <= log->period_ms)
        return subject->newest != NULL;
    if (subject->kind == KZ_SUBJECT_KINDERGARTEN) return false;
    bool takes_part = subject->kind != KZ_SUBJECT_APPLICATION || subject->facts.is_live ||
                      subject->facts.wishes[0] != 0 || subject->facts.twin != 0;
    for (const struct kz_fact_change *change = subject->newest; change != NULL;
         change = change->older)
        if ((takes_part || change->fact == KZ_FACT_LIVE || change->fact == KZ_FACT_WISHES) &&
            (change->spent_by == NULL || !change->spent_by->has_final_gain))
            return true;
    return false;
}

void kz_undoing_prune(const struct kz_change_log *log, struct kz_subject_list *list)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < list->subjects.count; i++) {
        struct kz_fact_subject *subject = list->subjects.items[i];
        if (may_decide(log, subject))
            list->subjects.items[kept++] = subject;
        else
            kz_application_map_set(&list->is_listed, subject->ordinal, 0);
    }
    list->subjects.count = kept;
}
