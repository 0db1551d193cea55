/* SPDX-License-Identifier: Apache-2.0 */
/* The witnesses in the HTML report and in its CSV file. */
#include "client/replay/report/document/witness_summary.h"

#include "client/replay/report/document/sections.h"

#include <string.h>

/* The style is inline, so that a report without witnesses does not change by a byte. */
#define PARAGRAPH "p style=\"margin-top: 12px\""

/* The names of the messages for each outcome. */
static const struct {
    const char *title;
    const char *detail;
} outcomes[] = {
    [KZ_WITNESSED] = {"witnessed", "witnessed_detail"},
    [KZ_WITNESSED_BY_TOO_FEW] = {"witnessed_few", "witnessed_detail"},
    [KZ_WITNESSED_OLD_TREE] = {"witnessed_few", "witnessed_detail"},
    [KZ_WITNESSED_NOTHING] = {"witnessed_nothing", "witnessed_nothing_detail"},
    [KZ_WITNESSED_OTHER_ORIGIN] = {"witnessed_origin", "witnessed_origin_detail"},
    [KZ_WITNESSED_RESTART] = {"restarted", "witnessed_restart_detail"},
    [KZ_WITNESSED_OTHER_ROOT] = {"witnessed_other", "witnessed_other_detail"},
    [KZ_WITNESSED_MORE] = {"witnessed_more", "witnessed_more_detail"},
};

static const char *absence_of(const struct kz_witness_finding *finding)
{
    return finding->state == KZ_COSIGNATURE_MISSING ? "witness_missing" : "witness_invalid";
}

/* Returns the number of the report's entries that follow the witnessed ones. */
static uint64_t count_later(const struct kz_report_data *data)
{
    uint64_t seen = kz_witness_verdict_seen(data->witnesses);
    uint64_t last = data->statistics->last_index;
    return seen > 0 && seen < last ? last - seen : 0;
}

/* ---- HTML ---- */

void kz_witness_summary_write_headline(const struct kz_html *html,
                                       const struct kz_report_data *data)
{
    if (data->witnesses == NULL || kz_witness_verdict_fails(data->witnesses)) return;
    if (kz_witness_verdict_seen(data->witnesses) == 0)
        kz_html_message(html, "small", "witnessed_few");
    if (count_later(data) == 0) return;
    kz_html_count(html, "small", "witnessed_part", data->witnesses->size);
    kz_section_time(html, data, "small", "witnessed_until", data->witnessed_time);
}

static void write_detail(const struct kz_html *html, const struct kz_witness_verdict *verdict)
{
    char size[KZ_PHRASE_SIZE];
    char restart[KZ_PHRASE_SIZE];
    char counted[KZ_PHRASE_SIZE];
    char required[KZ_PHRASE_SIZE];
    kz_html_number(html, verdict->size, size);
    kz_html_number(html, verdict->restart_index, restart);
    kz_html_number(html, verdict->counted, counted);
    kz_html_number(html, verdict->policy.required, required);
    const struct kz_placeholder fillings[] = {
        {"n", size}, {"restart", restart}, {"counted", counted}, {"required", required}};
    kz_html_fill(html, "small", outcomes[verdict->outcome].detail, fillings, 4);
}

static void write_witness(const struct kz_html *html, const struct kz_report_data *data, unsigned i)
{
    const struct kz_witness_finding *finding = &data->witnesses->findings[i];
    (void)fputs("<" PARAGRAPH ">", html->out);
    kz_html_put(html, "code", data->witnesses->policy.witnesses.keys[i].name);
    (void)fputs("<br>", html->out);
    if (finding->time_ms > 0)
        kz_section_time(html, data, "small", "witness_time", finding->time_ms);
    else
        kz_html_message(html, "small", absence_of(finding));
    (void)fputs("</p>\n", html->out);
}

void kz_witness_summary_write_html(const struct kz_html *html, const struct kz_report_data *data)
{
    const struct kz_witness_verdict *verdict = data->witnesses;
    if (verdict == NULL) return;

    bool is_witnessed = verdict->outcome == KZ_WITNESSED;
    const char *title = outcomes[verdict->outcome].title;
    if (kz_witness_verdict_fails(verdict))
        kz_html_begin_check(html, "no", KZ_ICON_CROSS, title);
    else if (is_witnessed)
        kz_html_begin_check(html, "yes", KZ_ICON_CHECK_MARK, title);
    else
        kz_html_begin_check(html, "open", KZ_ICON_DASH, title);
    write_detail(html, verdict);
    for (unsigned i = 0; i < verdict->finding_count; i++)
        write_witness(html, data, i);
    if (is_witnessed) kz_html_message(html, PARAGRAPH " class=\"quiet\"", "witnessed_note");
    (void)fputs("</li>\n", html->out);

    if (count_later(data) > 0)
        kz_html_check(html, "open", KZ_ICON_DASH, "unwitnessed", "unwitnessed_detail",
                      verdict->size + 1);
    for (unsigned i = verdict->pinned_restart_count; i-- > 0;)
        kz_html_check(html, "open", KZ_ICON_DASH, "restarted", "restarted_detail",
                      verdict->pinned_restarts[i]);
}

/* ---- CSV ---- */

static void begin_row(struct kz_csv *csv, const char *whose)
{
    kz_csv_message(csv, "report", "witnesses");
    kz_csv_text(csv, whose, strlen(whose));
}

static void write_row(struct kz_csv *csv, const char *whose, const char *what, uint64_t number)
{
    begin_row(csv, whose);
    kz_csv_message(csv, "report", what);
    kz_csv_number(csv, number);
    kz_csv_empty_cell(csv); /* The territory. */
    kz_csv_end_row(csv);
}

/* Writes the row of a witness, with the time and the size of the tree that it cosigned. */
static void write_witness_row(struct kz_csv *csv, const struct kz_report_data *data, unsigned i)
{
    const struct kz_witness_finding *finding = &data->witnesses->findings[i];
    const char *name = data->witnesses->policy.witnesses.keys[i].name;
    if (finding->time_ms == 0) {
        write_row(csv, name, absence_of(finding), 0);
        return;
    }
    begin_row(csv, name);
    kz_csv_time(csv, finding->time_ms, kz_section_utc_offset_minutes(data));
    kz_csv_number(csv, data->witnesses->size);
    kz_csv_empty_cell(csv); /* The territory. */
    kz_csv_end_row(csv);
}

void kz_witness_summary_write_csv(struct kz_csv *csv, const struct kz_report_data *data)
{
    const struct kz_witness_verdict *verdict = data->witnesses;
    if (verdict == NULL) return;

    const char *origin = verdict->policy.origin;
    if (verdict->outcome == KZ_WITNESSED_RESTART)
        write_row(csv, verdict->origin, "restarted_after", verdict->restart_index);
    else
        write_row(csv, origin, outcomes[verdict->outcome].title, verdict->counted);
    write_row(csv, origin, "witnesses_required", verdict->policy.required);
    for (unsigned i = 0; i < verdict->finding_count; i++)
        write_witness_row(csv, data, i);
    if (count_later(data) > 0) write_row(csv, origin, "unwitnessed", count_later(data));
    for (unsigned i = verdict->pinned_restart_count; i-- > 0;)
        write_row(csv, origin, "restarted_after", verdict->pinned_restarts[i]);
}
