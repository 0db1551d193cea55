/* SPDX-License-Identifier: Apache-2.0 */
/* Gregorian calendar arithmetic, and the text formats of dates and hours.
 *
 * The conversions follow Howard Hinnant's "chrono-Compatible Low-Level Date Algorithms". They count
 * days from 1 March of the year 0, so that a leap day is the last day of its year. They divide time
 * into eras of 400 years, which all have the same length.
 */
#include "statemachine/record/date.h"

#define MINUTE_MS   60000
#define DAY_MINUTES 1440

#define ERA_DAYS   146097
#define EPOCH_DAYS 719468 /* The number of days from 0000-03-01 to 1970-01-01. */

int32_t kz_date_from_civil(int year, int month, int day)
{
    int32_t march_year = month <= 2 ? year - 1 : year;
    int32_t era = (march_year >= 0 ? march_year : march_year - 399) / 400;
    int32_t year_of_era = march_year - era * 400;
    int32_t day_of_year = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1;
    int32_t day_of_era = year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year;
    return era * ERA_DAYS + day_of_era - EPOCH_DAYS;
}

void kz_date_to_civil(int32_t date, int *out_year, int *out_month, int *out_day)
{
    int64_t days = (int64_t)date + EPOCH_DAYS;
    int64_t era = (days >= 0 ? days : days - (ERA_DAYS - 1)) / ERA_DAYS;
    int32_t day_of_era = (int32_t)(days - era * ERA_DAYS);
    int32_t year_of_era =
        (day_of_era - day_of_era / 1460 + day_of_era / 36524 - day_of_era / (ERA_DAYS - 1)) / 365;
    int32_t day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    int32_t march_month = (5 * day_of_year + 2) / 153;

    *out_day = day_of_year - (153 * march_month + 2) / 5 + 1;
    *out_month = march_month < 10 ? march_month + 3 : march_month - 9;
    *out_year = (int)(year_of_era + era * 400) + (*out_month <= 2);
}

int32_t kz_date_at(int64_t time, int32_t utc_offset_minutes, int32_t *out_minutes)
{
    int64_t minutes = time / MINUTE_MS - (time % MINUTE_MS < 0) + utc_offset_minutes;
    int64_t date = minutes / DAY_MINUTES - (minutes % DAY_MINUTES < 0);
    *out_minutes = (int32_t)(minutes - date * DAY_MINUTES);
    return date < KZ_DATE_LAST ? (int32_t)date : KZ_DATE_LAST;
}

int kz_date_weekday(int32_t date)
{
    /* 1970-01-01 was a Thursday. */
    int weekday = (int)(((int64_t)date + 3) % 7);
    return weekday < 0 ? weekday + 7 : weekday;
}

/* Returns the value of the COUNT decimal digits at TEXT, or -1 if one of the characters is not a
 * digit. */
static int read_digits(const char *text, int count)
{
    int value = 0;
    for (int i = 0; i < count; i++) {
        if (text[i] < '0' || text[i] > '9') return -1;
        value = value * 10 + (text[i] - '0');
    }
    return value;
}

/* Writes VALUE, padded with zeros to at least COUNT digits, followed by the character END. Returns
 * a pointer to the byte after END. */
static char *write_digits(char *out, uint32_t value, int count, char end)
{
    int size = 0;
    for (uint32_t rest = value; rest > 0 || size < count; rest /= 10)
        size++;
    for (int i = size - 1; i >= 0; i--, value /= 10)
        out[i] = (char)('0' + value % 10);
    out[size] = end;
    return out + size + 1;
}

/* Writes a minus sign if VALUE is negative, and returns the absolute value. */
static uint32_t write_sign(char **out, int32_t value)
{
    if (value >= 0) return (uint32_t)value;
    *(*out)++ = '-';
    return 0U - (uint32_t)value;
}

bool kz_date_parse(const char *text, size_t size, int32_t *out_date)
{
    if (size != 10 || text[4] != '-' || text[7] != '-') return false;

    int year = read_digits(text, 4);
    int month = read_digits(text + 5, 2);
    int day = read_digits(text + 8, 2);
    if (year < 1 || month < 1 || month > 12 || day < 1) return false;
    int32_t date = kz_date_from_civil(year, month, 1) + day - 1;
    if (date >= kz_date_from_civil(year + month / 12, month % 12 + 1, 1)) return false;

    *out_date = date;
    return true;
}

void kz_date_format(int32_t date, char out[static KZ_DATE_TEXT_SIZE])
{
    int year = 0;
    int month = 0;
    int day = 0;
    kz_date_to_civil(date, &year, &month, &day);

    uint32_t magnitude = write_sign(&out, year);
    out = write_digits(out, magnitude, 4, '-');
    out = write_digits(out, (uint32_t)month, 2, '-');
    write_digits(out, (uint32_t)day, 2, '\0');
}

bool kz_hour_parse(const char *text, size_t size, int32_t *out_minutes)
{
    if (size != 5 || text[2] != ':') return false;

    int hour = read_digits(text, 2);
    int minute = read_digits(text + 3, 2);
    if (hour < 0 || minute < 0 || minute > 59) return false;

    *out_minutes = hour * 60 + minute;
    return true;
}

void kz_hour_format(int32_t minutes, char out[static KZ_HOUR_TEXT_SIZE])
{
    uint32_t magnitude = write_sign(&out, minutes);
    out = write_digits(out, magnitude / 60, 2, ':');
    write_digits(out, magnitude % 60, 2, '\0');
}
