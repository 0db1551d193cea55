/* SPDX-License-Identifier: Apache-2.0 */
/* Unwinds the stacks of changes, and groups the results by owner. */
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
    return owner_of(change->act, undone->scope) == undone->owner &&
           kz_scope_covers(log, undone->scope, change);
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

void kz_undoing_collect(struct kz_undone_list *list, const struct kz_subject_list *subjects,
                        const struct kz_distribution *distribution, enum kz_scope scope)
{
    list->subjects.count = 0;
    for (uint32_t i = 0; i < subjects->subjects.count; i++)
        collect_subject(list, distribution, subjects->subjects.items[i], scope);
    KZ_ARRAY_SORT(list->subjects, by_owner);
}
