/* SPDX-License-Identifier: Apache-2.0 */
/* Records redefined sections, and groups reassignments into sittings. */
#include "client/replay/report/section_findings.h"

void kz_section_findings_take(struct kz_findings *findings, const struct kz_machine *machine,
                              const struct kz_entry *entry, struct kz_action *action)
{
    struct kz_section_table *table = &findings->sections;
    union kz_value_change *change = &action->change;
    struct kz_section_move move = {.index = 0};
    uint32_t number = action->kindergarten;

    if (entry->type == KZ_DETAILS)
        change->section[0] = kz_section_table_get(table, number)->written;
    kz_section_table_take(table, machine, entry);
    if (entry->type == KZ_DETAILS)
        change->section[1] = kz_section_table_get(table, number)->written;

    (void)kz_section_moves_take(&findings->moves, table, machine, entry, &move);
    if (entry->type != KZ_ATTEND) return;
    change->move.leave = move.index;
    change->move.sections[0] = move.section;
    change->move.sections[1] = kz_section_table_get(table, number)->section;
    change->move.knew_language = move.knew_language;
}

/* A head's honest edit repeats the section that counts, or omits it. */
static void check_claim(struct kz_finding_check *check)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    struct kz_action action = *check->action;
    struct kz_details_section *pair = action.change.section;
    json_t *content = kz_details_parse(check->entry->details.content, problem);

    pair[0] = kz_section_table_get(&check->findings->sections, action.kindergarten)->section;
    pair[1] = kz_details_section_of(content);
    json_decref(content);
    if (pair[1].parent != 0 && !kz_section_is_same(pair[0], pair[1]))
        kz_check_mark_as(check, KZ_FINDING_SECTION_CLAIMED, &action);
}

void kz_section_findings_check_details(struct kz_finding_check *check)
{
    struct kz_kindergarten_fields fields;
    struct kz_action action = *check->action;
    uint32_t cursor = 0;

    if (action.author == KZ_ROLE_KINDERGARTEN || action.author == KZ_AUTHOR_UNSIGNED)
        check_claim(check);
    if (kz_section_is_same(action.change.section[0], action.change.section[1])) return;
    while (kz_machine_next_kindergarten(check->machine, action.territory, &cursor, &fields)) {
        const struct kz_section_record *record =
            kz_section_table_get(&check->findings->sections, fields.kindergarten);
        if (record->changed_at != action.index || !record->is_redefined) continue;
        action.kindergarten = record->kindergarten;
        action.change.section[0] = record->earlier;
        action.change.section[1] = record->section;
        kz_check_mark_as(check, KZ_FINDING_SECTION_CHANGED, &action);
    }
}

/* Returns the sitting that ACTION continues, or NULL. */
static struct kz_sitting *find_sitting(struct kz_findings *findings, const struct kz_action *action)
{
    for (uint32_t i = findings->sittings.count; i-- > 0;) {
        struct kz_sitting *sitting = &findings->sittings.items[i];
        if (sitting->actor == action->actor &&
            sitting->parent == action->change.move.sections[1].parent)
            return action->time - sitting->last_time <= KZ_REASSIGNMENT_MS ? sitting : NULL;
    }
    return NULL;
}

void kz_section_findings_add_move(struct kz_finding_check *check)
{
    struct kz_findings *findings = check->findings;
    const struct kz_action *action = check->action;
    struct kz_sitting *sitting = find_sitting(findings, action);

    if (sitting == NULL) {
        const struct kz_sitting begun = {action->actor,
                                         .parent = action->change.move.sections[1].parent};
        struct kz_action whole = *action;
        whole.kindergarten = begun.parent;
        whole.application = 0;
        if (!kz_check_mark_as(check, KZ_FINDING_REASSIGNED, &whole)) return;
        KZ_ARRAY_PUSH(findings->sittings, begun);
        sitting = &findings->sittings.items[findings->sittings.count - 1];
    }
    check->kinds |= UINT64_C(1) << KZ_FINDING_REASSIGNED;
    sitting->last_time = action->time;
    if (findings->keeps_actions) KZ_ARRAY_PUSH(sitting->moves, *action);
}
