/* SPDX-License-Identifier: Apache-2.0 */
/* Writes an iCalendar file with one event and its alarms. */
#include "client/services/gateway/views/applications/calendar_reminder.h"

#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* The maximum length of a line's content. A line has at most 75 bytes, and one of them is kept for
 * the space that begins a continued line (RFC 5545, section 3.1). */
#define LINE_SIZE_MAX 74

/* Writes the property NAME:TEXT, with escaping. Long lines are folded, but never inside a UTF-8
 * character. */
static void write_text(FILE *out, const char *name, const char *text)
{
    int remaining = LINE_SIZE_MAX - (int)strlen(name) - 1;

    (void)fprintf(out, "%s:", name);
    for (; *text != '\0'; text++, remaining--) {
        bool starts_character = ((unsigned char)*text & 0xc0) != 0x80;
        if (starts_character && remaining < 4) {
            (void)fputs("\r\n ", out);
            remaining = LINE_SIZE_MAX - 1;
        }
        if (strchr(",;\\", *text) != NULL) {
            (void)fputc('\\', out);
            remaining--;
        }
        (void)fputc(*text, out);
    }
    (void)fputs("\r\n", out);
}

/* Writes the property NAME with DATE and HOUR, without a UTC offset. The phone is assumed to be in
 * the territory's time zone. */
static void write_time(FILE *out, const char *name, int32_t date, const char *hour)
{
    int year = 0;
    int month = 0;
    int day = 0;

    kz_date_to_civil(date, &year, &month, &day);
    (void)fprintf(out, "%s:%04d%02d%02dT%s00\r\n", name, year, month, day, hour);
}

static void write_alarm(FILE *out, const char *trigger, const char *text)
{
    (void)fprintf(out, "BEGIN:VALARM\r\nACTION:DISPLAY\r\nTRIGGER:%s\r\n", trigger);
    write_text(out, "DESCRIPTION", text);
    (void)fputs("END:VALARM\r\n", out);
}

static void write_last_day(FILE *out, int32_t date, const char *text)
{
    write_time(out, "DTSTART", date, "0900");
    write_time(out, "DTEND", date, "1800");
    write_text(out, "SUMMARY", text);
    write_alarm(out, "-P1D", text);
    write_alarm(out, "PT0S", text);
}

#define REMINDER_MS (15 * INT64_C(60000))

/* Writes a calendar event that repeats at the hour of each `morning`, because a family's turn to
 * choose a kindergarten can come on any morning. */
static void write_daily_reminder(FILE *out, const struct kz_local *local, const char *text)
{
    for (int i = 0; i < 2; i++) {
        char hour[KZ_HOUR_TEXT_SIZE];
        int32_t minutes = 0;
        int32_t date = kz_date_at(local->due.morning + i * REMINDER_MS,
                                  local->territory.utc_offset_minutes, &minutes);
        (void)snprintf(hour, sizeof hour, "%02d%02d", minutes / 60, minutes % 60);
        write_time(out, i == 0 ? "DTSTART" : "DTEND", date, hour);
    }
    (void)fputs("RRULE:FREQ=DAILY\r\n", out);
    write_text(out, "SUMMARY", text);
    write_alarm(out, "PT0S", text);
}

char *kz_view_reminder(const struct kz_view *view, uint64_t application, bool with_family,
                       const struct kz_catalogue *catalogue, size_t *out_size)
{
    struct kz_application_view found;
    struct kz_local local;
    char summary[256];
    char *text = NULL;

    if (!kz_machine_application(view->machine, application, &found)) return NULL;
    if (!kz_local_read(view, found.queue.territory, &local)) return NULL;
    bool is_called = found.state == KZ_CALLED;
    bool is_moving = found.destination != 0 && with_family;
    bool has_last_day = is_called || is_moving || (found.state == KZ_REFERRED && with_family);
    const char *name = is_called ? "choose" : has_last_day ? "papers" : "look";
    if (is_moving) name = "transfer";
    kz_catalogue_format(catalogue, "reminder", name, NULL, 0, summary, sizeof summary);

    FILE *out = open_memstream(&text, out_size);
    if (out == NULL) return NULL;
    (void)fprintf(out,
                  "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Kezek//Kezek//EN\r\nBEGIN:VEVENT\r\n"
                  "UID:%s-%" PRIu64 "@kezek\r\n",
                  name, application);
    int32_t minutes = 0;
    char hour[KZ_HOUR_TEXT_SIZE];
    int32_t date = kz_date_at(view->now, 0, &minutes);
    (void)snprintf(hour, sizeof hour, "%02d%02d", minutes / 60, minutes % 60);
    int year = 0;
    int month = 0;
    int day = 0;
    kz_date_to_civil(date, &year, &month, &day);
    (void)fprintf(out, "DTSTAMP:%04d%02d%02dT%s00Z\r\n", year, month, day, hour);
    if (has_last_day) {
        write_last_day(out, found.last_day, summary);
    } else {
        write_daily_reminder(out, &local, summary);
    }
    (void)fputs("END:VEVENT\r\nEND:VCALENDAR\r\n", out);
    (void)fclose(out);
    return text;
}
