/* SPDX-License-Identifier: Apache-2.0 */
/* The list of findings as CSV. Each entry and each child has its own row, so that a spreadsheet can
 * filter by application or author. */
#include "client/replay/report/action_text.h"
#include "client/replay/report/listing/listing.h"
#include "client/replay/report/operation_text.h"

/* The cells that all rows of a finding share. */
struct finding_rows {
    const struct kz_listing *listing;
    struct kz_csv csv;
    uint32_t rank;
    char name[KZ_FINDING_NAME_SIZE];
    const char *kind;
    const struct kz_favour *favour; /* NULL for an entry to review. */
    const struct kz_action *first;
};

static void begin_row(struct finding_rows *rows, const char *part)
{
    char text[KZ_LISTING_TEXT_SIZE] = "";
    struct kz_csv *csv = &rows->csv;
    struct kz_territory_fields territory = {.name.bytes = ""};
    struct kz_policy_fields policy;
    uint32_t number = rows->favour != NULL ? rows->favour->territory : rows->first->territory;
    kz_csv_number(csv, rows->rank);
    kz_csv_message(csv, "notice", rows->kind);
    if (rows->favour != NULL) {
        kz_csv_number(csv, rows->favour->score);
        kz_listing_format_signs(rows->listing, rows->favour, text);
    } else {
        kz_csv_empty_cell(csv);
    }
    kz_csv_text(csv, text, strlen(text));
    (void)kz_machine_territory(rows->listing->machine, number, &territory, &policy);
    kz_csv_optional(csv, number);
    kz_action_text_name(csv, territory.name);
    kz_listing_format_author(rows->listing, rows->first, text);
    kz_csv_text(csv, text, strlen(text));
    kz_csv_message(csv, "favour", part);
}

/* ACTION is NULL if the row is not about an entry with a known author. */
static void end_row(struct finding_rows *rows, const struct kz_action *action,
                    uint32_t kindergarten)
{
    char author[KZ_LISTING_TEXT_SIZE] = "";
    if (action != NULL) kz_listing_format_author(rows->listing, action, author);
    kz_csv_empty_cell(&rows->csv); /* The column "warning" only keeps its position. */
    kz_csv_text(&rows->csv, rows->name, strlen(rows->name));
    kz_csv_text(&rows->csv, author, strlen(author));
    kz_csv_optional(&rows->csv, kindergarten);
    kz_csv_end_row(&rows->csv);
}

static void write_kindergarten(struct finding_rows *rows, uint32_t number)
{
    struct kz_kindergarten_fields kindergarten = {.name.bytes = ""};
    (void)kz_machine_kindergarten(rows->listing->machine, number, &kindergarten);
    kz_action_text_name(&rows->csv, kindergarten.name);
}

static void write_action(struct finding_rows *rows, const char *part,
                         const struct kz_action *action, const char *text)
{
    struct kz_csv *csv = &rows->csv;
    begin_row(rows, part);
    kz_csv_number(csv, action->index);
    kz_csv_time(csv, action->time, action->utc_offset_minutes);
    kz_csv_optional(csv, action->application);
    write_kindergarten(rows, action->kindergarten);
    kz_csv_empty_cell(csv);
    kz_csv_text(csv, text, strlen(text));
    end_row(rows, action, action->kindergarten);
}

/* Returns true if ACTION came through a portal after a `secret` that the favour also names. */
static bool uses_new_code(const struct finding_rows *rows, const struct kz_action *action)
{
    for (uint32_t i = 0;
         action->author == KZ_PORTAL && rows->favour->entries.items[i] < action->index; i++) {
        const struct kz_action *earlier =
            kz_listing_action(rows->listing, rows->favour->entries.items[i]);
        if (earlier->type == KZ_SECRET && earlier->application == action->application) return true;
    }
    return false;
}

static void write_entry(struct finding_rows *rows, const char *part, const struct kz_action *action)
{
    char text[KZ_ACTION_EFFECT_SIZE];
    kz_action_text_effect(rows->csv.catalogue, rows->listing->machine, action, text, sizeof text);
    write_action(rows, part, action, text);
}

