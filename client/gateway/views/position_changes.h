/* SPDX-License-Identifier: Apache-2.0 */
/* Why a number changed, day by day, as the portal shows it. */
#ifndef KZ_VIEWS_POSITION_CHANGES_H
#define KZ_VIEWS_POSITION_CHANGES_H

#include "client/replay/explain/daily_summary.h"

#include <jansson.h>

/* Returns: the days from FROM on, the newest first. OUT_MORE: there are earlier ones. Without
 * WITH_FAMILY a rest does not tell the unused turns. */
json_t *kz_changes_days(const struct kz_daily_summary *changes, int32_t from, bool with_family,
                        bool *out_more);

/* Finds the position at the beginning of DATE, or the first one after that if the child joined
 * later; OUT_DATE is the day of that. Returns: 0 when it did not wait then. */
uint32_t kz_changes_position(const struct kz_daily_summary *changes, int32_t date,
                             int32_t *out_date);

#endif
