/* SPDX-License-Identifier: Apache-2.0 */
/* Draws the commands of the mode `renewals`. */
#include "tests/simulation/renewals.h"

#include "tests/simulation/families.h"

uint32_t kz_draw_renewal_command(struct kz_sim *sim, uint64_t application,
                                 const struct kz_policy_fields *policy, struct kz_entry *entry)
{
    uint64_t percent = kz_sim_random(sim, 100);

    if (percent < 45) {
        entry->type = KZ_WISH;
        entry->wish = (struct kz_wish_fields){application, {1, 2, 3}};
        return KZ_PORTAL_ACTOR;
    }
    if (percent < 85) {
        entry->type = KZ_RENEW;
        entry->renew = (struct kz_renew_fields){application, {1}};
        return KZ_CLERK_ACTOR;
    }
    if (percent < 92) {
        uint8_t category = (uint8_t)kz_sim_random(sim, KZ_CATEGORY_END);
        entry->type = KZ_RECLASSIFY;
        entry->reclassify = (struct kz_reclassify_fields){application, category, .cancel = true};
        return KZ_CLERK_ACTOR;
    }
    if (percent < 97) {
        uint16_t year = (uint16_t)(2021 + kz_sim_random(sim, 2));
        entry->type = KZ_CORRECT;
        entry->correct = (struct kz_correct_fields){application, year, .cancel = true};
        return KZ_CLERK_ACTOR;
    }
    entry->type = KZ_POLICY;
    entry->policy = *policy;
    entry->policy.protect_deadlines = kz_sim_random(sim, 4) == 0 ? KZ_SETTING_OFF : KZ_SETTING_ON;
    return KZ_GATEWAY_ACTOR;
}
