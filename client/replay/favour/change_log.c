/* SPDX-License-Identifier: Apache-2.0 */
/* The change log. The stacks of all facts of a subject share one linked list, newest first. */
#include "client/replay/favour/change_log.h"

#include <assert.h>

#define SEGMENT_SHIFT 8

static_assert(KZ_FACT_END <= 32, "a set of facts is a 32-bit mask");

void kz_subject_list_add(struct kz_subject_list *list, struct kz_fact_subject *subject)
{
    if (kz_application_map_get(&list->is_listed, subject->ordinal) != 0) return;
    kz_application_map_set(&list->is_listed, subject->ordinal, 1);
    KZ_ARRAY_PUSH(list->subjects, subject);
}

void kz_subject_list_remove(struct kz_subject_list *list, uint32_t position)
{
    KZ_ASSERT(position < list->subjects.count);
    kz_application_map_set(&list->is_listed, list->subjects.items[position]->ordinal, 0);
    list->subjects.items[position] = list->subjects.items[--list->subjects.count];
}

void kz_subject_list_finish(struct kz_subject_list *list)
{
    free(list->subjects.items);
    kz_application_map_finish(&list->is_listed);
}

void kz_change_log_init(struct kz_change_log *log, uint32_t days)
{
    const struct kz_allocator *system = &kz_allocator_system;
    *log = (struct kz_change_log){.period_ms = days * KZ_FAVOUR_DAY_MS};
    kz_table_init(&log->acts, system, sizeof(struct kz_act), SEGMENT_SHIFT);
    kz_table_init(&log->changes, system, sizeof(struct kz_fact_change), SEGMENT_SHIFT);
    kz_table_init(&log->subjects, system, sizeof(struct kz_fact_subject), SEGMENT_SHIFT);
    kz_table_init(&log->territories, system, sizeof(struct kz_territory_changes), SEGMENT_SHIFT);
    (void)kz_table_add(&log->territories);
}

static void finish_queue(struct kz_queue_changes *queue)
{
    kz_subject_list_finish(&queue->changed);
    kz_subject_list_finish(&queue->unindexed);
    kz_subject_list_finish(&queue->rivals_for_any);
    for (uint32_t i = 0; i < queue->rivals.count; i++)
        kz_subject_list_finish(&queue->rivals.items[i]);
    free(queue->rivals.items);
    kz_application_map_finish(&queue->rival_ordinals);
    kz_application_map_finish(&queue->shortlist.kindergartens);
    free(queue->shortlist.applications.items);
    kz_subject_list_finish(&queue->shortlist.rivals);
    free(queue->steps.items);
    free(queue->applications.items);
}

void kz_change_log_finish(struct kz_change_log *log)
{
    for (uint32_t slot = 0; slot < log->territories.used; slot++) {
        struct kz_territory_changes *territory = kz_table_at(&log->territories, slot);
        kz_application_map_finish(&territory->queues);
        kz_subject_list_finish(&territory->changed);
        free(territory->added_days.items);
        for (uint32_t i = 0; i < territory->by_queue.count; i++)
            finish_queue(&territory->by_queue.items[i]);
        free(territory->by_queue.items);
    }
    kz_wish_table_finish(&log->wishes);
    kz_section_table_finish(&log->sections);
    kz_section_moves_finish(&log->moves);
    kz_merged_territories_finish(&log->merged);
    kz_tenures_finish(&log->tenures);
    free(log->provenances.items);
    kz_application_map_finish(&log->children);
    kz_application_map_finish(&log->entered_by);
    kz_application_map_finish(&log->entered_at);
    for (uint32_t i = 0; i < log->bursts.count; i++)
        free(log->bursts.items[i].list.items);
    free(log->bursts.items);
    kz_application_map_finish(&log->claims);
    kz_table_finish(&log->acts);
    kz_table_finish(&log->changes);
    kz_table_finish(&log->subjects);
    kz_table_finish(&log->territories);
    kz_application_map_finish(&log->applications);
    kz_application_map_finish(&log->kindergartens);
    kz_application_map_finish(&log->territory_slots);
    kz_application_map_finish(&log->earlier_values);
}

struct kz_territory_changes *kz_change_log_territory(struct kz_change_log *log, uint32_t number)
{
    uint32_t link = number == 0 ? 1 : kz_application_map_get(&log->territory_slots, number);
    if (link != 0) return kz_table_at(&log->territories, link - 1);

