/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/report/sections.h"

#include "client/replay/report/charts.h"

#include <inttypes.h>
#include <string.h>

#define LATEST 8 /* dates with late mornings that are named */

/* Of calls in a territory. Each queue begins with first_priority, whose share is too large where
 * few were called. */
#define ENOUGH_IN_TURN 200

static const enum kz_category categories[] = {KZ_OUT_OF_TURN, KZ_FIRST_PRIORITY, KZ_GENERAL};

static void write_category(const struct kz_html *paper, enum kz_category category)
{
    char text[KZ_SENTENCE_SIZE];
    kz_catalogue_say(paper->catalogue, "category", kz_enum_name(&kz_category_words, category), NULL,
                     0, text, sizeof text);
    kz_html_put(paper, "td", text);
}

static void write_too_early(const struct kz_html *paper, const char *tag)
{
    char text[KZ_SENTENCE_SIZE];
    kz_catalogue_say(paper->catalogue, "wait", "too_early", NULL, 0, text, sizeof text);
    kz_html_put(paper, tag, text);
}

/* ---- Whose turn came ---- */

/* Writes the shares of first_priority, which has FIRST of WHOLE, and of general. */
static void write_order(const struct kz_html *paper, const char *name, uint64_t first,
                        uint64_t whole)
{
    const struct kz_part parts[] = {{first, 1}, {whole - first, 3}};
    kz_html_say(paper, "p class=\"quiet\"", name);
    kz_chart_bar(paper, parts, 2, 36, true);
}

void kz_section_turns(const struct kz_html *paper, const struct kz_report_data *findings)
{
    const struct kz_statistics *figures = findings->figures;
    const struct kz_period *period = &figures->period;
    (void)fputs("<section class=\"long\">\n<div class=\"keep\">\n", paper->out);
    kz_html_say(paper, "h2", "turns");
    kz_html_say(paper, "p", "turns_note");
    (void)fputs("<table class=\"wide\">\n<tr><th></th>", paper->out);
    kz_html_say(paper, "th", "called");
    kz_html_say(paper, "th", "enrolled_short");
    kz_html_say(paper, "th", "waiting");
    (void)fputs("</tr>\n", paper->out);
    for (size_t i = 0; i < sizeof categories / sizeof categories[0]; i++) {
        (void)fputs("<tr>", paper->out);
        write_category(paper, categories[i]);
        kz_html_figure(paper, "td", period->called[categories[i]]);
        kz_html_figure(paper, "td", period->enrolled[categories[i]]);
        kz_html_figure(paper, "td", figures->waiting[categories[i]]);
        (void)fputs("</tr>\n", paper->out);
    }
    (void)fputs("</table>\n</div>\n<div class=\"keep\">\n", paper->out);
    kz_html_say(paper, "h3", "order");
    if (period->in_turn < ENOUGH_IN_TURN * (uint64_t)figures->places.town_count) {
        write_too_early(paper, "p");
    } else {
        kz_html_count(paper, "p", "order_note", period->in_turn);
        write_order(paper, "by_rule", period->in_turn_by_rule, period->in_turn * KZ_SHARE_WHOLE);
        write_order(paper, "in_fact", period->in_turn_first, period->in_turn);
        kz_chart_key(paper, 1, "category", "first_priority");
        kz_chart_key(paper, 3, "category", "general");
    }
    (void)fputs("</div>\n</section>\n", paper->out);
}

/* ---- How long children waited ---- */

/* Writes the element TAG with the months that TENTHS of the children waited less than. */
static void write_wait(const struct kz_html *paper, const char *tag, const char *name,
                       const uint64_t waits[static KZ_WAITS], uint64_t tenths)
{
    uint32_t months = kz_statistics_wait(waits, tenths);
    if (months == 0)
        kz_html_put(paper, tag, "–");
    else
        kz_html_count(paper, tag, name, months);
}

