/* SPDX-License-Identifier: Apache-2.0 */
/* The report's sections on calls (offers of a place to a family), waiting times, unused calls and
 * late `morning` entries. */
#include "client/replay/report/document/sections.h"

#include "client/replay/report/document/charts.h"

#include <inttypes.h>

/* The maximum number of dates that are listed as having a late `morning` entry. */
#define LATE_DATES_MAX 8

/* The report compares the categories' actual shares of the offers with the configured ratio only if
 * there were at least this many offers per territory. A smaller sample is biased, because every
 * queue makes its first offer to the category first_priority. */
#define RATIO_SAMPLE_MIN 200

static const enum kz_category categories[] = {KZ_OUT_OF_TURN, KZ_FIRST_PRIORITY, KZ_GENERAL};

static void write_category(const struct kz_html *html, enum kz_category category)
{
    char text[KZ_HTML_MESSAGE_SIZE];
    kz_catalogue_format(html->catalogue, "category", kz_enum_name(&kz_category_names, category),
                        NULL, 0, text, sizeof text);
    kz_html_put(html, "td", text);
}

int32_t kz_section_utc_offset_minutes(const struct kz_report_data *data)
{
    struct kz_territory_fields territory = {0};
    struct kz_policy_fields policy;
    if (!kz_machine_territory(data->machine, data->statistics->territory, &territory, &policy))
        (void)kz_machine_territory_at(data->machine, 1, &territory, &policy);
    return territory.utc_offset_minutes;
}

void kz_section_time(const struct kz_html *html, const struct kz_report_data *data, const char *tag,
                     const char *name, int64_t time)
{
    char date[KZ_PHRASE_SIZE];
    char hour[KZ_HOUR_TEXT_SIZE];
    int32_t minutes = 0;
    kz_html_date(html, kz_date_at(time, kz_section_utc_offset_minutes(data), &minutes), date);
    kz_hour_format(minutes, hour);
    const struct kz_placeholder fillings[] = {{"date", date}, {"hour", hour}};
    kz_html_fill(html, tag, name, fillings, 2);
}

/* ---- Offers of places, by category ---- */

/* Draws a bar that shows how TOTAL offers are split between two categories. The category
 * first_priority has FIRST_PRIORITY of them, and the category general has the rest. CAPTION_KEY
 * selects the caption from the message catalogue. */
static void draw_category_shares(const struct kz_html *html, const char *caption_key,
                                 uint64_t first_priority, uint64_t total)
{
    const struct kz_chart_segment parts[] = {{first_priority, 1}, {total - first_priority, 3}};
    kz_html_message(html, "p class=\"quiet\"", caption_key);
    kz_chart_bar(html, parts, 2, 36, true);
}

static void write_ratio(const struct kz_html *html, const struct kz_statistics *statistics)
{
    const struct kz_period *period = &statistics->period;
    uint64_t sample_min = RATIO_SAMPLE_MIN * (uint64_t)statistics->places.territory_count;
    kz_html_message(html, "h3", "order");
    kz_html_count(html, "p", "order_note", period->ratio_offers);
    if (period->ratio_offers == 0) return;

    if (period->ratio_offers < sample_min)
        kz_html_count(html, "p", "order_few", sample_min);
    else
        draw_category_shares(html, "by_rule", period->ratio_expected,
                             period->ratio_offers * KZ_SHARE_WHOLE);
    draw_category_shares(html, "in_fact", period->ratio_first_priority, period->ratio_offers);
    kz_chart_key(html, 1, "category", "first_priority");
    kz_chart_key(html, 3, "category", "general");
}

void kz_section_turns(const struct kz_html *html, const struct kz_report_data *data)
{
    const struct kz_statistics *statistics = data->statistics;
    const struct kz_period *period = &statistics->period;
    (void)fputs("<section class=\"long\">\n<div class=\"keep\">\n", html->out);
    kz_html_message(html, "h2", "turns");
    kz_html_message(html, "p", "turns_note");
    (void)fputs("<table class=\"wide\">\n<tr><th></th>", html->out);
    kz_html_message(html, "th", "called");
    kz_html_message(html, "th", "enrolled_short");
    kz_html_message(html, "th", "waiting");
    (void)fputs("</tr>\n", html->out);
    for (size_t i = 0; i < sizeof categories / sizeof categories[0]; i++) {
        (void)fputs("<tr>", html->out);
        write_category(html, categories[i]);
        kz_html_put_number(html, "td", period->called[categories[i]]);
        kz_html_put_number(html, "td", period->enrolled[categories[i]]);
        kz_html_put_number(html, "td", statistics->waiting[categories[i]]);
        (void)fputs("</tr>\n", html->out);
    }
    (void)fputs("</table>\n</div>\n<div class=\"keep\">\n", html->out);
    write_ratio(html, statistics);
    (void)fputs("</div>\n</section>\n", html->out);
}

