/* SPDX-License-Identifier: Apache-2.0 */
/* Defines a decline for the auditor's findings and the clerks' work list: a referral that was
 * declined, or a call that was given up. */
#ifndef KZ_HISTORY_DECLINES_H
#define KZ_HISTORY_DECLINES_H

#include "statemachine/record/record.h"

#define KZ_DECLINES_MIN 3 /* An application is listed from this many declines on. */

/* Returns true if an accepted entry of TYPE is a decline of an application that was in STATE. */
static inline bool kz_is_decline(uint8_t type, uint8_t state)
{
    if (type == KZ_DECLINE) return state == KZ_REFERRED;
    return state == KZ_CALLED && (type == KZ_REST || type == KZ_POSTPONE || type == KZ_WITHDRAW);
}

#endif
