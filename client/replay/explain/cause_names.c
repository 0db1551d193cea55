/* SPDX-License-Identifier: Apache-2.0 */
/* The names of the causes of position changes, and the groups to which each cause belongs. */
#include "client/replay/explain/position_change_causes.h"

#include "statemachine/base/assert.h"

static const struct {
    const char *name;
    const char *rule;
    uint8_t since;             /* The version of the list of causes that added this one. */
    enum kz_cause replacement; /* The cause in earlier versions, unless this one is a note. */
} causes[KZ_CAUSE_END] = {
    [KZ_CAUSE_CALLED] = {"called", "R25", .since = 1},
    [KZ_CAUSE_TOOK_OPEN] = {"took_open", "R17", .since = 1},
    [KZ_CAUSE_WITHDREW] = {"withdrew", "R16", .since = 1},
    [KZ_CAUSE_RESTED] = {"rested", "R18b", .since = 1},
    [KZ_CAUSE_JOINED_OUT_OF_TURN] = {"joined_out_of_turn", "R14", .since = 1},
    [KZ_CAUSE_JOINED_FIRST_PRIORITY] = {"joined_first_priority", "R14", .since = 1},
    [KZ_CAUSE_JOINED_GENERAL] = {"joined_general", "R14", .since = 1},
    [KZ_CAUSE_JOINED_EARLIER] = {"joined_earlier", "R14", .since = 1},
    [KZ_CAUSE_RECLASSIFIED] = {"reclassified", "R15", .since = 1},
    [KZ_CAUSE_CORRECTED] = {"corrected", "R15a", .since = 1},
    [KZ_CAUSE_REINSTATED] = {"reinstated", "R16a", .since = 1},
    [KZ_CAUSE_DECLINED] = {"declined", "R18", .since = 1},
    [KZ_CAUSE_UNUSED] = {"unused", "R27", .since = 1},
    [KZ_CAUSE_LAPSED] = {"lapsed", "R23", .since = 1},
    [KZ_CAUSE_PAUSE_OVER] = {"pause_over", "R23", .since = 1},
    [KZ_CAUSE_READY] = {"ready", "R18a", .since = 1},
    [KZ_CAUSE_OWED] = {"owed", "R20", .since = 1},
    [KZ_CAUSE_PLACED] = {"placed", "R25", .since = 1},
    [KZ_CAUSE_TWIN] = {"twin", "R35", .since = 1},
    [KZ_CAUSE_REVOKED] = {"revoked", "R37", .since = 1},
    [KZ_CAUSE_REDATED] = {"redated", "R38", .since = 1},
    [KZ_CAUSE_ATTENDED] = {"attended", "R43", .since = 2, KZ_CAUSE_WITHDREW},
    [KZ_CAUSE_REST_OVER] = {"rest_over", "R51", .since = 2, KZ_CAUSE_PAUSE_OVER},
    [KZ_CAUSE_RENEWED] = {"renewed", "R56", .since = 3, KZ_CAUSE_REINSTATED},
    [KZ_CAUSE_IMPORTED] = {"imported", "R14", .since = 3, KZ_CAUSE_JOINED_EARLIER},
    [KZ_CAUSE_MOVED_IN] = {"moved_in", "R14", .since = 3, KZ_CAUSE_JOINED_EARLIER},
    [KZ_CAUSE_RATIO] = {"ratio", "R11", .since = 1},
    [KZ_CAUSE_OWN_JOINED] = {"own_joined", "R14", .since = 1},
    [KZ_CAUSE_OWN_IMPORTED] = {"own_imported", "R14", .since = 3, KZ_CAUSE_OWN_JOINED},
    [KZ_CAUSE_OWN_MOVED_IN] = {"own_moved_in", "R14", .since = 3, KZ_CAUSE_OWN_JOINED},
    [KZ_CAUSE_OWN_CALLED] = {"own_called", "R25", .since = 1},
    [KZ_CAUSE_OWN_CLAIMED] = {"own_claimed", "R17", .since = 1},
    [KZ_CAUSE_OWN_ENROLLED] = {"own_enrolled", "R21", .since = 1},
    [KZ_CAUSE_OWN_DECLINED] = {"own_declined", "R18", .since = 1},
    [KZ_CAUSE_OWN_UNUSED] = {"own_unused", "R27", .since = 1},
    [KZ_CAUSE_OWN_LAPSED] = {"own_lapsed", "R23", .since = 1},
    [KZ_CAUSE_OWN_PAUSED] = {"own_paused", "R23", .since = 1},
    [KZ_CAUSE_OWN_PAUSE_OVER] = {"own_pause_over", "R23", .since = 1},
    [KZ_CAUSE_OWN_RESTING] = {"own_resting", "R27", .since = 1},
    [KZ_CAUSE_OWN_READY] = {"own_ready", "R18a", .since = 1},
    [KZ_CAUSE_OWN_OWED] = {"own_owed", "R20", .since = 1},
    [KZ_CAUSE_OWN_RECLASSIFIED] = {"own_reclassified", "R15", .since = 1},
    [KZ_CAUSE_OWN_CORRECTED] = {"own_corrected", "R15a", .since = 1},
    [KZ_CAUSE_OWN_WITHDREW] = {"own_withdrew", "R16", .since = 1},
    [KZ_CAUSE_OWN_REINSTATED] = {"own_reinstated", "R16a", .since = 1},
    [KZ_CAUSE_OWN_PLACED] = {"own_placed", "R25", .since = 1},
    [KZ_CAUSE_OWN_TWIN] = {"own_twin", "R35", .since = 1},
    [KZ_CAUSE_OWN_REVOKED] = {"own_revoked", "R37", .since = 1},
    [KZ_CAUSE_OWN_REDATED] = {"own_redated", "R38", .since = 1},
    [KZ_CAUSE_OWN_RESTED] = {"own_rested", "R18b", .since = 2, KZ_CAUSE_OWN_RESTING},
    [KZ_CAUSE_OWN_ON_HOLD] = {"own_on_hold", "R27", .since = 2, KZ_CAUSE_OWN_RESTING},
    [KZ_CAUSE_OWN_ATTENDED] = {"own_attended", "R43", .since = 2, KZ_CAUSE_OWN_ENROLLED},
    [KZ_CAUSE_OWN_POSTPONED] = {"own_postponed", "R51", .since = 2, KZ_CAUSE_OWN_RESTING},
    [KZ_CAUSE_OWN_REST_OVER] = {"own_rest_over", "R51", .since = 2, KZ_CAUSE_OWN_PAUSE_OVER},
    [KZ_CAUSE_OWN_RENEWED] = {"own_renewed", "R56", .since = 3, KZ_CAUSE_OWN_CLAIMED},
    [KZ_CAUSE_OWN_LAPSE_UNDONE] = {"own_lapse_undone", "R56", .since = 3, KZ_CAUSE_OWN_REINSTATED},
    [KZ_CAUSE_OWN_LAPSE_UNDONE_OWED] = {"own_lapse_undone_owed", "R56", .since = 3,
                                        KZ_CAUSE_OWN_OWED},
    [KZ_CAUSE_OWN_EXTENDED] = {"own_extended", "R36", .since = 2},
    [KZ_CAUSE_OWN_LAST_DAY_MOVED] = {"own_last_day_moved", "R26", .since = 2},
    [KZ_CAUSE_OWN_OUTAGE] = {"own_outage", "R55", .since = 3},
    [KZ_CAUSE_OWN_JOINED_TWIN] = {"own_joined_twin", "R35", .since = 2},
    [KZ_CAUSE_OWN_PARTED_TWIN] = {"own_parted_twin", "R35", .since = 2},
    [KZ_CAUSE_OWN_WISHED] = {"own_wished", "R31", .since = 2},
    [KZ_CAUSE_OWN_WISHES_REMOVED] = {"own_wishes_removed", "R31", .since = 2},
    [KZ_CAUSE_OWN_NEW_CODE] = {"own_new_code", "R15b", .since = 2},
    [KZ_CAUSE_OWN_CODE_VOIDED] = {"own_code_voided", "R64", .since = 3},
    [KZ_CAUSE_OWN_START_DATE_SET] = {"own_start_date_set", "R51", .since = 2},
    [KZ_CAUSE_OWN_IDENTIFIED] = {"own_identified", "R52", .since = 2},
    [KZ_CAUSE_OWN_PLACE_RECORDED] = {"own_place_recorded", "R43", .since = 2},
    [KZ_CAUSE_OWN_LEFT] = {"own_left", "R44", .since = 2},
    [KZ_CAUSE_OWN_REASSIGNED] = {"own_reassigned", "R44", .since = 3},
    [KZ_CAUSE_OWN_CALL_CANCELLED] = {"own_call_cancelled", "R57", .since = 3},
    [KZ_CAUSE_OWN_REFERRAL_CANCELLED] = {"own_referral_cancelled", "R57", .since = 3},
    [KZ_CAUSE_OWN_ENROLLED_ELSEWHERE] = {"own_enrolled_elsewhere", "R42", .since = 2},
    [KZ_CAUSE_OWN_TRANSFER_BEGAN] = {"own_transfer_began", "R49", .since = 2},
    [KZ_CAUSE_OWN_TRANSFER_CONFIRMED] = {"own_transfer_confirmed", "R50", .since = 2},
    [KZ_CAUSE_OWN_TRANSFER_EXTENDED] = {"own_transfer_extended", "R50", .since = 2},
    [KZ_CAUSE_OWN_TRANSFER_LAST_DAY_MOVED] = {"own_transfer_last_day_moved", "R49", .since = 2},
    [KZ_CAUSE_OWN_TRANSFER_OUTAGE] = {"own_transfer_outage", "R55", .since = 3},
    [KZ_CAUSE_OWN_TRANSFER_COMPLETED] = {"own_transfer_completed", "R50", .since = 2},
    [KZ_CAUSE_OWN_TRANSFER_DECLINED] = {"own_transfer_declined", "R50", .since = 2},
    [KZ_CAUSE_OWN_TRANSFER_LAPSED] = {"own_transfer_lapsed", "R50", .since = 2},
    [KZ_CAUSE_OWN_TRANSFER_REVOKED] = {"own_transfer_revoked", "R50", .since = 2},
    [KZ_CAUSE_OWN_TRANSFER_CLOSED] = {"own_transfer_closed", "R50", .since = 2},
    [KZ_CAUSE_OWN_TRANSFER_CANCELLED] = {"own_transfer_cancelled", "R50", .since = 2},
};

const char *kz_cause_name(enum kz_cause cause)
{
    KZ_ASSERT(cause < KZ_CAUSE_END && causes[cause].name != NULL);
    return causes[cause].name;
}

const char *kz_cause_rule(enum kz_cause cause)
{
    KZ_ASSERT(cause < KZ_CAUSE_END);
    return causes[cause].rule;
}

enum kz_cause kz_cause_in_version(enum kz_cause cause, unsigned version)
{
    KZ_ASSERT(cause < KZ_CAUSE_END && version >= 1);
    if (causes[cause].since <= version) return cause;
    return kz_cause_is_note(cause) ? KZ_CAUSE_END : causes[cause].replacement;
}

bool kz_cause_is_note(enum kz_cause cause)
{
    return cause >= KZ_CAUSE_OWN_EXTENDED;
}

bool kz_cause_is_shared(enum kz_cause cause)
{
    return cause >= KZ_CAUSE_OWN_ENROLLED_ELSEWHERE;
}
