/* SPDX-License-Identifier: Apache-2.0 */
/* Uses the switch `trial` and the number `trial_days`, which test_new_setting.py adds to a copy of
 * the state machine and to no list but the schema. */
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/rules/machine.h"

#include <string.h>

/* The test names the two members. The linter sees the unchanged struct, so it gets existing ones.
 */
#ifndef SWITCH
#define SWITCH halted
#define NUMBER unused_limit
#endif

#define TIME 1790467200000

struct state {
    struct kz_entry policy; /* An entry that repeats the territory's settings. */
    uint8_t digest[KZ_ID_SIZE];
};

static enum kz_result apply(struct kz_machine *machine, uint64_t index, struct kz_entry entry)
{
    struct kz_outcome outcome;
    entry.time = TIME;
    enum kz_status status = kz_machine_apply(machine, index, &entry, &outcome);
    KZ_ASSERT(status == KZ_OK);
    return outcome.result;
}

/* Returns the state after a policy with these values, and a second one that omits them. */
static struct state run(uint32_t rules, uint8_t trial, int32_t trial_days, enum kz_result expected)
{
    struct kz_machine *machine = kz_machine_create(&kz_allocator_system, 1);
    struct kz_territory_fields territory = {.territory = 1, .name = {"T", 1}};
    struct state state = {.policy.type = KZ_POLICY};

    (void)apply(machine, 1, (struct kz_entry){.type = KZ_VERSION_ENTRY, .version.rules = rules});
    (void)apply(machine, 2, (struct kz_entry){.type = KZ_TERRITORY, .territory = territory});
    kz_machine_territory(machine, 1, &territory, &state.policy.policy);
    struct kz_entry change = state.policy;
    change.policy.SWITCH = trial;
    change.policy.NUMBER = trial_days;
    KZ_ASSERT(apply(machine, 3, change) == expected);
    KZ_ASSERT(apply(machine, 4, state.policy) == KZ_RESULT_OK);
    kz_machine_territory(machine, 1, &territory, &state.policy.policy);
    kz_machine_digest(machine, state.digest);
    kz_machine_destroy(machine);
    return state;
}

static bool is_same(struct state a, struct state b)
{
    return memcmp(a.digest, b.digest, KZ_ID_SIZE) == 0;
}

int main(void)
{
    const uint32_t rules = kz_rules_known();
    const struct state unused = run(rules, KZ_SETTING_OMITTED, 0, KZ_RESULT_OK);
    const struct state off = run(rules, KZ_SETTING_OFF, 0, KZ_RESULT_OK);
    const struct state on = run(rules, KZ_SETTING_ON, 0, KZ_RESULT_OK);
    const struct state days = run(rules, KZ_SETTING_OMITTED, 256, KZ_RESULT_OK);

    /* An omitted setting keeps its value. */
    KZ_ASSERT(on.policy.policy.SWITCH == KZ_SETTING_ON && days.policy.policy.NUMBER == 256);

    /* The digest covers a setting only while it is in use. */
    KZ_ASSERT(is_same(unused, off) && !is_same(unused, on) && !is_same(unused, days));
    KZ_ASSERT(!is_same(days, run(rules, KZ_SETTING_OMITTED, 257, KZ_RESULT_OK)));

    /* A leader waits for the new rules with every given value, but with no other policy. */
    KZ_ASSERT(kz_record_rules(&unused.policy) < rules && kz_record_rules(&off.policy) == rules);
    KZ_ASSERT(kz_record_rules(&on.policy) == rules && kz_record_rules(&days.policy) == rules);

    run(rules - 1, KZ_SETTING_ON, 0, KZ_RESULT_INVALID);
    run(rules - 1, KZ_SETTING_OMITTED, 1, KZ_RESULT_INVALID);
    run(rules, KZ_SETTING_OMITTED, 366, KZ_RESULT_INVALID);
    return 0;
}
