/* SPDX-License-Identifier: Apache-2.0 */
/* Formats a date with the month names and the date pattern of a message catalogue. */
#include "client/services/shared/views/date_text.h"

#include "statemachine/record/date.h"

#include <stdio.h>

void kz_long_date_text(const struct kz_catalogue *catalogue, int32_t date,
                       char out[static KZ_LONG_DATE_SIZE])
{
    int year = 0;
    int month = 0;
    int day = 0;
    char year_text[16];
    char month_number[16];
    char month_text[64];
    char day_text[16];

    out[0] = '\0';
    if (date == 0) return;
    kz_date_to_civil(date, &year, &month, &day);
    (void)snprintf(year_text, sizeof year_text, "%d", year);
    (void)snprintf(month_number, sizeof month_number, "%d", month);
    (void)snprintf(day_text, sizeof day_text, "%d", day);
    kz_catalogue_format(catalogue, "month", month_number, NULL, 0, month_text, sizeof month_text);
    const struct kz_placeholder fillings[] = {
        {"day", day_text}, {"month", month_text}, {"year", year_text}};
    kz_catalogue_format(catalogue, "date", "full", fillings, 3, out, KZ_LONG_DATE_SIZE);
}
