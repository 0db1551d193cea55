/* SPDX-License-Identifier: Apache-2.0 */
/* Finds who gained, who was passed, and which changes are responsible. */
#include "client/replay/favour/comparison.h"

#include "client/replay/favour/bursts.h"
#include "client/replay/favour/contenders.h"
#include "client/replay/favour/rivals.h"
#include "client/replay/favour/undoing.h"

struct comparison {
    struct kz_distribution *distribution;
    struct kz_change_log *log;
    struct kz_outcomes *outcomes;
    struct kz_undone *undone;
    uint32_t undone_count;
    enum kz_scope scope;
    bool has_new_gain; /* False if earlier comparisons have explained all gains. */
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

/* Returns true if CHILD, which is better off in WORLD, has a recent undone change that no
 * difference of this entry names. The wishes of a child that gained are usually a colleague's
 * routine work. */
static bool has_unnamed_change(const struct comparison *comparison,
                               const struct kz_contender *child, enum kz_world world)
{
    const struct kz_change_log *log = comparison->distribution->log;
    struct kz_change_list list = {0};
    bool is_found = false;
    if (child->undone == NULL || comparison->scope != KZ_SCOPE_RECENT) return false;

    (void)kz_undoing_apply(log, child->undone, &list);
    for (uint32_t i = 0; i < list.changes.count; i++)
        is_found |= list.changes.items[i]->named_at != log->index &&
                    (world != KZ_WORLD_REAL || list.changes.items[i]->fact != KZ_FACT_WISHES);
    free(list.changes.items);
    return is_found;
}

/* Removes the children that earlier comparisons have explained from GROUP, which is better off in
 * WORLD. Returns false, and keeps them, if none would be left. */
static bool remove_explained(const struct comparison *comparison, struct kz_contenders *group,
                             enum kz_world world)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < group->list.count; i++) {
        struct kz_contender *child = group->list.items[i];
        if (!child->is_reported[world] || has_unnamed_change(comparison, child, world))
            group->list.items[kept++] = child;
        else if (child->undone != NULL)
            child->undone->is_named = true;
    }
    if (kept > 0) group->list.count = kept;
    return kept > 0;
}

