/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit overview`, which prints the figures of a department's overview page. */
#include "client/replay/report/overview/overview.h"

#include "client/audit/audit.h"
#include "client/audit/change_index_builder.h"
#include "client/audit/replay.h"
#include "client/common/json/details_content.h"
#include "client/common/json/value_parse.h"
#include "client/replay/history/state_at_entry.h"
#include "client/replay/report/overview/overview_csv.h"

#include <string.h>

struct overview_request {
    const char *data;
    struct kz_when at;
    uint64_t territory;
    const char *language;
    const char *contacts_path;
    json_t *contacts;                      /* The contacts file, or NULL. */
    const struct kz_overview_table *table; /* NULL for JSON. */
};

/* Looks up details as the gateway does: a `details` entry takes precedence over the file. */
struct details_lookup {
    const struct overview_request *request;
    const struct kz_machine *machine;
    json_t *last;
};

static const json_t *find_details(void *context, uint32_t kindergarten)
{
    struct details_lookup *lookup = context;
    const struct overview_request *request = lookup->request;
    uint32_t territory = (uint32_t)request->territory;
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    struct kz_text text;
    bool is_from_file = kz_machine_details(lookup->machine, territory, kindergarten, &text) == 0;
    json_t *content = is_from_file
                          ? kz_details_find_in_file(request->contacts, territory, kindergarten)
                          : kz_details_parse(text, problem);

    json_decref(lookup->last);
    lookup->last =
        kz_details_localize(content, KZ_DETAILS_OF_KINDERGARTEN, request->language, is_from_file);
    json_decref(content);
    return lookup->last;
}

/* Begins the overview as of the entry AT. Returns an exit code, and prints any error. */
static int begin(const struct overview_request *request, struct kz_log *log, uint64_t at,
                 struct kz_overview **out_overview)
{
    struct kz_error error = {.text = ""};
    struct kz_history_state state;
    uint32_t territory = (uint32_t)request->territory;

    if (kz_history_state_open(request->data, log, at, &state, &error) != KZ_OK)
        return kz_report_error(&error);
    struct details_lookup lookup = {.request = request, .machine = state.machine};
    bool exists = kz_replay_check_territory(state.machine, territory);
    if (exists) *out_overview = kz_overview_create(state.machine, territory, find_details, &lookup);
    json_decref(lookup.last);
    kz_history_state_close(&state);
    return exists ? KZ_EXIT_OK : KZ_EXIT_NOT_FOUND;
}

static void print(const struct overview_request *request, const struct kz_catalogue *catalogue,
                  const struct kz_overview *overview)
{
    json_t *json = kz_overview_to_json(overview);
    struct kz_csv csv;

    if (request->table == NULL) {
        (void)json_dumpf(json, stdout, JSON_COMPACT);
        (void)putchar('\n');
    } else {
        kz_csv_begin(&csv, stdout, catalogue);
        kz_overview_csv_write(&csv, request->table, json);
    }
    json_decref(json);
}

static int run(const struct overview_request *request, const struct kz_catalogue *catalogue)
{
    struct kz_error error = {.text = ""};
    struct kz_ledger_access source;
    struct kz_change_index changes;
    struct kz_overview *overview = NULL;
    uint64_t at = 0;

    int exit_code = kz_audit_open(request->data, KZ_LOG_READ_ONLY, &source);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    exit_code = kz_when_find_last(&source, &request->at, (uint32_t)request->territory, &at);
    if (exit_code == KZ_EXIT_OK) exit_code = begin(request, source.log, at, &overview);
    if (exit_code == KZ_EXIT_OK &&
        kz_audit_open_change_index(request->data, source.log, at, &changes, &error) != KZ_OK)
        exit_code = kz_report_error(&error);
    if (exit_code == KZ_EXIT_OK) {
        while (!kz_overview_advance(overview, &changes, UINT32_MAX))
            continue;
        kz_change_index_close(&changes);
        print(request, catalogue, overview);
    }
    kz_overview_destroy(overview);
    kz_ledger_access_close(&source);
    return exit_code;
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
    request->table = kz_overview_csv_find(rows == NULL ? "queue" : rows);
    if (request->table == NULL) kz_report("--by must be " KZ_OVERVIEW_TABLES ", not \"%s\"", rows);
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
    const struct kz_option options[] = {
        {"--data", kz_option_text, .out = &request.data, .flags = KZ_OPTION_REQUIRED},
        {"--territory", kz_option_number, .out = &request.territory, .min = 1, .max = UINT32_MAX,
         .flags = KZ_OPTION_REQUIRED},
        {"--at", kz_option_when, .out = &request.at},
        {"--by", kz_option_text, .out = &rows},
        {"--contacts", kz_option_text, .out = &request.contacts_path},
        {"--lang", kz_option_text, .out = &request.language},
        {"-o", kz_option_text, .out = &format},
    };
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;
    if (!choose_table(&request, format, rows)) return KZ_EXIT_USAGE;

    struct kz_catalogue *catalogue = kz_audit_open_language(&request.language);
    if (catalogue == NULL) return KZ_EXIT_USAGE;
    exit_code = load_contacts(&request) ? run(&request, catalogue) : KZ_EXIT_USAGE;
    json_decref(request.contacts);
    kz_catalogue_close(catalogue);
    return exit_code;
}
