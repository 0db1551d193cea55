/* SPDX-License-Identifier: Apache-2.0 */
/* The flow of places, for the verdict and for its section. */
#include "client/replay/report/charts.h"
#include "client/replay/report/sections.h"

#include <string.h>

/* The tones of the places' fates. */
enum { ENROLLED = 1, REFERRED = 2, FREE = 3, RETURNED = 4 };

static uint64_t free_places(const struct kz_machine *machine, uint32_t territory)
{
    uint64_t sum = 0;
    uint64_t cursor = 0;
    struct kz_places_view view;
    while (kz_machine_next_places(machine, territory, &cursor, &view))
        sum += view.free_places;
    return sum;
}

struct kz_flow kz_section_flow(const struct kz_report_data *findings, uint64_t *out_lost)
{
    const struct kz_place_flow *places = &findings->figures->places;
    struct kz_flow sum = {0};
    uint64_t lost = 0;
    for (uint32_t i = 0; i < places->town_count; i++) {
        const struct kz_flow *flow = &places->towns[i].flow;
        uint64_t found = free_places(findings->machine, places->towns[i].number);
        lost += found < flow->free ? flow->free - found : found - flow->free;
        sum.before += flow->before;
        sum.reported += flow->reported;
        sum.enrolled += flow->enrolled;
        sum.returned += flow->returned;
        sum.referred += flow->referred;
        sum.free += found;
    }
    *out_lost = lost;
    return sum;
}

void kz_section_town(const struct kz_html *paper, const struct kz_report_data *findings,
                     uint32_t territory)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;
    if (kz_machine_territory(findings->machine, territory, &fields, &policy))
        kz_html_text(paper, fields.name.bytes, fields.name.size);
}

static void draw(const struct kz_html *paper, const struct kz_flow *flow, int height,
                 bool is_labelled)
{
    const struct kz_part parts[] = {{flow->enrolled, ENROLLED},
                                    {flow->referred, REFERRED},
                                    {flow->free, FREE},
                                    {flow->returned, RETURNED}};
    kz_chart_bar(paper, parts, sizeof parts / sizeof parts[0], height, is_labelled);
}

static void write_row(const struct kz_html *paper, int tone, const char *name, uint64_t number)
{
    (void)fputs("<tr><td>", paper->out);
    kz_chart_tone(paper, tone);
    kz_html_say(paper, "span", name);
    (void)fputs("</td>", paper->out);
    kz_html_figure(paper, "td", number);
    (void)fputs("</tr>\n", paper->out);
}

void kz_section_places(const struct kz_html *paper, const struct kz_report_data *findings)
{
    uint64_t lost = 0;
    struct kz_flow flow = kz_section_flow(findings, &lost);
    (void)fputs("<section>\n", paper->out);
    kz_html_say(paper, "h2", "places");
    kz_html_say(paper, "p", "reported");
    kz_html_figure(paper, "p class=\"figure\"", flow.reported);
    if (flow.before > 0) kz_html_count(paper, "p class=\"quiet\"", "before", flow.before);
    draw(paper, &flow, 48, true);
    (void)fputs("<table class=\"keys\">\n", paper->out);
    write_row(paper, ENROLLED, "enrolled", flow.enrolled);
    write_row(paper, REFERRED, "referred", flow.referred);
    write_row(paper, FREE, "free", flow.free);
    write_row(paper, RETURNED, "returned", flow.returned);
    (void)fputs("</table>\n</section>\n", paper->out);
}

void kz_section_towns(const struct kz_html *paper, const struct kz_report_data *findings)
{
    const struct kz_place_flow *places = &findings->figures->places;
    if (places->town_count < 2) return;

    (void)fputs("<section class=\"long\">\n", paper->out);
    kz_html_say(paper, "h2", "by_town");
    kz_chart_key(paper, ENROLLED, "report", "enrolled");
    kz_chart_key(paper, REFERRED, "report", "referred");
    kz_chart_key(paper, FREE, "report", "free");
    kz_chart_key(paper, RETURNED, "report", "returned");
    for (uint32_t i = 0; i < places->town_count; i++) {
        const struct kz_flow *flow = &places->towns[i].flow;
        (void)fputs("<div class=\"town\"><span>", paper->out);
        kz_section_town(paper, findings, places->towns[i].number);
        (void)fputs("</span>", paper->out);
        kz_html_figure(paper, "span", flow->before + flow->reported);
        draw(paper, flow, 12, false);
        (void)fputs("</div>\n", paper->out);
    }
    (void)fputs("</section>\n", paper->out);
}
