/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/whatif/rerun.h"

#include "statemachine/base/assert.h"
#include "statemachine/record/schema.h"

#define DUE_MAX 64
#define DAY_MS  INT64_C(86400000)

/* ---- Entries ---- */

static enum kz_result append(struct kz_rerun *again, const struct kz_entry *entry)
{
    struct kz_outcome outcome;
    uint64_t index = kz_machine_applied(again->machine) + 1;
    enum kz_status status = kz_machine_apply(again->machine, index, entry, &outcome);

    KZ_ASSERT(status == KZ_OK);
    if (outcome.result != KZ_RESULT_OK) return outcome.result;
    kz_tally_take(&again->tally, again->machine, entry);
    kz_family_model_look(&again->families, again->machine);
    return KZ_RESULT_OK;
}

/* Appends what is due at TIME, as a leader does: lists, mornings, calls. */
static void let_clock_act(struct kz_rerun *again, int64_t time)
{
    struct kz_entry due[DUE_MAX];
    uint32_t count = 0;

    while ((count = kz_machine_due(again->machine, time, due, DUE_MAX)) > 0)
        for (uint32_t i = 0; i < count; i++)
            (void)append(again, &due[i]);
    again->next_due = kz_machine_next_due(again->machine, time);
}

static void append_and_call(struct kz_rerun *again, const struct kz_entry *entry)
{
    (void)append(again, entry);
    if (kz_machine_is_calling(again->machine)) let_clock_act(again, entry->time);
}

/* Lets the clock and the families act up to the entry INDEX of the town's own ledger, at TIME. */
static void pass_time(struct kz_rerun *again, int64_t time, uint64_t index)
{
    struct kz_entry entry;

    for (;;) {
        const struct kz_act *act = kz_family_model_next(&again->families);
        bool acts = act != NULL && (act->time < time || (act->time == time && act->index <= index));
        if (again->next_due <= (acts ? act->time : time)) {
            let_clock_act(again, again->next_due);
        } else if (!acts) {
            return;
        } else if (kz_family_model_act(&again->families, again->machine, &entry)) {
            append_and_call(again, &entry);
        }
    }
}

/* ---- The town's own entries ---- */

/* Returns: whether the entry follows from the settings, or is a family's answer. */
static bool is_decided_again(const struct kz_rerun *again, uint64_t index,
                             const struct kz_entry *entry)
{
    if (kz_type_is_clock(entry->type)) return true;
    if (kz_type_is_cluster(entry->type)) return entry->type != KZ_VERSION_ENTRY;
    if (entry->type == KZ_POLICY) return entry->policy.territory == again->lives->territory;
    if (entry->type != KZ_CLAIM && entry->type != KZ_ENROL && entry->type != KZ_DECLINE)
        return false;
    const struct kz_timeline_event *event =
        kz_timelines_find(again->lives, kz_record_application(entry), index);
    return event != NULL && event->index == index;
}

/* Every u64 of these types is the number of an application. */
static void number_anew(const struct kz_rerun *again, struct kz_entry *entry)
{
    const struct kz_schema *schema = kz_schema_of(entry->type);

    for (unsigned i = 0; i < schema->count; i++) {
        uint64_t *number = (uint64_t *)((uint8_t *)entry + schema->fields[i].offset);
        if (schema->fields[i].form == KZ_FIELD_TYPE_U64)
            *number = kz_renumbering_is(&again->numbers, *number);
    }
}

void kz_rerun_take(struct kz_rerun *again, uint64_t index, const struct kz_entry *own)
{
    struct kz_entry entry = *own;

    /* For a day there was no leader, and so no mornings. */
    if (own->time - again->last > DAY_MS)
        again->next_due = kz_machine_next_due(again->machine, own->time);
    again->last = own->time;
    pass_time(again, own->time, index);
    if (is_decided_again(again, index, own)) return;
    number_anew(again, &entry);
    append_and_call(again, &entry);
    if (entry.type == KZ_APPLICATION) {
        kz_renumbering_add(&again->numbers, index, kz_machine_applied(again->machine));
        kz_family_model_join(&again->families, index, entry.time);
    }
    if (entry.type == KZ_POLICY || entry.type == KZ_TERRITORY)
        again->next_due = kz_machine_next_due(again->machine, entry.time);
}

/* ---- The beginning and the end ---- */

enum kz_result kz_rerun_begin(struct kz_rerun *again, struct kz_machine *machine,
                              struct kz_timelines *lives, const struct kz_policy_fields *policy)
{
    int64_t now = kz_machine_time(machine);
    struct kz_entry entry = {
        .type = KZ_VERSION_ENTRY, .time = now, .version.rules = kz_rules_known()};

    *again = (struct kz_rerun){.machine = machine, .lives = lives, .last = now};
    kz_family_model_begin(&again->families, lives, &again->numbers, machine,
                          policy->by_wishes == KZ_SETTING_ON);
    kz_tally_begin(&again->tally, machine, lives->territory);
    if (kz_machine_rules(machine) < kz_rules_known()) (void)append(again, &entry);
    entry = (struct kz_entry){
        .type = KZ_POLICY, .time = now, .actor = again->families.actor, .policy = *policy};
    enum kz_result result = append(again, &entry);
    if (result == KZ_RESULT_OK)
        let_clock_act(again, now);
    else
        kz_rerun_finish(again);
    return result;
}

void kz_rerun_finish(struct kz_rerun *again)
{
    kz_tally_finish(&again->tally);
    kz_family_model_finish(&again->families);
    kz_renumbering_finish(&again->numbers);
}