static void write_sitting(struct finding_rows *rows, const struct kz_sitting *sitting)
{
    char text[KZ_ACTION_EFFECT_SIZE];
    kz_listing_format_sitting(rows->listing, sitting, text);
    write_action(rows, "summary", rows->first, text);
    for (uint32_t i = 0; i < sitting->moves.count; i++)
        write_entry(rows, "entry", &sitting->moves.items[i]);
}

static void write_operation(struct finding_rows *rows, const struct kz_bulk_operation *operation)
{
    char text[KZ_ACTION_EFFECT_SIZE];
    kz_bulk_operation_format(operation, rows->csv.catalogue, rows->listing->machine, text);
    write_action(rows, "summary", rows->first, text);
}

static void write_child(struct finding_rows *rows, const struct kz_favour_child *child,
                        bool is_passed)
{
    char text[KZ_LISTING_TEXT_SIZE] = "";
    struct kz_csv *csv = &rows->csv;
    begin_row(rows, is_passed ? "passed" : "gained");
    kz_csv_number(csv, child->index);
    kz_csv_time(csv, child->time, rows->first->utc_offset_minutes);
    kz_csv_number(csv, child->application);
    write_kindergarten(rows, child->kindergarten);
    if (is_passed) {
        kz_csv_number(csv, child->days);
        kz_listing_format_outcome(rows->listing, child, text);
    } else {
        kz_csv_empty_cell(csv);
    }
    kz_csv_text(csv, text, strlen(text));
    end_row(rows, NULL, child->kindergarten);
}

static void write_reversal(struct finding_rows *rows)
{
    begin_row(rows, "undone_by");
    kz_csv_number(&rows->csv, rows->favour->reversal_index);
    kz_csv_time(&rows->csv, rows->favour->reversal_time, rows->first->utc_offset_minutes);
    for (int i = 0; i < 4; i++) /* From "application" to "description". */
        kz_csv_empty_cell(&rows->csv);
    end_row(rows, NULL, 0);
}

static void write_favour(struct finding_rows *rows, const struct kz_favour *favour)
{
    rows->rank++;
    rows->favour = favour;
    kz_listing_format_name(rows->listing, favour, rows->name);
    rows->first = kz_listing_action(rows->listing, favour->author_entry);
    for (uint32_t i = 0; i < favour->entries.count; i++) {
        const struct kz_action *action = kz_listing_action(rows->listing, favour->entries.items[i]);
        write_entry(rows, uses_new_code(rows, action) ? "entry_with_code" : "entry", action);
    }
    for (uint32_t i = 0; i < favour->gained.count; i++)
        write_child(rows, &favour->gained.items[i], false);
    for (uint32_t i = 0; i < favour->passed.count; i++)
        write_child(rows, &favour->passed.items[i], true);
    if (favour->reversal_index != 0) write_reversal(rows);
    for (uint32_t i = 0; i < favour->admissions.count; i++)
        write_entry(rows, "admission",
                    kz_listing_action(rows->listing, favour->admissions.items[i]));
}

void kz_listing_write_csv(const struct kz_listing *listing, FILE *out)
{
    static const char *const columns[] = {
        "rank",   "kind",        "score",   "signs", "territory_number", "territory",
        "author", "part",        "index",   "time",  "application",      "kindergarten",
        "days",   "description", "warning", "name",  "entry_author"};
    struct finding_rows rows = {.listing = listing, .kind = "favour"};
    kz_csv_begin(&rows.csv, out, listing->catalogue);
    for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++)
        kz_csv_message(&rows.csv, "finding_column", columns[i]);
    kz_csv_message(&rows.csv, "table", "kindergarten_number");
    kz_csv_end_row(&rows.csv);

    for (uint32_t i = 0; i < listing->list->favours.count; i++)
        write_favour(&rows, &listing->list->favours.items[i]);
    rows.favour = NULL;
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        rows.kind = kz_finding_name(kind);
        for (uint32_t i = 0; i < listing->findings.found[kind].count; i++) {
            rows.rank++;
            rows.first = &listing->findings.found[kind].items[i];
            kz_finding_format_name(kind, rows.first, rows.name);
            if (kz_finding_is_operation(kind))
                write_operation(&rows,
                                kz_operation_findings_get(&listing->findings, kind, rows.first));
            else if (kind == KZ_FINDING_REASSIGNED)
                write_sitting(&rows, &listing->findings.sittings.items[i]);
            else
                write_entry(&rows, "entry", rows.first);
        }
    }
}
