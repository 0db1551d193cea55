/* SPDX-License-Identifier: Apache-2.0 */
/* Formats actions (summaries of ledger entries) as CSV rows and as lines of text, in the language
 * of a message catalogue. */
#include "client/replay/report/action_text.h"

#include "client/replay/report/findings.h"
#include "client/replay/report/transfer_counts.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#define PHRASE_SIZE 200
#define LINE_SIZE   1024

/* ---- Translated names ---- */

static void translate(const struct kz_catalogue *catalogue, const char *group, const char *name,
                      char out[static PHRASE_SIZE])
{
    kz_catalogue_format(catalogue, group, name, NULL, 0, out, PHRASE_SIZE);
}

static void translate_author(const struct kz_catalogue *catalogue, uint8_t author,
                             char out[static PHRASE_SIZE])
{
    static const char *const others[] = {"clock", "cluster", "before", "unknown"};
    if (author < KZ_ROLE_END)
        translate(catalogue, "role", kz_enum_name(&kz_role_names, author), out);
    else
        translate(catalogue, "author", others[author - KZ_AUTHOR_CLOCK], out);
}

/* ---- CSV rows ---- */

void kz_action_text_columns(struct kz_csv *csv)
{
    static const struct {
        const char *group;
        const char *name;
    } columns[] = {
        {"journal", "entry"},      {"journal", "time"},       {"journal", "who"},
        {"journal", "who_number"}, {"journal", "what"},       {"table", "application"},
        {"table", "territory"},    {"table", "kindergarten"}, {"journal", "places"},
        {"journal", "before"},     {"journal", "after"},      {"table", "applied"},
        {"journal", "paper"},      {"journal", "result"},     {"journal", "look"},
    };
    for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++)
        kz_csv_message(csv, columns[i].group, columns[i].name);
    kz_csv_end_row(csv);
}

static void write_number(struct kz_csv *csv, uint64_t number)
{
    if (number == 0)
        kz_csv_empty_cell(csv);
    else
        kz_csv_number(csv, number);
}

static void write_category(struct kz_csv *csv, uint8_t category)
{
    if (category >= KZ_CATEGORY_END)
        kz_csv_empty_cell(csv);
    else
        kz_csv_message(csv, "category", kz_enum_name(&kz_category_names, category));
}

static void write_location(struct kz_csv *csv, const struct kz_machine *machine,
                           const struct kz_action *action)
{
    struct kz_territory_fields territory = {0};
    struct kz_policy_fields policy;
    struct kz_kindergarten_fields kindergarten = {0};
    if (kz_machine_territory(machine, action->territory, &territory, &policy))
        kz_csv_text(csv, territory.name.bytes, territory.name.size);
    else
        write_number(csv, action->territory);
    if (kz_machine_kindergarten(machine, action->kindergarten, &kindergarten))
        kz_csv_text(csv, kindergarten.name.bytes, kindergarten.name.size);
    else
        write_number(csv, action->kindergarten);
}

static void write_findings(struct kz_csv *csv, uint32_t kinds)
{
    char all[KZ_FINDING_END * PHRASE_SIZE] = "";
    size_t size = 0;
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        char text[PHRASE_SIZE];
        if ((kinds >> kind & 1) == 0) continue;
        translate(csv->catalogue, "notice", kz_finding_name(kind), text);
        size +=
            (size_t)snprintf(all + size, sizeof all - size, "%s%s", size == 0 ? "" : "; ", text);
    }
    if (size == 0)
        kz_csv_empty_cell(csv);
    else
        kz_csv_text(csv, all, size);
}

void kz_action_text_evidence(struct kz_csv *csv, const struct kz_action *action)
{
    if (action->evidence != KZ_EVIDENCE_NOT_NEEDED)
        kz_csv_message(csv, "journal", action->evidence == KZ_EVIDENCE_SHOWN ? "shown" : "missing");
    else
        kz_csv_empty_cell(csv);
}

