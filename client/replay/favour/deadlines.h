/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the entry of staff because of which a `morning` took a call, a referral or a position from
 * a family. Settings and calendars act in this indirect way. */
#ifndef KZ_FAVOUR_DEADLINES_H
#define KZ_FAVOUR_DEADLINES_H

#include "client/replay/favour/change_log.h"

/* Returns the entry that shortened the call or referral that CHANGE begins, or NULL. */
struct kz_act *kz_deadlines_shortening(struct kz_change_log *log, const struct kz_machine *machine,
                                       const struct kz_machine_change *change);

/* Returns the entry without which the application would wait after CHANGE, instead of being
 * paused or resting, or NULL. CHANGE must belong to a `morning`. */
struct kz_act *kz_deadlines_penalty(struct kz_change_log *log,
                                    const struct kz_machine_change *change);

#endif
