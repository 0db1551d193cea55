/* SPDX-License-Identifier: Apache-2.0 */
/* Conversion, parsing and formatting of dates and times of day.
 *
 * A date is a number of days since 1970-01-01 in the Gregorian calendar. A time of day, which the
 * rules call an hour, is a number of minutes since midnight. No time zone database is used, because
 * the ledger stores each territory's UTC offset (R2).
 */
#ifndef KZ_RECORD_DATE_H
#define KZ_RECORD_DATE_H

#include <stddef.h>
#include <stdint.h>

#define KZ_DATE_MIN       10957     /* 2000-01-01, the first date that the rules accept. */
#define KZ_DATE_MAX       84005     /* 2199-12-31, the last date that the rules accept. */
#define KZ_DATE_FIRST     (-719162) /* 0001-01-01, the first date that can be parsed. */
#define KZ_DATE_LAST      2932896   /* 9999-12-31, the last date that can be parsed. */
#define KZ_HOUR_LAST      5999      /* 99:59, the last time of day that can be parsed. */
#define KZ_DATE_TEXT_SIZE 16
#define KZ_HOUR_TEXT_SIZE 16

/* Converts a year, month and day to a date. YEAR must be between −5,000,000 and 5,000,000, MONTH
 * between 1 and 12, and DAY a day of that month. */
int32_t kz_date_from_civil(int year, int month, int day);

/* Converts DATE, which may have any value, to a year, month and day. */
void kz_date_to_civil(int32_t date, int *out_year, int *out_month, int *out_day);

/* Converts TIME, in milliseconds since 1970 UTC, to local time. Returns the local date, capped at
 * KZ_DATE_LAST, and stores the minutes since local midnight in OUT_MINUTES. */
int32_t kz_date_at(int64_t time, int32_t utc_offset_minutes, int32_t *out_minutes);

/* Returns the day of the week, from 0 for Monday to 6 for Sunday. */
int kz_date_weekday(int32_t date);

/* Parses "YYYY-MM-DD", with a year from 0001 to 9999. Returns false unless the SIZE bytes at TEXT
 * are exactly one valid date. */
bool kz_date_parse(const char *text, size_t size, int32_t *out_date);

/* Formats DATE as "YYYY-MM-DD" with a terminating NUL. kz_date_parse() accepts the result if DATE
 * is between KZ_DATE_FIRST and KZ_DATE_LAST. */
void kz_date_format(int32_t date, char out[static KZ_DATE_TEXT_SIZE]);

/* Parses "HH:MM", from 00:00 to 99:59, and returns false for any other text. Hours after 23:59 can
 * be parsed, but the rules refuse them. */
bool kz_hour_parse(const char *text, size_t size, int32_t *out_minutes);

/* Formats MINUTES as "HH:MM" with a terminating NUL. kz_hour_parse() accepts the result if MINUTES
 * is between 0 and KZ_HOUR_LAST. */
void kz_hour_format(int32_t minutes, char out[static KZ_HOUR_TEXT_SIZE]);

#endif
