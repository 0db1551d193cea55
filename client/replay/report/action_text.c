/* SPDX-License-Identifier: Apache-2.0 */
/* Formats actions (summaries of ledger entries) as CSV rows and as lines of text, in the language
 * of a message catalogue. */
#include "client/replay/report/action_text.h"

#include "client/replay/report/findings.h"
#include "client/replay/report/journal/entry_fields.h"
#include "client/replay/report/phrase.h"
#include "client/replay/report/transfer_counts.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <string.h>

#define PHRASE_SIZE 200

/* ---- Translated names ---- */

static void translate(const struct kz_catalogue *catalogue, const char *group, const char *name,
                      char out[static PHRASE_SIZE])
{
    kz_catalogue_format(catalogue, group, name, NULL, 0, out, PHRASE_SIZE);
}

static void translate_author(const struct kz_catalogue *catalogue, uint8_t author,
                             char out[static PHRASE_SIZE])
{
    static const char *const others[] = {"clock", "cluster", "before", "restore", "unknown"};
    if (author < KZ_ROLE_END)
        translate(catalogue, "role", kz_enum_name(&kz_role_names, author), out);
    else if (author == KZ_AUTHOR_UNSIGNED)
        translate(catalogue, "favour", "unsigned", out);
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
}

static void write_category(struct kz_csv *csv, uint8_t category)
{
    if (category >= KZ_CATEGORY_END)
        kz_csv_empty_cell(csv);
    else
        kz_csv_message(csv, "category", kz_enum_name(&kz_category_names, category));
}

void kz_action_text_name(struct kz_csv *csv, struct kz_text name)
{
    struct kz_phrase phrase = {0};
    kz_phrase_add_name(&phrase, name);
    kz_phrase_finish_as_cell(&phrase, csv);
}

static void write_location(struct kz_csv *csv, const struct kz_machine *machine,
                           const struct kz_action *action)
{
    struct kz_territory_fields territory = {0};
    struct kz_policy_fields policy;
    struct kz_kindergarten_fields kindergarten = {0};
    if (kz_machine_territory(machine, action->territory, &territory, &policy))
        kz_action_text_name(csv, territory.name);
    else
        kz_csv_optional(csv, action->territory);
    if (kz_machine_kindergarten(machine, action->kindergarten, &kindergarten))
        kz_action_text_name(csv, kindergarten.name);
    else
        kz_csv_optional(csv, action->kindergarten);
}

static void write_findings(struct kz_csv *csv, uint64_t kinds)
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
    if (action->author == KZ_AUTHOR_RESTORING) {
        if (action->type == KZ_SECRET) return "restore_code";
        return action->change.actor.role == KZ_ROLE_NONE ? "restore_revocation"
                                                         : "restore_administrator";
    }
    if (action->type == KZ_ATTEND && action->change.move.leave != 0) return "reassign";
    if (action->type == KZ_TRANSFER) return transfers[kz_transfer_shape_of(&action->transfer)];
    if (action->was_in_transfer && action->type == KZ_ENROL) return "transfer_enrol";
    if (action->was_in_transfer && action->type == KZ_DECLINE) return "transfer_decline";
    if (action->was_in_transfer && action->type == KZ_REVOKE) return "transfer_revoke";
    if (action->was_in_transfer && action->type == KZ_EXTEND) return "transfer_extend";
    /* A `morning` names an application only in a finding about that application's transfer. */
    if (action->type == KZ_MORNING && action->application != 0) return "transfer_lapse";
    /* A `calendar` names a territory only in a finding about that territory's outage. */
    if (action->type == KZ_CALENDAR && action->territory != 0) return "common_day_off";
    if (action->type == KZ_LOCAL_CALENDAR)
        return action->day.working ? "local_working_day" : "local_day_off";
    return kz_enum_name(&kz_entry_type_names, action->type);
}

/* Writes the name of ACTION. The name of a `local_calendar` entry includes its date. */
static void translate_name(const struct kz_catalogue *catalogue, const struct kz_action *action,
                           char out[static PHRASE_SIZE])
{
    char date[KZ_DATE_TEXT_SIZE] = "";
    const struct kz_placeholder filling = {"date", date};
    if (action->type == KZ_LOCAL_CALENDAR || action->type == KZ_CALENDAR)
        kz_date_format(action->day.date, date);
    kz_catalogue_format(catalogue, "entry", name_of(action), &filling, 1, out, PHRASE_SIZE);
}

