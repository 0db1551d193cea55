/* SPDX-License-Identifier: Apache-2.0 */
/* The list of findings as text for a terminal. */
#include "client/replay/report/action_text.h"
#include "client/replay/report/listing/listing.h"
#include "client/replay/report/operation_text.h"
#include "client/replay/report/phrase.h"
#include "statemachine/record/date.h"

#include <inttypes.h>

#define INDENT "            " /* The width of the index in an entry's line. */

/* Writes a message whose placeholder {n}, if it has one, is NUMBER. */
static void write_message(const struct kz_listing *listing, const char *group, const char *name,
                          uint32_t number, FILE *out)
{
    char digits[16];
    char text[KZ_LISTING_TEXT_SIZE];
    const struct kz_placeholder filling = {"n", digits};
    (void)snprintf(digits, sizeof digits, "%" PRIu32, number);
    kz_catalogue_format(listing->catalogue, group, name, &filling, 1, text, sizeof text);
    (void)fputs(text, out);
}

static void write_name(struct kz_text name, FILE *out)
{
    struct kz_phrase phrase = {0};
    kz_phrase_add_name(&phrase, name);
    if (phrase.text != NULL) (void)fputs(phrase.text, out);
    kz_phrase_finish(&phrase);
}

static void write_note(const struct kz_listing *listing, const char *name, FILE *out)
{
    (void)fputs(INDENT, out);
    write_message(listing, "favour", name, 0, out);
    (void)fputc('\n', out);
}

static void write_entry(const struct kz_listing *listing, const struct kz_action *action, FILE *out)
{
    kz_action_text_line(listing->catalogue, listing->machine, action, out);
}

static void write_moves(const struct kz_listing *listing, const struct kz_sitting *sitting,
                        FILE *out)
{
    char text[KZ_ACTION_EFFECT_SIZE];
    for (uint32_t i = 0; i < sitting->moves.count; i++) {
        const struct kz_action *move = &sitting->moves.items[i];
        kz_action_text_effect(listing->catalogue, listing->machine, move, text, sizeof text);
        (void)fputs(INDENT, out);
        write_message(listing, "favour", "entry", 0, out);
        (void)fprintf(out, " %" PRIu64 ": %s\n", move->index, text);
    }
}

/* Writes the finding of KIND at POSITION. A sitting has a further line for each reassignment. */
static void write_finding(const struct kz_listing *listing, enum kz_finding_kind kind,
                          uint32_t position, FILE *out)
{
    char text[KZ_ACTION_EFFECT_SIZE];
    char name[KZ_FINDING_NAME_SIZE];
    char line[sizeof text + sizeof name + sizeof " []"];
    const struct kz_action *action = &listing->findings.found[kind].items[position];
    const struct kz_sitting *sitting =
        kind == KZ_FINDING_REASSIGNED ? &listing->findings.sittings.items[position] : NULL;
    const struct kz_bulk_operation *operation =
        kz_operation_findings_get(&listing->findings, kind, action);

    if (operation != NULL)
        kz_bulk_operation_format(operation, listing->catalogue, listing->machine, text);
    else if (sitting != NULL)
        kz_listing_format_sitting(listing, sitting, text);
    else
        kz_action_text_effect(listing->catalogue, listing->machine, action, text, sizeof text);
    kz_finding_format_name(kind, action, name);
    (void)snprintf(line, sizeof line, "%s [%s]", text, name);
    kz_action_text_line_with(listing->catalogue, action, line, out);
    if (sitting != NULL) write_moves(listing, sitting, out);
}

static void write_child(const struct kz_listing *listing, bool is_passed,
                        const struct kz_favour_child *child, int32_t utc_offset_minutes, FILE *out)
{
    char date[KZ_DATE_TEXT_SIZE];
    int32_t minutes = 0;
    struct kz_kindergarten_fields kindergarten;
    kz_date_format(kz_date_at(child->time, utc_offset_minutes, &minutes), date);
    (void)fprintf(out, INDENT "%s        ", date);
    write_message(listing, "favour", is_passed ? "passed" : "gained", 0, out);
    (void)fprintf(out, ": № %" PRIu32 ", ", child->application);
    if (!kz_machine_kindergarten(listing->machine, child->kindergarten, &kindergarten)) {
        write_message(listing, "favour", is_passed ? "missed_call" : "call", 0, out);
        return;
    }
    if (is_passed) {
        write_message(listing, "favour", "missed_place", 0, out);
        (void)fputs(": ", out);
    }
    write_name(kindergarten.name, out);
}

static void write_reversal(const struct kz_listing *listing, const struct kz_favour *favour,
                           FILE *out)
{
    char date[KZ_DATE_TEXT_SIZE];
    char hour[KZ_HOUR_TEXT_SIZE];
    int32_t minutes = 0;
    int32_t utc_offset_minutes =
        kz_listing_action(listing, favour->author_entry)->utc_offset_minutes;
    kz_date_format(kz_date_at(favour->reversal_time, utc_offset_minutes, &minutes), date);
    kz_hour_format(minutes, hour);
    (void)fprintf(out, "%10" PRIu32 "  %s %s  ", favour->reversal_index, date, hour);
    write_message(listing, "favour", "undone_by", 0, out);
    (void)fputc('\n', out);
}

