/* SPDX-License-Identifier: Apache-2.0 */
/* The table of transitions. The R numbers refer to docs/reference/rules.md.
 *
 * A family is notified of a loss even if the entry carries its own code, because two parents may
 * share that code, and the other one may not know. */
#include "client/gateway/notify/content/transitions.h"

#define IN_LINE   (1U << KZ_WAITING)
#define OWED      (1U << KZ_STATE_OWED)
#define WAITING   (IN_LINE | OWED)
#define CALLED    (1U << KZ_CALLED)
#define RESTING   (1U << KZ_RESTING)
#define REFERRED  (1U << KZ_REFERRED)
#define PAUSED    (1U << KZ_PAUSED)
#define ENROLLED  (1U << KZ_ENROLLED)
#define WITHDRAWN (1U << KZ_WITHDRAWN)
#define ELSEWHERE (1U << KZ_NOT_HERE) /* In no queue, in another queue, or at another date. */
#define NO_PLACE  (WAITING | CALLED | RESTING | PAUSED)
#define LIVE      (NO_PLACE | REFERRED)
#define OUTLOOK   0

const struct kz_transition_row kz_transitions[] = {
    /* The clock (R22 to R25c). */
    {KZ_PUBLISH, CALLED | REFERRED, OUTLOOK, KZ_NOTIFICATION_LAST_DAY},
    {KZ_MORNING, WAITING | RESTING, OUTLOOK, KZ_NOTIFICATION_YEAR},
    {KZ_MORNING, CALLED, WAITING | RESTING, KZ_NOTIFICATION_TURN_MISSED},
    {KZ_MORNING, REFERRED, WAITING | RESTING | PAUSED, KZ_NOTIFICATION_LAPSED},
    {KZ_MORNING, PAUSED, WAITING, KZ_NOTIFICATION_BACK},
    {KZ_MORNING, PAUSED, RESTING, KZ_NOTIFICATION_RESTING},
    {KZ_GRANT, WAITING, CALLED, KZ_NOTIFICATION_TURN},
    {KZ_GRANT, WAITING, REFERRED, KZ_NOTIFICATION_PLACE},
    {KZ_GRANT, IN_LINE, OWED, KZ_NOTIFICATION_NONE}, /* A twin, whose own turn comes next. */
    {KZ_GRANT, WAITING, OUTLOOK, KZ_NOTIFICATION_PASSED_OVER},

    /* A family, or a clerk on its behalf (R14 to R18b, R31). */
    {KZ_APPLICATION, ELSEWHERE, WAITING, KZ_NOTIFICATION_NONE}, /* It has no address yet. */
    {KZ_CLAIM, WAITING | CALLED | RESTING, REFERRED, KZ_NOTIFICATION_PLACE},
    {KZ_DECLINE, REFERRED, WAITING | RESTING, KZ_NOTIFICATION_DECLINED},
    {KZ_REST, WAITING | CALLED, RESTING, KZ_NOTIFICATION_RESTING},
    {KZ_READY, RESTING, WAITING, KZ_NOTIFICATION_NONE}, /* The family loses nothing. */
    {KZ_WISH, RESTING, WAITING, KZ_NOTIFICATION_NONE},
    {KZ_WISH, WAITING | RESTING, OUTLOOK, KZ_NOTIFICATION_LIST_CHANGED}, /* Only by the staff. */
    {KZ_WITHDRAW, LIVE, WITHDRAWN, KZ_NOTIFICATION_WITHDRAWN},

    /* A clerk or an administrator (R15 to R16a, R35 to R38). */
    {KZ_RECLASSIFY, NO_PLACE, NO_PLACE, KZ_NOTIFICATION_CATEGORY},
    {KZ_CORRECT, ELSEWHERE | OWED, WAITING | RESTING | PAUSED, KZ_NOTIFICATION_QUEUE},
    {KZ_REDATE, ELSEWHERE, WAITING | RESTING | PAUSED, KZ_NOTIFICATION_DATE},
    {KZ_SECRET, LIVE, OUTLOOK, KZ_NOTIFICATION_NEW_CODE},
    {KZ_REINSTATE, ENROLLED | WITHDRAWN, WAITING, KZ_NOTIFICATION_BACK},
    {KZ_TWIN, LIVE, OUTLOOK, KZ_NOTIFICATION_NONE}, /* It costs neither a turn nor a position. */
    {KZ_EXTEND, REFERRED, OUTLOOK, KZ_NOTIFICATION_DEADLINE},
    {KZ_REVOKE, REFERRED, OWED, KZ_NOTIFICATION_OWED},
    {KZ_REVOKE, REFERRED, IN_LINE, KZ_NOTIFICATION_REVOKED},

    /* A kindergarten (R19 to R21). */
    {KZ_VACANCY, 0, 0, KZ_NOTIFICATION_NONE},
    {KZ_RETRACT, CALLED, OWED, KZ_NOTIFICATION_OWED},
    {KZ_ENROL, REFERRED, ENROLLED, KZ_NOTIFICATION_ENROLLED},

    /* The territory (R10 to R13, R26). Settings other than `by_wishes` are the same for all
     * families, and the portal shows them. */
    {KZ_KINDERGARTEN, CALLED, OWED, KZ_NOTIFICATION_OWED},
    {KZ_KINDERGARTEN, WAITING | RESTING, OUTLOOK, KZ_NOTIFICATION_WISH_CLOSED},
    {KZ_KINDERGARTEN, REFERRED, OUTLOOK, KZ_NOTIFICATION_PLACE_CLOSED},
    {KZ_CALENDAR, CALLED | REFERRED, OUTLOOK, KZ_NOTIFICATION_DEADLINE},
    {KZ_POLICY, WAITING | RESTING, OUTLOOK, KZ_NOTIFICATION_LIST_NEEDED},
    {KZ_TERRITORY, 0, 0, KZ_NOTIFICATION_NONE},

    /* The cluster. */
    {KZ_ACTOR, 0, 0, KZ_NOTIFICATION_NONE},
    {KZ_MEMBERSHIP, 0, 0, KZ_NOTIFICATION_NONE},
    {KZ_BARRIER, 0, 0, KZ_NOTIFICATION_NONE},
    {KZ_DIGEST, 0, 0, KZ_NOTIFICATION_NONE},
    {KZ_CHECKPOINT, 0, 0, KZ_NOTIFICATION_NONE},
    {KZ_VERSION_ENTRY, 0, 0, KZ_NOTIFICATION_NONE},
};

const size_t kz_transition_count = sizeof kz_transitions / sizeof kz_transitions[0];

static unsigned bit_of(uint8_t state, uint8_t set)
{
    return 1U << (set == KZ_OWED ? KZ_STATE_OWED : state);
}

const struct kz_transition_row *kz_transition_of_step(const struct kz_step *step)
{
    unsigned before = bit_of(step->state_before, step->set_before);
    unsigned after = bit_of(step->state_after, step->set_after);

    for (size_t i = 0; i < kz_transition_count; i++) {
        const struct kz_transition_row *row = &kz_transitions[i];
        if (row->type == step->type && (row->before & before) != 0 && (row->after & after) != 0)
            return row;
    }
    return NULL;
}
