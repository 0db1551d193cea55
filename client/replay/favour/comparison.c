/* SPDX-License-Identifier: Apache-2.0 */
/* Finds who gained, who was passed, and which of an author's changes are responsible. */
#include "client/replay/favour/comparison.h"

/* ---- Collecting the authors ---- */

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
    if (subject->kind != KZ_SUBJECT_APPLICATION || subject->number == offer->application ||
        subject->number == offer->holder || may_compete(&subject->facts, offer->kindergarten))
        return true;
    for (const struct kz_fact_change *change = subject->newest; change != NULL;
         change = change->older)
        if (may_compete(&change->before, offer->kindergarten)) return true;
    return false;
}

static bool is_collected(const struct kz_undone_list *list, const struct kz_fact_subject *subject,
                         uint32_t author)
{
    for (uint32_t i = list->subjects.count; i-- > 0 && list->subjects.items[i].subject == subject;)
        if (list->subjects.items[i].author == author) return true;
    return false;
}

static void collect_subject(struct kz_undone_list *list, const struct kz_change_log *log,
                            struct kz_fact_subject *subject, uint32_t queue,
                            const struct kz_place_offer *offer)
{
    uint32_t seen_facts = 0;
    bool is_here = concerns(subject, &subject->facts, queue);
    if (!is_here && !subject->has_moved) return;
    if (offer != NULL && !may_affect(subject, offer)) return;

    for (const struct kz_fact_change *change = subject->newest; change != NULL;
         change = change->older) {
        /* Only the author of the top of a stack has anything to undo. */
        if ((seen_facts & 1U << change->fact) != 0) continue;
        seen_facts |= 1U << change->fact;
        if (is_collected(list, subject, change->act->author)) continue;
        struct kz_undone undone = {.subject = subject, .author = change->act->author};
        if (kz_change_log_undo(log, subject, undone.author, &undone.facts, NULL) &&
            (is_here || concerns(subject, &undone.facts, queue)))
            KZ_ARRAY_PUSH(list->subjects, undone);
    }
}

static int by_author(const void *left, const void *right)
{
    const struct kz_undone *a = left;
    const struct kz_undone *b = right;
    if (a->author != b->author) return kz_array_order(a->author, b->author);
    if (a->subject->kind != b->subject->kind)
        return kz_array_order(a->subject->kind, b->subject->kind);
    return kz_array_order(a->subject->number, b->subject->number);
}

bool kz_comparison_collect(struct kz_undone_list *list, struct kz_change_log *log,
                           struct kz_queue_id queue, const struct kz_place_offer *offer)
{
    struct kz_territory_changes *territory = kz_change_log_territory(log, queue.territory);
    /* Any family may count as wishing for a kindergarten that would be closed. */
    if (offer != NULL &&
        kz_change_log_last(log, kz_change_log_find(log, &log->kindergartens, offer->kindergarten),
                           KZ_FACT_OPEN) != NULL)
        offer = NULL;
    list->subjects.count = 0;
    kz_change_log_prune(log, territory);
    for (uint32_t i = 0; i < territory->changed.count; i++)
        collect_subject(list, log, territory->changed.items[i], kz_facts_queue(queue), offer);
    KZ_ARRAY_SORT(list->subjects, by_author);
    return list->subjects.count > 0;
}

/* ---- Comparing for one author ---- */

struct comparison {
    struct kz_distribution *distribution;
    struct kz_outcomes *outcomes;
    struct kz_undone *undone;
    uint32_t undone_count;
    struct kz_contenders gained;
    struct kz_contenders passed;
    struct kz_difference *difference;
};

/* Returns true if a family with these FACTS prefers the award A, which is given, to B. */
static bool is_better(const struct kz_facts *facts, const struct kz_award *a,
                      const struct kz_award *b)
{
    if (!b->is_given) return true;
    if (a->kindergarten == 0 || b->kindergarten == 0 || a->kindergarten == b->kindergarten)
        return false;
    uint32_t rank = kz_facts_wish_rank(facts, b->kindergarten);
    return rank == KZ_WISHES_MAX || kz_facts_wish_rank(facts, a->kindergarten) < rank;
}

/* Lists the children that are better off in WORLD than in OTHER. */
static void find_better_off(const struct kz_distribution *distribution, enum kz_world world,
                            enum kz_world other, struct kz_contenders *out)
{
    out->list.count = 0;
    for (uint32_t i = 0; i < distribution->awarded[world].list.count; i++) {
        struct kz_contender *child = distribution->awarded[world].list.items[i];
        const struct kz_facts *facts =
            world == KZ_WORLD_REAL ? &child->real : kz_distribution_facts(child);
        if (is_better(facts, &child->awards[world], &child->awards[other]))
            KZ_ARRAY_PUSH(out->list, child);
    }
}

static bool contains(const struct kz_contenders *group, const struct kz_contender *child)
{
    for (uint32_t i = 0; i < group->list.count; i++)
        if (group->list.items[i] == child) return true;
    return false;
}