void kz_action_text_cells(struct kz_csv *csv, const struct kz_machine *machine,
                          const struct kz_action *action, const struct kz_action *subject,
                          uint64_t kinds)
{
    char author[PHRASE_SIZE];
    char name[PHRASE_SIZE];
    int32_t minutes = 0;
    translate_author(csv->catalogue, action->author, author);
    translate_name(csv->catalogue, action, name);
    kz_csv_number(csv, action->index);
    if (action->time == 0) /* The first entries of a cluster have no time (R1). */
        kz_csv_empty_cell(csv);
    else
        kz_csv_time(csv, action->time, subject->utc_offset_minutes);
    kz_csv_text(csv, author, strlen(author));
    kz_csv_optional(csv, action->actor);
    kz_csv_text(csv, name, strlen(name));
    kz_csv_optional(csv, subject->application);
    write_location(csv, machine, subject);
    kz_csv_optional(csv, subject->places > 0 ? (uint64_t)subject->places : 0);
    write_category(csv, subject->old_category);
    write_category(csv, subject->new_category);
    if (subject->applied_at != 0)
        kz_csv_date(csv, kz_date_at(subject->applied_at, subject->utc_offset_minutes, &minutes));
    else
        kz_csv_empty_cell(csv);
    kz_action_text_evidence(csv, subject);
    kz_csv_message(csv, "result", action->result_key);
    write_findings(csv, kinds);
}

/* ---- Lines of text ---- */

void kz_action_text_author(const struct kz_catalogue *catalogue, const struct kz_action *action,
                           char *out, size_t size)
{
    char author[PHRASE_SIZE];
    /* The journal's CSV cell keeps the released name, which is ambiguous in Russian and Kazakh. */
    if (action->author == KZ_AUTHOR_CLOCK)
        translate(catalogue, "author", "clock_in_line", author);
    else
        translate_author(catalogue, action->author, author);
    if (action->actor == 0)
        (void)snprintf(out, size, "%s", author);
    else
        (void)snprintf(out, size, "%s %" PRIu32, author, action->actor);
}

void kz_action_text_author_json(const struct kz_action *action, uint64_t new_code_index, FILE *out)
{
    unsigned role = action->author < KZ_ROLE_END ? action->author : KZ_ROLE_NONE;
    (void)fprintf(out, ",\"author\":{\"actor\":%" PRIu32 ",\"role\":\"%s\"", action->actor,
                  kz_enum_name(&kz_role_names, role));
    if (new_code_index != 0) (void)fprintf(out, ",\"new_code_index\":%" PRIu64, new_code_index);
    if (action->author == KZ_AUTHOR_RESTORING) (void)fputs(",\"restore\":true", out);
    (void)fputs(action->author == KZ_AUTHOR_UNSIGNED ? ",\"unsigned\":true}" : "}", out);
}

/* Begins the next of the comma-separated parts of LINE, and returns LINE. */
static struct kz_phrase *next_part(struct kz_phrase *line)
{
    kz_phrase_separate(line, ", ");
    return line;
}

static void add_pair(struct kz_phrase *line, const char *label, enum kz_value_format format,
                     int64_t before, int64_t after)
{
    kz_phrase_add_label(next_part(line), label);
    if (before != after) {
        kz_phrase_add_value(line, format, before);
        kz_phrase_add(line, " → ");
    }
    kz_phrase_add_value(line, format, after);
}

static void add_value(struct kz_phrase *line, const char *label, enum kz_value_format format,
                      int64_t value)
{
    if (value != 0) add_pair(line, label, format, value, value);
}

static void add_message(struct kz_phrase *line, const char *name)
{
    kz_phrase_add_message(next_part(line), "journal", name);
}

static void add_categories(struct kz_phrase *line, const struct kz_action *action)
{
    if (action->new_category >= KZ_CATEGORY_END) return;
    next_part(line);
    if (action->old_category < KZ_CATEGORY_END && action->old_category != action->new_category) {
        kz_phrase_add_value(line, KZ_VALUE_CATEGORY, action->old_category);
        kz_phrase_add(line, " → ");
    }
    kz_phrase_add_value(line, KZ_VALUE_CATEGORY, action->new_category);
}

static void add_dates(struct kz_phrase *line, const struct kz_action *action)
{
    int32_t minutes = 0;
    bool is_redated = action->type == KZ_REDATE && action->result == KZ_RESULT_OK;
    int64_t before = is_redated ? action->change.old_applied_at : action->applied_at;
    if (action->applied_at != 0)
        add_pair(line, "applied_at", KZ_VALUE_DATE,
                 kz_date_at(before, action->utc_offset_minutes, &minutes),
                 kz_date_at(action->applied_at, action->utc_offset_minutes, &minutes));
    add_value(line, "last_day", KZ_VALUE_DATE, action->last_day);
    add_value(line, "until", KZ_VALUE_DATE, action->until);
}

