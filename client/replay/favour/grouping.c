/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the list of favours, with a union-find structure over the differences.
 *
 * A favour is named after its first difference. The name is permanent for two reasons: differences
 * are grouped whether or not they are listed, and a later one never merges two existing groups. */
#include "client/replay/favour/grouping.h"

#include "client/replay/favour/ranking.h"

struct member {
    struct kz_difference *difference;
    uint32_t slot;
    uint32_t last_entry;
    uint32_t known_at; /* The entry from which the difference counts. */
    uint32_t group;    /* First the territory, and then the position of an earlier member. */
};

struct group_members {
    KZ_ARRAY(struct member) list;
};

static int by_group(const void *left, const void *right)
{
    const struct member *a = left;
    const struct member *b = right;
    if (a->group != b->group) return kz_array_order(a->group, b->group);
    return a->known_at != b->known_at ? kz_array_order(a->known_at, b->known_at)
                                      : kz_array_order(a->slot, b->slot);
}

static uint32_t root_of(struct member *members, uint32_t i)
{
    while (members[i].group != i) {
        members[i].group = members[members[i].group].group;
        i = members[i].group;
    }
    return i;
}

/* Returns the first member of member I's territory that has KEY. FIRST_USE maps a key to that
 * member's position, plus 1. */
static uint32_t first_with(const struct member *members, uint32_t i,
                           struct kz_application_map *first_use, uint32_t key)
{
    uint32_t link = kz_application_map_get(first_use, key);
    if (link != 0 &&
        members[link - 1].difference->queue.territory == members[i].difference->queue.territory)
        return link - 1;
    kz_application_map_set(first_use, key, i + 1);
    return i;
}

/* Adds member I to the oldest group with which it shares an entry or a gain. The other such groups
 * follow only if they are as new as that member. */
static void join(struct member *members, uint32_t i, struct kz_application_map *entries,
                 struct kz_application_map *places)
{
    const struct kz_difference *difference = members[i].difference;
    KZ_ARRAY(uint32_t) linked = {0};
    uint32_t oldest = members[i].group = i;
    for (uint32_t j = 0; j < difference->acts.count; j++)
        KZ_ARRAY_PUSH(linked, first_with(members, i, entries, difference->acts.items[j]->index));
    for (uint32_t j = 0; j < difference->effects.count; j++)
        if (difference->effects.items[j]->stage < KZ_LOSS_OPEN)
            KZ_ARRAY_PUSH(linked,
                          first_with(members, i, places, difference->effects.items[j]->place));
    for (uint32_t j = 0; j < linked.count; j++)
        if (root_of(members, linked.items[j]) < oldest) oldest = root_of(members, linked.items[j]);
    for (uint32_t j = 0; j < linked.count; j++) {
        struct member *root = &members[root_of(members, linked.items[j])];
        if (root->known_at == members[i].known_at) root->group = oldest;
    }
    members[i].group = oldest;
    free(linked.items);
}

/* Sorts MEMBERS so that each favour's differences are adjacent and in order of time. */
static void group(struct group_members *members)
{
    struct kz_application_map entries = {0};
    struct kz_application_map places = {0};
    KZ_ARRAY_SORT(members->list, by_group);
    struct member *items = members->list.items;
    for (uint32_t i = 0; i < members->list.count; i++)
        join(items, i, &entries, &places);
    for (uint32_t i = 0; i < members->list.count; i++)
        items[i].group = root_of(items, i);
    KZ_ARRAY_SORT(members->list, by_group);
    kz_application_map_finish(&entries);
    kz_application_map_finish(&places);
}

/* Returns true the first time that it is called for KEY and the positive STAMP in a row. */
static bool is_new(struct kz_application_map *seen, uint32_t key, uint32_t stamp)
{
    if (kz_application_map_get(seen, key) == stamp) return false;
    kz_application_map_set(seen, key, stamp);
    return true;
}

/* Returns true if DIFFERENCE only shows that other children took the turn that one correction
 * ended, and that correction was never taken back. */
static bool is_plain_correction(const struct kz_difference *difference)
{
    const struct kz_act *act = difference->acts.items[0];

    for (uint32_t i = 1; i < difference->acts.count; i++)
        if (difference->acts.items[i] != act) return false;
    for (uint32_t i = 0; i < difference->effects.count; i++) {
        const struct kz_effect *effect = difference->effects.items[i];
        if (effect->stage < KZ_LOSS_OPEN && effect->child.application == act->application)
            return false;
    }
    return act->is_standing_correction;
}

/* Returns true if DIFFERENCE is about a child that left after an exchange, but only for another
 * section of the same kindergarten. */
static bool is_first_assignment(const struct kz_difference *difference)
{
    const struct kz_act *act = difference->acts.items[0];
    return act->is_first_assignment && act->index == difference->index;
}

