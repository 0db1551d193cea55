/* SPDX-License-Identifier: Apache-2.0 */
/* The reasons why an application's position changed, grouped by day, as the portal shows them. */
#ifndef KZ_VIEWS_POSITION_CHANGES_H
#define KZ_VIEWS_POSITION_CHANGES_H

#include "client/replay/explain/daily_position_changes.h"

#include <jansson.h>

/* Returns a JSON array with one item for each day in CHANGES on or after the date FROM, newest
 * first. OUT_MORE is set to true if CHANGES also has earlier days.
 *
 * WITH_FAMILY is true if the reader is the application's own family. Only that reader sees how many
 * offers the family let pass before the application was suspended.
 */
json_t *kz_position_changes_days(const struct kz_daily_summary *changes, int32_t from,
                                 bool with_family, bool *out_more);

/* Returns the application's queue position at the start of DATE, or 0 if it was not waiting then.
 * If the application joined on or after DATE, returns the position at which it joined instead.
 * OUT_DATE receives DATE in the first case, and the date of joining in the second. */
uint32_t kz_position_changes_at(const struct kz_daily_summary *changes, int32_t date,
                                int32_t *out_date);

#endif