/* Returns the key of ACTION's name in the message catalogue's group "entry". */
static const char *name_of(const struct kz_action *action)
{
    static const char *const transfers[KZ_SHAPE_END] = {"transfer_single", "transfer_pair",
                                                        "transfer_ring"};
    if (action->is_fingerprint) return "key_fingerprint";
    if (action->type == KZ_TRANSFER) return transfers[kz_transfer_shape_of(&action->transfer)];
    if (action->was_in_transfer && action->type == KZ_ENROL) return "transfer_enrol";
    if (action->was_in_transfer && action->type == KZ_DECLINE) return "transfer_decline";
    if (action->was_in_transfer && action->type == KZ_REVOKE) return "transfer_revoke";
    if (action->was_in_transfer && action->type == KZ_EXTEND) return "transfer_extend";
    /* A `morning` names an application only in a finding about that application's transfer. */
    if (action->type == KZ_MORNING && action->application != 0) return "transfer_lapse";
    if (action->type == KZ_LOCAL_CALENDAR)
        return action->day.working ? "local_working_day" : "local_day_off";
    return kz_enum_name(&kz_entry_type_names, action->type);
}

/* Writes the name of ACTION. The name of a `local_calendar` entry includes its date, because the
 * CSV file has no column for that and its columns cannot change. */
static void translate_name(const struct kz_catalogue *catalogue, const struct kz_action *action,
                           char out[static PHRASE_SIZE])
{
    char date[KZ_DATE_TEXT_SIZE] = "";
    const struct kz_placeholder filling = {"date", date};
    if (action->type == KZ_LOCAL_CALENDAR) kz_date_format(action->day.date, date);
    kz_catalogue_format(catalogue, "entry", name_of(action), &filling, 1, out, PHRASE_SIZE);
}

void kz_action_text_row(struct kz_csv *csv, const struct kz_machine *machine,
                        const struct kz_action *action, uint32_t kinds)
{
    char author[PHRASE_SIZE];
    char name[PHRASE_SIZE];
    int32_t minutes = 0;
    translate_author(csv->catalogue, action->author, author);
    translate_name(csv->catalogue, action, name);
    kz_csv_number(csv, action->index);
    kz_csv_time(csv, action->time, action->utc_offset_minutes);
    kz_csv_text(csv, author, strlen(author));
    write_number(csv, action->actor);
    kz_csv_text(csv, name, strlen(name));
    write_number(csv, action->application);
    write_location(csv, machine, action);
    write_number(csv, action->places > 0 ? (uint64_t)action->places : 0);
    write_category(csv, action->old_category);
    write_category(csv, action->new_category);
    if (action->applied_at != 0)
        kz_csv_date(csv, kz_date_at(action->applied_at, action->utc_offset_minutes, &minutes));
    else
        kz_csv_empty_cell(csv);
    kz_action_text_evidence(csv, action);
    kz_csv_message(csv, "result", action->result_key);
    write_findings(csv, kinds);
    kz_csv_end_row(csv);
}

/* ---- Lines of text ---- */

void kz_action_text_author(const struct kz_catalogue *catalogue, const struct kz_action *action,
                           char *out, size_t size)
{
    char author[PHRASE_SIZE];
    translate_author(catalogue, action->author, author);
    if (action->actor == 0)
        (void)snprintf(out, size, "%s", author);
    else
        (void)snprintf(out, size, "%s %" PRIu32, author, action->actor);
}

/* A line that is built from comma-separated parts. */
struct line {
    char *text;
    size_t size;
};

static void add(struct line *line, const char *format, ...) __attribute__((format(printf, 2, 3)));

static void add(struct line *line, const char *format, ...)
{
    char part[3 * PHRASE_SIZE];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(part, sizeof part, format, arguments);
    va_end(arguments);
    int added = snprintf(line->text + line->size, LINE_SIZE - line->size, "%s%s",
                         line->size == 0 ? "" : ", ", part);
    line->size += (size_t)added;
    if (line->size >= LINE_SIZE) line->size = LINE_SIZE - 1;
}

static void add_categories(struct line *line, const struct kz_catalogue *catalogue,
                           const struct kz_action *action)
{
    char before[PHRASE_SIZE] = "";
    char after[PHRASE_SIZE];
    if (action->new_category >= KZ_CATEGORY_END) return;
    translate(catalogue, "category", kz_enum_name(&kz_category_names, action->new_category), after);
    if (action->old_category < KZ_CATEGORY_END)
        translate(catalogue, "category", kz_enum_name(&kz_category_names, action->old_category),
                  before);
    add(line, "%s%s%s", before, before[0] == 0 ? "" : " → ", after);
}

/* Appends the message NAME from the catalogue's group "journal", with VALUE substituted for the
 * placeholder PLACEHOLDER. */
static void add_message(struct line *line, const struct kz_catalogue *catalogue, const char *name,
                        const char *placeholder, const char *value)
{
    char text[PHRASE_SIZE];
    const struct kz_placeholder filling = {placeholder, value};
    kz_catalogue_format(catalogue, "journal", name, &filling, 1, text, sizeof text);
    add(line, "%s", text);
}