static void add_settings(struct kz_phrase *line, const struct kz_policy_values pair[static 2])
{
    const int16_t *before = pair[0].values;
    const int16_t *after = pair[1].values;
    const unsigned ratio = KZ_POLICY_VALUE_RATIO;
    if (kz_policy_values_change_ratio(pair)) {
        char text[PHRASE_SIZE];
        (void)snprintf(text, sizeof text, "%d:%d → %d:%d", before[ratio], before[ratio + 1],
                       after[ratio], after[ratio + 1]);
        kz_phrase_add_label(next_part(line), "ratio");
        kz_phrase_add(line, text);
    }
    for (unsigned i = 0; i < KZ_POLICY_VALUE_COUNT; i++) {
        const struct kz_field *field = kz_policy_values_field(i);
        if (before[i] != after[i] && i != ratio && i != ratio + 1)
            add_pair(line, field->name, kz_entry_fields_format(field), before[i], after[i]);
    }
}

/* Returns the key of the message that says what undoing a lapse gave to the family (R56). */
static const char *renewal_of(const struct kz_action *action)
{
    if (action->states[1] == KZ_REFERRED) return "referred_in_line";
    if (action->states[1] == KZ_CALLED) return "called_in_line";
    return action->is_owed ? "owed_in_line" : "waiting_in_line";
}

static void add_sections(struct kz_phrase *line, const struct kz_details_section pair[static 2])
{
    if (kz_section_is_same(pair[0], pair[1])) return;
    kz_phrase_add_label(next_part(line), "section");
    kz_phrase_add_section(line, pair[0]);
    kz_phrase_add(line, " → ");
    kz_phrase_add_section(line, pair[1]);
}

static void add_move(struct kz_phrase *line, const struct kz_action *action)
{
    if (action->change.move.leave == 0) return;
    kz_phrase_add_languages(next_part(line), action->change.move.sections);
    add_value(line, "leave_entry", KZ_VALUE_NUMBER, (int64_t)action->change.move.leave);
    if (action->change.move.knew_language) add_message(line, "knew_language_in_line");
}

static void add_wishes(struct kz_phrase *line, const union kz_value_change *change)
{
    kz_phrase_add_label(next_part(line), "wishes");
    kz_phrase_add_wishes(line, change->wishes[0]);
    if (memcmp(change->wishes[0], change->wishes[1], sizeof change->wishes[0]) == 0) {
        add_message(line, "resent_in_line");
        return;
    }
    kz_phrase_add(line, " → ");
    kz_phrase_add_wishes(line, change->wishes[1]);
}

static void add_queues(struct kz_phrase *line, const struct kz_action *action)
{
    const union kz_value_change *change = &action->change;
    kz_phrase_add_queue(next_part(line), change->old_queue.birth_year, change->old_queue.kind);
    if (change->old_queue.birth_year == action->birth_year &&
        change->old_queue.kind == action->kind)
        return;
    kz_phrase_add(line, " → ");
    kz_phrase_add_queue(line, action->birth_year, action->kind);
}

/* Appends the values that the accepted ACTION replaced, and their replacements. */
static void add_change(struct kz_phrase *line, const struct kz_action *action)
{
    const union kz_value_change *change = &action->change;
    switch (action->type) {
    case KZ_POLICY: add_settings(line, change->policy); break;
    case KZ_ACTOR:
        add_value(line, "number", KZ_VALUE_NUMBER, change->actor.number);
        add_pair(line, "role", KZ_VALUE_ROLE, change->actor.role, change->actor.role);
        break;
    case KZ_WISH: add_wishes(line, change); break;
    case KZ_CORRECT: add_queues(line, action); break;
    case KZ_KINDERGARTEN:
        if (change->kindergarten.is_new) add_message(line, "created_in_line");
        if (change->kindergarten.is_renamed) add_message(line, "renamed_in_line");
        add_pair(line, "open", KZ_VALUE_FLAG, change->kindergarten.is_open[0],
                 change->kindergarten.is_open[1]);
        break;
    case KZ_DETAILS: add_sections(line, change->section); break;
    case KZ_ATTEND: add_move(line, action); break;
    case KZ_RENEW: add_message(line, renewal_of(action)); break;
    case KZ_TWIN:
        if (action->twin == 0) add_message(line, "unlinked_in_line");
        break;
    default: break;
    }
}

/* Appends whether ACTION has a supporting document. If an `attend` or `identify` entry has none,
 * its result says so. The other entry types keep the wording of released versions. */
static void add_evidence(struct kz_phrase *line, const struct kz_action *action)
{
    bool is_shown = action->evidence == KZ_EVIDENCE_SHOWN;
    if (action->type == KZ_ATTEND || action->type == KZ_IDENTIFY) {
        if (is_shown) add_message(line, "document_in_line");
    } else if (action->evidence != KZ_EVIDENCE_NOT_NEEDED) {
        add_message(line, is_shown ? "shown_in_line" : "missing_in_line");
    }
}