/* Returns true if ACT is an ending of a join or a closing that did not single out the child of
 * GAIN. */
static bool is_impartial(const struct kz_change_log *log, const struct kz_act *act,
                         const struct kz_effect *gain)
{
    const struct kz_fact_subject *subject =
        kz_change_log_find(log, &log->applications, gain->child.application);

    if (act->reorganising == KZ_REORGANISING_JOIN)
        return act->type == KZ_WITHDRAW && gain->was_halted;
    if (act->reorganising != KZ_REORGANISING_CLOSING) return false;
    return (act->type == KZ_WITHDRAW && gain->is_unopposed) ||
           (subject != NULL && subject->leave != NULL &&
            subject->leave->reorganising == KZ_REORGANISING_CLOSING &&
            subject->leave->index > gain->child.index &&
            subject->leave->time - act->time <= KZ_FAVOUR_SOON_MS && subject->facts.attends == 0);
}

static bool is_reorganisation(const struct kz_change_log *log,
                              const struct kz_difference *difference, const struct kz_effect *gain)
{
    for (uint32_t i = 0; i < difference->acts.count; i++)
        if (!is_impartial(log, difference->acts.items[i], gain)) return false;
    return true;
}

static bool is_selected(const struct kz_change_log *log, const struct kz_difference *difference,
                        const struct kz_favour_options *options)
{
    if (difference->acts.count == 0) return false;
    if (options->territory != 0 && options->territory != difference->queue.territory) return false;
    for (uint32_t i = 0; i < difference->effects.count; i++)
        if (kz_effect_is_listed_gain(difference->effects.items[i], options->from) &&
            !is_reorganisation(log, difference, difference->effects.items[i]))
            return !is_plain_correction(difference) && !is_first_assignment(difference);
    return false;
}

struct list_builder {
    const struct kz_change_log *log;
    const struct kz_favour_options *options;
    struct kz_ranking *ranking;
    struct kz_favour_list *list;
    struct kz_application_map entries;
    struct kz_application_map passed;
    uint32_t author; /* That of the present favour. */
};

/* Adds ACT, and the entries that admitted and removed its key if that was new or borrowed. */
static void add_act(struct list_builder *builder, struct kz_favour *favour,
                    const struct kz_act *act)
{
    const struct kz_change_log *log = builder->log;
    const struct kz_tenure *tenure = kz_tenures_get(&log->tenures, act->tenure);
    uint32_t stamp = builder->list->favours.count + 1;
    if (!is_new(&builder->entries, act->index, stamp)) return;
    KZ_ARRAY_PUSH(favour->entries, act->index);
    if (act->author == builder->author && act->index < favour->author_entry)
        favour->author_entry = act->index;

    bool is_recent = !tenure->is_initial && act->time - tenure->began_at <= log->period_ms;
    if (!(is_recent || tenure->is_borrowed)) return;
    if (is_new(&builder->entries, tenure->first_index, stamp))
        KZ_ARRAY_PUSH(favour->admissions, tenure->first_index);
    if (tenure->end_index != 0 && is_new(&builder->entries, tenure->end_index, stamp))
        KZ_ARRAY_PUSH(favour->admissions, tenure->end_index);
}

static void add_difference(struct list_builder *builder, struct kz_favour *favour,
                           const struct kz_difference *difference)
{
    uint32_t stamp = builder->list->favours.count + 1;
    for (uint32_t i = 0; i < difference->acts.count; i++) {
        const struct kz_act *act = difference->acts.items[i];
        add_act(builder, favour, act);
        if (act->code != NULL) add_act(builder, favour, act->code);
        for (int fact = 0; fact < KZ_COPIED_END && act->type != KZ_IDENTIFY; fact++)
            for (const struct kz_act *first = act->sources[fact]; first != NULL;
                 first = first->sources[fact])
                add_act(builder, favour, first);
    }
    for (uint32_t i = 0; i < difference->effects.count; i++) {
        const struct kz_effect *effect = difference->effects.items[i];
        struct kz_favour_child child = effect->child;
        if (kz_effect_is_listed_gain(effect, builder->options->from))
            KZ_ARRAY_PUSH(favour->gained, child);
        if (effect->stage < KZ_LOSS_OPEN || !is_new(&builder->passed, child.application, stamp))
            continue;
        int64_t end = child.outcome == KZ_PASSED_WAITING ? builder->log->now : effect->ended_at;
        child.days = (uint32_t)((end - child.time + KZ_FAVOUR_DAY_MS / 2) / KZ_FAVOUR_DAY_MS);
        KZ_ARRAY_PUSH(favour->passed, child);
    }
}

static int by_index(const void *left, const void *right)
{
    return kz_array_order(*(const uint32_t *)left, *(const uint32_t *)right);
}

