/* SPDX-License-Identifier: Apache-2.0 */
/* The report's section on findings. The report is public, so the section must point to no family:
 *
 * 1. It has no entry index and no author. An index leads to an application, and an author to a
 *    kindergarten.
 * 2. It names a kind of finding only if there are at least KZ_PUBLIC_COUNT_MIN of them. In a
 *    village or a short period, the public events would show which entry a rare kind refers to.
 * 3. The other kinds are added up. A small sum is withheld even if it is 0, because the withholding
 *    would otherwise reveal that there is a finding.
 *
 * A join or a closing concerns whole queues, so it is listed with its authors and its time. */
#include "client/replay/report/document/findings_section.h"

#include "client/replay/report/operation_text.h"

/* A published count, with the catalogue's group and name of its label. */
struct finding_count {
    const char *group;
    const char *name;
    uint64_t count; /* 0 if the count is withheld. */
};

/* Selects the counts that may be published. Returns the number of rows. */
static size_t select_rows(const struct kz_findings *findings,
                          struct finding_count out_rows[static KZ_FINDING_END + 1])
{
    size_t row_count = 0;
    uint64_t rare_count = 0;
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        uint64_t count = kz_findings_count(findings, kind);
        if (kz_finding_is_operation(kind)) continue;
        if (count < KZ_PUBLIC_COUNT_MIN)
            rare_count += count;
        else
            out_rows[row_count++] = (struct finding_count){"notice", kz_finding_name(kind), count};
    }
    out_rows[row_count] =
        (struct finding_count){"report", row_count > 0 ? "findings_other" : "findings_all",
                               rare_count < KZ_PUBLIC_COUNT_MIN ? 0 : rare_count};
    return row_count + 1;
}

static void write_row(const struct kz_html *html, const struct finding_count *row)
{
    char label[KZ_HTML_MESSAGE_SIZE];
    kz_catalogue_format(html->catalogue, row->group, row->name, NULL, 0, label, sizeof label);
    (void)fputs("<tr>", html->out);
    kz_html_put(html, "td", label);
    if (row->count == 0)
        kz_html_count(html, "td", "at_most", KZ_PUBLIC_COUNT_MIN - 1);
    else
        kz_html_put_number(html, "td", row->count);
    (void)fputs("</tr>\n", html->out);
}

static void write_operations(const struct kz_html *html, const struct kz_report_data *data)
{
    char text[KZ_ACTION_EFFECT_SIZE];
    if (data->findings->operations.count == 0) return;

    (void)fputs("<section class=\"long\">\n", html->out);
    kz_html_message(html, "h2", "operations");
    for (uint32_t i = 0; i < data->findings->operations.count; i++) {
        const struct kz_bulk_operation *operation = &data->findings->operations.items[i];
        kz_catalogue_format(html->catalogue, "notice",
                            kz_finding_name(kz_bulk_operation_kind(operation)), NULL, 0, text,
                            sizeof text);
        kz_html_put(html, "h3", text);
        kz_bulk_operation_format(operation, html->catalogue, data->machine, text);
        kz_html_put(html, "p", text);
    }
    (void)fputs("</section>\n", html->out);
}

void kz_findings_section_write_html(const struct kz_html *html, const struct kz_report_data *data)
{
    struct finding_count rows[KZ_FINDING_END + 1];
    size_t row_count = select_rows(data->findings, rows);
    write_operations(html, data);
    (void)fputs("<section>\n", html->out);
    kz_html_message(html, "h2", "method");
    kz_html_count(html, "p", "method_note", data->window_days);
    kz_html_message(html, "p class=\"quiet\"", "method_count");
    kz_html_message(html, "p class=\"quiet\"", "method_limits");
    (void)fputs("</section>\n<section class=\"long\">\n", html->out);
    kz_html_message(html, "h2", "findings");
    kz_html_message(html, "p", "findings_note");
    (void)fputs("<table>\n", html->out);
    for (size_t i = 0; i < row_count; i++)
        write_row(html, &rows[i]);
    (void)fputs("</table>\n", html->out);
    kz_html_count(html, "p class=\"quiet\"", "findings_rare", KZ_PUBLIC_COUNT_MIN);
    (void)fputs("</section>\n", html->out);
}

void kz_findings_section_write_csv(struct kz_csv *csv, const struct kz_report_data *data)
{
    struct finding_count rows[KZ_FINDING_END + 1];
    size_t row_count = select_rows(data->findings, rows);
    for (size_t i = 0; i < row_count; i++) {
        if (rows[i].count == 0) continue;
        kz_csv_message(csv, "report", "findings");
        kz_csv_text(csv, "", 0);
        kz_csv_message(csv, rows[i].group, rows[i].name);
        kz_csv_number(csv, rows[i].count);
        kz_csv_empty_cell(csv); /* The territory. */
        kz_csv_end_row(csv);
    }
}
