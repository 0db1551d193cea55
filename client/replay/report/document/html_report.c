/* SPDX-License-Identifier: Apache-2.0 */
/* The outline of the HTML report: its head, the order of the sections and the footer. */
#include "client/replay/report/document/html_report.h"

#include "client/replay/report/document/findings_section.h"
#include "client/replay/report/document/sections.h"
#include "client/replay/report/document/verdict_section.h"

/* The style sheet is embedded, so that each report is a self-contained file. */
static const unsigned char style[] = {
#embed "style.css"
};

static void write_head(const struct kz_html *html, const char *language)
{
    (void)fprintf(html->out,
                  "<!DOCTYPE html>\n<html lang=\"%s\">\n<meta charset=\"utf-8\">\n"
                  "<meta name=\"viewport\" content=\"width=device-width\">\n",
                  language);
    kz_html_message(html, "title", "title");
    (void)fputs("<style>\n", html->out);
    (void)fwrite(style, 1, sizeof style, html->out);
    (void)fputs("</style>\n", html->out);
}

static void write_footer(const struct kz_html *html, const struct kz_report_data *data)
{
    (void)fputs("<footer>\n", html->out);
    kz_html_message(html, "h2", "check");
    kz_html_message(html, "p", "check_note");
    kz_html_put(html, "code", data->root);
    kz_html_count(html, "p", "check_entry", data->statistics->last_index);
    kz_html_message(html, "p", "privacy");
    (void)fputs("</footer>\n</html>\n", html->out);
}

void kz_html_report_write(const struct kz_html *html, const char *language,
                          const struct kz_report_data *data)
{
    write_head(html, language);
    kz_verdict_section_write_html(html, language, data);
    (void)fputs("<main>\n", html->out);
    kz_findings_section_write_html(html, data);
    kz_section_places(html, data);
    kz_section_turns(html, data);
    kz_section_waits(html, data);
    kz_section_transfers(html, data);
    kz_section_mornings(html, data);
    kz_section_unused(html, data);
    kz_section_territories(html, language, data);
    (void)fputs("</main>\n", html->out);
    write_footer(html, data);
}