static int by_place(const void *left, const void *right)
{
    const struct kz_favour_child *a = left;
    const struct kz_favour_child *b = right;
    return a->index != b->index ? kz_array_order(a->index, b->index)
                                : kz_array_order(a->application, b->application);
}

/* Sorts the gains of FAVOUR, and keeps one of those that several differences found. */
static void merge_gains(struct kz_favour *favour)
{
    uint32_t count = 0;
    KZ_ARRAY_SORT(favour->gained, by_place);
    for (uint32_t i = 0; i < favour->gained.count; i++)
        if (count == 0 || by_place(&favour->gained.items[count - 1], &favour->gained.items[i]) != 0)
            favour->gained.items[count++] = favour->gained.items[i];
    favour->gained.count = count;
}

uint32_t kz_grouping_count_places(const struct kz_favour_list *list)
{
    struct kz_favour all = {0};
    for (uint32_t i = 0; i < list->favours.count; i++)
        for (uint32_t j = 0; j < list->favours.items[i].gained.count; j++)
            KZ_ARRAY_PUSH(all.gained, list->favours.items[i].gained.items[j]);
    merge_gains(&all);
    free(all.gained.items);
    return all.gained.count;
}

/* Returns the last entry that DIFFERENCE named when it was found. It depends least on the period.
 */
static uint32_t last_entry(const struct kz_difference *difference)
{
    uint32_t last = 0;
    for (uint32_t i = 0; i < difference->acts.count; i++) {
        uint32_t index = difference->acts.items[i]->index;
        if (index > last && index <= difference->index) last = index;
    }
    return last;
}

/* Removes the steps that turned out to be no burst. This follows the grouping, so that a claim
 * which is given up later changes no name. */
static void remove_honest_steps(struct kz_difference *difference)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < difference->acts.count; i++) {
        const struct kz_act *act = difference->acts.items[i];
        if (!act->is_step || act->is_in_burst) difference->acts.items[kept++] = act;
    }
    difference->acts.count = kept;
}

/* Adds the favour of a group with COUNT MEMBERS, unless none of them is selected. */
static void add_favour(struct list_builder *builder, const struct member *members, uint32_t count)
{
    struct kz_favour favour = {.territory = members[0].difference->queue.territory,
                               .named_after = members[0].last_entry,
                               .author_entry = UINT32_MAX};
    for (uint32_t i = 0; i < count; i++) {
        if (!is_selected(builder->log, members[i].difference, builder->options)) continue;
        const struct kz_act *deciding = kz_ranking_assess(builder->ranking, members[i].difference,
                                                          builder->options->from, &favour);
        if (deciding != NULL) builder->author = kz_act_original(deciding)->author;
    }
    if (favour.deciding.index == 0) return;
    for (uint32_t i = 0; i < count; i++)
        if (is_selected(builder->log, members[i].difference, builder->options))
            add_difference(builder, &favour, members[i].difference);
    merge_gains(&favour);
    KZ_ARRAY_SORT(favour.entries, by_index);
    KZ_ARRAY_SORT(favour.admissions, by_index);
    KZ_ARRAY_PUSH(builder->list->favours, favour);
}

void kz_grouping_build(const struct kz_change_log *log, struct kz_outcomes *outcomes,
                       const struct kz_favour_options *options, struct kz_favour_list *out_list)
{
    struct group_members members = {0};
    for (uint32_t slot = 0; slot < outcomes->differences.used; slot++) {
        struct kz_difference *difference = kz_table_at(&outcomes->differences, slot);
        struct member member = {difference, slot, last_entry(difference), difference->index,
                                difference->queue.territory};
        if (difference->ending != NULL) member.known_at = difference->ending->end_index;
        if (difference->acts.count > 0) KZ_ARRAY_PUSH(members.list, member);
    }
    group(&members);
    for (uint32_t i = 0; i < members.list.count; i++)
        remove_honest_steps(members.list.items[i].difference);

    struct list_builder builder = {log, options, kz_ranking_create(log, outcomes),
                                   .list = out_list};
    const struct member *items = members.list.items;
    for (uint32_t first = 0, end = 0; first < members.list.count; first = end) {
        while (end < members.list.count && items[end].group == items[first].group)
            end++;
        add_favour(&builder, &items[first], end - first);
    }
    kz_ranking_sort(out_list);
    out_list->place_count = kz_grouping_count_places(out_list);

    kz_ranking_destroy(builder.ranking);
    kz_application_map_finish(&builder.entries);
    kz_application_map_finish(&builder.passed);
    free(members.list.items);
}

void kz_grouping_finish(struct kz_favour_list *list)
{
    for (uint32_t i = 0; i < list->favours.count; i++) {
        free(list->favours.items[i].entries.items);
        free(list->favours.items[i].admissions.items);
        free(list->favours.items[i].gained.items);
        free(list->favours.items[i].passed.items);
    }
    free(list->favours.items);
}