/* Draws WAITS, in columns of equal spans of months. */
static void draw_waits(const struct kz_html *paper, const uint64_t waits[static KZ_WAITS])
{
    static const uint32_t spans[] = {1, 2, 3, 6, 12, 24, KZ_WAITS / KZ_COLUMNS_MAX};
    uint32_t end = KZ_WAITS;
    while (end > 0 && waits[end - 1] == 0)
        end--;
    uint32_t span = 0;
    for (size_t i = 0; span * KZ_COLUMNS_MAX < end; i++)
        span = spans[i];

    struct kz_column columns[KZ_COLUMNS_MAX] = {0};
    uint32_t count = 0;
    for (uint32_t from = 0; from < end; from += span, count++) {
        struct kz_column *column = &columns[count];
        for (uint32_t i = from; i < from + span && i < KZ_WAITS; i++)
            column->lower += waits[i];
        (void)snprintf(column->label, sizeof column->label, "%" PRIu32, from);
        if (span > 1)
            (void)snprintf(column->label, sizeof column->label, "%" PRIu32 "–%" PRIu32, from,
                           from + span - 1);
    }
    kz_chart_columns(paper, columns, count);
}

void kz_section_waits(const struct kz_html *paper, const struct kz_report_data *findings)
{
    const struct kz_period *period = &findings->figures->period;
    uint64_t all = 0;
    uint64_t waits[KZ_WAITS] = {0};
    for (uint32_t i = 0; i < KZ_CATEGORY_END * KZ_WAITS; i++) {
        waits[i % KZ_WAITS] += period->waits[i / KZ_WAITS][i % KZ_WAITS];
        all += period->waits[i / KZ_WAITS][i % KZ_WAITS];
    }
    (void)fputs("<section>\n", paper->out);
    kz_html_say(paper, "h2", "waits");
    if (all < KZ_WAITS_ENOUGH) {
        write_too_early(paper, "p");
        (void)fputs("</section>\n", paper->out);
        return;
    }
    kz_html_say(paper, "p", "waits_half");
    write_wait(paper, "p class=\"figure\"", "months", waits, 5);
    kz_html_say(paper, "p class=\"quiet\"", "waits_note");
    draw_waits(paper, waits);
    (void)fputs("<table class=\"wide\">\n<tr><th></th>", paper->out);
    kz_html_say(paper, "th", "half");
    kz_html_say(paper, "th", "nine_of_ten");
    (void)fputs("</tr>\n", paper->out);
    for (size_t i = 0; i < sizeof categories / sizeof categories[0]; i++) {
        (void)fputs("<tr>", paper->out);
        write_category(paper, categories[i]);
        write_wait(paper, "td", "less_than", period->waits[categories[i]], 5);
        write_wait(paper, "td", "less_than", period->waits[categories[i]], 9);
        (void)fputs("</tr>\n", paper->out);
    }
    (void)fputs("</table>\n</section>\n", paper->out);
}

/* ---- Calls that nobody used ---- */

/* Draws the calls by month, or by year where there are too many months. */
static void draw_calls(const struct kz_html *paper, const struct kz_month months[static KZ_MONTHS])
{
    uint32_t first = KZ_MONTHS;
    uint32_t last = 0;
    for (uint32_t i = 0; i < KZ_MONTHS; i++) {
        if (months[i].used + months[i].unused == 0) continue;
        if (first == KZ_MONTHS) first = i;
        last = i;
    }
    uint32_t span = last - first < KZ_COLUMNS_MAX ? 1 : 12;
    first -= first % span;
    if (last - first >= span * KZ_COLUMNS_MAX) /* the last years */
        first = last - last % span - span * (KZ_COLUMNS_MAX - 1);

    struct kz_column columns[KZ_COLUMNS_MAX] = {0};
    for (uint32_t i = first; i <= last; i++) {
        struct kz_column *column = &columns[(i - first) / span];
        char number[12];
        column->lower += months[i].used;
        column->upper += months[i].unused;
        (void)snprintf(column->label, sizeof column->label, "%" PRIu32, KZ_FIRST_YEAR + i / 12);
        if (span > 1) continue;
        (void)snprintf(number, sizeof number, "%" PRIu32, i % 12 + 1);
        kz_catalogue_say(paper->catalogue, "month_short", number, NULL, 0, column->label,
                         sizeof column->label);
    }
    uint32_t count = (last - first) / span + 1;
    const struct kz_part parts[] = {{columns[0].lower, 1}, {columns[0].upper, 5}};
    if (count == 1)
        kz_chart_bar(paper, parts, 2, 48, true);
    else
        kz_chart_columns(paper, columns, count);
}

