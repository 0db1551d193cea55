/* SPDX-License-Identifier: Apache-2.0 */
/* The names of the causes of position changes, and the groups to which each cause belongs. */
#include "client/replay/explain/position_change_causes.h"

#include "statemachine/base/assert.h"

static const char *const names[KZ_CAUSE_END] = {
    "called",
    "took_open",
    "withdrew",
    "rested",
    "joined_out_of_turn",
    "joined_first_priority",
    "joined_general",
    "joined_earlier",
    "reclassified",
    "corrected",
    "reinstated",
    "declined",
    "unused",
    "lapsed",
    "pause_over",
    "ready",
    "owed",
    "placed",
    "twin",
    "revoked",
    "redated",
    "attended",
    "rest_over",
    "ratio",
    "own_joined",
    "own_called",
    "own_claimed",
    "own_enrolled",
    "own_declined",
    "own_unused",
    "own_lapsed",
    "own_paused",
    "own_pause_over",
    "own_resting",
    "own_ready",
    "own_owed",
    "own_reclassified",
    "own_corrected",
    "own_withdrew",
    "own_reinstated",
    "own_placed",
    "own_twin",
    "own_revoked",
    "own_redated",
    "own_rested",
    "own_on_hold",
    "own_attended",
    "own_postponed",
    "own_rest_over",
    "own_extended",
    "own_last_day_moved",
    "own_joined_twin",
    "own_parted_twin",
    "own_wished",
    "own_wishes_removed",
    "own_new_code",
    "own_start_date_set",
    "own_identified",
    "own_place_recorded",
    "own_left",
    "own_enrolled_elsewhere",
    "own_transfer_began",
    "own_transfer_confirmed",
    "own_transfer_extended",
    "own_transfer_last_day_moved",
    "own_transfer_completed",
    "own_transfer_declined",
    "own_transfer_lapsed",
    "own_transfer_revoked",
    "own_transfer_closed",
    "own_transfer_cancelled",
};

const char *kz_cause_name(enum kz_cause cause)
{
    KZ_ASSERT(cause < KZ_CAUSE_END);
    return names[cause];
}

enum kz_cause kz_cause_released(enum kz_cause cause)
{
    KZ_ASSERT(!kz_cause_is_note(cause));
    switch (cause) {
    case KZ_CAUSE_ATTENDED: return KZ_CAUSE_WITHDREW;
    case KZ_CAUSE_REST_OVER: return KZ_CAUSE_PAUSE_OVER;
    case KZ_CAUSE_OWN_RESTED:
    case KZ_CAUSE_OWN_ON_HOLD:
    case KZ_CAUSE_OWN_POSTPONED: return KZ_CAUSE_OWN_RESTING;
    case KZ_CAUSE_OWN_ATTENDED: return KZ_CAUSE_OWN_ENROLLED;
    case KZ_CAUSE_OWN_REST_OVER: return KZ_CAUSE_OWN_PAUSE_OVER;
    default: return cause;
    }
}

bool kz_cause_is_note(enum kz_cause cause)
{
    return cause >= KZ_CAUSE_OWN_EXTENDED;
}

bool kz_cause_is_shared(enum kz_cause cause)
{
    return cause >= KZ_CAUSE_OWN_ENROLLED_ELSEWHERE;
}
