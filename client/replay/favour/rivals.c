/* SPDX-License-Identifier: Apache-2.0 */
/* The lists of rivals, and the test that spares most offers their comparisons. */
#include "client/replay/favour/rivals.h"

#include "client/replay/favour/contenders.h"
#include "client/replay/favour/outcomes.h"

/* The facts of an application that only decide when its turn comes. */
#define ORDER_FACTS (1U << KZ_FACT_CATEGORY | 1U << KZ_FACT_DATE | 1U << KZ_FACT_OWED)

static struct kz_queue_changes *queue_of(struct kz_change_log *log, struct kz_queue_id id)
{
    return kz_change_log_queue(kz_change_log_territory(log, id.territory), kz_facts_queue(id));
}

static bool is_spent_for_good(const struct kz_fact_change *change)
{
    return change->spent_by != NULL && change->spent_by->has_final_gain;
}

/* Once this is false, only a new value of a fact can make it true again. */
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
            !is_spent_for_good(change))
            return true;
    return false;
}

bool kz_rivals_exist(const struct kz_change_log *log, struct kz_subject_list *list)
{
    while (list->subjects.count > 0 &&
           !may_decide(log, list->subjects.items[list->subjects.count - 1]))
        kz_subject_list_remove(list, list->subjects.count - 1);
    return list->subjects.count > 0;
}

/* ---- The lists of rivals ---- */

/* The kindergartens for which an application is a rival, with duplicates. */
struct rivalry {
    KZ_ARRAY(uint32_t) kindergartens;
};

/* Returns the first change from CHANGE on that may still be undone, or NULL. STOPPED is the set of
 * facts whose stacks can never be unwound any further. */
static const struct kz_fact_change *next_undoable(const struct kz_fact_change *change,
                                                  uint32_t *stopped)
{
    for (; change != NULL; change = change->older) {
        if (is_spent_for_good(change)) *stopped |= 1U << change->fact;
        if ((*stopped >> change->fact & 1) == 0) break;
    }
    return change;
}

static void add_wishes(struct rivalry *rivalry, const struct kz_facts *facts)
{
    for (int i = 0; i < KZ_WISHES_MAX && facts->wishes[i] != 0; i++)
        KZ_ARRAY_PUSH(rivalry->kindergartens, facts->wishes[i]);
}

static void find_rivalry(const struct kz_change_log *log, const struct kz_fact_subject *subject,
                         struct rivalry *out_rivalry)
{
    uint32_t stopped = 0;
    const struct kz_fact_change *first = next_undoable(subject->newest, &stopped);
    const uint32_t stopped_at_first = stopped;
    bool may_live = subject->facts.is_live;
    bool may_wait = subject->facts.standing.state == KZ_WAITING;
    bool may_attend = subject->facts.attends != 0;
    out_rivalry->kindergartens.count = 0;
    if (first == NULL || !may_decide(log, subject)) return;

    for (const struct kz_fact_change *change = first; change != NULL;
         change = next_undoable(change->older, &stopped)) {
        may_live |= change->fact == KZ_FACT_LIVE;
        may_wait |= change->fact == KZ_FACT_STANDING && change->before.standing.state == KZ_WAITING;
        may_attend |= change->fact == KZ_FACT_ATTENDS;
    }
    bool may_wish = (may_live && may_wait) || may_attend;
    if (may_wish) add_wishes(out_rivalry, &subject->facts);
    stopped = stopped_at_first;
    for (const struct kz_fact_change *change = first; change != NULL;
         change = next_undoable(change->older, &stopped)) {
        if (change->fact == KZ_FACT_WISHES && may_wish) add_wishes(out_rivalry, &change->before);
        if (change->fact != KZ_FACT_STANDING || !may_live) continue;
        if (change->before.standing.state == KZ_REFERRED)
            KZ_ARRAY_PUSH(out_rivalry->kindergartens, change->before.standing.kindergarten);
        if (change->before.standing.state == KZ_CALLED)
            KZ_ARRAY_PUSH(out_rivalry->kindergartens, KZ_ANY_KINDERGARTEN);
    }
}

/* Adds the applications that have got new values to the lists of QUEUE. */
static void update(const struct kz_change_log *log, struct kz_queue_changes *queue)
{
    struct rivalry rivalry = {0};
    while (queue->unindexed.subjects.count > 0) {
        uint32_t last = queue->unindexed.subjects.count - 1;
        struct kz_fact_subject *subject = queue->unindexed.subjects.items[last];
        kz_subject_list_remove(&queue->unindexed, last);
        find_rivalry(log, subject, &rivalry);
        for (uint32_t i = 0; i < rivalry.kindergartens.count; i++) {
            uint32_t kindergarten = rivalry.kindergartens.items[i];
            kz_subject_list_add(kz_change_log_rivals(queue, kindergarten), subject);
            if (kz_application_map_get(&queue->shortlist.kindergartens, kindergarten) != 0)
                kz_subject_list_add(&queue->shortlist.rivals, subject);
        }
    }
    free(rivalry.kindergartens.items);
}

