/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit overview`, which prints the figures of a department's overview page. */
#include "client/audit/audit.h"
#include "client/audit/change_index_builder.h"
#include "client/audit/replay.h"
#include "client/common/json/details_content.h"
#include "client/common/json/value_parse.h"
#include "client/replay/history/state_at_entry.h"
#include "client/replay/report/overview/area_overview.h"
#include "client/replay/report/overview/overview_csv.h"

#include <inttypes.h>
#include <string.h>

struct overview_request {
    const char *data;
    struct kz_when at;
    uint64_t territory; /* It may be 0 for the country. */
    enum kz_area_level level;
    const char *language;
    const char *contacts_path;
    json_t *contacts;                      /* The contacts file, or NULL. */
    const struct kz_overview_table *table; /* NULL for JSON. */
};

/* The overview that is being computed. One of the two is NULL. */
struct overview_result {
    struct kz_overview *of_territory;
    struct kz_area_overview *of_area;
};

struct details_lookup {
    const json_t *contacts;
    json_t *last;
};

/* Looks up details as the gateway does: a `details` entry takes precedence over the file. */
static json_t *find_details(const struct kz_overview_source *source, uint32_t territory,
                            uint32_t kindergarten, const char *language)
{
    struct details_lookup *lookup = source->context;
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    struct kz_text text;
    bool is_from_file = kz_machine_details(source->machine, territory, kindergarten, &text) == 0;
    json_t *content = is_from_file
                          ? kz_details_find_in_file(lookup->contacts, territory, kindergarten)
                          : kz_details_parse(text, problem);

    json_decref(lookup->last);
    lookup->last =
        kz_details_localize(content, kz_details_subject_of(kindergarten), language, is_from_file);
    json_decref(content);
    return lookup->last;
}

/* Returns the request's territory, or else the ledger's first. If there is no such territory, it
 * prints an error and returns 0. */
static uint32_t find_territory(const struct overview_request *request,
                               const struct kz_machine *machine)
{
    uint32_t territory = (uint32_t)request->territory;
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;

    if (territory != 0) return kz_replay_check_territory(machine, territory) ? territory : 0;
    if (kz_machine_territory_at(machine, 1, &fields, &policy)) return fields.territory;
    kz_report("the ledger has no territory at entry %" PRIu64, kz_machine_applied(machine));
    return 0;
}

/* Begins the overview as of the entry AT. Returns an exit code, and prints any error. */
static int begin(const struct overview_request *request, const struct kz_ledger_access *copy,
                 uint64_t at, const struct kz_change_index *changes,
                 struct overview_result *out_result)
{
    struct kz_error error = {.text = ""};
    struct kz_history_state state;

    if (kz_history_state_open(kz_audit_caches(copy), copy->log, at, &state, &error) != KZ_OK)
        return kz_report_error(&error);
    struct details_lookup lookup = {.contacts = request->contacts};
    const struct kz_overview_source source = {state.machine, changes, request->language,
                                              find_details, &lookup};
    uint32_t territory = find_territory(request, state.machine);
    if (territory != 0 && request->level == KZ_AREA_TERRITORY)
        out_result->of_territory = kz_overview_create(&source, territory);
    else if (territory != 0)
        out_result->of_area =
            kz_area_overview_create(&source, kz_area_create(&source, request->level, territory));
    json_decref(lookup.last);
    kz_history_state_close(&state);
    return territory != 0 ? KZ_EXIT_OK : KZ_EXIT_NOT_FOUND;
}

/* Completes the overview, and returns it as a new object. An area has all its parts. */
static json_t *complete(const struct overview_result *result, const struct kz_change_index *changes)
{
    if (result->of_area == NULL) {
        while (!kz_overview_advance(result->of_territory, changes, UINT32_MAX))
            continue;
        return kz_overview_to_json(result->of_territory);
    }
    while (!kz_area_overview_advance(result->of_area, changes, UINT32_MAX))
        continue;
    return kz_area_overview_to_json(result->of_area, 1, UINT32_MAX);
}

static void print(const struct overview_request *request, const struct kz_catalogue *catalogue,
                  const json_t *json)
{
    struct kz_csv csv;

    if (request->table == NULL) {
        (void)json_dumpf(json, stdout, JSON_COMPACT);
        (void)putchar('\n');
    } else {
        kz_csv_begin(&csv, stdout, catalogue);
        kz_overview_csv_write(&csv, request->table, json);
    }
}

static int run(const struct overview_request *request, const struct kz_catalogue *catalogue)
{
    struct kz_error error = {.text = ""};
    struct kz_ledger_access source;
    struct kz_change_index changes;
    struct overview_result result = {NULL, NULL};
    uint64_t at = 0;

    int exit_code = kz_audit_open(request->data, KZ_LOG_READ_ONLY, &source);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    exit_code = kz_when_find_last(&source, &request->at, (uint32_t)request->territory, &at);
    if (exit_code == KZ_EXIT_OK && kz_audit_open_change_index(kz_audit_caches(&source), source.log,
                                                              at, &changes, &error) != KZ_OK)
        exit_code = kz_report_error(&error);
    if (exit_code == KZ_EXIT_OK) {
        exit_code = begin(request, &source, at, &changes, &result);
        json_t *json = exit_code == KZ_EXIT_OK ? complete(&result, &changes) : NULL;
        kz_change_index_close(&changes);
        if (json != NULL) print(request, catalogue, json);
        json_decref(json);
    }
    kz_overview_destroy(result.of_territory);
    kz_area_overview_destroy(result.of_area);
    kz_ledger_access_close(&source);
    return exit_code;
}

/* Sets the request's level from the option --area NAME, which may be NULL. */
static bool choose_level(struct overview_request *request, const char *name)
{
    for (unsigned level = KZ_AREA_DISTRICT; name != NULL && level < KZ_AREA_LEVEL_END; level++)
        if (strcmp(name, kz_area_level_names[level]) == 0) request->level = level;
    if (name != NULL && request->level == KZ_AREA_TERRITORY) {
        kz_report("--area must be district, region or country, not \"%s\"", name);
        return false;
    }
    if (request->territory != 0 || request->level == KZ_AREA_COUNTRY) return true;
    kz_report("--territory is required, except with --area country");
    return false;
}

/* Sets the request's table from the options -o FORMAT and --by ROWS. ROWS may be NULL. */
static bool choose_table(struct overview_request *request, const char *format, const char *rows)
{
    if (strcmp(format, "json") == 0) {
        if (rows != NULL) kz_report("--by cannot be used with -o json, which has all figures");
        return rows == NULL;
    }
    if (strcmp(format, "csv") != 0) {
        kz_report("-o must be csv or json, not \"%s\"", format);
        return false;
    }
    bool is_area = request->level != KZ_AREA_TERRITORY;
    request->table = kz_overview_csv_find(rows == NULL ? "queue" : rows, is_area);
    if (request->table == NULL)
        kz_report("--by must be %s, not \"%s\"",
                  is_area ? KZ_OVERVIEW_AREA_TABLES " for an area" : KZ_OVERVIEW_TABLES, rows);
    return request->table != NULL;
}

static bool load_contacts(struct overview_request *request)
{
    json_error_t reason;

    if (request->contacts_path == NULL) return true;
    request->contacts = kz_value_load_file(request->contacts_path, &reason);
    if (json_is_object(request->contacts)) return true;
    kz_report("cannot read the contacts file %s: %s", request->contacts_path,
              request->contacts == NULL ? reason.text : "it does not contain a JSON object");
    return false;
}

int kz_audit_overview(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    struct overview_request request = {.language = "en"};
    const char *format = "csv";
    const char *rows = NULL;
    const char *area = NULL;
    const struct kz_option options[] = {
        kz_audit_option_data(&request.data),
        {"--territory", kz_option_number, .out = &request.territory, .min = 1, .max = UINT32_MAX,
         .value_name = "N",
         .help = "Number of the territory. It is required, except with --area country"},
        {"--area", kz_option_text, .out = &area, .value_name = "district|region|country",
         .help = "Cover the territory's whole district or region, or the country (default: only "
                 "the territory)"},
        kz_audit_option_at(&request.at),
        {"--by", kz_option_text, .out = &rows, .value_name = "ROWS",
         .help = "What each row of the CSV describes: " KZ_OVERVIEW_TABLES
                 ". For an area, it is " KZ_OVERVIEW_AREA_TABLES " (default: queue)"},
        {"--contacts", kz_option_text, .out = &request.contacts_path, .value_name = "FILE",
         .help =
             "The gateway's contacts file. It is needed if it has districts, regions or groups"},
        kz_audit_option_lang(&request.language),
        {"-o", kz_option_text, .out = &format, .value_name = "csv|json",
         .help = "Format of the output. `json` has all figures, and cannot be used with --by "
                 "(default: csv)"},
    };
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;
    if (!choose_level(&request, area) || !choose_table(&request, format, rows))
        return KZ_EXIT_USAGE;

    struct kz_catalogue *catalogue = kz_audit_open_language(&request.language);
    if (catalogue == NULL) return KZ_EXIT_USAGE;
    exit_code = load_contacts(&request) ? run(&request, catalogue) : KZ_EXIT_USAGE;
    json_decref(request.contacts);
    kz_catalogue_close(catalogue);
    return exit_code;
}
