/* SPDX-License-Identifier: Apache-2.0 */
/* The rerun of a territory's history. It merges three sources in order of time: entries of the real
 * ledger, the scheduled entries that a leader would append, and the modelled actions of
 * families. */
#include "client/services/gateway/whatif/rerun.h"

#include "statemachine/base/assert.h"
#include "statemachine/record/schema.h"

#define DUE_MAX 64
#define DAY_MS  INT64_C(86400000)

/* ---- Generated entries ---- */

static enum kz_result append(struct kz_rerun *rerun, const struct kz_entry *entry)
{
    struct kz_outcome outcome;
    uint64_t index = kz_machine_applied(rerun->machine) + 1;
    enum kz_status status = kz_machine_apply(rerun->machine, index, entry, &outcome);

    KZ_ASSERT(status == KZ_OK);
    if (outcome.result != KZ_RESULT_OK) return outcome.result;
    kz_place_statistics_update(&rerun->tally, rerun->machine, entry);
    kz_family_model_observe(&rerun->families, rerun->machine);
    return KZ_RESULT_OK;
}

static void find_next_due(struct kz_rerun *rerun, int64_t time)
{
    rerun->next_due = kz_machine_next_due_in(rerun->machine, rerun->timelines->territory, time);
}

/* Appends the territory's scheduled entries that are due at TIME, as the cluster's leader would.
 * These entries publish free places in the evening, start each day in the morning, offer places to
 * families, and begin transfers. Other territories get none, because they cannot affect it. */
static void append_due_entries(struct kz_rerun *rerun, int64_t time)
{
    struct kz_entry due[DUE_MAX];
    uint32_t territory = rerun->timelines->territory;
    uint32_t count = 0;

    while ((count = kz_machine_due_in(rerun->machine, territory, time, due, DUE_MAX)) > 0)
        for (uint32_t i = 0; i < count; i++)
            (void)append(rerun, &due[i]);
    find_next_due(rerun, time);
}

static void append_and_call(struct kz_rerun *rerun, const struct kz_entry *entry)
{
    struct kz_application_view application;
    bool declines_transfer =
        entry->type == KZ_DECLINE &&
        kz_machine_application(rerun->machine, kz_record_application(entry), &application) &&
        application.destination != 0;

    (void)append(rerun, entry);
    /* A family that stops altogether sends a `wish` of five zeros with the same time. The leader
     * did not match it again between the two entries, so neither does the rerun. */
    if (declines_transfer) {
        if (rerun->next_due > entry->time) rerun->next_due = entry->time + 1;
    } else {
        append_due_entries(rerun, entry->time);
    }
}

/* Advances the simulation to just before the real ledger's entry with this INDEX and TIME. It
 * appends every scheduled entry and every simulated family action that is due by then. */
static void advance_to(struct kz_rerun *rerun, int64_t time, uint64_t index)
{
    struct kz_entry entry;

    for (;;) {
        const struct kz_family_action *act = kz_family_model_next(&rerun->families);
        bool acts = act != NULL && (act->time < time || (act->time == time && act->index <= index));
        if (rerun->next_due <= (acts ? act->time : time)) {
            append_due_entries(rerun, rerun->next_due);
        } else if (!acts) {
            return;
        } else if (kz_family_model_act(&rerun->families, rerun->machine, &entry)) {
            append_and_call(rerun, &entry);
        }
    }
}

/* ---- Entries of the real ledger ---- */

/* Returns true if the rerun must skip the real ledger's ENTRY. It skips:
 * - scheduled entries and families' responses to offered places, which it generates itself;
 * - changes to the simulated territory's settings, which would replace the simulated ones;
 * - the cluster's internal entries, except those that raise the version of the rules. */
static bool is_skipped(const struct kz_rerun *rerun, uint64_t index, const struct kz_entry *entry)
{
    if (kz_type_is_clock(entry->type)) return true;
    if (kz_type_is_cluster(entry->type)) return entry->type != KZ_VERSION_ENTRY;
    if (entry->type == KZ_POLICY) return entry->policy.territory == rerun->timelines->territory;
    if (entry->type != KZ_CLAIM && entry->type != KZ_ENROL && entry->type != KZ_DECLINE)
        return false;
    const struct kz_timeline_event *event =
        kz_timelines_find(rerun->timelines, kz_record_application(entry), index);
    return event != NULL && event->index == index;
}

/* Replaces the real application IDs in ENTRY with the corresponding IDs in the simulation. It
 * converts every 64-bit unsigned field, because the entries that the rerun copies use such fields
 * only for application IDs. */
