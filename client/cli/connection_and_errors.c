/* SPDX-License-Identifier: Apache-2.0 */
/* Connection setup and error reporting. This file also converts libkezek's status codes, and the
 * reasons for which the queue rules refuse a command, into exit codes and messages. */
#include "client/cli/cli.h"

#include "client/common/protocol/messages.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define RANGE_TEXT_SIZE (KZ_ALLOWED_SIZE + NAME_SIZE)

int kz_cli_fail(int code, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)fprintf(stderr, "%s: ", program_invocation_short_name);
    (void)vfprintf(stderr, format, arguments);
    (void)fputc('\n', stderr);
    va_end(arguments);
    return code;
}

int kz_cli_fail_usage(const struct subcommand *subcommand)
{
    return kz_cli_fail(EXIT_USAGE, "usage: %s %s %s", program_invocation_short_name,
                       subcommand->name, subcommand->usage);
}

int kz_cli_fail_field(const char *message)
{
    char name[NAME_SIZE];
    char option[NAME_SIZE];
    size_t size = strspn(message, "abcdefghijklmnopqrstuvwxyz_");

    if (message[size] != ':' || size >= sizeof name) {
        return kz_cli_fail(EXIT_USAGE, "%s", message);
    }
    (void)snprintf(name, sizeof name, "%.*s", (int)size, message);
    kz_cli_option_name(name, option);
    return kz_cli_fail(EXIT_USAGE, "--%s%s", option, message + size);
}

/* Returns the path of the key file if the user named one that does not exist yet, and otherwise
 * NULL. libkezek creates a missing key file when it connects, and the user should be told about
 * that. */
static const char *find_new_key(const struct cli *cli)
{
    const char *named = cli->key_file != NULL ? cli->key_file : getenv("KEZEK_KEY");
    bool is_new = named != NULL && named[0] != '\0' && access(named, F_OK) != 0 && errno == ENOENT;
    return is_new ? named : NULL;
}

struct kezek_connection *kz_cli_connect(const struct cli *cli, bool any_node,
                                        uint32_t default_timeout_ms)
{
    struct kezek_options options = {
        sizeof options,
        .endpoints = cli->endpoints,
        .cluster_file = cli->cluster_file,
        .key_file = cli->key_file,
        .timeout_ms = cli->timeout_ms != 0 ? cli->timeout_ms : default_timeout_ms,
        .any_node = any_node,
        .on_state = cli->on_state,
        .data = cli->on_state_data,
    };
    struct kezek_error error;

    if (cli->connect != NULL) return cli->connect(cli->connect_data);
    if (cli->cluster_file == NULL && (cli->endpoints == NULL || cli->endpoints[0] == '\0')) {
        (void)kz_cli_fail(
            EXIT_USAGE,
            "no endpoint: specify --cluster-file FILE or --endpoints HOST:PORT,…, or set "
            "KEZEK_CLUSTER_FILE or KEZEK_ENDPOINTS, or install a cluster file "
            "as " DEFAULT_CLUSTER_FILE);
        return NULL;
    }
    const char *new_key = find_new_key(cli);
    struct kezek_connection *connection = kezek_connect(&options, &error);
    if (connection == NULL) {
        (void)kz_cli_fail(EXIT_USAGE, "%s", error.text);
    } else if (new_key != NULL) {
        (void)kz_cli_fail(EXIT_OK, "the key file %s did not exist, so a new key was created",
                          new_key);
    }
    return connection;
}

int kz_cli_exit_code(enum kezek_code code, const char *result)
{
    switch (code) {
    case KEZEK_OK: return EXIT_OK;
    case KEZEK_NOT_FOUND: return EXIT_NOT_FOUND;
    case KEZEK_USAGE: return EXIT_USAGE;
    case KEZEK_BUSY:
    case KEZEK_UNAVAILABLE:
    case KEZEK_UNKNOWN:
    case KEZEK_PROTOCOL: return EXIT_UNAVAILABLE;
    case KEZEK_UNTRUSTED:
    case KEZEK_OTHER_LEDGER: return EXIT_NOT_VERIFIED;
    case KEZEK_REFUSED: break;
    default: return EXIT_REFUSED;
    }
    if (result == NULL) return EXIT_NOT_ALLOWED; /* The client is not authorized for this query. */
    if (strncmp(result, "unknown_", 8) == 0) return EXIT_NOT_FOUND;
    if (strcmp(result, "conflict") == 0 || strcmp(result, "duplicate") == 0) return EXIT_CONFLICT;
    if (strcmp(result, "not_allowed") == 0) return EXIT_NOT_ALLOWED;
    return EXIT_REFUSED;
}

