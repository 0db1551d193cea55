/* SPDX-License-Identifier: Apache-2.0 */
/* The report's sections on what happened to the kindergarten places, and the totals for the overall
 * result at the top of the report. */
#include "client/common/json/details_content.h"
#include "client/replay/report/document/charts.h"
#include "client/replay/report/document/sections.h"

#include <inttypes.h>

/* The chart colour for each state of a kindergarten place. */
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

struct kz_flow kz_section_flow(const struct kz_report_data *data, uint64_t *out_discrepancy)
{
    const struct kz_place_flow *places = &data->statistics->places;
    struct kz_flow sum = {0};
    uint64_t lost = 0;
    for (uint32_t i = 0; i < places->territory_count; i++) {
        const struct kz_flow *flow = &places->territories[i].flow;
        uint64_t found = free_places(data->machine, places->territories[i].number);
        lost += found < flow->free ? flow->free - found : found - flow->free;
        sum.before += flow->before;
        sum.reported += flow->reported;
        sum.vacated += flow->vacated;
        sum.moved += flow->moved;
        sum.held += flow->held;
        sum.enrolled += flow->enrolled;
        sum.withdrawn += flow->withdrawn;
        sum.referred += flow->referred;
        sum.free += found;
    }
    *out_discrepancy = lost;
    return sum;
}

/* Returns the details of TERRITORY in LANGUAGE, which are empty if the ledger has none. The caller
 * releases them. */
static json_t *read_details(const struct kz_machine *machine, uint32_t territory,
                            const char *language)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    struct kz_text text;
    bool has_details = kz_machine_details(machine, territory, 0, &text) != 0;
    json_t *content = has_details ? kz_details_parse(text, problem) : NULL;
    json_t *details = kz_details_localize(content, KZ_DETAILS_OF_TERRITORY, language, false);

    json_decref(content);
    return details;
}

void kz_section_territory_name(const struct kz_html *html, const char *language,
                               const struct kz_report_data *data, uint32_t territory)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;
    json_t *details = read_details(data->machine, territory, language);
    const json_t *name = json_object_get(details, "name");

    if (json_string_length(name) > 0)
        kz_html_text(html, json_string_value(name), json_string_length(name));
    else if (kz_machine_territory(data->machine, territory, &fields, &policy))
        kz_html_text(html, fields.name.bytes, fields.name.size);
    json_decref(details);
}

static void draw(const struct kz_html *html, const struct kz_flow *flow, int height,
                 bool is_labelled)
{
    const struct kz_chart_segment parts[] = {{flow->enrolled + flow->moved, ENROLLED},
                                             {flow->referred + flow->held, REFERRED},
                                             {flow->free, FREE},
                                             {flow->withdrawn, RETURNED}};
    kz_chart_bar(html, parts, sizeof parts / sizeof parts[0], height, is_labelled);
}

static void write_row(const struct kz_html *html, int tone, const char *name, uint64_t number)
{
    (void)fputs("<tr><td>", html->out);
    kz_chart_tone(html, tone);
    kz_html_message(html, "span", name);
    (void)fputs("</td>", html->out);
    kz_html_put_number(html, "td", number);
    (void)fputs("</tr>\n", html->out);
}

void kz_section_places(const struct kz_html *html, const struct kz_report_data *data)
{
    uint64_t lost = 0;
    struct kz_flow flow = kz_section_flow(data, &lost);
    (void)fputs("<section>\n", html->out);
    kz_html_message(html, "h2", "places");
    kz_html_message(html, "p", "reported");
    kz_html_put_number(html, "p class=\"figure\"", flow.reported);
    if (flow.before > 0) kz_html_count(html, "p class=\"quiet\"", "before", flow.before);
    if (flow.vacated > 0) kz_html_count(html, "p class=\"quiet\"", "vacated_note", flow.vacated);
    draw(html, &flow, 48, true);
    (void)fputs("<table class=\"keys\">\n", html->out);
    write_row(html, ENROLLED, "enrolled", flow.enrolled);
    if (flow.moved > 0) write_row(html, ENROLLED, "moved", flow.moved);
    write_row(html, REFERRED, "referred", flow.referred);
    if (flow.held > 0) write_row(html, REFERRED, "held", flow.held);
    write_row(html, FREE, "free", flow.free);
    write_row(html, RETURNED, "returned", flow.withdrawn);
    (void)fputs("</table>\n", html->out);
    kz_html_message(html, "p class=\"quiet\"", "places_note");
    (void)fputs("</section>\n", html->out);
}

/* Writes what distinguishes TERRITORY from others of its name: its number, and the district and
 * region if the ledger has them. */
static void write_location(const struct kz_html *html, const char *language,
                           const struct kz_machine *machine, uint32_t territory)
{
    static const char *const keys[] = {"district", "region"};
    json_t *details = read_details(machine, territory, language);

    (void)fprintf(html->out, " (№&nbsp;%" PRIu32, territory);
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        const json_t *name = json_object_get(details, keys[i]);
        /* A large city is its own district and region. */
        bool is_repeated = i > 0 && json_equal(name, json_object_get(details, keys[i - 1]));
        if (json_string_length(name) == 0 || is_repeated) continue;
        (void)fputs(", ", html->out);
        kz_html_text(html, json_string_value(name), json_string_length(name));
    }
    (void)fputc(')', html->out);
    json_decref(details);
}

void kz_section_territories(const struct kz_html *html, const char *language,
                            const struct kz_report_data *data)
{
    const struct kz_place_flow *places = &data->statistics->places;
    if (places->territory_count < 2) return;

    (void)fputs("<section class=\"long\">\n", html->out);
    kz_html_message(html, "h2", "by_town");
    kz_chart_key(html, ENROLLED, "report", "enrolled");
    kz_chart_key(html, REFERRED, "report", "referred");
    kz_chart_key(html, FREE, "report", "free");
    kz_chart_key(html, RETURNED, "report", "returned");
    if (kz_transfer_counts_any(&data->statistics->transfers))
        kz_html_message(html, "p class=\"quiet\"", "by_town_transfers");
    for (uint32_t i = 0; i < places->territory_count; i++) {
        const struct kz_flow *flow = &places->territories[i].flow;
        (void)fputs("<div class=\"town\"><span>", html->out);
        kz_section_territory_name(html, language, data, places->territories[i].number);
        write_location(html, language, data->machine, places->territories[i].number);
        (void)fputs("</span>", html->out);
        kz_html_put_number(html, "span", kz_flow_total(flow));
        draw(html, flow, 12, false);
        (void)fputs("</div>\n", html->out);
    }
    (void)fputs("</section>\n", html->out);
}
