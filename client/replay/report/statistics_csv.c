/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/report/statistics_csv.h"

/* Ends a row: WHAT was counted, a sentence of the report, and its NUMBER. */
static void write_number(struct kz_csv *sheet, const char *what, uint64_t number)
{
    kz_csv_word(sheet, "report", what);
    kz_csv_number(sheet, number);
    kz_csv_end_row(sheet);
}

/* What is there before and reported is the sum of the other four. */
static void write_places(struct kz_csv *sheet, const struct kz_report_data *findings)
{
    const struct kz_place_flow *places = &findings->figures->places;
    for (uint32_t i = 0; i < places->town_count; i++) {
        const struct kz_flow *flow = &places->towns[i].flow;
        const struct {
            const char *what;
            uint64_t number;
        } rows[] = {{"there_before", flow->before}, {"reported", flow->reported},
                    {"enrolled", flow->enrolled},   {"referred", flow->referred},
                    {"free", flow->free},           {"returned", flow->returned}};
        struct kz_territory_fields town = {0};
        struct kz_policy_fields policy;
        (void)kz_machine_territory(findings->machine, places->towns[i].number, &town, &policy);
        for (size_t j = 0; j < sizeof rows / sizeof rows[0]; j++) {
            kz_csv_word(sheet, "report", "places");
            kz_csv_text(sheet, town.name.bytes, town.name.size);
            write_number(sheet, rows[j].what, rows[j].number);
        }
    }
}

/* Writes a NUMBER of CATEGORY. */
static void write_turn(struct kz_csv *sheet, const char *question, enum kz_category category,
                       const char *what, uint64_t number)
{
    kz_csv_word(sheet, "report", question);
    kz_csv_word(sheet, "category", kz_enum_name(&kz_category_words, category));
    write_number(sheet, what, number);
}

static void write_turns(struct kz_csv *sheet, const struct kz_statistics *figures)
{
    for (enum kz_category category = 0; category < KZ_CATEGORY_END; category++) {
        write_turn(sheet, "turns", category, "called", figures->period.called[category]);
        write_turn(sheet, "turns", category, "enrolled_short", figures->period.enrolled[category]);
        write_turn(sheet, "turns", category, "waiting", figures->waiting[category]);
    }
    for (enum kz_category category = 0; category < KZ_CATEGORY_END; category++) {
        const uint64_t *waits = figures->period.waits[category];
        if (kz_statistics_wait(waits, 5) == 0) continue;
        write_turn(sheet, "waits", category, "half_months", kz_statistics_wait(waits, 5));
        write_turn(sheet, "waits", category, "nine_of_ten_months", kz_statistics_wait(waits, 9));
    }
}

/* Calls by the month in which they ended, as its first day. */
static void write_calls(struct kz_csv *sheet, const struct kz_month months[static KZ_MONTHS])
{
    for (int i = 0; i < KZ_MONTHS; i++) {
        int32_t first_day = kz_date_from_civil(KZ_FIRST_YEAR + i / 12, i % 12 + 1, 1);
        if (months[i].used + months[i].unused == 0) continue;
        kz_csv_word(sheet, "report", "unused");
        kz_csv_date(sheet, first_day);
        write_number(sheet, "used_call", months[i].used);
        kz_csv_word(sheet, "report", "unused");
        kz_csv_date(sheet, first_day);
        write_number(sheet, "unused_call", months[i].unused);
    }
}

static void write_mornings(struct kz_csv *sheet, const struct kz_late_date dates[static KZ_DATES])
{
    for (int32_t i = 0; i < KZ_DATES; i++) {
        if (dates[i].minutes == 0) continue;
        kz_csv_word(sheet, "report", "mornings");
        kz_csv_date(sheet, KZ_DATE_MIN + i);
        write_number(sheet, "late_minutes", (uint64_t)dates[i].minutes);
    }
}

void kz_statistics_csv_write(struct kz_csv *sheet, const struct kz_report_data *findings)
{
    static const char *const columns[] = {"question", "whose", "what", "number"};
    const struct kz_period *period = &findings->figures->period;
    for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++)
        kz_csv_word(sheet, "table", columns[i]);
    kz_csv_end_row(sheet);
    write_places(sheet, findings);
    write_turns(sheet, findings->figures);
    write_calls(sheet, period->months);
    write_mornings(sheet, period->late_dates);
}
