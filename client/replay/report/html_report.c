/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/report/html_report.h"

#include "client/replay/report/sections.h"
#include "client/replay/report/style.h" /* made by CMake: the bytes of style.css */
#include "statemachine/record/date.h"

#include <string.h>

#define CHECK_MARK "<path d=\"M3 13l6 6L21 6\"/>"
#define DASH       "<path d=\"M4 12h16\"/>"
#define CROSS      "<path d=\"M5 5l14 14M19 5L5 19\"/>"

static void write_head(const struct kz_html *paper, const char *language)
{
    (void)fprintf(paper->out,
                  "<!DOCTYPE html>\n<html lang=\"%s\">\n<meta charset=\"utf-8\">\n"
                  "<meta name=\"viewport\" content=\"width=device-width\">\n",
                  language);
    kz_html_say(paper, "title", "title");
    (void)fputs("<style>\n", paper->out);
    (void)fwrite(style, 1, sizeof style, paper->out);
    (void)fputs("</style>\n", paper->out);
}

/* ---- The verdict ---- */

/* Writes the time of an entry by the clock of the first territory. */
static void write_time(const struct kz_html *paper, const struct kz_report_data *findings,
                       const char *name, int64_t time)
{
    char date[KZ_PHRASE_SIZE];
    char hour[KZ_HOUR_TEXT_SIZE];
    struct kz_territory_fields territory = {0};
    struct kz_policy_fields policy;
    (void)kz_machine_territory_at(findings->machine, 1, &territory, &policy);
    int32_t minutes = 0;
    kz_html_date(paper, kz_date_at(time, territory.utc_offset_minutes, &minutes), date);
    kz_hour_format(minutes, hour);
    const struct kz_filling fillings[] = {{"date", date}, {"hour", hour}};
    kz_html_fill(paper, "p", name, fillings, 2);
}

/* Writes one thing that was checked: a sign, what, and a detail with a number. */
static void write_check(const struct kz_html *paper, const char *class, const char *sign,
                        const char *name, const char *detail, uint64_t number)
{
    (void)fprintf(paper->out,
                  "<li class=\"%s\"><svg width=\"24\" height=\"24\" aria-hidden=\"true\">%s</svg>",
                  class, sign);
    kz_html_say(paper, "b", name);
    (void)fputs("<br>", paper->out);
    kz_html_count(paper, "small", detail, number);
    (void)fputs("</li>\n", paper->out);
}

static void write_names(const struct kz_html *paper, const struct kz_report_data *findings)
{
    const struct kz_place_flow *places = &findings->figures->places;
    if (places->town_count != 1) {
        kz_html_count(paper, "p", "towns", places->town_count);
        return;
    }
    (void)fputs("<p>", paper->out);
    kz_section_town(paper, findings, places->towns[0].number);
    (void)fputs("</p>\n", paper->out);
}

/* Without signatures nothing is green: whoever rewrote a ledger made it add up. */
static bool is_proven(const struct kz_report_data *findings)
{
    return findings->signed_up_to >= findings->figures->last_index;
}

/* Writes the header's beginning, up to the headline. */
static void write_headline(const struct kz_html *paper, const struct kz_report_data *findings,
                           uint64_t lost)
{
    bool is_signed = is_proven(findings);
    const char *class = lost > 0 ? "bad" : is_signed ? "good" : "open";
    (void)fprintf(paper->out,
                  "<header class=\"%s\">\n<div class=\"name\"><svg width=\"50\" height=\"20\" "
                  "aria-hidden=\"true\"><circle cx=\"5\" cy=\"10\" r=\"4\"/><circle cx=\"19\" "
                  "cy=\"10\" r=\"4\"/><circle class=\"sun\" cx=\"38\" cy=\"10\" r=\"8\"/></svg>",
                  class);
    kz_html_say(paper, "span", "title");
    (void)fputs("</div>\n", paper->out);
    write_names(paper, findings);
    kz_html_say(paper, "h1", lost > 0 ? "bad" : is_signed ? "good" : "unproven");
}

static void write_signed(const struct kz_html *paper, const struct kz_report_data *findings)
{
    uint64_t signed_up_to = findings->signed_up_to;
    if (signed_up_to == 0)
        write_check(paper, "open", DASH, "unsigned", "unsigned_detail", 0);
    else if (!is_proven(findings))
        write_check(paper, "open", DASH, "signed_part", "signed_detail", signed_up_to);
    else
        write_check(paper, "yes", CHECK_MARK, "signed", "signed_detail", signed_up_to);
}

static void write_verdict(const struct kz_html *paper, const struct kz_report_data *findings)
{
    const struct kz_statistics *figures = findings->figures;
    uint64_t lost = 0;
    struct kz_flow flow = kz_section_flow(findings, &lost);
    const char *right = is_proven(findings) ? "yes" : "open";
    write_headline(paper, findings, lost);
    write_time(paper, findings, "since", figures->period.first_time);
    write_time(paper, findings, "until", figures->last_time);

    (void)fputs("<ul class=\"card\">\n", paper->out);
    write_signed(paper, findings);
    if (lost > 0)
        write_check(paper, "no", CROSS, "lost", "lost_detail", lost);
    else
        write_check(paper, right, CHECK_MARK, "kept", "kept_detail", flow.before + flow.reported);
    write_check(paper, right, CHECK_MARK, is_proven(findings) ? "rules" : "rules_copy",
                "rules_detail", figures->last_index);
    if (findings->agreed > 0)
        write_check(paper, right, CHECK_MARK, "agreed", "agreed_detail", findings->agreed);
    else
        write_check(paper, "open", DASH, "alone", "alone_detail", 0);
    (void)fputs("</ul>\n</header>\n", paper->out);
}

/* ---- All ---- */

static void write_foot(const struct kz_html *paper, const struct kz_report_data *findings)
{
    (void)fputs("<footer>\n", paper->out);
    kz_html_say(paper, "h2", "check");
    kz_html_say(paper, "p", "check_note");
    kz_html_put(paper, "code", findings->root);
    kz_html_count(paper, "p", "check_entry", findings->figures->last_index);
    kz_html_say(paper, "p", "privacy");
    (void)fputs("</footer>\n</html>\n", paper->out);
}

void kz_page_write(const struct kz_html *paper, const char *language,
                   const struct kz_report_data *findings)
{
    write_head(paper, language);
    write_verdict(paper, findings);
    (void)fputs("<main>\n", paper->out);
    kz_section_places(paper, findings);
    kz_section_turns(paper, findings);
    kz_section_waits(paper, findings);
    kz_section_mornings(paper, findings);
    kz_section_unused(paper, findings);
    kz_section_towns(paper, findings);
    kz_section_looks(paper, findings);
    (void)fputs("</main>\n", paper->out);
    write_foot(paper, findings);
}