/* Removes the children of PART from GROUP, if they are a proper subset of it. A child whose wishes
 * were changed can be better off in both worlds, and the other children then show its side. */
static void remove_subset(struct kz_contenders *group, const struct kz_contenders *part)
{
    uint32_t kept = 0;
    if (part->list.count >= group->list.count) return;
    for (uint32_t i = 0; i < part->list.count; i++)
        if (!contains(group, part->list.items[i])) return;
    for (uint32_t i = 0; i < group->list.count; i++)
        if (!contains(part, group->list.items[i])) group->list.items[kept++] = group->list.items[i];
    group->list.count = kept;
}

static bool counts(const struct comparison *comparison)
{
    for (uint32_t i = 0; i < comparison->gained.list.count; i++) {
        const struct kz_contender *child = comparison->gained.list.items[i];
        if (kz_distribution_facts(child)->queue != child->real.queue) return true;
        for (uint32_t j = 0; j < comparison->passed.list.count; j++)
            if (comparison->passed.list.items[j] != child) return true;
    }
    return false;
}

/* Returns true if somebody gets something else when UNDONE alone keeps its real facts. */
static bool matters(struct kz_distribution *distribution, struct kz_undone *undone)
{
    const struct kz_contenders *trial = &distribution->awarded[KZ_WORLD_TRIAL];
    undone->is_left_out = true;
    kz_distribution_run(distribution, KZ_WORLD_TRIAL);
    undone->is_left_out = false;

    for (uint32_t i = 0; i < trial->list.count; i++) {
        const struct kz_award *awards = trial->list.items[i]->awards;
        if (!awards[KZ_WORLD_UNDONE].is_given ||
            awards[KZ_WORLD_UNDONE].kindergarten != awards[KZ_WORLD_TRIAL].kindergarten)
            return true;
    }
    return trial->list.count != distribution->awarded[KZ_WORLD_UNDONE].list.count;
}

enum naming { AS_CAUSE, AS_PASSED, AS_SPENT };

static void name(const struct comparison *comparison, struct kz_undone *undone, enum naming naming)
{
    struct kz_facts facts;
    struct kz_change_list list = {0};
    if (undone == NULL) return;

    undone->is_named = true;
    (void)kz_change_log_undo(comparison->distribution->log, undone->subject, undone->author, &facts,
                             &list);
    for (uint32_t i = 0; i < list.changes.count; i++) {
        struct kz_fact_change *change = list.changes.items[i];
        KZ_ARRAY_PUSH(comparison->difference->acts, change->act);
        change->has_passed |= naming != AS_CAUSE;
        if (naming == AS_SPENT) change->standing_gains = &comparison->difference->standing_gains;
    }
    free(list.changes.items);
}

static void add_passed(const struct comparison *comparison, const struct kz_contender *child,
                       uint32_t kindergarten, enum naming naming)
{
    const struct kz_facts *real = &child->real;
    enum kz_effect_stage stage =
        child->awards[KZ_WORLD_REAL].is_given ? KZ_LOSS_FINAL : KZ_LOSS_OPEN;
    struct kz_effect *effect = kz_outcomes_add_effect(comparison->outcomes, comparison->difference,
                                                      stage, child->number, kindergarten);
    effect->is_mover = kz_distribution_facts(child)->attends != 0;
    if (real->standing.state == KZ_CALLED || real->standing.state == KZ_REFERRED ||
        (real->attends != 0 && !effect->is_mover))
        effect->child.outcome = KZ_PASSED_PLACED;
    if (!real->is_live && real->attends == 0) effect->child.outcome = KZ_PASSED_LEFT;
    effect->is_direct = child->undone != NULL;
    effect->was_referred = kz_distribution_facts(child)->standing.state == KZ_REFERRED;
    name(comparison, child->undone, naming);
}

static bool gets_something(const struct kz_contender *child)
{
    return child->awards[KZ_WORLD_REAL].is_given || child->awards[KZ_WORLD_UNDONE].is_given;
}

/* Adds the children for which the places did not suffice, but which would also have come first. */
static void add_others_ahead(const struct comparison *comparison)
{
    const struct kz_distribution *distribution = comparison->distribution;
    for (uint32_t i = 0; i < distribution->undone.list.count; i++) {
        const struct kz_contender *child = distribution->undone.list.items[i];
        for (uint32_t j = 0; j < comparison->gained.list.count && !gets_something(child); j++) {
            const struct kz_contender *winner = comparison->gained.list.items[j];
            if (!kz_distribution_precedes(distribution, child, winner)) continue;
            add_passed(comparison, child, winner->awards[KZ_WORLD_REAL].kindergarten, AS_PASSED);
            break;
        }
    }
}