/* Names the author of FAVOUR, and then the other members of staff who wrote its entries. */
static void write_authors(const struct kz_listing *listing, const struct kz_favour *favour,
                          FILE *out)
{
    char text[KZ_LISTING_TEXT_SIZE];
    struct kz_application_map named = {0};
    for (uint32_t i = 0; i <= favour->entries.count; i++) {
        const struct kz_action *action = kz_listing_action(
            listing, i == 0 ? favour->author_entry : favour->entries.items[i - 1]);
        uint32_t actor = action->actor;
        if (i > 0 && (actor == 0 || action->author == KZ_PORTAL ||
                      kz_application_map_get(&named, actor) != 0))
            continue;
        if (actor != 0) kz_application_map_set(&named, actor, 1);
        kz_listing_format_author(listing, action, text);
        (void)fprintf(out, ", %s", text);
    }
    (void)fputc('.', out);
    kz_application_map_finish(&named);
}

static void write_favour(const struct kz_listing *listing, uint32_t rank,
                         const struct kz_favour *favour, FILE *out)
{
    char text[KZ_LISTING_TEXT_SIZE];
    char name[KZ_FINDING_NAME_SIZE];
    struct kz_territory_fields territory = {.name.bytes = ""};
    struct kz_policy_fields policy;
    (void)kz_machine_territory(listing->machine, favour->territory, &territory, &policy);
    kz_listing_format_name(listing, favour, name);
    (void)fprintf(out, "\n%" PRIu32 ". [%s] ", rank, name);
    write_name(territory.name, out);
    write_authors(listing, favour, out);
    kz_listing_format_signs(listing, favour, text);
    (void)fprintf(out, "%s%s\n", favour->signs == 0 ? "" : " ", text);

    for (uint32_t i = 0; i < favour->entries.count; i++)
        write_entry(listing, kz_listing_action(listing, favour->entries.items[i]), out);
    for (uint32_t i = 0; i < favour->gained.count; i++) {
        write_child(listing, false, &favour->gained.items[i], territory.utc_offset_minutes, out);
        (void)fputc('\n', out);
    }
    if (favour->passed.count == 0) write_note(listing, "nobody_passed", out);
    for (uint32_t i = 0; i < favour->passed.count; i++) {
        write_child(listing, true, &favour->passed.items[i], territory.utc_offset_minutes, out);
        kz_listing_format_outcome(listing, &favour->passed.items[i], text);
        (void)fprintf(out, "; %s\n", text);
    }
    if (favour->reversal_index != 0) write_reversal(listing, favour, out);
    if (favour->admissions.count > 0) write_note(listing, "admission", out);
    for (uint32_t i = 0; i < favour->admissions.count; i++)
        write_entry(listing, kz_listing_action(listing, favour->admissions.items[i]), out);
}

static void write_favours(const struct kz_listing *listing, FILE *out)
{
    const struct kz_favour_list *list = listing->list;
    write_message(listing, "favour", "title", 0, out);
    (void)fprintf(out, ": %" PRIu32 "\n", list->place_count);
    write_message(listing, "favour", "note", listing->options.days, out);
    (void)fputc(' ', out);
    write_message(listing, "favour", "count", list->favours.count, out);
    (void)fputc('\n', out);
    for (uint32_t i = 0; i < list->favours.count; i++)
        write_favour(listing, i + 1, &list->favours.items[i], out);
    (void)fputc('\n', out);
}

/* Says what a result without favours covers, and what it does not prove. */
static void write_scope(const struct kz_listing *listing, FILE *out)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    if (kz_machine_territory(listing->machine, listing->options.territory, &territory, &policy)) {
        write_name(territory.name, out);
        (void)fputs(". ", out);
    }
    write_message(listing, "report", "questioned", 0, out);
    (void)fputs(".\n", out);
    write_message(listing, "notice", "examined", 0, out);
    (void)fprintf(out, ": %" PRIu64 "–%" PRIu64 ". ", listing->options.from,
                  kz_machine_applied(listing->machine));
    write_message(listing, "report", "questioned_days", 0, out);
    (void)fprintf(out, ": %" PRIu32 ".\n", listing->options.days);
    write_message(listing, "notice", "no_proof", 0, out);
    (void)fputc('\n', out);
}

void kz_listing_write_text(const struct kz_listing *listing, FILE *out)
{
    bool is_empty = listing->list->favours.count == 0;
    if (!is_empty) write_favours(listing, out);
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        uint32_t count = listing->findings.found[kind].count;
        if (count == 0) continue;
        is_empty = false;
        write_message(listing, "notice", kz_finding_name(kind), 0, out);
        (void)fprintf(out, ": %" PRIu32 "\n", count);
        for (uint32_t i = 0; i < count; i++)
            write_finding(listing, kind, i, out);
        (void)fputc('\n', out);
    }
    write_message(listing, "notice", is_empty ? "nothing" : "note", 0, out);
    (void)fputc('\n', out);
    if (listing->list->favours.count == 0) write_scope(listing, out);
}
