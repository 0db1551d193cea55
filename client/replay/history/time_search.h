/* SPDX-License-Identifier: Apache-2.0 */
/* Finds an entry by its time. */
#ifndef KZ_HISTORY_TIME_SEARCH_H
#define KZ_HISTORY_TIME_SEARCH_H

#include "log/log.h"

/* Reads the time of entry INDEX. Errors: those of kz_log_read(). */
enum kz_status kz_time_search_read(struct kz_log *log, uint64_t index, int64_t *out_time,
                                   struct kz_error *error);

/* Finds the index of the first entry of LOG at or after TIME, which is in milliseconds since 1970
 * UTC. If there is no such entry, the result is the last index plus 1. The cost is O(log entries),
 * about 0.1 ms.
 * Errors: those of kz_log_read(). */
enum kz_status kz_time_search_find(struct kz_log *log, int64_t time, uint64_t *out_index,
                                   struct kz_error *error);

#endif
