/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the report's statistics as CSV, one section after another. */
#include "client/replay/report/document/statistics_csv.h"

#include "client/replay/report/document/findings_section.h"
#include "client/replay/report/document/verdict_section.h"
#include "client/replay/report/document/witness_summary.h"
#include "statemachine/base/infallible_allocation.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define SINGLE_ROWS 3 /* The number of counts of places that only singles change. */

/* Writes the last three cells of a row, and ends the row. The first cell is a translated label,
 * which LABEL_KEY selects from the message catalogue's group "report". The others are NUMBER and
 * TERRITORY, which is 0 in a row that names no territory. */
static void write_count(struct kz_csv *csv, const char *label_key, uint64_t number,
                        uint32_t territory)
{
    kz_csv_message(csv, "report", label_key);
    kz_csv_number(csv, number);
    kz_csv_optional(csv, territory);
    kz_csv_end_row(csv);
}

static void write_number(struct kz_csv *csv, const char *label_key, uint64_t number)
{
    write_count(csv, label_key, number, 0);
}

static struct kz_text name_of(const struct kz_machine *machine, uint32_t territory)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;
    bool exists = kz_machine_territory(machine, territory, &fields, &policy);

    KZ_ASSERT(exists);
    return fields.name;
}

static int compare_names(const void *left_name, const void *right_name)
{
    const struct kz_text *left = left_name;
    const struct kz_text *right = right_name;

    if (left->size != right->size) return left->size < right->size ? -1 : 1;
    return left->size == 0 ? 0 : memcmp(left->bytes, right->bytes, left->size);
}

/* Returns the sorted names of the report's territories, of which there must be at least one. The
 * caller frees the array. */
static struct kz_text *sort_names(const struct kz_report_data *data)
{
    const struct kz_place_flow *places = &data->statistics->places;
    struct kz_text *names = kz_alloc_zeroed(places->territory_count * sizeof *names);

    for (uint32_t i = 0; i < places->territory_count; i++)
        names[i] = name_of(data->machine, places->territories[i].number);
    qsort(names, places->territory_count, sizeof *names, compare_names);
    return names;
}

/* Writes the cell with the ledger name of TERRITORY, followed by its number if the name occurs more
 * than once in SORTED_NAMES. Programs look up rows by this cell, so a unique name stays bare. */
static void write_territory(struct kz_csv *csv, const struct kz_report_data *data,
                            const struct kz_text *sorted_names, uint32_t territory)
{
    const size_t count = data->statistics->places.territory_count;
    const struct kz_text name = name_of(data->machine, territory);
    const struct kz_text *found = bsearch(&name, sorted_names, count, sizeof name, compare_names);
    char cell[KZ_TEXT_SIZE_MAX + sizeof " (№ 4294967295)"];
    size_t size = name.size;

    KZ_ASSERT(found != NULL && size <= KZ_TEXT_SIZE_MAX);
    if (size > 0) memcpy(cell, name.bytes, size);
    if ((found > sorted_names && compare_names(found - 1, &name) == 0) ||
        (found + 1 < sorted_names + count && compare_names(found + 1, &name) == 0))
        size += (size_t)snprintf(cell + size, sizeof cell - size, " (№ %" PRIu32 ")", territory);
    kz_csv_text(csv, cell, size);
}

/* Writes six counts of kindergarten places for each territory. Two say where the places came from:
 * carried over or newly reported. Four say what became of them: used by an enrolled child,
 * reserved, free or withdrawn. Both groups have the same total. If the period had transfers, three
 * more counts follow: the places that singles vacated, which belong to the first group, and those
 * that singles took or still hold, which belong to the second. */
static void write_places(struct kz_csv *csv, const struct kz_report_data *data)
{
    const struct kz_place_flow *places = &data->statistics->places;
    if (places->territory_count == 0) return;

    struct kz_text *names = sort_names(data);
    for (uint32_t i = 0; i < places->territory_count; i++) {
        const struct kz_flow *flow = &places->territories[i].flow;
        const struct {
            const char *what;
            uint64_t number;
        } rows[] = {{"there_before", flow->before},
                    {"reported", flow->reported},
                    {"enrolled", flow->enrolled},
                    {"referred", flow->referred},
                    {"free", flow->free},
                    {"returned", flow->withdrawn},
                    {"vacated", flow->vacated},
                    {"moved", flow->moved},
                    {"held", flow->held}};
        size_t count = sizeof rows / sizeof rows[0];
        if (!kz_transfer_counts_any(&data->statistics->transfers)) count -= SINGLE_ROWS;
        for (size_t j = 0; j < count; j++) {
            kz_csv_message(csv, "report", "places");
            write_territory(csv, data, names, places->territories[i].number);
            write_count(csv, rows[j].what, rows[j].number, places->territories[i].number);
        }
    }
    free(names);
}