static void add_application(struct kz_phrase *line, uint64_t number)
{
    kz_phrase_add(line, "№ ");
    kz_phrase_add_value(line, KZ_VALUE_NUMBER, (int64_t)number);
}

static void add_applications(struct kz_phrase *line, const struct kz_action *action)
{
    const uint64_t numbers[] = {action->application, action->twin, action->transfer.partner,
                                action->transfer.second_partner};
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
        if (numbers[i] != 0) add_application(next_part(line), numbers[i]);
}

/* Appends the child's other application, with its territory if that is another one. */
static void add_same_child(struct kz_phrase *line, const struct kz_action *action)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    if (action->same_child == 0) return;
    kz_phrase_add_label(next_part(line), "same_child");
    add_application(line, action->same_child);
    if (action->same_child_territory != action->territory &&
        kz_machine_territory(line->machine, action->same_child_territory, &territory, &policy))
        kz_phrase_add_name(next_part(line), territory.name);
    if (action->is_over) add_message(line, "over_in_line");
}

static void add_opening(struct kz_phrase *line, const struct kz_action *action)
{
    const struct kz_opening *opening = &action->change.opening;
    if ((action->type != KZ_CLAIM && action->type != KZ_GRANT) || opening->index == 0) return;

    char author[PHRASE_SIZE];
    const struct kz_action opener = {.author = opening->author, .actor = opening->actor};
    kz_action_text_author(line->catalogue, &opener, author, sizeof author);
    kz_phrase_add_label(next_part(line), "first_passed");
    add_application(line, opening->passed);
    if (opening->given_up_by != 0) {
        kz_phrase_add_label(next_part(line), "given_up_by");
        add_application(line, opening->given_up_by);
    }
    add_value(line, "opening_entry", KZ_VALUE_NUMBER, (int64_t)opening->index);
    kz_phrase_add(line, " (");
    kz_phrase_add(line, author);
    kz_phrase_add(line, ")");
    kz_phrase_add_label(next_part(line), "seconds_later");
    kz_phrase_add_value(line, KZ_VALUE_NUMBER, (action->time - opening->opened_at) / 1000);
}

static void add_action(struct kz_phrase *line, const struct kz_action *action)
{
    char name[PHRASE_SIZE];
    struct kz_kindergarten_fields kindergarten;
    translate_name(line->catalogue, action, name);
    kz_phrase_add(line, name);
    add_applications(line, action);
    if (action->kindergarten != 0 &&
        kz_machine_kindergarten(line->machine, action->kindergarten, &kindergarten))
        kz_phrase_add_name(next_part(line), kindergarten.name);
    add_value(line, "places", KZ_VALUE_NUMBER, action->places);
    add_categories(line, action);
    add_dates(line, action);
    if (action->result == KZ_RESULT_OK) add_change(line, action);
    if (action->has_cancelled)
        add_message(line, action->states[0] == KZ_CALLED ? "call_cancelled_in_line"
                                                         : "referral_cancelled_in_line");
    add_evidence(line, action);
    add_same_child(line, action);
    add_opening(line, action);
    if (action->is_declined_call) add_message(line, "call_given_up_in_line");
    if (action->result != KZ_RESULT_OK)
        kz_phrase_add_message(next_part(line), "result", action->result_key);
}

void kz_action_text_effect(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                           const struct kz_action *action, char *out, size_t size)
{
    struct kz_phrase line = {.catalogue = catalogue, .machine = machine};
    add_action(&line, action);
    kz_phrase_finish_as_text(&line, out, size);
}

void kz_action_text_line(const struct kz_catalogue *catalogue, const struct kz_machine *machine,
                         const struct kz_action *action, FILE *out)
{
    char text[KZ_ACTION_EFFECT_SIZE];
    kz_action_text_effect(catalogue, machine, action, text, sizeof text);
    kz_action_text_line_with(catalogue, action, text, out);
}

void kz_action_text_line_with(const struct kz_catalogue *catalogue, const struct kz_action *action,
                              const char *text, FILE *out)
{
    char author[PHRASE_SIZE];
    char date[KZ_DATE_TEXT_SIZE];
    char hour[KZ_HOUR_TEXT_SIZE];
    int32_t minutes = 0;
    kz_date_format(kz_date_at(action->time, action->utc_offset_minutes, &minutes), date);
    kz_hour_format(minutes, hour);
    kz_action_text_author(catalogue, action, author, sizeof author);
    (void)fprintf(out, "%10" PRIu64 "  %s %s  %s: %s\n", action->index, date, hour, author, text);
}
