/* SPDX-License-Identifier: Apache-2.0 */
/* The signs and their weights, which docs/reference/audit.md states for auditors. A favour has the
 * signs of its strongest entry, so that a busy clerk's unrelated entries do not add up. */
#include "client/replay/favour/ranking.h"

#define SHORTLY_MS      (3 * KZ_FAVOUR_DAY_MS)
#define FREQUENT_MIN    5
#define FREQUENT_FACTOR 3
#define FAR_POSITIONS   20
#define UNUSUAL_ONE_IN  20

static const uint32_t weights[KZ_SIGN_END] = {
    [KZ_SIGN_UNDONE] = 6,         [KZ_SIGN_SEVERAL] = 5,  [KZ_SIGN_NO_DOCUMENT] = 2,
    [KZ_SIGN_SHORTLY_BEFORE] = 2, [KZ_SIGN_FREQUENT] = 1, [KZ_SIGN_FAR_AHEAD] = 3,
    [KZ_SIGN_REPLACED_CODE] = 2,  [KZ_SIGN_UNUSUAL] = 2,  [KZ_SIGN_TRADED] = 6,
    [KZ_SIGN_REPLACED_KEY] = 2,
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
    struct workload named; /* The entries that changed a place. */
};

/* Returns the type under which ACT is counted. A new application has the same effect as a change of
 * its date or category. */
static uint8_t type_of(const struct kz_act *act)
{
    if (act->type != KZ_APPLICATION) return act->type;
    return act->is_backdated ? KZ_REDATE : KZ_RECLASSIFY;
}

static void count_named(struct workload *named, const struct kz_outcomes *outcomes)
{
    struct kz_application_map seen = {0};
    for (uint32_t slot = 0; slot < outcomes->differences.used; slot++) {
        const struct kz_difference *difference = kz_table_at(&outcomes->differences, slot);
        for (uint32_t i = 0; i < difference->acts.count && difference->standing_gains > 0; i++) {
            const struct kz_act *act = difference->acts.items[i];
            if (kz_application_map_get(&seen, act->index) != 0) continue;
            kz_application_map_set(&seen, act->index, 1);
            named->by_type[type_of(act)]++;
            named->total++;
        }
    }
    kz_application_map_finish(&seen);
}

