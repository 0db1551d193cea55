/* SPDX-License-Identifier: Apache-2.0 */
/* What an option's WHEN names: a number, or a date, a minute or a second. These are by the local
 * time of whatever the command is about, unless an offset was given. */
#ifndef KZ_ARGUMENTS_WHEN_OPTION_H
#define KZ_ARGUMENTS_WHEN_OPTION_H

#include <stdbool.h>
#include <stdint.h>

#define KZ_POINT_FORMS \
    "an index, a date or an instant of the calendar (2024-05-14, 14.05.2024, 2024-05-14T07:00)"

/* All zero: the option was not given. */
struct kz_point {
    uint64_t index; /* the number; 0: by time, or not given */
    bool is_time;
    int64_t begin; /* local milliseconds since 1970 */
    int64_t end;   /* the first one after it */
    bool has_offset;
    int32_t utc_offset_minutes;
};

/* Reads "17", "2024-05-14", "14.05.2024", "2024-05-14T07:00" or "2024-05-14T07:00:30"; a time may
 * be followed by "Z" or an offset, "+05:00". Returns: whether TEXT is one of these. */
bool kz_point_parse(const char *text, struct kz_point *out_point);

/* Returns: whether POINT is a whole day. */
bool kz_point_is_day(const struct kz_point *point);

#endif