int kz_cli_fail_answer(const struct kezek_answer *answer)
{
    return kz_cli_fail(kz_cli_exit_code(answer->code, NULL), "%s", answer->text);
}

enum kezek_freshness kz_cli_freshness(const struct cli *cli)
{
    return cli->local ? KEZEK_LOCAL : KEZEK_LINEARIZABLE;
}

/* Returns a message that lists the possible reasons why an entry of this TYPE was refused as
 * `invalid`. It covers only the reasons other than a field that is out of range. */
static const char *explain_invalid(const char *type)
{
    static const struct {
        const char *type, *text;
    } texts[] = {
        {"policy", "the evening must be later in the day than the morning, a closed register "
                   "cannot be reopened, and transfers require by_wishes"},
        {"actor", "the first actor must be an administrator of all territories (0), and a "
                  "kindergarten must be given for the role kindergarten and for no other role"},
        {"application", "the application date (applied_at) is in the future"},
        {"wish", "list each kindergarten only once, leave no gap in the list, and omit the "
                 "kindergarten that the child attends"},
        {"twin",
         "twins must be two different children with the same territory, birth year and kind"},
        {"extend", "the last day can be at most 30 days from today"},
        {"redate", "the date must be in the past but not before the child's birth year, and the "
                   "evidence must not be all zeros"},
        {"attend", "the evidence must not be all zeros"},
        {"identify", "the evidence must not be all zeros"},
        {"postpone", "the end date must be after today, and at most 1,100 days from today"},
    };
    for (unsigned i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if (strcmp(texts[i].type, type) == 0) return texts[i].text;
    }
    return kz_result_text(KZ_RESULT_INVALID);
}

/* Returns a message that says which other application makes an entry of this TYPE a `duplicate`. */
static const char *explain_duplicate(const char *type)
{
    if (strcmp(type, "attend") == 0)
        return "the child already attends a kindergarten under another application of this kind in "
               "the territory; run `kezek leave` for that one first";
    if (strcmp(type, "identify") == 0)
        return "the child with that pseudonym has another application of this kind in the "
               "territory, which is live or attends a kindergarten";
    return kz_result_text(KZ_RESULT_DUPLICATE);
}

const char *kz_cli_explain(const char *result, const char *type)
{
    uint8_t number = KZ_RESULT_END;

    if (strcmp(result, "invalid") == 0) return explain_invalid(type);
    if (strcmp(result, "duplicate") == 0) return explain_duplicate(type);
    if (strcmp(result, "no_place") == 0 && strcmp(type, "claim") == 0) {
        return "the kindergarten has no open place for this child";
    }
    (void)kz_enum_name_find(&kz_result_names, result, strlen(result), &number);
    return kz_result_text(number);
}

/* Describes the first field of the submitted command that is out of range. Returns false if all
 * fields are in range. */
static bool explain_range(const struct kezek_outcome *outcome, char out[static RANGE_TEXT_SIZE])
{
    struct kz_entry entry;
    char allowed[KZ_ALLOWED_SIZE];

    if (kz_record_decode(outcome->record, outcome->record_size, &entry) != KZ_OK) return false;
    const struct kz_schema *schema = kz_schema_of(entry.type);
    for (unsigned i = 0; i < schema->count; i++) {
        const struct kz_field *field = &schema->fields[i];
        if (kz_field_in_range(field, &entry)) continue;
        kz_field_describe(field, allowed);
        (void)snprintf(out, RANGE_TEXT_SIZE, "%s: %s", field->name, allowed);
        return true;
    }
    return false;
}

const char *kz_cli_explain_outcome(const struct kezek_outcome *outcome, const char *type)
{
    static char text[RANGE_TEXT_SIZE];

    if (outcome->text[0] != '\0') return outcome->text;
    if (strcmp(outcome->result, "invalid") == 0 && explain_range(outcome, text)) return text;
    return kz_cli_explain(outcome->result, type);
}
