/* SPDX-License-Identifier: Apache-2.0 */
/* Groups the entries of joins and closings. */
#include "client/replay/report/operation_findings.h"

#include "client/replay/favour/facts.h"
#include "client/replay/report/attendance_findings.h"

/* A closing that continues after a longer pause is another operation. */
#define CLOSING_PAUSE_MS (30 * INT64_C(86400000))

/* ---- Collecting ---- */

static struct kz_bulk_operation *operation_of(struct kz_finding_check *check)
{
    struct kz_findings *findings = check->findings;
    struct kz_bulk_operation begun = {.first = *check->action};
    bool is_join = check->part.role == KZ_REORGANISING_JOIN;

    if (is_join) begun.first.territory = check->part.town;
    begun.first.same_child_territory = check->part.village;
    for (uint32_t i = findings->operations.count; i-- > 0;) {
        struct kz_bulk_operation *operation = &findings->operations.items[i];
        if (operation->first.territory == begun.first.territory &&
            operation->first.same_child_territory == check->part.village &&
            (is_join || check->action->time - operation->last_time <= CLOSING_PAUSE_MS))
            return operation;
    }
    if (!kz_findings_keeps(findings, &begun.first)) return NULL;
    begun.first.application = begun.first.kindergarten = 0;
    memset(begun.first.evidence_bytes, 0, KZ_ID_SIZE);
    KZ_ARRAY_PUSH(findings->operations, begun);
    return &findings->operations.items[findings->operations.count - 1];
}

static void add_author(struct kz_bulk_operation *operation, const struct kz_action *action)
{
    for (uint32_t i = 0; i < operation->authors.count; i++)
        if (operation->authors.items[i].actor == action->actor) return;
    KZ_ARRAY_PUSH(operation->authors, *action);
}

/* Records how many children still wait in the queue of a closing's entry. Counting them later would
 * miss those that have used their head start. */
static void count_waiting(struct kz_bulk_operation *operation, const struct kz_finding_check *check)
{
    const struct kz_action *action = check->action;
    const struct kz_queue_id id = {action->territory, action->birth_year, action->kind};
    struct kz_queue_view queue = {0};
    uint32_t i = 0;

    (void)kz_machine_queue(check->machine, id, &queue);
    while (i < operation->queues.count &&
           kz_facts_queue(operation->queues.items[i].id) != kz_facts_queue(id))
        i++;
    if (i == operation->queues.count)
        KZ_ARRAY_PUSH(operation->queues, (struct kz_closed_queue){.id = id});
    struct kz_closed_queue *closed = &operation->queues.items[i];
    operation->waiting_count -= closed->waiting_count;
    closed->waiting_count = queue.owed + queue.out_of_turn + queue.first_priority + queue.general;
    operation->waiting_count += closed->waiting_count;
}

void kz_operation_findings_check(struct kz_finding_check *check)
{
    struct kz_findings *findings = check->findings;
    const struct kz_action *action = check->action;

    kz_merged_territories_take(&findings->merged, &findings->sections, check->machine,
                               check->entry);
    check->part = kz_reorganising_read(&findings->merged, &findings->sections, check->machine,
                                       check->entry, true);
    if (check->part.role == KZ_REORGANISING_FALSE_MOVE) kz_check_mark(check, KZ_FINDING_FALSE_MOVE);
    if (!kz_check_is_in_operation(check)) return;

    bool is_join = check->part.role == KZ_REORGANISING_JOIN;
    check->kinds |= UINT64_C(1) << (is_join ? KZ_FINDING_JOINED : KZ_FINDING_CLOSED_YEAR);
    struct kz_bulk_operation *operation = operation_of(check);
    if (operation == NULL) return;
    operation->last_time = action->time;
    operation->last_index = action->index;
    add_author(operation, action);
    if (!is_join) count_waiting(operation, check);

    uint32_t application = is_join ? check->part.original : (uint32_t)action->application;
    if (kz_application_map_get(&operation->applications, application) != 0) return;
    kz_application_map_set(&operation->applications, application, 1);
    if (findings->keeps_actions) KZ_ARRAY_PUSH(operation->entries, *action);
}

/* ---- Concluding ---- */

static bool still_applies(struct kz_finding_check *check, const struct kz_deferred_finding *finding)
{
    struct kz_machine_standing partner;

    if (finding->kind != KZ_FINDING_LEFT_AFTER_EXCHANGE)
        return !kz_attendance_finding_is_over(check->machine, finding->kind, &finding->action);
    uint32_t number =
        kz_application_map_get(&check->findings->partners, (uint32_t)finding->action.application);
    return kz_machine_standing(check->machine, number, &partner) && partner.attends != 0;
}

static int by_entry(const void *left, const void *right)
{
    const struct kz_action *a = left;
    const struct kz_action *b = right;

    return a->index != b->index ? kz_array_order((int64_t)a->index, (int64_t)b->index)
                                : kz_array_order((int64_t)a->same_child, (int64_t)b->same_child);
}

void kz_operation_findings_conclude(struct kz_findings *findings, const struct kz_machine *machine)
{
    struct kz_finding_check check = {findings, .machine = machine};

    for (uint32_t i = 0; i < findings->deferred.count; i++) {
        const struct kz_deferred_finding *finding = &findings->deferred.items[i];
        if (still_applies(&check, finding))
            kz_check_mark_as(&check, finding->kind, &finding->action);
    }
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++)
        if ((check.kinds >> kind & 1) != 0) KZ_ARRAY_SORT(findings->found[kind], by_entry);
    for (uint32_t i = 0; i < findings->operations.count; i++) {
        const struct kz_bulk_operation *operation = &findings->operations.items[i];
        kz_check_mark_as(&check, kz_bulk_operation_kind(operation), &operation->first);
    }
}

void kz_operation_findings_clear(struct kz_findings *findings)
{
    for (uint32_t i = 0; i < findings->operations.count; i++) {
        struct kz_bulk_operation *operation = &findings->operations.items[i];
        kz_application_map_finish(&operation->applications);
        free(operation->authors.items);
        free(operation->entries.items);
        free(operation->queues.items);
    }
    findings->operations.count = findings->deferred.count = 0;
}

/* ---- Looking up ---- */

static int by_first_entry(const void *action, const void *operation)
{
    return by_entry(action, &((const struct kz_bulk_operation *)operation)->first);
}

const struct kz_bulk_operation *kz_operation_findings_get(const struct kz_findings *findings,
                                                          enum kz_finding_kind kind,
                                                          const struct kz_action *action)
{
    if (!kz_finding_is_operation(kind)) return NULL;
    return bsearch(action, findings->operations.items, findings->operations.count,
                   sizeof *findings->operations.items, by_first_entry);
}

enum kz_finding_kind kz_bulk_operation_kind(const struct kz_bulk_operation *operation)
{
    if (operation->first.same_child_territory != 0) return KZ_FINDING_JOINED;
    return operation->waiting_count > 0 ? KZ_FINDING_PARTLY_CLOSED : KZ_FINDING_CLOSED_YEAR;
}
