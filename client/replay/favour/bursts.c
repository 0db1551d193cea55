/* SPDX-License-Identifier: Apache-2.0 */
/* The steps of portals, and the test for a coincidence (docs/reference/favours.md, "Portals"). */
#include "client/replay/favour/bursts.h"

#include "client/replay/favour/contenders.h"
#include "client/replay/favour/undoing.h"

#define ACTIVE_MS        (12 * KZ_FAVOUR_HOUR_MS) /* The part of a day in which families act. */
#define OTHER_STEP_MS    (KZ_FAVOUR_HOUR_MS / 6)
#define COINCIDENCES_MAX 0.0005
#define STEPS_MAX        500 /* For each queue. It bounds the cost of an offer. */

/* The facts that a step can change. */
static const enum kz_fact step_facts[] = {KZ_FACT_STANDING, KZ_FACT_LIVE, KZ_FACT_OWED,
                                          KZ_FACT_WISHES, KZ_FACT_MOVER_ORDER};

/* Replaces FACTS, those of APPLICATION, with what they would be without SCOPE, if that differs. */
static bool undo(const struct kz_change_log *log, uint32_t application, enum kz_scope scope,
                 struct kz_facts *facts)
{
    struct kz_undone undone = {kz_change_log_find(log, &log->applications, application),
                               .scope = scope};
    if (undone.subject == NULL || !kz_undoing_apply(log, &undone, NULL)) return false;
    *facts = undone.facts;
    return true;
}

void kz_bursts_take(struct kz_change_log *log, const struct kz_machine *machine,
                    const struct kz_act *act)
{
    struct kz_portal_step step = {
        .before = kz_facts_of_application(machine, &log->wishes, act->application)};
    /* The first wishes are a part of applying. */
    if (act->type == KZ_WISH && step.before.wishes[0] == 0 &&
        act->time - step.before.applied_at <= KZ_FAVOUR_HOUR_MS)
        return;

    struct kz_territory_changes *territory =
        kz_change_log_territory(log, kz_machine_application_territory(machine, act->application));
    struct kz_queue_changes *queue = kz_change_log_queue(territory, step.before.queue);
    territory->has_changes = true;
    step.serial = ++queue->step_serial;
    uint32_t slot = kz_table_add(&log->acts);
    step.act = kz_table_at(&log->acts, slot);
    *step.act = *act;
    step.act->is_step = true;
    if (act->type == KZ_CLAIM) kz_application_map_set(&log->claims, act->application, slot + 1);
    /* Staff may have set the family aside already, which must not hide the step. */
    struct kz_portal_step without_staff = step;
    if (undo(log, act->application, KZ_SCOPE_RECENT, &without_staff.before))
        KZ_ARRAY_PUSH(queue->steps, without_staff);
    KZ_ARRAY_PUSH(queue->steps, step);
}

/* Returns the step by which APPLICATION has its present referral, or NULL. */
static struct kz_act *claim_of(const struct kz_change_log *log, uint32_t application)
{
    uint32_t link = kz_application_map_get(&log->claims, application);
    return link == 0 ? NULL : kz_table_at(&log->acts, link - 1);
}

void kz_bursts_end_referral(struct kz_change_log *log, uint32_t application, bool is_enrolled)
{
    struct kz_act *claim = claim_of(log, application);
    if (claim == NULL) return;
    kz_application_map_set(&log->claims, application, 0);
    if (is_enrolled) return;
    claim->reversed_at = log->now;
    claim->reversal_index = (uint32_t)log->index;
}

/* ---- The steps that an offer goes past ---- */

struct burst_search {
    struct kz_change_log *log;
    struct kz_distribution *distribution;
    KZ_ARRAY(struct kz_contender) winners; /* As they are, and also without their changes. */
    struct kz_passed_steps passed;
    struct kz_application_map applications;
    struct kz_application_map families;
};