    uint32_t slot = kz_table_add(&log->territories);
    struct kz_territory_changes *territory = kz_table_at(&log->territories, slot);
    kz_application_map_set(&log->territory_slots, number, slot + 1);
    territory->number = number;
    territory->settings = (struct kz_fact_subject){
        .territory = territory, .ordinal = UINT32_MAX, .kind = KZ_SUBJECT_TERRITORY};
    return territory;
}

struct kz_queue_changes *kz_change_log_queue(struct kz_territory_changes *territory, uint32_t queue)
{
    for (uint32_t i = 0; i < territory->by_queue.count; i++)
        if (territory->by_queue.items[i].queue == queue) return &territory->by_queue.items[i];
    KZ_ARRAY_PUSH(territory->by_queue, (struct kz_queue_changes){.queue = queue});
    return &territory->by_queue.items[territory->by_queue.count - 1];
}

struct kz_subject_list *kz_change_log_rivals(struct kz_queue_changes *queue, uint32_t kindergarten)
{
    if (kindergarten == KZ_ANY_KINDERGARTEN) return &queue->rivals_for_any;
    uint32_t ordinal = kz_application_map_get(&queue->rival_ordinals, kindergarten);
    if (ordinal == 0) {
        KZ_ARRAY_PUSH(queue->rivals, (struct kz_subject_list){0});
        ordinal = queue->rivals.count;
        kz_application_map_set(&queue->rival_ordinals, kindergarten, ordinal);
    }
    return &queue->rivals.items[ordinal - 1];
}

struct kz_fact_subject *kz_change_log_find(const struct kz_change_log *log,
                                           const struct kz_application_map *map, uint32_t number)
{
    uint32_t link = kz_application_map_get(map, number);
    return link == 0 ? NULL : kz_table_at(&log->subjects, link - 1);
}

struct kz_fact_subject *kz_change_log_subject(struct kz_change_log *log, uint32_t territory,
                                              enum kz_subject_kind kind, uint32_t number)
{
    struct kz_territory_changes *owner = kz_change_log_territory(log, territory);
    struct kz_application_map *map = &log->applications;
    switch (kind) {
    case KZ_SUBJECT_APPLICATION: break;
    case KZ_SUBJECT_KINDERGARTEN: map = &log->kindergartens; break;
    case KZ_SUBJECT_QUEUE: map = &owner->queues; break;
    case KZ_SUBJECT_TERRITORY: return &owner->settings;
    }
    struct kz_fact_subject *subject = kz_change_log_find(log, map, number);
    if (subject != NULL) return subject;

    uint32_t slot = kz_table_add(&log->subjects);
    kz_application_map_set(map, number, slot + 1);
    subject = kz_table_at(&log->subjects, slot);
    *subject = (struct kz_fact_subject){
        .territory = owner, .number = number, .ordinal = slot + 1, .kind = (uint8_t)kind};
    return subject;
}

/* Returns the first change of FACT in the list that begins with CHANGE, or NULL. */
static struct kz_fact_change *first_of(struct kz_fact_change *change, enum kz_fact fact)
{
    while (change != NULL && change->fact != fact)
        change = change->older;
    return change;
}

struct kz_fact_change *kz_change_log_top(const struct kz_fact_subject *subject, enum kz_fact fact)
{
    return first_of(subject->newest, fact);
}

struct kz_fact_change *kz_change_log_last(const struct kz_change_log *log,
                                          const struct kz_fact_subject *subject, enum kz_fact fact)
{
    struct kz_fact_change *change = subject == NULL ? NULL : first_of(subject->newest, fact);
    return change != NULL && kz_change_log_is_recent(log, change->act) ? change : NULL;
}

/* Returns a key of `earlier_values`, which is never 0. */
static uint32_t value_key(const struct kz_fact_subject *subject, const struct kz_facts *facts,
                          enum kz_fact fact)
{
    return (kz_facts_hash(facts, fact) ^ subject->number) << 1 | 1;
}

/* Pops the stack of FACT down to LAST and including it, or empties it if LAST is NULL. */
static void pop(struct kz_fact_subject *subject, enum kz_fact fact,
                const struct kz_fact_change *last)
{
    for (struct kz_fact_change **link = &subject->newest; *link != NULL;) {
        struct kz_fact_change *change = *link;
        if (change->fact == fact)
            *link = change->older;
        else
            link = &change->older;
        if (change == last) return;
    }
}

