/* SPDX-License-Identifier: Apache-2.0 */
/* Formats cells as RFC 4180 specifies. */
#include "client/audit/tables/cells.h"

#include "client/common/json/json_writer.h"
#include "client/replay/report/csv_guard.h"
#include "statemachine/record/date.h"

#include <stdlib.h>
#include <string.h>

static char *end_cell(char *out)
{
    *out = ',';
    return out + 1;
}

char *kz_cell_word(char *out, const char *word)
{
    return end_cell(stpcpy(out, word));
}

char *kz_cell_number(char *out, int64_t number)
{
    return end_cell(kz_put_signed(out, number));
}

char *kz_cell_optional(char *out, int64_t number)
{
    return number == 0 ? end_cell(out) : kz_cell_number(out, number);
}

static char *put_date(char *out, int32_t date)
{
    kz_date_format(date, out);
    return out + strlen(out);
}

char *kz_cell_date(char *out, int32_t date)
{
    return end_cell(date == 0 ? out : put_date(out, date));
}

char *kz_cell_hex(char *out, const uint8_t *bytes, size_t size)
{
    return end_cell(kz_put_hex(out, bytes, size));
}

static char *put_two_digits(char *out, char separator, int number)
{
    *out++ = separator;
    *out++ = (char)('0' + number / 10);
    *out++ = (char)('0' + number % 10);
    return out;
}

char *kz_cell_time(char *out, int64_t time, int32_t utc_offset_minutes)
{
    int32_t minutes = 0;
    int milliseconds = (int)(time % 60000);

    out = put_date(out, kz_date_at(time, utc_offset_minutes, &minutes));
    out = put_two_digits(out, 'T', minutes / 60);
    out = put_two_digits(out, ':', minutes % 60);
    out = put_two_digits(out, ':', milliseconds / 1000);
    out = put_two_digits(out, '.', milliseconds % 1000 / 10);
    *out++ = (char)('0' + milliseconds % 10);
    out = put_two_digits(out, utc_offset_minutes < 0 ? '-' : '+', abs(utc_offset_minutes) / 60);
    return end_cell(put_two_digits(out, ':', abs(utc_offset_minutes) % 60));
}

static char *put_quoted(char *out, const char *opening, const char *text, size_t size)
{
    if (size == 0) return end_cell(out);
    out = stpcpy(out, opening);
    for (size_t i = 0; i < size; i++) {
        if (text[i] == '"') *out++ = '"';
        *out++ = text[i];
    }
    return kz_cell_word(out, "\"");
}

char *kz_cell_text(char *out, const char *text, size_t size)
{
    bool is_guarded = size > 0 && (text[0] == '\'' || kz_csv_guard_is_needed(text, size));
    return put_quoted(out, is_guarded ? "\"'" : "\"", text, size);
}

char *kz_cell_json(char *out, const char *json, size_t size)
{
    return put_quoted(out, "\"", json, size);
}
