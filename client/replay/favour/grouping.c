/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the list of favours, with a union-find structure over the differences. */
#include "client/replay/favour/grouping.h"

#include "client/replay/favour/ranking.h"

struct member {
    const struct kz_difference *difference;
    uint32_t slot;
    uint32_t group; /* First the territory, and then the position of an earlier member. */
};

struct group_members {
    KZ_ARRAY(struct member) list;
};

static int by_group(const void *left, const void *right)
{
    const struct member *a = left;
    const struct member *b = right;
    return a->group != b->group ? kz_array_order(a->group, b->group)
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

/* Sorts MEMBERS so that each favour's differences are adjacent and in order of time. */
static void group(struct group_members *members)
{
    struct kz_application_map last_use = {0}; /* By an entry's index, a position plus 1. */
    KZ_ARRAY_SORT(members->list, by_group);
    struct member *items = members->list.items;
    for (uint32_t i = 0; i < members->list.count; i++) {
        const struct kz_difference *difference = items[i].difference;
        items[i].group = i;
        for (uint32_t j = 0; j < difference->acts.count; j++) {
            uint32_t index = difference->acts.items[j]->index;
            uint32_t link = kz_application_map_get(&last_use, index);
            kz_application_map_set(&last_use, index, i + 1);
            if (link == 0 ||
                items[link - 1].difference->queue.territory != difference->queue.territory)
                continue;
            uint32_t root = root_of(items, link - 1);
            items[root_of(items, i)].group = root;
        }
    }
    for (uint32_t i = 0; i < members->list.count; i++)
        items[i].group = root_of(items, i);
    KZ_ARRAY_SORT(members->list, by_group);
    kz_application_map_finish(&last_use);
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

static bool is_selected(const struct kz_difference *difference,
                        const struct kz_favour_options *options)
{
    if (options->territory != 0 && options->territory != difference->queue.territory) return false;
    for (uint32_t i = 0; i < difference->effects.count; i++)
        if (kz_effect_is_listed_gain(difference->effects.items[i], options->from))
            return difference->acts.count > 0 && !is_plain_correction(difference) &&
                   !is_first_assignment(difference);
    return false;
}

struct list_builder {
    int64_t now;
    uint64_t from;
    struct kz_favour_list *list;
    struct kz_application_map entries;
    struct kz_application_map passed;
};

static void add_difference(struct list_builder *builder, struct kz_favour *favour,
                           const struct kz_difference *difference)
{
    uint32_t stamp = builder->list->favours.count + 1;
    for (uint32_t i = 0; i < difference->acts.count; i++)
        for (const struct kz_act *act = difference->acts.items[i]; act != NULL; act = act->code)
            if (is_new(&builder->entries, act->index, stamp))
                KZ_ARRAY_PUSH(favour->entries, act->index);

    for (uint32_t i = 0; i < difference->effects.count; i++) {
        const struct kz_effect *effect = difference->effects.items[i];
        struct kz_favour_child child = effect->child;
        if (kz_effect_is_listed_gain(effect, builder->from)) KZ_ARRAY_PUSH(favour->gained, child);
        if (effect->stage < KZ_LOSS_OPEN || !is_new(&builder->passed, child.application, stamp))
            continue;
        int64_t end = child.outcome == KZ_PASSED_WAITING ? builder->now : effect->ended_at;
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

static uint32_t count_places(const struct kz_favour_list *list)
{
    struct kz_favour all = {0};
    for (uint32_t i = 0; i < list->favours.count; i++)
        for (uint32_t j = 0; j < list->favours.items[i].gained.count; j++)
            KZ_ARRAY_PUSH(all.gained, list->favours.items[i].gained.items[j]);
    merge_gains(&all);
    free(all.gained.items);
    return all.gained.count;
}

void kz_grouping_build(const struct kz_change_log *log, const struct kz_outcomes *outcomes,
                       const struct kz_favour_options *options, struct kz_favour_list *out_list)
{
    struct group_members members = {0};
    struct list_builder builder = {log->now, options->from, .list = out_list};
    struct kz_ranking *ranking = kz_ranking_create(log, outcomes);
    for (uint32_t slot = 0; slot < outcomes->differences.used; slot++) {
        const struct kz_difference *difference = kz_table_at(&outcomes->differences, slot);
        const struct member member = {difference, slot, difference->queue.territory};
        if (is_selected(difference, options)) KZ_ARRAY_PUSH(members.list, member);
    }
    group(&members);

    for (uint32_t i = 0; i < members.list.count;) {
        const struct member *first = &members.list.items[i];
        const struct kz_act *act = first->difference->acts.items[0];
        struct kz_favour favour = {first->difference->queue.territory, act->index, act->author,
                                   .role = act->role};
        for (; i < members.list.count && members.list.items[i].group == first->group; i++) {
            add_difference(&builder, &favour, members.list.items[i].difference);
            kz_ranking_assess(ranking, members.list.items[i].difference, options->from, &favour);
        }
        merge_gains(&favour);
        KZ_ARRAY_SORT(favour.entries, by_index);
        KZ_ARRAY_PUSH(out_list->favours, favour);
    }
    kz_ranking_sort(out_list);
    out_list->place_count = count_places(out_list);

    kz_ranking_destroy(ranking);
    kz_application_map_finish(&builder.entries);
    kz_application_map_finish(&builder.passed);
    free(members.list.items);
}

void kz_grouping_finish(struct kz_favour_list *list)
{
    for (uint32_t i = 0; i < list->favours.count; i++) {
        free(list->favours.items[i].entries.items);
        free(list->favours.items[i].gained.items);
        free(list->favours.items[i].passed.items);
    }
    free(list->favours.items);
}
