/* SPDX-License-Identifier: Apache-2.0 */
/* The parser for the values of options such as --at, which are numbers, dates, or times with an
 * optional UTC offset. */
#include "client/cli/arguments/when_option.h"

#include "statemachine/record/date.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MINUTE_MS INT64_C(60000)
#define DAY_MS    (1440 * MINUTE_MS)
#define DATE_SIZE 10 /* The length of "2024-05-14". */
#define HOUR_SIZE 5  /* The length of "07:00". */

static bool parse_index(const char *text, struct kz_when *out_when)
{
    char *end = NULL;
    errno = 0;
    uint64_t index = strtoull(text, &end, 10);
    if (text[0] < '0' || text[0] > '9' || *end != 0 || errno != 0 || index == 0) return false;
    *out_when = (struct kz_when){.index = index};
    return true;
}

static bool parse_offset(const char *text, struct kz_when *when)
{
    int32_t minutes = 0;
    if (*text == 0) return true;

    when->has_offset = true;
    if (strcmp(text, "Z") == 0) return true;
    if (*text != '+' && *text != '-') return false;
    if (!kz_hour_parse(text + 1, strlen(text + 1), &minutes) || minutes >= 1440) return false;
    when->utc_offset_minutes = *text == '-' ? -minutes : minutes;
    return true;
}

/* Parses the time that follows a date: "T07:00", "T07:00:30" or "T07:00:30.120", with an
 * optional UTC offset. */
static bool parse_time(const char *text, struct kz_when *when)
{
    int32_t minutes = 0;
    if (strnlen(text, 1 + HOUR_SIZE) < 1 + HOUR_SIZE || text[0] != 'T') return false;
    if (!kz_hour_parse(text + 1, HOUR_SIZE, &minutes) || minutes >= 1440) return false;
    when->begin += minutes * MINUTE_MS;
    when->end = when->begin + MINUTE_MS;
    text += 1 + HOUR_SIZE;
    if (*text == ':') {
        if (text[1] < '0' || text[1] > '5' || text[2] < '0' || text[2] > '9') return false;
        when->begin += ((text[1] - '0') * 10 + text[2] - '0') * INT64_C(1000);
        when->end = when->begin + 1000;
        text += 3;
        if (*text == '.' && strspn(text + 1, "0123456789") == 3) {
            when->begin += strtol(text + 1, NULL, 10);
            when->end = when->begin + 1;
            text += 4;
        }
    }
    return parse_offset(text, when);
}

/* Parses "2024-05-14", or the local form "14.05.2024", in which the day comes first. */
static bool parse_date(const char *text, int32_t *out_date)
{
    char date[DATE_SIZE + 1];
    if (strnlen(text, DATE_SIZE) < DATE_SIZE) return false;
    if (text[2] != '.' || text[5] != '.') return kz_date_parse(text, DATE_SIZE, out_date);
    (void)snprintf(date, sizeof date, "%.4s-%.2s-%.2s", text + 6, text + 3, text);
    return kz_date_parse(date, DATE_SIZE, out_date);
}

bool kz_when_parse(const char *text, struct kz_when *out_when)
{
    int32_t date = 0;
    if (parse_index(text, out_when)) return true;
    if (!parse_date(text, &date)) return false;

    struct kz_when when = {.is_time = true, .begin = date * DAY_MS, .end = (date + 1) * DAY_MS};
    if (text[DATE_SIZE] != 0 && !parse_time(text + DATE_SIZE, &when)) return false;
    *out_when = when;
    return true;
}

bool kz_when_is_day(const struct kz_when *when)
{
    return when->is_time && when->end - when->begin == DAY_MS;
}
