/* SPDX-License-Identifier: Apache-2.0 */
/* The reasons why an application's position changed, grouped by day, as the portal shows them. */
#ifndef KZ_VIEWS_POSITION_CHANGES_H
#define KZ_VIEWS_POSITION_CHANGES_H

#include "client/replay/explain/daily_position_changes.h"

#include <jansson.h>

/* Returns a JSON array of the days in CHANGES from the date FROM on, newest first. OUT_MORE is set
 * to whether there are earlier days. An application is suspended if its family lets too many offers
 * pass. The number of those offers is private, so it is included only if WITH_FAMILY is true. */
json_t *kz_position_changes_days(const struct kz_daily_summary *changes, int32_t from,
                                 bool with_family, bool *out_more);

/* Returns the application's position at the start of DATE, or its first position if it joined
 * later. OUT_DATE receives the date of that position. Returns 0 if the application was not waiting
 * then. */
uint32_t kz_position_changes_at(const struct kz_daily_summary *changes, int32_t date,
                                int32_t *out_date);

#endif