/* Removes the applications from LIST that are no rivals for KINDERGARTEN. If LIST is that of the
 * shortlist, the rivals for any place on offer are kept. */
static void prune(const struct kz_distribution *distribution, struct kz_subject_list *list,
                  uint32_t kindergarten)
{
    struct rivalry rivalry = {0};
    bool is_shortlist = distribution->shortlist != NULL && list == &distribution->shortlist->rivals;
    for (uint32_t i = list->subjects.count; i-- > 0;) {
        bool is_rival = false;
        find_rivalry(distribution->log, list->subjects.items[i], &rivalry);
        for (uint32_t j = 0; j < rivalry.kindergartens.count && !is_rival; j++)
            is_rival = is_shortlist
                           ? kz_contenders_is_offered(distribution, rivalry.kindergartens.items[j])
                           : rivalry.kindergartens.items[j] == kindergarten;
        if (!is_rival) kz_subject_list_remove(list, i);
    }
    free(rivalry.kindergartens.items);
}

/* ---- Offers without a gain ---- */

/* Any family may count as wishing for a kindergarten that would be closed. */
static bool may_be_closed(const struct kz_change_log *log, uint32_t kindergarten)
{
    const struct kz_fact_subject *subject =
        kz_change_log_find(log, &log->kindergartens, kindergarten);
    return kz_change_log_last(log, subject, KZ_FACT_OPEN) != NULL;
}

/* Returns true if SCOPE may undo one of the set FACTS of SUBJECT, which may be NULL. */
static bool may_undo(const struct kz_change_log *log, const struct kz_fact_subject *subject,
                     uint32_t facts, enum kz_scope scope)
{
    for (const struct kz_fact_change *change = subject == NULL ? NULL : subject->newest;
         change != NULL; change = change->older)
        if ((facts >> change->fact & 1) != 0 && kz_scope_covers(log, scope, change)) return true;
    return false;
}

/* Returns true if the kindergarten of WINNER has a place for everybody who may ask for one. */
static bool has_enough_places(struct kz_queue_changes *queue, struct kz_distribution *distribution,
                              const struct kz_contender *winner,
                              const struct kz_fact_subject *subject)
{
    uint32_t kindergarten = winner->awards[KZ_WORLD_REAL].kindergarten;
    struct kz_subject_list *rivals = kz_change_log_rivals(queue, kindergarten);
    uint32_t demand = distribution->shortlist == NULL ? 1 : queue->shortlist.applications.count;
    demand += rivals->subjects.count;
    demand -= subject != NULL && kz_application_map_get(&rivals->is_listed, subject->ordinal) != 0;
    demand += kz_change_log_rivals(queue, KZ_ANY_KINDERGARTEN)->subjects.count;
    return demand <= kz_contenders_places(distribution, kindergarten)->count;
}

/* A child without a twin takes its first wish that has a place left. If its kindergarten has enough
 * places, it therefore gets that one or a better one, however late its turn comes. */
static bool may_have_gained(struct kz_change_log *log, struct kz_distribution *distribution,
                            const struct kz_contender *winner, enum kz_scope scope)
{
    struct kz_queue_changes *queue = queue_of(log, distribution->offer.queue);
    uint32_t kindergarten = winner->awards[KZ_WORLD_REAL].kindergarten;
    const struct kz_fact_subject *subject =
        kz_change_log_find(log, &log->applications, winner->number);
    const struct kz_fact_subject *settings =
        &kz_change_log_territory(log, distribution->offer.queue.territory)->settings;

    if (winner->real.twin != 0 || may_undo(log, subject, ~ORDER_FACTS, scope) ||
        may_undo(log, settings, 1U << KZ_FACT_BY_WISHES, scope) || may_be_closed(log, kindergarten))
        return true;
    if (has_enough_places(queue, distribution, winner, subject)) return false;
    prune(distribution, kz_change_log_rivals(queue, kindergarten), kindergarten);
    prune(distribution, kz_change_log_rivals(queue, KZ_ANY_KINDERGARTEN), KZ_ANY_KINDERGARTEN);
    return !has_enough_places(queue, distribution, winner, subject);
}

