/* SPDX-License-Identifier: Apache-2.0 */
/* The section about what an auditor should look at. It names entries and their authors, no child.
 */
#include "client/replay/report/action_text.h"
#include "client/replay/report/findings.h"
#include "client/replay/report/sections.h"

#include <inttypes.h>

static void say(const struct kz_html *paper, const char *tag, const char *group, const char *name,
                const struct kz_filling *filling)
{
    char text[KZ_SENTENCE_SIZE];
    kz_catalogue_say(paper->catalogue, group, name, filling, filling == NULL ? 0 : 1, text,
                     sizeof text);
    kz_html_put(paper, tag, text);
}

/* Writes the numbers of the entries that are kept. */
static void write_entries(const struct kz_html *paper, const struct kz_finding *notice)
{
    char list[KZ_FINDING_DEEDS * 24];
    size_t size = 0;
    for (uint64_t i = 0; i < notice->count && i < KZ_FINDING_DEEDS; i++)
        size += (size_t)snprintf(list + size, sizeof list - size, "%s%" PRIu64, i == 0 ? "" : ", ",
                                 notice->deeds[i].index);
    if (notice->count > KZ_FINDING_DEEDS) (void)snprintf(list + size, sizeof list - size, " …");
    const struct kz_filling filling = {"list", list};
    say(paper, "small", "notice", "entries", &filling);
}

static void write_notice(const struct kz_html *paper, const struct kz_finding *notice)
{
    char author[KZ_PHRASE_SIZE * 4];
    const struct kz_action *first = &notice->deeds[0];
    kz_describe_author(paper->catalogue, first, author, sizeof author);
    (void)fputs("<tr><td>", paper->out);
    kz_html_put(paper, "span", author);
    (void)fputs("<br>", paper->out);
    say(paper, "small", "entry", kz_enum_name(&kz_entry_type_words, first->type), NULL);
    if (first->result != KZ_RESULT_OK) {
        (void)fputs("<br>", paper->out);
        say(paper, "small", "result", kz_enum_name(&kz_result_words, first->result), NULL);
    }
    (void)fputs("<br>", paper->out);
    write_entries(paper, notice);
    (void)fputs("</td>", paper->out);
    kz_html_figure(paper, "td", notice->count);
    (void)fputs("</tr>\n", paper->out);
}

void kz_section_looks(const struct kz_html *paper, const struct kz_report_data *findings)
{
    const struct kz_findings *notices = findings->notices;
    (void)fputs("<section class=\"long\">\n", paper->out);
    say(paper, "h2", "notice", "title", NULL);
    say(paper, "p", "notice", notices->count == 0 ? "nothing" : "note", NULL);
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        bool is_begun = false;
        for (size_t i = 0; i < notices->count; i++) {
            if (notices->list[i].kind != kind) continue;
            if (!is_begun) {
                say(paper, "h3", "notice", kz_finding_name(kind), NULL);
                (void)fputs("<table>\n", paper->out);
            }
            is_begun = true;
            write_notice(paper, &notices->list[i]);
        }
        if (is_begun) (void)fputs("</table>\n", paper->out);
    }
    (void)fputs("</section>\n", paper->out);
}