static void find_winners(struct burst_search *search)
{
    const struct kz_contenders *real = &search->distribution->awarded[KZ_WORLD_REAL];
    for (uint32_t i = 0; i < real->list.count; i++) {
        struct kz_facts facts;
        const struct kz_contender *winner = real->list.items[i];
        KZ_ARRAY_PUSH(search->winners, *winner);
        if (undo(search->log, winner->number, KZ_SCOPE_ALL, &facts))
            KZ_ARRAY_PUSH(search->winners, kz_contender_with(winner, &facts));
    }
}

/* Returns true if APPLICATION, with these FACTS, gets something or would come before a child
 * that does. */
static bool is_ahead(const struct burst_search *search, uint32_t application,
                     const struct kz_facts *facts)
{
    struct kz_contender child = {application, .real = *facts};
    if (facts->standing.state == KZ_REFERRED)
        return kz_contenders_is_offered(search->distribution, facts->standing.kindergarten);
    if (facts->standing.state == KZ_CALLED && search->distribution->offer.kind == KZ_OFFER_CLAIM)
        return true;
    if (facts->standing.state == KZ_CALLED) child.real.standing.state = KZ_WAITING;
    for (uint32_t i = 0; i < search->winners.count; i++)
        if (search->winners.items[i].number == application ||
            kz_distribution_precedes(search->distribution, &child, &search->winners.items[i]))
            return true;
    return false;
}

/* Adds STEP, without which its child would be ahead, unless it has cost the child nothing. */
static void add_passed(struct burst_search *search, const struct kz_portal_step *step)
{
    uint32_t number = step->act->application;
    uint32_t twin = step->before.twin != 0 ? step->before.twin : number;
    const struct kz_contender *child = kz_distribution_contender(search->distribution, number);
    struct kz_passed_step passed = {*step, .claim = step->act->type == KZ_CLAIM ? step->act : NULL};
    struct kz_facts facts = child->real;
    if (facts.standing.state == KZ_REFERRED) {
        passed.claim = claim_of(search->log, number);
        if (passed.claim == NULL) return;
    }
    if (kz_application_map_get(&search->applications, number) != 0 ||
        child->awards[KZ_WORLD_REAL].is_given || facts.standing.state == KZ_CALLED ||
        facts.attends != step->before.attends || is_ahead(search, number, &facts))
        return;

    /* The differences that staff caused, before or after the step, are not its own. */
    const struct kz_fact_subject *subject =
        kz_change_log_find(search->log, &search->log->applications, number);
    for (const struct kz_fact_change *change = subject == NULL ? NULL : subject->newest;
         change != NULL; change = change->older)
        kz_facts_copy(&facts,
                      change->act->index > step->act->index ? &change->before : &step->before,
                      change->fact);
    for (size_t i = 0; i < sizeof step_facts / sizeof step_facts[0]; i++)
        if (!kz_facts_equal(&facts, &step->before, step_facts[i]))
            passed.facts |= 1U << step_facts[i];
    if (passed.facts == 0) return;

    passed.is_sibling = kz_application_map_get(&search->families, number) != 0 ||
                        kz_application_map_get(&search->families, twin) != 0;
    kz_application_map_set(&search->applications, number, 1);
    kz_application_map_set(&search->families, number, 1);
    kz_application_map_set(&search->families, twin, 1);
    KZ_ARRAY_PUSH(search->passed.list, passed);
}

/* ---- Telling a burst from a coincidence ---- */

/* Returns how often COUNT of a day's TOTAL independent families would act within SPAN_MS. */
static double expected_coincidences(uint32_t count, uint32_t total, int64_t span_ms)
{
    double expected = total;
    for (uint32_t i = 1; i < count; i++)
        expected *= (double)((total - i) * span_ms) / (double)(i * ACTIVE_MS);
    return expected;
}

/* Honest families also claim at the same moment, when places open. Whether a claim is kept is known
 * only in the end, so until then, when IS_FINAL is false, each claim counts. */
static bool counts(const struct kz_passed_step *passed, bool is_final)
{
    return !is_final || passed->claim == NULL || passed->claim->reversed_at != 0;
}