/* Writes one row about a priority category. Its cells are the translated names of SECTION, CATEGORY
 * and LABEL_KEY, followed by NUMBER. */
static void write_category_row(struct kz_csv *csv, const char *section, enum kz_category category,
                               const char *label_key, uint64_t number)
{
    kz_csv_message(csv, "report", section);
    kz_csv_message(csv, "category", kz_enum_name(&kz_category_names, category));
    write_number(csv, label_key, number);
}

static void write_turns(struct kz_csv *csv, const struct kz_statistics *statistics)
{
    for (enum kz_category category = 0; category < KZ_CATEGORY_END; category++) {
        write_category_row(csv, "turns", category, "called", statistics->period.called[category]);
        write_category_row(csv, "turns", category, "enrolled_short",
                           statistics->period.enrolled[category]);
        write_category_row(csv, "turns", category, "waiting", statistics->waiting[category]);
    }
    for (enum kz_category category = 0; category < KZ_CATEGORY_END; category++) {
        const uint64_t *waits = statistics->period.waits[category];
        if (kz_statistics_wait(waits, 5) == 0) continue;
        write_category_row(csv, "waits", category, "half_months", kz_statistics_wait(waits, 5));
        write_category_row(csv, "waits", category, "nine_of_ten_months",
                           kz_statistics_wait(waits, 9));
    }
}

/* Writes the numbers of used and unused calls (offers of a place) by the month in which they ended.
 * A month is written as the date of its first day. */
static void write_calls(struct kz_csv *csv, const struct kz_month months[static KZ_MONTHS])
{
    for (int i = 0; i < KZ_MONTHS; i++) {
        int32_t first_day = kz_date_from_civil(KZ_FIRST_YEAR + i / 12, i % 12 + 1, 1);
        if (months[i].used + months[i].unused == 0) continue;
        kz_csv_message(csv, "report", "unused");
        kz_csv_date(csv, first_day);
        write_number(csv, "used_call", months[i].used);
        kz_csv_message(csv, "report", "unused");
        kz_csv_date(csv, first_day);
        write_number(csv, "unused_call", months[i].unused);
    }
}

static void write_mornings(struct kz_csv *csv, const struct kz_late_date dates[static KZ_DATES])
{
    for (int32_t i = 0; i < KZ_DATES; i++) {
        if (dates[i].minutes == 0) continue;
        kz_csv_message(csv, "report", "mornings");
        kz_csv_date(csv, KZ_DATE_MIN + i);
        write_number(csv, "late_minutes", (uint64_t)dates[i].minutes);
    }
}

static void write_transfers(struct kz_csv *csv, const struct kz_transfer_counts *counts)
{
    if (!kz_transfer_counts_any(counts)) return;
    for (enum kz_transfer_shape shape = 0; shape < KZ_SHAPE_END; shape++) {
        const struct kz_transfer_totals *totals = &counts->totals[shape];
        const struct {
            const char *what;
            uint64_t number;
        } rows[] = {{"begun_before", totals->before},
                    {"begun", totals->begun},
                    {"completed", totals->completed},
                    {"cancelled", totals->cancelled},
                    {"under_way", totals->open}};
        for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
            kz_csv_message(csv, "report", "transfers");
            kz_csv_message(csv, "report", kz_transfer_shape_name(shape));
            write_number(csv, rows[i].what, rows[i].number);
        }
    }
}

void kz_statistics_csv_write(struct kz_csv *csv, const struct kz_report_data *data)
{
    static const char *const columns[] = {"question", "whose", "what", "number",
                                          "territory_number"};
    const struct kz_period *period = &data->statistics->period;
    for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++)
        kz_csv_message(csv, "table", columns[i]);
    kz_csv_end_row(csv);
    write_places(csv, data);
    write_turns(csv, data->statistics);
    write_calls(csv, period->months);
    write_mornings(csv, period->late_dates);
    write_transfers(csv, &data->statistics->transfers);
    kz_witness_summary_write_csv(csv, data);
    kz_verdict_section_write_csv(csv, data);
    kz_findings_section_write_csv(csv, data);
}