bool kz_rivals_may_gain(struct kz_change_log *log, struct kz_distribution *distribution,
                        enum kz_scope scope)
{
    const struct kz_contenders *winners = &distribution->awarded[KZ_WORLD_REAL];
    enum kz_offer_kind kind = distribution->offer.kind;
    update(log, queue_of(log, distribution->offer.queue));
    for (uint32_t i = 0; i < winners->list.count; i++) {
        const struct kz_contender *winner = winners->list.items[i];
        /* The comparison of all changes counts only for a new gain. */
        if (scope == KZ_SCOPE_ALL && winner->is_reported[KZ_WORLD_REAL]) continue;
        if ((kind != KZ_OFFER_OPEN && kind != KZ_OFFER_CLAIM) ||
            may_have_gained(log, distribution, winner, scope))
            return true;
    }
    return false;
}

/* ---- The subjects of an offer ---- */

static void add_deciding(const struct kz_change_log *log, struct kz_subject_list *list,
                         struct kz_subject_list *out_list)
{
    for (uint32_t i = list->subjects.count; i-- > 0;) {
        if (may_decide(log, list->subjects.items[i]))
            kz_subject_list_add(out_list, list->subjects.items[i]);
        else
            kz_subject_list_remove(list, i);
    }
}

void kz_rivals_select_all(struct kz_change_log *log, struct kz_queue_id id,
                          struct kz_subject_list *out_list)
{
    add_deciding(log, &kz_change_log_territory(log, id.territory)->changed, out_list);
    add_deciding(log, &queue_of(log, id)->changed, out_list);
}

/* Adds APPLICATION, which may be 0, and whatever it may reach by up to LINKS links of twins. */
static void add_family(const struct kz_distribution *distribution, uint32_t application, int links,
                       struct kz_subject_list *out_list)
{
    const struct kz_change_log *log = distribution->log;
    struct kz_fact_subject *subject = kz_change_log_find(log, &log->applications, application);
    if (subject != NULL && may_decide(log, subject)) kz_subject_list_add(out_list, subject);
    if (application == 0 || links == 0) return;

    uint32_t twin =
        subject != NULL
            ? subject->facts.twin
            : kz_facts_of_application(distribution->machine, &log->wishes, application).twin;
    add_family(distribution, twin, links - 1, out_list);
    for (const struct kz_fact_change *change = subject == NULL ? NULL : subject->newest;
         change != NULL; change = change->older)
        if (change->fact == KZ_FACT_TWIN)
            add_family(distribution, change->before.twin, links - 1, out_list);
}

static void add_rivals(const struct kz_distribution *distribution, struct kz_subject_list *list,
                       uint32_t kindergarten, struct kz_subject_list *out_list)
{
    prune(distribution, list, kindergarten);
    for (uint32_t i = 0; i < list->subjects.count; i++)
        add_family(distribution, list->subjects.items[i]->number, KZ_TWINS_MAX, out_list);
}

/* Returns true if a place of DISTRIBUTION may go to any waiting application. */
static bool is_for_anybody(const struct kz_distribution *distribution,
                           const struct kz_territory_changes *territory)
{
    const struct kz_change_log *log = distribution->log;
    if (distribution->offer.kind == KZ_OFFER_BULLETIN ||
        (!distribution->settings.by_wishes &&
         kz_change_log_top(&territory->settings, KZ_FACT_BY_WISHES) != NULL))
        return true;
    for (uint32_t i = 0; i < territory->changed.subjects.count; i++) {
        const struct kz_fact_subject *subject = territory->changed.subjects.items[i];
        if (subject->kind == KZ_SUBJECT_KINDERGARTEN && may_be_closed(log, subject->number) &&
            kz_contenders_is_offered(distribution, subject->number))
            return true;
    }
    return false;
}

void kz_rivals_select(struct kz_change_log *log, struct kz_distribution *distribution,
                      struct kz_subject_list *out_list)
{
    const struct kz_place_offer *offer = &distribution->offer;
    struct kz_territory_changes *territory = kz_change_log_territory(log, offer->queue.territory);
    struct kz_queue_changes *queue = queue_of(log, offer->queue);
    struct kz_shortlist *shortlist = distribution->shortlist;
    if (is_for_anybody(distribution, territory)) {
        kz_rivals_select_all(log, offer->queue, out_list);
        return;
    }
    update(log, queue);
    add_deciding(log, &territory->changed, out_list);
    add_family(distribution, offer->application, KZ_TWINS_MAX, out_list);
    add_family(distribution, offer->holder, 0, out_list);
    add_rivals(distribution, kz_change_log_rivals(queue, KZ_ANY_KINDERGARTEN), KZ_ANY_KINDERGARTEN,
               out_list);
    add_rivals(distribution,
               shortlist != NULL ? &shortlist->rivals
                                 : kz_change_log_rivals(queue, offer->kindergarten),
               offer->kindergarten, out_list);
    for (uint32_t i = 0; shortlist != NULL && i < shortlist->applications.count; i++)
        add_family(distribution, shortlist->applications.items[i], KZ_TWINS_MAX, out_list);
}