static void add_dates(struct line *line, const struct kz_catalogue *catalogue,
                      const struct kz_action *action)
{
    int32_t minutes = 0;
    char date[KZ_DATE_TEXT_SIZE];
    kz_date_format(kz_date_at(action->applied_at, action->utc_offset_minutes, &minutes), date);
    if (action->applied_at != 0) add_message(line, catalogue, "applied_in_line", "date", date);
    kz_date_format(action->last_day, date);
    if (action->last_day != 0) add_message(line, catalogue, "last_day_in_line", "date", date);
    kz_date_format(action->until, date);
    if (action->until != 0) add_message(line, catalogue, "until_in_line", "date", date);
}

/* Appends whether ACTION has a supporting document. If an `attend` or `identify` entry has none,
 * its result says so. The other entry types keep the wording of released versions. */
static void add_evidence(struct line *line, const struct kz_catalogue *catalogue,
                         const struct kz_action *action)
{
    bool is_shown = action->evidence == KZ_EVIDENCE_SHOWN;
    if (action->type == KZ_ATTEND || action->type == KZ_IDENTIFY) {
        if (is_shown) add_message(line, catalogue, "document_in_line", "", "");
    } else if (action->evidence != KZ_EVIDENCE_NOT_NEEDED) {
        add_message(line, catalogue, is_shown ? "shown_in_line" : "missing_in_line", "", "");
    }
}

static void add_applications(struct line *line, const struct kz_action *action)
{
    const uint64_t numbers[] = {action->application, action->twin, action->transfer.partner,
                                action->transfer.second_partner};
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
        if (numbers[i] != 0) add(line, "№ %" PRIu64, numbers[i]);
}

/* Appends the child's other application, with its territory if that is another one. */
static void add_same_child(struct line *line, const struct kz_catalogue *catalogue,
                           const struct kz_machine *machine, const struct kz_action *action)
{
    char number[24];
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    if (action->same_child == 0) return;
    (void)snprintf(number, sizeof number, "%" PRIu64, action->same_child);
    add_message(line, catalogue, "same_child_in_line", "n", number);
    if (action->same_child_territory != action->territory &&
        kz_machine_territory(machine, action->same_child_territory, &territory, &policy))
        add(line, "%.*s", (int)territory.name.size, territory.name.bytes);
    if (action->is_over) add_message(line, catalogue, "over_in_line", "", "");
}

/* Writes a description of ACTION to TEXT. */
static void write_action(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                         const struct kz_action *action, char text[static LINE_SIZE])
{
    struct line line = {text, 0};
    char phrase[PHRASE_SIZE];
    struct kz_kindergarten_fields kindergarten;
    translate_name(catalogue, action, phrase);
    add(&line, "%s", phrase);
    add_applications(&line, action);
    if (action->kindergarten != 0 &&
        kz_machine_kindergarten(machine, action->kindergarten, &kindergarten))
        add(&line, "%.*s", (int)kindergarten.name.size, kindergarten.name.bytes);
    if (action->places != 0) {
        (void)snprintf(phrase, sizeof phrase, "%" PRId32, action->places);
        add_message(&line, catalogue, "places_in_line", "n", phrase);
    }
    add_categories(&line, catalogue, action);
    add_dates(&line, catalogue, action);
    add_evidence(&line, catalogue, action);
    add_same_child(&line, catalogue, machine, action);
    if (action->result == KZ_RESULT_OK) return;
    translate(catalogue, "result", action->result_key, phrase);
    add(&line, "%s", phrase);
}

void kz_action_text_effect(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                           const struct kz_action *action, char *out, size_t size)
{
    char text[LINE_SIZE];
    write_action(catalogue, machine, action, text);
    (void)snprintf(out, size, "%s", text);
}

void kz_action_text_line(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                         const struct kz_action *action, FILE *out)
{
    char text[LINE_SIZE];
    char author[PHRASE_SIZE];
    char date[KZ_DATE_TEXT_SIZE];
    char hour[KZ_HOUR_TEXT_SIZE];
    int32_t minutes = 0;
    kz_date_format(kz_date_at(action->time, action->utc_offset_minutes, &minutes), date);
    kz_hour_format(minutes, hour);
    kz_action_text_author(catalogue, action, author, sizeof author);
    write_action(catalogue, machine, action, text);
    (void)fprintf(out, "%10" PRIu64 "  %s %s  %s: %s\n", action->index, date, hour, author, text);
}
