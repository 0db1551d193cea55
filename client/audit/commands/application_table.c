/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit table`, which lists all applications as CSV for a spreadsheet, with
 * translated values, dates and kindergarten names. */
#include "client/audit/audit.h"
#include "client/audit/replay.h"
#include "client/audit/time_to_index.h"
#include "client/replay/report/action_text.h"
#include "statemachine/record/date.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define AUTHOR_SIZE 200

/* The origin of each application: who entered it, and whether a clerk saw a document that justifies
 * its current priority category. */
struct origins {
    struct kz_actions actions;
    /* Descriptions of the entries that created the applications, sorted by application number. */
    struct kz_action *list;
    size_t count;
    size_t capacity;
};

/* Returns the description of the entry that created APPLICATION, or NULL if there is no such
 * application. */
static struct kz_action *find(const struct origins *origins, uint64_t application)
{
    size_t first = 0;
    size_t end = origins->count;
    while (first < end) {
        size_t middle = first + (end - first) / 2;
        if (origins->list[middle].application < application)
            first = middle + 1;
        else
            end = middle;
    }
    bool is_found = first < origins->count && origins->list[first].application == application;
    return is_found ? &origins->list[first] : NULL;
}

/* Ensures that the list has capacity for one more item. Returns false if there is not enough
 * memory. */
static bool grow(struct origins *origins)
{
    if (origins->count < origins->capacity) return true;
    size_t capacity = origins->capacity == 0 ? 1024 : 2 * origins->capacity;
    struct kz_action *list = realloc(origins->list, capacity * sizeof *list);
    if (list == NULL) return false;
    origins->list = list;
    origins->capacity = capacity;
    return true;
}

static enum kz_status record_origin(void *context, const struct kz_replay_step *step,
                                    struct kz_error *error)
{
    struct kz_action action;
    struct origins *origins = context;
    bool has_memory =
        grow(origins) && kz_actions_read(&origins->actions, step->machine, step->entry,
                                         step->result, step->writer, &action);
    if (!has_memory) return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for the table");
    if (step->result != KZ_RESULT_OK) return KZ_OK;
    if (action.type == KZ_APPLICATION) origins->list[origins->count++] = action;
    struct kz_action *origin = find(origins, action.application);
    if (action.type == KZ_RECLASSIFY && origin != NULL) origin->evidence = action.evidence;
    return KZ_OK;
}

static void write_columns(struct kz_csv *csv)
{
    static const char *const columns[] = {"application",  "territory", "birth_year", "kind",
                                          "category",     "applied",   "state",      "position",
                                          "kindergarten", "last_day"};
    static const char *const more[] = {"entered", "entered_by", "paper", "child"};
    for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++)
        kz_csv_message(csv, "table", columns[i]);
    for (size_t i = 0; i < sizeof more / sizeof more[0]; i++)
        kz_csv_message(csv, "journal", more[i]);
    kz_csv_end_row(csv);
}

/* Writes the CSV cells that say when and by whom the application was entered, and whether a clerk
 * saw a supporting document. The last cell is the child's pseudonym (a keyed hash of the identity
 * number). An education department uses it to join this table with its own records. */
static void write_origin(struct kz_csv *csv, const struct kz_action *origin,
                         const struct kz_application_view *view)
{
    char author[AUTHOR_SIZE];
    kz_action_text_author(csv->catalogue, origin, author, sizeof author);
    kz_csv_time(csv, origin->time, origin->utc_offset_minutes);
    kz_csv_text(csv, author, strlen(author));
    kz_action_text_evidence(csv, origin);
    kz_csv_hex(csv, view->child, KZ_ID_SIZE);
}

/* Writes the name of the kindergarten NUMBER, or an empty cell if NUMBER is 0. */
static void write_kindergarten(struct kz_csv *csv, const struct kz_machine *machine,
                               uint32_t number)
{
    struct kz_kindergarten_fields fields;
    if (number != 0 && kz_machine_kindergarten(machine, number, &fields))
        kz_csv_text(csv, fields.name.bytes, fields.name.size);
    else
        kz_csv_empty_cell(csv);
}

static void write_row(struct kz_csv *csv, const struct kz_machine *machine,
                      const struct origins *origins, const struct kz_application_view *view)
{
    int32_t minutes = 0;
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    if (!kz_machine_territory(machine, view->queue.territory, &territory, &policy)) return;

    kz_csv_number(csv, view->number);
    kz_csv_text(csv, territory.name.bytes, territory.name.size);
    kz_csv_number(csv, view->queue.birth_year);
    kz_csv_message(csv, "kind", kz_enum_name(&kz_kind_names, view->queue.kind));
    kz_csv_message(csv, "category", kz_enum_name(&kz_category_names, view->category));
    kz_csv_date(csv, kz_date_at(view->applied_at, territory.utc_offset_minutes, &minutes));
    kz_csv_message(csv, "listed", kz_enum_name(&kz_application_state_names, view->state));
    if (view->position != 0)
        kz_csv_number(csv, view->position);
    else
        kz_csv_empty_cell(csv);
    write_kindergarten(csv, machine, view->attends != 0 ? view->attends : view->kindergarten);
    if (view->last_day != 0)
        kz_csv_date(csv, view->last_day);
    else
        kz_csv_empty_cell(csv);
    write_origin(csv, find(origins, view->number), view);
    kz_csv_end_row(csv);
}

/* Writes the applications of TERRITORY, or of all territories if it is 0. */
static void write_table(struct kz_csv *csv, const struct kz_machine *machine,
                        const struct origins *origins, uint64_t territory)
{
    uint64_t number = 0;
    write_columns(csv);
    while ((number = kz_machine_next_application(machine, number)) != 0) {
        struct kz_application_view view;
        if (kz_machine_application(machine, number, &view) &&
            (territory == 0 || territory == view.queue.territory))
            write_row(csv, machine, origins, &view);
    }
}

int kz_audit_table(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *data = NULL;
    const char *language = "en";
    struct kz_when at = {0};
    uint64_t territory = 0;
    const struct kz_option options[] = {
        {"--data", kz_option_text, .out = &data, .flags = KZ_OPTION_REQUIRED},
        {"--at", kz_option_when, .out = &at},
        {"--territory", kz_option_number, .out = &territory, .min = 1, .max = UINT32_MAX},
        {"--lang", kz_option_text, .out = &language},
    };
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;

    struct kz_catalogue *catalogue = kz_audit_open_language(&language);
    if (catalogue == NULL) return KZ_EXIT_USAGE;
    struct kz_machine *machine = NULL;
    struct origins origins = {0};
    exit_code = kz_replay_to(data, &at, (uint32_t)territory, record_origin, &origins, &machine);
    if (exit_code == KZ_EXIT_OK) {
        struct kz_csv csv;
        (void)kz_replay_check_territory(machine, (uint32_t)territory);
        kz_csv_begin(&csv, stdout, catalogue);
        write_table(&csv, machine, &origins, territory);
        kz_machine_destroy(machine);
    }
    kz_actions_finish(&origins.actions);
    free(origins.list);
    kz_catalogue_close(catalogue);
    return exit_code;
}
