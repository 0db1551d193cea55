/* SPDX-License-Identifier: Apache-2.0 */
/* The report's section on findings, which are the entries that an auditor should review. It lists
 * the entries and their authors, and does not identify any child. */
#include "client/replay/report/action_text.h"
#include "client/replay/report/findings.h"
#include "client/replay/report/sections.h"

#include <inttypes.h>

static void write_message(const struct kz_html *html, const char *tag, const char *group,
                          const char *name, const struct kz_placeholder *filling)
{
    char text[KZ_HTML_MESSAGE_SIZE];
    kz_catalogue_format(html->catalogue, group, name, filling, filling == NULL ? 0 : 1, text,
                        sizeof text);
    kz_html_put(html, tag, text);
}

/* Writes the ledger indexes of the first KZ_FINDING_ACTIONS_MAX entries of FINDING. */
static void write_entries(const struct kz_html *html, const struct kz_finding *finding)
{
    char list[KZ_FINDING_ACTIONS_MAX * 24];
    size_t size = 0;
    for (uint64_t i = 0; i < finding->count && i < KZ_FINDING_ACTIONS_MAX; i++)
        size += (size_t)snprintf(list + size, sizeof list - size, "%s%" PRIu64, i == 0 ? "" : ", ",
                                 finding->actions[i].index);
    if (finding->count > KZ_FINDING_ACTIONS_MAX)
        (void)snprintf(list + size, sizeof list - size, " …");
    const struct kz_placeholder filling = {"list", list};
    write_message(html, "small", "notice", "entries", &filling);
}

static void write_finding(const struct kz_html *html, const struct kz_finding *finding)
{
    char author[KZ_PHRASE_SIZE * 4];
    const struct kz_action *first = &finding->actions[0];
    kz_action_text_author(html->catalogue, first, author, sizeof author);
    (void)fputs("<tr><td>", html->out);
    kz_html_put(html, "span", author);
    (void)fputs("<br>", html->out);
    write_message(html, "small", "entry", kz_enum_name(&kz_entry_type_names, first->type), NULL);
    if (first->result != KZ_RESULT_OK) {
        (void)fputs("<br>", html->out);
        write_message(html, "small", "result", first->result_key, NULL);
    }
    (void)fputs("<br>", html->out);
    write_entries(html, finding);
    (void)fputs("</td>", html->out);
    kz_html_put_number(html, "td", finding->count);
    (void)fputs("</tr>\n", html->out);
}

/* Returns true if the findings of KIND describe a family's transfer or its other applications. The
 * report gives only their number, because an entry's index can lead a reader to the application,
 * and its author to the kindergarten. */
static bool is_private(enum kz_finding_kind kind)
{
    return kind == KZ_FINDING_LEFT_AFTER_EXCHANGE || kind == KZ_FINDING_CANCELLED_TRANSFERS ||
           kind == KZ_FINDING_ATTENDS_AND_WAITS || kind == KZ_FINDING_WAITS_ELSEWHERE ||
           kind == KZ_FINDING_ATTENDS_TWICE;
}

static void write_kind(const struct kz_html *html, const struct kz_findings *findings,
                       enum kz_finding_kind kind)
{
    uint64_t count = kz_findings_count(findings, kind);
    if (count == 0) return;

    write_message(html, "h3", "notice", kz_finding_name(kind), NULL);
    (void)fputs("<table>\n", html->out);
    if (is_private(kind)) {
        (void)fputs("<tr><td>", html->out);
        write_message(html, "small", "notice", "private", NULL);
        (void)fputs("</td>", html->out);
        kz_html_put_number(html, "td", count);
        (void)fputs("</tr>\n", html->out);
    } else {
        for (size_t i = 0; i < findings->count; i++)
            if (findings->list[i].kind == kind) write_finding(html, &findings->list[i]);
    }
    (void)fputs("</table>\n", html->out);
}

void kz_section_findings(const struct kz_html *html, const struct kz_report_data *data)
{
    const struct kz_findings *findings = data->findings;
    (void)fputs("<section class=\"long\">\n", html->out);
    write_message(html, "h2", "notice", "title", NULL);
    write_message(html, "p", "notice", findings->count == 0 ? "nothing" : "note", NULL);
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++)
        write_kind(html, findings, kind);
    (void)fputs("</section>\n", html->out);
}