/* ---- Waiting times ---- */

/* Writes a table cell with a quantile of the waiting time, in months. TENTHS selects the quantile:
 * 5 is the median, and 9 is the 90th percentile. */
static void write_wait(const struct kz_html *html, const uint64_t waits[static KZ_WAIT_BUCKETS],
                       uint64_t tenths)
{
    uint32_t months = kz_statistics_wait(waits, tenths);
    if (months == 0)
        kz_html_put(html, "td", "–");
    else
        kz_html_count(html, "td", months == 1 ? "less_than_one" : "less_than", months);
}

/* Draws WAITS as a histogram whose columns each span the same number of months. */
static void draw_waits(const struct kz_html *html, const uint64_t waits[static KZ_WAIT_BUCKETS])
{
    static const uint32_t spans[] = {1, 2, 3, 6, 12, 24, KZ_WAIT_BUCKETS / KZ_COLUMNS_MAX};
    uint32_t end = KZ_WAIT_BUCKETS;
    while (end > 0 && waits[end - 1] == 0)
        end--;
    uint32_t span = 0;
    for (size_t i = 0; span * KZ_COLUMNS_MAX < end; i++)
        span = spans[i];

    struct kz_column columns[KZ_COLUMNS_MAX] = {0};
    uint32_t count = 0;
    for (uint32_t from = 0; from < end; from += span, count++) {
        struct kz_column *column = &columns[count];
        for (uint32_t i = from; i < from + span && i < KZ_WAIT_BUCKETS; i++)
            column->lower += waits[i];
        (void)snprintf(column->label, sizeof column->label, "%" PRIu32, from);
        if (span > 1)
            (void)snprintf(column->label, sizeof column->label, "%" PRIu32 "–%" PRIu32, from,
                           from + span - 1);
    }
    kz_chart_columns(html, columns, count);
}

void kz_section_waits(const struct kz_html *html, const struct kz_report_data *data)
{
    const struct kz_period *period = &data->statistics->period;
    uint64_t all = 0;
    uint64_t waits[KZ_WAIT_BUCKETS] = {0};
    for (uint32_t i = 0; i < KZ_CATEGORY_END * KZ_WAIT_BUCKETS; i++) {
        waits[i % KZ_WAIT_BUCKETS] += period->waits[i / KZ_WAIT_BUCKETS][i % KZ_WAIT_BUCKETS];
        all += period->waits[i / KZ_WAIT_BUCKETS][i % KZ_WAIT_BUCKETS];
    }
    (void)fputs("<section>\n", html->out);
    kz_html_message(html, "h2", "waits");
    kz_html_count(html, "p", "waits_enrolled", all);
    if (all < KZ_PUBLIC_COUNT_MIN) {
        kz_html_count(html, "p", "waits_few", KZ_PUBLIC_COUNT_MIN);
        (void)fputs("</section>\n", html->out);
        return;
    }
    kz_html_message(html, "p", "waits_half");
    uint32_t median = kz_statistics_wait(waits, 5);
    kz_html_count(html, "p class=\"figure\"", median == 1 ? "one_month" : "months", median);
    kz_html_message(html, "p class=\"quiet\"", "waits_note");
    draw_waits(html, waits);
    (void)fputs("<table class=\"wide\">\n<tr><th></th>", html->out);
    kz_html_message(html, "th", "half");
    kz_html_message(html, "th", "nine_of_ten");
    (void)fputs("</tr>\n", html->out);
    for (size_t i = 0; i < sizeof categories / sizeof categories[0]; i++) {
        (void)fputs("<tr>", html->out);
        write_category(html, categories[i]);
        write_wait(html, period->waits[categories[i]], 5);
        write_wait(html, period->waits[categories[i]], 9);
        (void)fputs("</tr>\n", html->out);
    }
    (void)fputs("</table>\n", html->out);
    kz_html_count(html, "p class=\"quiet\"", "waits_few", KZ_PUBLIC_COUNT_MIN);
    (void)fputs("</section>\n", html->out);
}

/* ---- Offers of places that families did not use ---- */

/* Draws the numbers of used and unused offers of a place by month, or by year if there are too many
 * months. */
static void draw_calls(const struct kz_html *html, const struct kz_month months[static KZ_MONTHS])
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
    /* If there are too many years, show only the most recent ones. */
    if (last - first >= span * KZ_COLUMNS_MAX)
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
        kz_catalogue_format(html->catalogue, "month_short", number, NULL, 0, column->label,
                            sizeof column->label);
    }
    uint32_t count = (last - first) / span + 1;
    const struct kz_chart_segment parts[] = {{columns[0].lower, 1}, {columns[0].upper, 5}};
    if (count == 1)
        kz_chart_bar(html, parts, 2, 48, true);
    else
        kz_chart_columns(html, columns, count);
}