/* Reduces a comparison of all authors to what it adds. Returns false if that is nothing. */
static bool reduce(struct comparison *comparison)
{
    bool is_new = remove_explained(comparison, &comparison->gained, KZ_WORLD_REAL);
    comparison->has_new_gain = is_new;
    (void)remove_explained(comparison, &comparison->passed, KZ_WORLD_UNDONE);
    for (uint32_t i = 0; i < comparison->passed.list.count; i++)
        is_new |= has_unnamed_change(comparison, comparison->passed.list.items[i], KZ_WORLD_UNDONE);
    return is_new;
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
    const struct kz_change_log *log = comparison->distribution->log;
    struct kz_difference *difference = comparison->difference;
    struct kz_change_list list = {0};
    if (undone == NULL) return;

    undone->is_named = true;
    (void)kz_undoing_apply(log, undone, &list);
    for (uint32_t i = 0; i < list.changes.count; i++) {
        struct kz_fact_change *change = list.changes.items[i];
        KZ_ARRAY_PUSH(difference->acts, change->act);
        if (!kz_change_log_is_recent(log, change->act))
            KZ_ARRAY_PUSH(difference->old_changes, change);
        if (comparison->scope == KZ_SCOPE_ALL) continue;
        change->named_at = difference->index;
        change->has_passed |= naming != AS_CAUSE && !difference->needs_ending;
        if (naming == AS_SPENT &&
            (change->spent_by == NULL || change->spent_by->index != difference->index))
            change->spent_by = difference;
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

static const struct kz_act *last_act(const struct kz_undone *undone)
{
    const struct kz_act *last = undone->subject->newest->act;
    for (const struct kz_fact_change *change = undone->subject->newest; change != NULL;
         change = change->older)
        if (change->act->index > last->index) last = change->act;
    return last;
}

/* Returns true if the last change of CHILD is one of a series that also passed another child. */
static bool is_in_series(const struct comparison *comparison, const struct kz_contender *child)
{
    const struct kz_act *own = last_act(child->undone);
    for (uint32_t i = 0; i < comparison->passed.list.count; i++) {
        const struct kz_undone *passed = comparison->passed.list.items[i]->undone;
        const struct kz_act *other = passed == NULL ? NULL : last_act(passed);
        if (other != NULL && other->author == own->author && other->type == own->type &&
            llabs(other->time - own->time) <= KZ_FAVOUR_DAY_MS)
            return true;
    }
    return false;
}

/* Returns true if CHILD would have come before WINNER. */
static bool is_ahead(const struct comparison *comparison, const struct kz_contender *child,
                     const struct kz_contender *winner)
{
    if (kz_distribution_precedes(comparison->distribution, child, winner)) return true;
    if (!comparison->difference->is_joint || winner->undone == NULL) return false;
    const struct kz_contender unaided = kz_contender_with(winner, kz_distribution_facts(winner));
    return kz_distribution_precedes(comparison->distribution, child, &unaided) &&
           is_in_series(comparison, child);
}

/* Adds the children for which the places did not suffice, but which would also have come first. */
static void add_others_ahead(const struct comparison *comparison)
{
    const struct kz_distribution *distribution = comparison->distribution;
    for (uint32_t i = 0; i < distribution->undone.list.count; i++) {
        const struct kz_contender *child = distribution->undone.list.items[i];
        for (uint32_t j = 0; j < comparison->gained.list.count && !gets_something(child); j++) {
            const struct kz_contender *winner = comparison->gained.list.items[j];
            if (!is_ahead(comparison, child, winner)) continue;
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

/* Names all candidates and all decisive applications. Every undone link of twins in the queue makes
 * a candidate, so the subjects that can affect the offer do not suffice. */
static void name_all_candidates(const struct comparison *comparison)
{
    struct kz_distribution *distribution = comparison->distribution;
    struct kz_subject_list subjects = {0};
    struct kz_undone_list all = {0};
    uint32_t count = 0;
    kz_rivals_select_all(comparison->log, distribution->offer.queue, &subjects);
    kz_undoing_collect(&all, &subjects, distribution, comparison->scope);
    for (uint32_t i = 0; i < all.subjects.count; i++)
        if (all.subjects.items[i].owner == comparison->undone->owner)
            all.subjects.items[count++] = all.subjects.items[i];

    kz_distribution_undo(distribution, all.subjects.items, count);
    for (uint32_t i = 0; i < count; i++) {
        struct kz_undone *undone = &all.subjects.items[i];
        if (may_matter(distribution, undone) || matters(distribution, undone))
            name(comparison, undone, AS_CAUSE);
    }
    kz_distribution_undo(distribution, NULL, 0);
    free(all.subjects.items);
    kz_subject_list_finish(&subjects);
}

static void name_other_causes(const struct comparison *comparison)
{
    struct kz_distribution *distribution = comparison->distribution;
    struct kz_undone *end = comparison->undone + comparison->undone_count;
    for (struct kz_undone *undone = comparison->undone; undone < end; undone++)
        if (!undone->is_named && may_matter(distribution, undone) && matters(distribution, undone))
            name(comparison, undone, AS_CAUSE);
    if (comparison->difference->acts.count == 0) name_all_candidates(comparison);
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
    bool is_joint = comparison->scope == KZ_SCOPE_RECENT || comparison->scope == KZ_SCOPE_ALL;
    if (is_joint && !reduce(comparison)) return;

    comparison->difference = kz_outcomes_add(
        comparison->outcomes, (uint32_t)kz_machine_applied(distribution->machine) + 1,
        distribution->offer.queue, distribution->log->now);
    comparison->difference->is_exchange = distribution->offer.kind == KZ_OFFER_EXCHANGE;
    comparison->difference->is_joint = is_joint;
    comparison->difference->needs_ending = comparison->scope >= KZ_SCOPE_OLD_ENTRY;
    for (uint32_t i = 0; i < comparison->gained.list.count; i++) {
        struct kz_contender *child = comparison->gained.list.items[i];
        child->is_reported[KZ_WORLD_REAL] = true;
        struct kz_effect *effect =
            kz_outcomes_add_effect(comparison->outcomes, comparison->difference, KZ_GAIN_EXPECTED,
                                   child->number, child->awards[KZ_WORLD_REAL].kindergarten);
        effect->leap = leap_of(distribution, child);
        name(comparison, child->undone, AS_CAUSE);
    }
    for (uint32_t i = 0; i < comparison->passed.list.count; i++) {
        struct kz_contender *child = comparison->passed.list.items[i];
        child->is_reported[KZ_WORLD_UNDONE] = true;
        add_passed(comparison, child, child->awards[KZ_WORLD_UNDONE].kindergarten, AS_SPENT);
    }
    if (!is_joint || comparison->has_new_gain) add_others_ahead(comparison);
    name_other_causes(comparison);
}

static void compare_each_owner(struct comparison *comparison, const struct kz_undone_list *list)
{
    struct kz_undone *subjects = list->subjects.items;
    for (uint32_t first = 0, end = 0; first < list->subjects.count; first = end) {
        bool may_differ = false;
        for (; end < list->subjects.count && subjects[end].owner == subjects[first].owner; end++)
            may_differ =
                may_differ || kz_distribution_may_change(comparison->distribution, &subjects[end]);
        comparison->undone = &subjects[first];
        comparison->undone_count = end - first;
        if (may_differ) compare(comparison);
    }
}

void kz_comparison_run(struct kz_distribution *distribution, struct kz_change_log *log,
                       struct kz_outcomes *outcomes)
{
    struct kz_subject_list subjects = {0};
    struct kz_undone_list list = {0};
    struct comparison comparison = {.distribution = distribution, .log = log, .outcomes = outcomes};
    struct kz_place_offer *offer = &distribution->offer;
    kz_distribution_run(distribution, KZ_WORLD_REAL);
    if (offer->kindergarten == 0)
        offer->kindergarten = kz_distribution_contender(distribution, offer->application)
                                  ->awards[KZ_WORLD_REAL]
                                  .kindergarten;

    kz_bursts_examine(log, distribution);
    for (; comparison.scope < KZ_SCOPE_END; comparison.scope++) {
        if (!kz_rivals_may_gain(log, distribution, comparison.scope)) continue;
        if (subjects.subjects.count == 0) kz_rivals_select(log, distribution, &subjects);
        kz_undoing_collect(&list, &subjects, distribution, comparison.scope);
        compare_each_owner(&comparison, &list);
        kz_distribution_undo(distribution, NULL, 0);
    }
    kz_subject_list_finish(&subjects);
    free(list.subjects.items);
    free(comparison.gained.list.items);
    free(comparison.passed.list.items);
}
