/* SPDX-License-Identifier: Apache-2.0 */
/* The report's section on findings. The report is public, so the section must point to no family:
 *
 * 1. It has no entry index and no author. An index leads to an application, and an author to a
 *    kindergarten.
 * 2. It names a kind of finding only if there are at least KZ_PUBLIC_COUNT_MIN of them. In a
 *    village or a short period, the public events would show which entry a rare kind refers to.
 * 3. The other kinds are added up. A small sum is withheld even if it is 0, because the withholding
 *    would otherwise reveal that there is a finding. */
#include "client/replay/report/sections.h"

static void write_kind(const struct kz_html *html, enum kz_finding_kind kind, uint64_t count)
{
    char name[KZ_HTML_MESSAGE_SIZE];
    kz_catalogue_format(html->catalogue, "notice", kz_finding_name(kind), NULL, 0, name,
                        sizeof name);
    (void)fputs("<tr>", html->out);
    kz_html_put(html, "td", name);
    kz_html_put_number(html, "td", count);
    (void)fputs("</tr>\n", html->out);
}

static void write_kinds(const struct kz_html *html, const struct kz_findings *findings)
{
    uint64_t rare_count = 0;
    bool has_rows = false;
    (void)fputs("<table>\n", html->out);
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        uint64_t count = kz_findings_count(findings, kind);
        if (count < KZ_PUBLIC_COUNT_MIN) {
            rare_count += count;
        } else {
            write_kind(html, kind, count);
            has_rows = true;
        }
    }
    (void)fputs("<tr>", html->out);
    kz_html_message(html, "td", has_rows ? "findings_other" : "findings_all");
    if (rare_count < KZ_PUBLIC_COUNT_MIN)
        kz_html_count(html, "td", "fewer_than", KZ_PUBLIC_COUNT_MIN);
    else
        kz_html_put_number(html, "td", rare_count);
    (void)fputs("</tr>\n</table>\n", html->out);
}

void kz_section_findings(const struct kz_html *html, const struct kz_report_data *data)
{
    (void)fputs("<section class=\"long\">\n", html->out);
    kz_html_message(html, "h2", "findings");
    kz_html_message(html, "p", "findings_note");
    write_kinds(html, data->findings);
    kz_html_count(html, "p class=\"quiet\"", "findings_rare", KZ_PUBLIC_COUNT_MIN);
    (void)fputs("</section>\n", html->out);
}