void kz_section_unused(const struct kz_html *html, const struct kz_report_data *data)
{
    const struct kz_month *months = data->statistics->period.months;
    struct kz_month sum = {0};
    for (uint32_t i = 0; i < KZ_MONTHS; i++) {
        sum.used += months[i].used;
        sum.unused += months[i].unused;
    }
    uint64_t all = sum.used + sum.unused;
    (void)fputs("<section>\n", html->out);
    kz_html_message(html, "h2", "unused");
    if (all == 0) {
        kz_html_message(html, "p", "none");
    } else {
        char unused[KZ_PHRASE_SIZE];
        char ended[KZ_PHRASE_SIZE];
        char share[KZ_PHRASE_SIZE];
        kz_html_number(html, sum.unused, unused);
        kz_html_number(html, all, ended);
        kz_html_share(html, sum.unused, all, share);
        const struct kz_placeholder fillings[] = {{"n", unused}, {"all", ended}};
        kz_html_put(html, "p class=\"figure\"", share);
        kz_html_fill(html, "p", "unused_of", fillings, 2);
        if (sum.unused > 0) kz_html_message(html, "p class=\"quiet\"", "unused_note");
        draw_calls(html, months);
        kz_chart_key(html, 1, "report", "used_call");
        kz_chart_key(html, 5, "report", "unused_call");
    }
    (void)fputs("</section>\n", html->out);
}

/* ---- Late `morning` entries ---- */

/* Finds the dates on which a `morning` entry had the longest delays, the longest first. Returns
 * their count, which is at most LATE_DATES_MAX. */
static uint32_t find_longest_delays(const struct kz_late_date dates[static KZ_DATES],
                                    uint32_t out_dates[static LATE_DATES_MAX])
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < KZ_DATES; i++) {
        uint32_t slot = count;
        if (dates[i].minutes == 0) continue;
        if (count < LATE_DATES_MAX) count++;
        for (; slot > 0 && dates[out_dates[slot - 1]].minutes < dates[i].minutes; slot--)
            if (slot < LATE_DATES_MAX) out_dates[slot] = out_dates[slot - 1];
        if (slot < LATE_DATES_MAX) out_dates[slot] = i;
    }
    return count;
}

static void write_late(const struct kz_html *html, int32_t day, const struct kz_late_date *late,
                       bool has_territories)
{
    char date[KZ_PHRASE_SIZE];
    char hours[12];
    char minutes[12];
    kz_html_date(html, day, date);
    (void)snprintf(hours, sizeof hours, "%" PRId32, late->minutes / 60);
    (void)snprintf(minutes, sizeof minutes, "%" PRId32, late->minutes % 60);
    const struct kz_placeholder fillings[] = {{"hours", hours}, {"minutes", minutes}};
    (void)fputs("<tr><td>", html->out);
    kz_html_put(html, "span", date);
    if (has_territories) {
        (void)fputs("<br>", html->out);
        kz_html_count(html, "small", "towns", late->territories);
    }
    (void)fputs("</td>", html->out);
    kz_html_fill(html, "td", late->minutes < 60 ? "delay_minutes" : "delay", fillings, 2);
    (void)fputs("</tr>\n", html->out);
}

void kz_section_mornings(const struct kz_html *html, const struct kz_report_data *data)
{
    const struct kz_period *period = &data->statistics->period;
    bool has_territories = data->statistics->places.territory_count > 1;
    char late[KZ_PHRASE_SIZE];
    char all[KZ_PHRASE_SIZE];
    kz_html_number(html, period->late, late);
    kz_html_number(html, period->mornings, all);
    const struct kz_placeholder fillings[] = {{"n", late}, {"all", all}};

    (void)fputs("<section>\n", html->out);
    kz_html_message(html, "h2", "mornings");
    kz_html_message(html, "p", "on_time");
    kz_html_put_number(html, "p class=\"figure\"", period->mornings - period->late);
    kz_html_fill(html, "p", "mornings_all", fillings, 2);
    if (period->missed > 0) kz_html_count(html, "p", "missed", period->missed);
    kz_html_message(html, "p class=\"quiet\"", "mornings_note");
    if (period->late > 0) {
        kz_html_message(html, "h3", "latest");
        (void)fputs("<table>\n", html->out);
        uint32_t latest[LATE_DATES_MAX];
        uint32_t count = find_longest_delays(period->late_dates, latest);
        for (uint32_t i = 0; i < count; i++)
            write_late(html, KZ_DATE_MIN + (int32_t)latest[i], &period->late_dates[latest[i]],
                       has_territories);
        (void)fputs("</table>\n", html->out);
    }
    (void)fputs("</section>\n", html->out);
}
