/* SPDX-License-Identifier: Apache-2.0 */
/* Finds an entry by its time. */
#ifndef KZ_HISTORY_TIME_SEARCH_H
#define KZ_HISTORY_TIME_SEARCH_H

#include "log/log.h"

/* Finds the first entry of LOG at or after TIME, milliseconds since 1970 UTC; the one after the
 * last if there is none. O(log entries): some 0.1 ms. Errors: those of kz_log_read(). */
enum kz_status kz_time_search_find(struct kz_log *log, int64_t time, uint64_t *out_index,
                                   struct kz_error *error);

#endif
