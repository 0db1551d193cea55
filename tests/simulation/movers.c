/* SPDX-License-Identifier: Apache-2.0 */
/* Draws the commands of the mode `transfers`. */
#include "tests/simulation/movers.h"

#include "statemachine/base/bytes.h"
#include "statemachine/record/date.h"
#include "tests/simulation/families.h"

#define ADMINISTRATOR 1

static uint32_t draw_kindergarten(struct kz_sim *sim)
{
    return 1 + (uint32_t)kz_sim_random(sim, KZ_KINDERGARTENS);
}

/* Returns a date from today to nine days later. */
static int32_t draw_date(struct kz_sim *sim)
{
    int32_t minutes;
    return kz_date_at(kz_sim_wall(sim, 0), 0, &minutes) + (int32_t)kz_sim_random(sim, 10);
}

uint32_t kz_draw_mover_command(struct kz_sim *sim, uint64_t application,
                               const struct kz_policy_fields *policy, struct kz_entry *entry)
{
    static const enum kz_entry_type types[] = {
        KZ_ATTEND,   KZ_ATTEND,   KZ_ATTEND,         KZ_ATTEND,  KZ_WISH,   KZ_WISH,   KZ_WISH,
        KZ_WISH,     KZ_WISH,     KZ_WISH,           KZ_WISH,    KZ_WISH,   KZ_ENROL,  KZ_ENROL,
        KZ_ENROL,    KZ_ENROL,    KZ_ENROL,          KZ_DECLINE, KZ_EXTEND, KZ_REVOKE, KZ_LEAVE,
        KZ_POSTPONE, KZ_IDENTIFY, KZ_LOCAL_CALENDAR, KZ_DETAILS, KZ_POLICY};
    entry->type = types[kz_sim_random(sim, sizeof types / sizeof types[0])];

    switch (entry->type) {
    case KZ_ATTEND:
        entry->attend = (struct kz_attend_fields){application, draw_kindergarten(sim), {1}};
        return KZ_CLERK_ACTOR;
    case KZ_WISH:
        entry->wish = (struct kz_wish_fields){application, {draw_kindergarten(sim)}};
        return KZ_PORTAL_ACTOR;
    case KZ_POSTPONE:
        entry->postpone = (struct kz_postpone_fields){application, draw_date(sim)};
        return KZ_PORTAL_ACTOR;
    case KZ_EXTEND:
        entry->extend = (struct kz_extend_fields){application, draw_date(sim)};
        return KZ_CLERK_ACTOR;
    case KZ_IDENTIFY:
        entry->identify = (struct kz_identify_fields){application, .evidence = {1}};
        kz_put_u64(entry->identify.child, 1 + kz_sim_random(sim, KZ_CHILDREN));
        return ADMINISTRATOR;
    case KZ_LOCAL_CALENDAR:
        entry->local_calendar =
            (struct kz_local_calendar_fields){1, draw_date(sim), kz_sim_random(sim, 2) == 0};
        return ADMINISTRATOR;
    case KZ_DETAILS:
        entry->details = (struct kz_details_fields){1, draw_kindergarten(sim), {"{}", 2}};
        return ADMINISTRATOR;
    case KZ_POLICY:
        entry->policy = *policy;
        entry->policy.halted = kz_sim_random(sim, 3) == 0 ? KZ_SETTING_ON : KZ_SETTING_OFF;
        return ADMINISTRATOR;
    default: entry->application_only.application = application; return ADMINISTRATOR;
    }
}
