/* SPDX-License-Identifier: Apache-2.0 */
/* The section about what an auditor should look at. It names entries and their authors, no child.
 */
#include "client/replay/report/action_text.h"
#include "client/replay/report/findings.h"
#include "client/replay/report/sections.h"

#include <inttypes.h>

static void say(const struct kz_paper *paper, const char *tag, const char *group, const char *name,
                const struct kz_filling *filling)
{
    char text[KZ_SENTENCE_SIZE];
    kz_catalogue_say(paper->catalogue, group, name, filling, filling == NULL ? 0 : 1, text,
                     sizeof text);
    kz_paper_put(paper, tag, text);
}

/* Writes the numbers of the entries that are kept. */
static void write_entries(const struct kz_paper *paper, const struct kz_notice *notice)
{
    char list[KZ_NOTICE_DEEDS * 24];
    size_t size = 0;
    for (uint64_t i = 0; i < notice->count && i < KZ_NOTICE_DEEDS; i++)
        size += (size_t)snprintf(list + size, sizeof list - size, "%s%" PRIu64, i == 0 ? "" : ", ",
                                 notice->deeds[i].index);
    if (notice->count > KZ_NOTICE_DEEDS) (void)snprintf(list + size, sizeof list - size, " …");
    const struct kz_filling filling = {"list", list};
    say(paper, "small", "notice", "entries", &filling);
}

static void write_notice(const struct kz_paper *paper, const struct kz_notice *notice)
{
    char author[KZ_PHRASE_SIZE * 4];
    const struct kz_deed *first = &notice->deeds[0];
    kz_tell_author(paper->catalogue, first, author, sizeof author);
    (void)fputs("<tr><td>", paper->out);
    kz_paper_put(paper, "span", author);
    (void)fputs("<br>", paper->out);
    say(paper, "small", "entry", kz_word(&kz_entry_type_words, first->type), NULL);
    if (first->result != KZ_RESULT_OK) {
        (void)fputs("<br>", paper->out);
        say(paper, "small", "result", kz_word(&kz_result_words, first->result), NULL);
    }
    (void)fputs("<br>", paper->out);
    write_entries(paper, notice);
    (void)fputs("</td>", paper->out);
    kz_paper_figure(paper, "td", notice->count);
    (void)fputs("</tr>\n", paper->out);
}

void kz_section_looks(const struct kz_paper *paper, const struct kz_findings *findings)
{
    const struct kz_notices *notices = findings->notices;
    (void)fputs("<section class=\"long\">\n", paper->out);
    say(paper, "h2", "notice", "title", NULL);
    say(paper, "p", "notice", notices->count == 0 ? "nothing" : "note", NULL);
    for (enum kz_notice_kind kind = 0; kind < KZ_NOTICE_END; kind++) {
        bool is_begun = false;
        for (size_t i = 0; i < notices->count; i++) {
            if (notices->list[i].kind != kind) continue;
            if (!is_begun) {
                say(paper, "h3", "notice", kz_notice_name(kind), NULL);
                (void)fputs("<table>\n", paper->out);
            }
            is_begun = true;
            write_notice(paper, &notices->list[i]);
        }
        if (is_begun) (void)fputs("</table>\n", paper->out);
    }
    (void)fputs("</section>\n", paper->out);
}