struct kz_ranking *kz_ranking_create(const struct kz_change_log *log,
                                     const struct kz_outcomes *outcomes)
{
    struct kz_ranking *ranking = kz_alloc_zeroed(sizeof *ranking);
    ranking->log = log;
    count_named(&ranking->named, outcomes);
    for (uint32_t slot = 0; slot < log->acts.used; slot++) {
        const struct kz_act *act = kz_table_at(&log->acts, slot);
        if (act->author == 0 || act->is_import) continue;
        if (kz_application_map_get(&ranking->ordinals, act->author) == 0) {
            KZ_ARRAY_PUSH(ranking->authors, (struct workload){0});
            kz_application_map_set(&ranking->ordinals, act->author, ranking->authors.count);
        }
        KZ_ASSERT(ranking->authors.items != NULL);
        struct workload *own =
            &ranking->authors.items[kz_application_map_get(&ranking->ordinals, act->author) - 1];
        own->by_type[type_of(act)]++;
        own->total++;
        ranking->roles[act->role].by_type[type_of(act)]++;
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
    int64_t count = own->by_type[type_of(act)];
    int64_t others = (int64_t)all->total - own->total;
    return count >= FREQUENT_MIN && others > 0 &&
           count * others >= FREQUENT_FACTOR * (all->by_type[type_of(act)] - count) * own->total;
}

/* What one difference did to its children. */
struct impact {
    const struct kz_difference *difference;
    struct kz_application_map ordinals; /* Of each application's effect. */
    uint32_t gained;
    uint32_t set_aside; /* The passed children whose own applications were changed. */
    uint32_t leap_max;
};

static const struct kz_effect *effect_of(const struct impact *impact, const struct kz_act *act)
{
    static const struct kz_effect none;
    uint32_t ordinal = kz_application_map_get(&impact->ordinals, act->application);
    return ordinal == 0 ? &none : impact->difference->effects.items[ordinal - 1];
}

static uint32_t leap_of(const struct impact *impact, const struct kz_act *act)
{
    return act->type == KZ_TWIN ? impact->leap_max : effect_of(impact, act)->leap;
}

static bool is_one_of_several(const struct impact *impact, const struct kz_act *act)
{
    bool removes_places = act->type == KZ_RETRACT || act->type == KZ_KINDERGARTEN;
    if (!effect_of(impact, act)->is_direct && !removes_places) return false;
    if (impact->set_aside > impact->gained && !impact->difference->is_joint) return true;
    for (uint32_t i = 0; i < impact->difference->acts.count; i++) {
        const struct kz_act *other = impact->difference->acts.items[i];
        const struct kz_effect *effect = effect_of(impact, other);
        if (other->application != act->application && other->type == act->type &&
            other->author == act->author && effect->is_direct && !effect->was_referred &&
            llabs(other->time - act->time) <= KZ_FAVOUR_DAY_MS)
            return true;
    }
    return false;
}

/* Returns true if the new code of the application was used to step back, or to take over an
 * application whose child was changed. */
static bool uses_replaced_code(const struct impact *impact, const struct kz_act *act)
{
    for (uint32_t i = 0; act->type == KZ_IDENTIFY && i < impact->difference->acts.count; i++) {
        const struct kz_act *other = impact->difference->acts.items[i];
        if (other->application == act->application && other->code != NULL) return true;
    }
    return act->code != NULL && effect_of(impact, act)->is_direct;
}

static bool uses_replaced_key(const struct kz_change_log *log, const struct kz_act *act)
{
    const struct kz_tenure *tenure = kz_tenures_get(&log->tenures, act->tenure);
    return tenure->is_borrowed ||
           (tenure->is_replacement && act->time - tenure->began_at <= log->period_ms);
}

static bool has_sign(const struct kz_ranking *ranking, const struct impact *impact,
                     const struct kz_act *act, enum kz_favour_sign sign)
{
    const struct kz_difference *difference = impact->difference;
    const struct kz_effect *effect = effect_of(impact, act);
    int64_t reversal_ms = act->is_reversed_by_author ? ranking->log->period_ms : KZ_FAVOUR_SOON_MS;
    switch (sign) {
    case KZ_SIGN_UNDONE:
        if (difference->ending != NULL) return true;
        /* Restoring the facts does not restore the referral, so it can come at any time. */
        if (act->has_cancelled) return act->reversed_at != 0 && !act->is_standing_correction;
        return act->reversed_at >= difference->time &&
               act->reversed_at - difference->time <= reversal_ms;
    case KZ_SIGN_SEVERAL: return is_one_of_several(impact, act);
    case KZ_SIGN_NO_DOCUMENT: return act->lacks_document;
    /* A returned place is always given again on the next morning, so that timing means nothing. */
    case KZ_SIGN_SHORTLY_BEFORE:
        return !effect->was_referred && act->index < difference->index &&
               difference->time - act->time <= SHORTLY_MS;
    case KZ_SIGN_FREQUENT: return is_frequent(ranking, act);
    case KZ_SIGN_FAR_AHEAD: return leap_of(impact, act) >= FAR_POSITIONS;
    case KZ_SIGN_REPLACED_CODE: return uses_replaced_code(impact, act);
    case KZ_SIGN_UNUSUAL:
        return (uint64_t)ranking->named.by_type[type_of(act)] * UNUSUAL_ONE_IN <=
               ranking->named.total;
    case KZ_SIGN_TRADED:
        return difference->is_exchange &&
               (act->type == KZ_ATTEND || act->index == difference->index);
    case KZ_SIGN_REPLACED_KEY: return uses_replaced_key(ranking->log, kz_act_original(act));
    case KZ_SIGN_END: break;
    }
    return false;
}

static void set_deciding(struct kz_favour *favour, const struct impact *impact,
                         const struct kz_act *act, uint64_t from)
{
    const struct kz_effect *gain = effect_of(impact, act);
    for (uint32_t i = 0; !kz_effect_is_listed_gain(gain, from); i++)
        gain = impact->difference->effects.items[i];
    bool has_moved = gain->child.application == act->application && act->position_before != 0 &&
                     act->position_after != 0 && act->position_before != act->position_after;
    bool is_undone = (favour->signs >> KZ_SIGN_UNDONE & 1) != 0;

    favour->deciding.index = act->index;
    favour->deciding.application = gain->child.application;
    favour->deciding.position_before = has_moved ? act->position_before : 0;
    favour->deciding.position_after = has_moved ? act->position_after : 0;
    favour->leap = leap_of(impact, act);
    favour->reversal_index = is_undone ? act->reversal_index : 0;
    favour->reversal_time = is_undone ? act->reversed_at : 0;
    if (impact->difference->ending == NULL) return;
    favour->reversal_index = impact->difference->ending->end_index;
    favour->reversal_time = impact->difference->ending->ended_at;
}

const struct kz_act *kz_ranking_assess(const struct kz_ranking *ranking,
                                       const struct kz_difference *difference, uint64_t from,
                                       struct kz_favour *favour)
{
    const struct kz_act *deciding = NULL;
    struct impact impact = {.difference = difference};
    for (uint32_t i = 0; i < difference->effects.count; i++) {
        const struct kz_effect *effect = difference->effects.items[i];
        kz_application_map_set(&impact.ordinals, effect->child.application, i + 1);
        impact.gained += effect->stage < KZ_LOSS_OPEN;
        impact.set_aside += effect->is_direct;
        if (effect->leap > impact.leap_max) impact.leap_max = effect->leap;
    }
    for (uint32_t i = 0; i < difference->acts.count; i++) {
        const struct kz_act *act = difference->acts.items[i];
        uint32_t signs = 0;
        uint32_t score = 0;
        if (difference->ending != NULL && difference->ending->act != act) continue;
        for (enum kz_favour_sign sign = 0; sign < KZ_SIGN_END; sign++) {
            if (!has_sign(ranking, &impact, act, sign)) continue;
            signs |= 1U << sign;
            score += weights[sign];
        }
        if (favour->deciding.index != 0 && score <= favour->score) continue;
        favour->signs = signs;
        favour->score = score;
        set_deciding(favour, &impact, act, from);
        deciding = act;
    }
    kz_application_map_finish(&impact.ordinals);
    return deciding;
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
    if (order == 0) order = kz_array_order(b->leap, a->leap);
    if (order == 0) order = kz_array_order(longest_wait(b), longest_wait(a));
    if (order == 0) order = kz_array_order(a->gained.items[0].index, b->gained.items[0].index);
    return order != 0 ? order
                      : kz_array_order(a->entries.items[a->entries.count - 1],
                                       b->entries.items[b->entries.count - 1]);
}

void kz_ranking_sort(struct kz_favour_list *list)
{
    KZ_ARRAY_SORT(list->favours, by_rank);
}