/* Records that the changes down to LAST were reversed. Returns true if they cancel out. */
static bool reverse(const struct kz_change_log *log, struct kz_fact_subject *subject,
                    const struct kz_fact_change *last, struct kz_change_origin origin)
{
    bool cancels = true;
    for (struct kz_fact_change *change = subject->newest; change != last->older;
         change = change->older) {
        if (change->fact != last->fact) continue;
        struct kz_act *act = change->act;
        bool is_own = origin.act != NULL && origin.act->author == act->author;
        /* A family may ask again for the kindergartens that an `attend` took from its list. */
        bool is_side_effect =
            change->is_indirect || (act->type == KZ_ATTEND && change->fact == KZ_FACT_WISHES);
        if (origin.may_reverse && !is_side_effect && act->reversed_at == 0) {
            act->reversed_at = log->now;
            act->reversal_index = (uint32_t)log->index;
            act->is_reversed_by_author = is_own && origin.continued == NULL;
        }
        cancels &= change->has_passed || (is_own && kz_change_log_is_recent(log, act));
    }
    return cancels;
}

static void end_old_changes(const struct kz_change_log *log, struct kz_fact_subject *subject,
                            enum kz_fact fact)
{
    for (struct kz_fact_change *change = first_of(subject->newest, fact);
         change != NULL && change->end_index == 0; change = first_of(change->older, fact)) {
        if (kz_change_log_is_recent(log, change->act) || change->is_indirect) continue;
        change->ended_at = log->now;
        change->end_index = (uint32_t)log->index;
        if (fact >= KZ_FACT_ACCESS && change->act->ended_period == NULL)
            change->act->ended_period = change;
    }
}

static void add_to_list(struct kz_fact_subject *subject)
{
    struct kz_territory_changes *territory = subject->territory;
    if (subject->kind != KZ_SUBJECT_APPLICATION) {
        kz_subject_list_add(&territory->changed, subject);
        return;
    }
    struct kz_queue_changes *own = kz_change_log_queue(territory, subject->facts.queue);
    kz_subject_list_add(&own->changed, subject);
    kz_subject_list_add(&own->unindexed, subject);
    for (uint32_t i = 0; subject->has_moved && i < territory->by_queue.count; i++) {
        struct kz_queue_changes *queue = &territory->by_queue.items[i];
        if (kz_application_map_get(&queue->changed.is_listed, subject->ordinal) != 0)
            kz_subject_list_add(&queue->unindexed, subject);
    }
}

/* Adds CHANGE to the list of SUBJECT at LINK. */
static void add_change(struct kz_change_log *log, struct kz_fact_subject *subject,
                       struct kz_fact_change **link, struct kz_fact_change change)
{
    change.older = *link;
    *link = kz_table_at(&log->changes, kz_table_add(&log->changes));
    **link = change;
    kz_application_map_set(&log->earlier_values, value_key(subject, &change.before, change.fact),
                           1);
    subject->territory->has_changes = true;
    subject->has_moved |= change.fact == KZ_FACT_QUEUE;
    if (change.act->time > subject->changed_at) subject->changed_at = change.act->time;
    add_to_list(subject);
}

void kz_change_log_set(struct kz_change_log *log, struct kz_fact_subject *subject,
                       enum kz_fact fact, const struct kz_facts *after,
                       struct kz_change_origin origin)
{
    if (kz_facts_equal(&subject->facts, after, fact)) return;

    struct kz_fact_change *restored = NULL;
    if (kz_application_map_get(&log->earlier_values, value_key(subject, after, fact)) != 0)
        restored = first_of(subject->newest, fact);
    while (restored != NULL && !kz_facts_equal(&restored->before, after, fact))
        restored = first_of(restored->older, fact);
    bool cancels = restored != NULL && reverse(log, subject, restored, origin);
    if (origin.may_reverse) end_old_changes(log, subject, fact);

    if (origin.act == NULL)
        pop(subject, fact, NULL);
    else if (cancels)
        pop(subject, fact, restored);
    else
        add_change(log, subject, &subject->newest,
                   (struct kz_fact_change){.act = origin.act,
                                           .before = subject->facts,
                                           .fact = (uint8_t)fact,
                                           .is_indirect = origin.is_indirect});
    if (origin.continued != NULL && !cancels) {
        subject->newest->spent_by = origin.continued->spent_by;
        subject->newest->has_passed = origin.continued->has_passed;
    }
    if (origin.act != NULL && !origin.is_indirect) subject->territory->revision++;
    kz_facts_copy(&subject->facts, after, fact);
    if (subject->newest != NULL) add_to_list(subject);
}

void kz_change_log_insert(struct kz_change_log *log, struct kz_fact_subject *subject,
                          enum kz_fact fact, const struct kz_portal_step *step)
{
    struct kz_fact_change **link = &subject->newest;
    while (*link != NULL)
        link = &(*link)->older;
    add_change(
        log, subject, link,
        (struct kz_fact_change){.act = step->act, .before = step->before, .fact = (uint8_t)fact});
}
