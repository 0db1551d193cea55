/* SPDX-License-Identifier: Apache-2.0 */
/* The signs and their weights, which docs/reference/audit.md states for auditors. */
#include "client/replay/favour/ranking.h"

#define SHORTLY_MS      (2 * KZ_FAVOUR_DAY_MS)
#define REVERSAL_MS     (7 * KZ_FAVOUR_DAY_MS)
#define FREQUENT_MIN    5
#define FREQUENT_FACTOR 3

static const uint32_t weights[KZ_SIGN_END] = {
    [KZ_SIGN_UNDONE] = 4,         [KZ_SIGN_SEVERAL] = 3,  [KZ_SIGN_NO_DOCUMENT] = 3,
    [KZ_SIGN_SHORTLY_BEFORE] = 2, [KZ_SIGN_FREQUENT] = 1,
};

/* The entries of one author, or of all authors with one role. */
struct workload {
    uint32_t by_type[KZ_ENTRY_TYPE_END];
    uint32_t total;
};

struct kz_ranking {
    const struct kz_change_log *log;
    struct kz_application_map ordinals;
    KZ_ARRAY(struct workload) authors;
    struct workload roles[KZ_ROLE_END];
};

struct kz_ranking *kz_ranking_create(const struct kz_change_log *log)
{
    struct kz_ranking *ranking = kz_alloc_zeroed(sizeof *ranking);
    ranking->log = log;
    for (uint32_t slot = 0; slot < log->acts.used; slot++) {
        const struct kz_act *act = kz_table_at(&log->acts, slot);
        if (act->author == 0) continue;
        if (kz_application_map_get(&ranking->ordinals, act->author) == 0) {
            KZ_ARRAY_PUSH(ranking->authors, (struct workload){0});
            kz_application_map_set(&ranking->ordinals, act->author, ranking->authors.count);
        }
        struct workload *own =
            &ranking->authors.items[kz_application_map_get(&ranking->ordinals, act->author) - 1];
        own->by_type[act->type]++;
        own->total++;
        ranking->roles[act->role].by_type[act->type]++;
        ranking->roles[act->role].total++;
    }
    return ranking;
}

void kz_ranking_destroy(struct kz_ranking *ranking)
{
    kz_application_map_finish(&ranking->ordinals);
    free(ranking->authors.items);
    free(ranking);
}

static bool is_frequent(const struct kz_ranking *ranking, const struct kz_act *act)
{
    if (act->author == 0) return false;
    const struct workload *own =
        &ranking->authors.items[kz_application_map_get(&ranking->ordinals, act->author) - 1];
    const struct workload *all = &ranking->roles[act->role];
    int64_t count = own->by_type[act->type];
    int64_t others = (int64_t)all->total - own->total;
    return count >= FREQUENT_MIN && others > 0 &&
           count * others >= FREQUENT_FACTOR * (all->by_type[act->type] - count) * own->total;
}

uint32_t kz_ranking_signs(const struct kz_ranking *ranking, const struct kz_difference *difference)
{
    uint32_t signs = 0;
    uint32_t touched = 0;
    for (uint32_t i = 0; i < difference->effects.count; i++)
        touched += difference->effects.items[i]->is_direct &&
                   difference->effects.items[i]->stage >= KZ_LOSS_OPEN;
    if (touched > 1) signs |= 1U << KZ_SIGN_SEVERAL;

    for (uint32_t i = 0; i < difference->acts.count; i++) {
        const struct kz_act *act = difference->acts.items[i];
        int64_t limit = act->is_reversed_by_author ? ranking->log->period_ms : REVERSAL_MS;
        if (act->reversed_at >= difference->time && act->reversed_at - difference->time <= limit)
            signs |= 1U << KZ_SIGN_UNDONE;
        if (act->index < difference->index && difference->time - act->time <= SHORTLY_MS)
            signs |= 1U << KZ_SIGN_SHORTLY_BEFORE;
        if (act->lacks_document) signs |= 1U << KZ_SIGN_NO_DOCUMENT;
        if (is_frequent(ranking, act)) signs |= 1U << KZ_SIGN_FREQUENT;
    }
    return signs;
}

static uint32_t longest_wait(const struct kz_favour *favour)
{
    uint32_t days = 0;
    for (uint32_t i = 0; i < favour->passed.count; i++)
        if (favour->passed.items[i].days > days) days = favour->passed.items[i].days;
    return days;
}

static int by_rank(const void *left, const void *right)
{
    const struct kz_favour *a = left;
    const struct kz_favour *b = right;
    int order = kz_array_order(b->score, a->score);
    if (order == 0) order = kz_array_order(longest_wait(b), longest_wait(a));
    if (order == 0) order = kz_array_order(a->gained.items[0].index, b->gained.items[0].index);
    return order != 0 ? order
                      : kz_array_order(a->entries.items[a->entries.count - 1],
                                       b->entries.items[b->entries.count - 1]);
}

void kz_ranking_sort(struct kz_favour_list *list)
{
    for (uint32_t i = 0; i < list->favours.count; i++)
        for (int sign = 0; sign < KZ_SIGN_END; sign++)
            list->favours.items[i].score +=
                (list->favours.items[i].signs >> sign & 1) * weights[sign];
    KZ_ARRAY_SORT(list->favours, by_rank);
}