/* Returns true if UNDONE can affect other children without gaining or being passed itself. */
static bool may_matter(struct kz_distribution *distribution, const struct kz_undone *undone)
{
    const struct kz_fact_subject *subject = undone->subject;
    return subject->kind != KZ_SUBJECT_APPLICATION || undone->facts.twin != subject->facts.twin ||
           gets_something(kz_distribution_contender(distribution, subject->number));
}

static void name_other_causes(const struct comparison *comparison)
{
    struct kz_distribution *distribution = comparison->distribution;
    struct kz_undone *end = comparison->undone + comparison->undone_count;
    for (struct kz_undone *undone = comparison->undone; undone < end; undone++)
        if (!undone->is_named && may_matter(distribution, undone) && matters(distribution, undone))
            name(comparison, undone, AS_CAUSE);
    if (comparison->difference->acts.count > 0) return;
    for (struct kz_undone *undone = comparison->undone; undone < end; undone++)
        if (may_matter(distribution, undone) || matters(distribution, undone))
            name(comparison, undone, AS_CAUSE);
}

/* Returns the positions by which the undone changes moved CHILD ahead. A child that would have no
 * application is counted from the end of the queue. */
static uint32_t leap_of(const struct kz_distribution *distribution,
                        const struct kz_contender *child)
{
    struct kz_facts from = *kz_distribution_facts(child);
    struct kz_facts to = child->real;
    uint32_t territory = distribution->offer.queue.territory;
    if (to.standing.state != KZ_WAITING || distribution->offer.kind == KZ_OFFER_CLAIM) return 0;
    if (from.standing.state == KZ_REFERRED || from.standing.state == KZ_CALLED) return 0;
    to.is_owed = child->awards[KZ_WORLD_REAL].set == KZ_OWED;
    if (child->undone == NULL && to.is_owed == from.is_owed) return 0;
    if (!kz_facts_equal(&from, &to, KZ_FACT_CHILD))
        from = (struct kz_facts){INT64_MAX, from.queue, .category = KZ_GENERAL};

    uint32_t before = kz_facts_position(distribution->machine, territory, child->number, &from);
    uint32_t after = kz_facts_position(distribution->machine, territory, child->number, &to);
    if (from.queue == to.queue) before--; /* The child itself is among those ahead of it. */
    return before > after ? before - after : 0;
}

static void compare(struct comparison *comparison)
{
    struct kz_distribution *distribution = comparison->distribution;
    kz_distribution_undo(distribution, comparison->undone, comparison->undone_count);
    kz_distribution_run(distribution, KZ_WORLD_UNDONE);
    find_better_off(distribution, KZ_WORLD_REAL, KZ_WORLD_UNDONE, &comparison->gained);
    find_better_off(distribution, KZ_WORLD_UNDONE, KZ_WORLD_REAL, &comparison->passed);
    if (!counts(comparison)) return;
    remove_subset(&comparison->gained, &comparison->passed);
    remove_subset(&comparison->passed, &comparison->gained);

    comparison->difference = kz_outcomes_add(
        comparison->outcomes, (uint32_t)kz_machine_applied(distribution->machine) + 1,
        distribution->offer.queue, distribution->log->now);
    comparison->difference->is_exchange = distribution->offer.kind == KZ_OFFER_EXCHANGE;
    for (uint32_t i = 0; i < comparison->gained.list.count; i++) {
        const struct kz_contender *child = comparison->gained.list.items[i];
        struct kz_effect *effect =
            kz_outcomes_add_effect(comparison->outcomes, comparison->difference, KZ_GAIN_EXPECTED,
                                   child->number, child->awards[KZ_WORLD_REAL].kindergarten);
        effect->leap = leap_of(distribution, child);
        name(comparison, child->undone, AS_CAUSE);
    }
    for (uint32_t i = 0; i < comparison->passed.list.count; i++) {
        const struct kz_contender *child = comparison->passed.list.items[i];
        add_passed(comparison, child, child->awards[KZ_WORLD_UNDONE].kindergarten, AS_SPENT);
    }
    add_others_ahead(comparison);
    name_other_causes(comparison);
}

void kz_comparison_run(struct kz_distribution *distribution, struct kz_undone_list *list,
                       struct kz_outcomes *outcomes)
{
    struct comparison comparison = {.distribution = distribution, .outcomes = outcomes};
    struct kz_place_offer *offer = &distribution->offer;
    kz_distribution_run(distribution, KZ_WORLD_REAL);
    if (offer->kindergarten == 0)
        offer->kindergarten = kz_distribution_contender(distribution, offer->application)
                                  ->awards[KZ_WORLD_REAL]
                                  .kindergarten;

    for (uint32_t end = 0; end < list->subjects.count;) {
        uint32_t first = end;
        comparison.undone = &list->subjects.items[first];
        for (; end < list->subjects.count &&
               list->subjects.items[end].author == comparison.undone->author;
             end++)
            list->subjects.items[end].is_named = false;
        comparison.undone_count = end - first;
        compare(&comparison);
    }
    free(comparison.gained.list.items);
    free(comparison.passed.list.items);
}
