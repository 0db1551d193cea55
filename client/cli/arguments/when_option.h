/* SPDX-License-Identifier: Apache-2.0 */
/* The parser for options that select a moment, such as --at. The help text calls their value WHEN.
 * It is either a number, usually an entry index, or a time with the precision of a day, a minute or
 * a second. A time without a UTC offset is local time in the territory that the command refers
 * to. */
#ifndef KZ_ARGUMENTS_WHEN_OPTION_H
#define KZ_ARGUMENTS_WHEN_OPTION_H

#include <stdint.h>

#define KZ_WHEN_FORMS "an index, a date or a time (2024-05-14, 14.05.2024, 2024-05-14T07:00)"

/* The parsed value of an option such as --at. It is either a number, or a period of one day, minute
 * or second. The whole struct is zero if the option was not given. */
struct kz_when {
    /* The value if it is a plain number, such as an entry index, and otherwise 0. */
    uint64_t index;
    bool is_time;
    int64_t begin; /* The start of the period, in milliseconds since 1970 in local time. */
    int64_t end;   /* The first millisecond after the period. */
    bool has_offset;
    int32_t utc_offset_minutes;
    /* The option's name and value, for messages. kz_when_parse() leaves them to its caller. */
    const char *option;
    const char *text;
};

/* Parses "17", "2024-05-14", "14.05.2024", "2024-05-14T07:00", "2024-05-14T07:00:30" or
 * "2024-05-14T07:00:30.120". A time of day may be followed by "Z" or by an offset such as "+05:00".
 * Returns true if TEXT has one of these forms. */
bool kz_when_parse(const char *text, struct kz_when *out_when);

/* Returns true if WHEN is a date without a time of day. */
bool kz_when_is_day(const struct kz_when *when);

#endif