void kz_section_unused(const struct kz_html *paper, const struct kz_report_data *findings)
{
    const struct kz_month *months = findings->figures->period.months;
    struct kz_month sum = {0};
    for (uint32_t i = 0; i < KZ_MONTHS; i++) {
        sum.used += months[i].used;
        sum.unused += months[i].unused;
    }
    uint64_t all = sum.used + sum.unused;
    (void)fputs("<section>\n", paper->out);
    kz_html_say(paper, "h2", "unused");
    if (all == 0) {
        kz_html_say(paper, "p", "none");
    } else {
        char unused[KZ_PHRASE_SIZE];
        char ended[KZ_PHRASE_SIZE];
        char share[KZ_PHRASE_SIZE];
        kz_html_number(paper, sum.unused, unused);
        kz_html_number(paper, all, ended);
        kz_html_share(paper, sum.unused, all, share);
        const struct kz_filling fillings[] = {{"n", unused}, {"all", ended}};
        kz_html_put(paper, "p class=\"figure\"", share);
        kz_html_fill(paper, "p", "unused_of", fillings, 2);
        if (sum.unused > 0) kz_html_say(paper, "p class=\"quiet\"", "unused_note");
        draw_calls(paper, months);
        kz_chart_key(paper, 1, "report", "used_call");
        kz_chart_key(paper, 5, "report", "unused_call");
    }
    (void)fputs("</section>\n", paper->out);
}

/* ---- Late mornings ---- */

/* Finds the dates with the latest mornings, the worst first. Returns: how many, up to LATEST. */
static uint32_t find_latest(const struct kz_late_date dates[static KZ_DATES],
                            uint32_t out_dates[static LATEST])
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < KZ_DATES; i++) {
        uint32_t place = count;
        if (dates[i].minutes == 0) continue;
        if (count < LATEST) count++;
        for (; place > 0 && dates[out_dates[place - 1]].minutes < dates[i].minutes; place--)
            if (place < LATEST) out_dates[place] = out_dates[place - 1];
        if (place < LATEST) out_dates[place] = i;
    }
    return count;
}

static void write_late(const struct kz_html *paper, int32_t day, const struct kz_late_date *late,
                       bool has_towns)
{
    char date[KZ_PHRASE_SIZE];
    char hours[12];
    char minutes[12];
    kz_html_date(paper, day, date);
    (void)snprintf(hours, sizeof hours, "%" PRId32, late->minutes / 60);
    (void)snprintf(minutes, sizeof minutes, "%" PRId32, late->minutes % 60);
    const struct kz_filling fillings[] = {{"hours", hours}, {"minutes", minutes}};
    (void)fputs("<tr><td>", paper->out);
    kz_html_put(paper, "span", date);
    if (has_towns) {
        (void)fputs("<br>", paper->out);
        kz_html_count(paper, "small", "towns", late->towns);
    }
    (void)fputs("</td>", paper->out);
    kz_html_fill(paper, "td", late->minutes < 60 ? "delay_minutes" : "delay", fillings, 2);
    (void)fputs("</tr>\n", paper->out);
}

void kz_section_mornings(const struct kz_html *paper, const struct kz_report_data *findings)
{
    const struct kz_period *period = &findings->figures->period;
    bool has_towns = findings->figures->places.town_count > 1;
    char late[KZ_PHRASE_SIZE];
    char all[KZ_PHRASE_SIZE];
    kz_html_number(paper, period->late, late);
    kz_html_number(paper, period->mornings, all);
    const struct kz_filling fillings[] = {{"n", late}, {"all", all}};

    (void)fputs("<section>\n", paper->out);
    kz_html_say(paper, "h2", "mornings");
    kz_html_say(paper, "p", "on_time");
    kz_html_figure(paper, "p class=\"figure\"", period->mornings - period->late);
    kz_html_fill(paper, "p", "mornings_all", fillings, 2);
    if (period->missed > 0) kz_html_count(paper, "p", "missed", period->missed);
    if (period->late > 0) {
        kz_html_say(paper, "h3", "latest");
        (void)fputs("<table>\n", paper->out);
        uint32_t latest[LATEST];
        uint32_t count = find_latest(period->late_dates, latest);
        for (uint32_t i = 0; i < count; i++)
            write_late(paper, KZ_DATE_MIN + (int32_t)latest[i], &period->late_dates[latest[i]],
                       has_towns);
        (void)fputs("</table>\n", paper->out);
    }
    (void)fputs("</section>\n", paper->out);
}