static void renumber(const struct kz_rerun *rerun, struct kz_entry *entry)
{
    const struct kz_schema *schema = kz_schema_of(entry->type);

    for (unsigned i = 0; i < schema->count; i++) {
        uint64_t *number = (uint64_t *)((uint8_t *)entry + schema->fields[i].offset);
        if (schema->fields[i].type == KZ_FIELD_TYPE_U64)
            *number = kz_renumbering_to_simulated(&rerun->numbers, *number);
    }
}

/* Version 9 switches the protection on (R61), which must not replace a simulated `false`. */
static void append_version(struct kz_rerun *rerun, const struct kz_entry *version)
{
    struct kz_territory_fields territory;
    struct kz_entry policy = {KZ_POLICY, .time = version->time, .actor = rerun->families.actor};
    bool may_protect = kz_machine_rules(rerun->machine) < KZ_RULES_WITH_PROTECTION;

    (void)append(rerun, version);
    if (may_protect && rerun->is_unprotected &&
        kz_machine_territory(rerun->machine, rerun->timelines->territory, &territory,
                             &policy.policy)) {
        policy.policy.protect_deadlines = KZ_SETTING_OFF;
        (void)append(rerun, &policy);
    }
    append_due_entries(rerun, version->time);
}

void kz_rerun_take(struct kz_rerun *rerun, uint64_t index, const struct kz_entry *real)
{
    struct kz_entry entry = *real;

    /* A leader appends scheduled entries every day. If two real entries are more than a day apart,
     * the cluster therefore had no leader in between. Simulate the same outage by skipping the
     * scheduled entries for that time. */
    if (real->time - rerun->last_real_time > DAY_MS) find_next_due(rerun, real->time);
    rerun->last_real_time = real->time;
    advance_to(rerun, real->time, index);
    if (is_skipped(rerun, index, real)) return;
    renumber(rerun, &entry);
    if (entry.type == KZ_VERSION_ENTRY)
        append_version(rerun, &entry);
    else
        append_and_call(rerun, &entry);
    if (entry.type == KZ_APPLICATION) {
        kz_renumbering_add(&rerun->numbers, index, kz_machine_applied(rerun->machine));
        kz_family_model_join(&rerun->families, index, entry.time);
    }
    if (entry.type == KZ_POLICY || entry.type == KZ_TERRITORY) find_next_due(rerun, entry.time);
}

/* ---- Starting and finishing ---- */

enum kz_result kz_rerun_begin(struct kz_rerun *rerun, struct kz_machine *machine,
                              struct kz_timelines *timelines, const struct kz_policy_fields *policy)
{
    int64_t now = kz_machine_time(machine);
    struct kz_entry entry = {.type = KZ_POLICY, .time = now, .policy = *policy};
    /* This version knows the simulated settings. Later ones begin when they really did, because
     * their effect would otherwise look like that of the settings. */
    uint32_t rules = kz_entry_rules(&entry);
    if (rules < KZ_RULES_WITH_RENEWAL) rules = KZ_RULES_WITH_RENEWAL;
    struct kz_entry version = {.type = KZ_VERSION_ENTRY, .time = now, .version.rules = rules};

    *rerun = (struct kz_rerun){.machine = machine, .timelines = timelines, .last_real_time = now};
    rerun->is_unprotected = policy->protect_deadlines == KZ_SETTING_OFF;
    kz_family_model_begin(&rerun->families, timelines, &rerun->numbers, machine,
                          policy->by_wishes == KZ_SETTING_ON);
    kz_place_statistics_begin(&rerun->tally, machine, timelines->territory);
    if (kz_machine_rules(machine) < rules) (void)append(rerun, &version);
    entry.actor = rerun->families.actor;
    /* A client that does not know `transfers` can still try a territory without `by_wishes`. */
    if (policy->by_wishes == KZ_SETTING_OFF && policy->transfers == KZ_SETTING_OMITTED)
        entry.policy.transfers = KZ_SETTING_OFF;
    enum kz_result result = append(rerun, &entry);
    if (result == KZ_RESULT_OK)
        append_due_entries(rerun, now);
    else
        kz_rerun_finish(rerun);
    return result;
}

void kz_rerun_finish(struct kz_rerun *rerun)
{
    kz_place_statistics_finish(&rerun->tally);
    kz_family_model_finish(&rerun->families);
    kz_renumbering_finish(&rerun->numbers);
}