/* Returns the position after the longest burst that begins at the position FIRST, or 0. */
static uint32_t burst_end(const struct kz_passed_steps *steps, uint32_t first, bool is_final)
{
    const struct kz_passed_step *passed = steps->list.items;
    const struct kz_portal_step *newest = &passed[first].step;
    uint32_t total = 0;
    uint32_t members = 0;
    uint32_t count = 0;
    uint32_t end = 0;
    for (uint32_t i = 0; i < steps->list.count; i++)
        total += llabs(passed[i].step.act->time - newest->act->time) <= ACTIVE_MS;
    for (uint32_t i = first; i < steps->list.count; i++) {
        int64_t span_ms = newest->act->time - passed[i].step.act->time;
        if (span_ms > KZ_FAVOUR_HOUR_MS) break;
        if (!counts(&passed[i], is_final)) continue;
        count += !passed[i].is_sibling;
        span_ms += (newest->serial - passed[i].step.serial - members++) * OTHER_STEP_MS;
        if (expected_coincidences(count, total, span_ms) <= COINCIDENCES_MAX) end = i + 1;
    }
    return end;
}

/* Marks the STEPS that are in a burst. */
static void find_bursts(const struct kz_passed_steps *steps, bool is_final)
{
    for (uint32_t i = 0, end = 0; i < steps->list.count; i++) {
        struct kz_passed_step *passed = &steps->list.items[i];
        uint32_t own_end = counts(passed, is_final) ? burst_end(steps, i, is_final) : 0;
        if (own_end > end) end = own_end;
        passed->is_in_burst = i < end && counts(passed, is_final);
        passed->step.act->is_in_burst |= is_final && passed->is_in_burst;
    }
}

static void attribute(const struct burst_search *search, const struct kz_passed_step *passed)
{
    uint32_t number = passed->step.act->application;
    struct kz_fact_subject *subject = kz_change_log_subject(
        search->log, search->distribution->offer.queue.territory, KZ_SUBJECT_APPLICATION, number);
    subject->facts = kz_distribution_contender(search->distribution, number)->real;
    for (enum kz_fact fact = 0; fact < KZ_FACT_END; fact++)
        if ((passed->facts >> fact & 1) != 0)
            kz_change_log_insert(search->log, subject, fact, &passed->step);
}

void kz_bursts_examine(struct kz_change_log *log, struct kz_distribution *distribution)
{
    struct burst_search search = {log, .distribution = distribution};
    const struct kz_place_offer *offer = &distribution->offer;
    struct kz_queue_id id = offer->queue;
    struct kz_queue_changes *queue =
        kz_change_log_queue(kz_change_log_territory(log, id.territory), kz_facts_queue(id));
    struct kz_portal_step *steps = queue->steps.items;
    uint32_t first_kept = queue->steps.count;
    if (queue->steps.count == 0) return;

    find_winners(&search);
    for (uint32_t i = queue->steps.count;
         i-- > 0 && queue->step_serial - steps[i].serial < STEPS_MAX;) {
        uint32_t number = steps[i].act->application;
        /* The claimant's steps matter only later, if the claim is given up. */
        bool is_claimant = offer->kind == KZ_OFFER_CLAIM && number == offer->application;
        if (!is_claimant && is_ahead(&search, number, &steps[i].before))
            add_passed(&search, &steps[i]);
        else
            steps[--first_kept] = steps[i];
    }
    queue->steps.count -= first_kept;
    memmove(steps, steps + first_kept, queue->steps.count * sizeof *steps);

    bool has_burst = false;
    find_bursts(&search.passed, false);
    for (uint32_t i = 0; i < search.passed.list.count; i++) {
        if (!search.passed.list.items[i].is_in_burst) continue;
        attribute(&search, &search.passed.list.items[i]);
        has_burst = true;
    }
    if (has_burst)
        KZ_ARRAY_PUSH(log->bursts, search.passed);
    else
        free(search.passed.list.items);
    free(search.winners.items);
    kz_application_map_finish(&search.applications);
    kz_application_map_finish(&search.families);
}

void kz_bursts_conclude(struct kz_change_log *log)
{
    for (uint32_t i = 0; i < log->bursts.count; i++)
        find_bursts(&log->bursts.items[i], true);
}
