/* SPDX-License-Identifier: Apache-2.0 */
/* The shared implementation of all subcommands that append one entry. It builds the command from
 * the options, submits it, and prints the outcome. */
#include "client/cli/cli.h"

#include "client/cli/actors/set.h"
#include "client/cli/arguments/when_option.h"
#include "client/cli/commands/closure_report.h"
#include "client/cli/commands/revocation.h"
#include "client/cli/commands/section_report.h"
#include "client/common/json/application_date_checks.h"
#include "client/common/protocol/messages.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/date.h"
#include "statemachine/record/record.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define TIMEOUT_MS 10000
#define MINUTE_MS  INT64_C(60000)
#define DAY_MS     (1440 * MINUTE_MS)
#define NAMES_SIZE 512 /* The buffer size for the option names of all fields of an entry. */

/* A command that is being built from the command line. */
struct command_builder {
    const struct cli *cli;
    const struct subcommand *self;
    struct kezek_connection *connection;
    struct kezek_command command;
    bool has_territory; /* True if `territory` holds the territory's current state. */
    struct kezek_territory territory;
    /* The kindergarten's current state. The ID in it is 0 until the state has been fetched. */
    struct kezek_kindergarten kindergarten;
    struct actors actors;            /* For `actor set`, the actors before the command. */
    struct kz_closure closure;       /* For `kindergarten set`, the state before the command. */
    struct kz_free_places remaining; /* For `revoke`, the kindergarten's other free places. */
    /* For `details set` and `details remove`, the stored section before the command. */
    struct kz_details_section section;
    /* The required options that are missing, in the form ", --birth-year, --kind". */
    char missing[NAMES_SIZE];
    /* The generated secret code for the family's receipt, or empty if none was generated. */
    char code[KEZEK_CODE_SIZE];
};

static int set(struct command_builder *builder, const char *name, const char *value)
{
    struct kezek_error error;
    if (kezek_command_set(&builder->command, name, value, &error) == KEZEK_OK) return EXIT_OK;
    return kz_cli_fail_field(error.text);
}

static int add_missing(struct command_builder *builder, const char *name)
{
    size_t size = strlen(builder->missing);
    char option[NAME_SIZE];

    kz_cli_option_name(name, option);
    (void)snprintf(builder->missing + size, NAMES_SIZE - size, ", --%s", option);
    return EXIT_OK;
}

/* Determines the territory's ID, either from --territory or by querying the given application.
 * Reports any error, and returns an exit code. */
static int find_territory_number(struct command_builder *builder, uint64_t *out_number)
{
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_APPLICATION,
                                      .freshness = kz_cli_freshness(builder->cli)};

    if (kz_cli_value(builder->cli, "application") == NULL) {
        bool is_valid = kz_cli_number_value(builder->cli, "territory", 1, UINT32_MAX, out_number);
        return is_valid ? EXIT_OK : EXIT_USAGE;
    }
    if (!kz_cli_number_value(builder->cli, "application", 1, UINT64_MAX, &question.number)) {
        return EXIT_USAGE;
    }
    const struct kezek_answer *answer = kezek_ask(builder->connection, &question);
    if (answer->code == KEZEK_NOT_FOUND) {
        return kz_cli_fail(EXIT_NOT_FOUND, "unknown_application: %s", answer->text);
    }
    if (answer->code != KEZEK_OK) return kz_cli_fail_answer(answer);
    *out_number = answer->application->territory;
    return EXIT_OK;
}

/* Fetches the territory's current state, unless it has been fetched already. Reports any error, and
 * returns an exit code. For `territory set`, EXIT_NOT_FOUND is not reported, because it means that
 * the command creates the territory. */
static int find_territory(struct command_builder *builder)
{
    uint64_t number = 0;
    struct kezek_error error;

    if (builder->has_territory) return EXIT_OK;
    int found = find_territory_number(builder, &number);
    if (found != EXIT_OK) return found;
    enum kezek_code code = kz_cli_fetch_territory(builder->connection, builder->cli,
                                                  (uint32_t)number, &builder->territory, &error);
    builder->has_territory = code == KEZEK_OK;
    if (code == KEZEK_OK) return EXIT_OK;
    if (code != KEZEK_NOT_FOUND) {
        return kz_cli_fail(kz_cli_exit_code(code, NULL), "%s", error.text);
    }
    if (strcmp(builder->self->entry_type, "territory") == 0) return EXIT_NOT_FOUND;
    return kz_cli_fail(EXIT_NOT_FOUND, "unknown_territory: %s",
                       kz_result_text(KZ_RESULT_UNKNOWN_TERRITORY));
}

/* Fetches the kindergarten's current state, unless it has been fetched already. Returns an exit
 * code. If the kindergarten does not exist, returns EXIT_NOT_FOUND without printing an error,
 * because the command may be about to create it. */
static int find_kindergarten(struct command_builder *builder)
{
    uint64_t number = 0;
    struct kezek_error error;

    if (builder->kindergarten.kindergarten != 0) return EXIT_OK;
    if (!kz_cli_number_value(builder->cli, "kindergarten", 1, UINT32_MAX, &number)) {
        return EXIT_USAGE;
    }
    enum kezek_code code = kz_cli_fetch_kindergarten_in(builder->connection, 0, (uint32_t)number,
                                                        &builder->kindergarten, &error);
    if (code == KEZEK_OK || code == KEZEK_NOT_FOUND) return kz_cli_exit_code(code, NULL);
    return kz_cli_fail(kz_cli_exit_code(code, NULL), "%s", error.text);
}

/* Fills an omitted field with the current value of the territory or kindergarten. A new territory
 * or kindergarten has no current values, so its required fields are recorded as missing. */
static int set_current_value(struct command_builder *builder, const struct kz_field *schema_field)
{
    const char *field = schema_field->name;
    char value[KZ_TEXT_SIZE_MAX];
    const char *changed = builder->self->positional; /* Either "territory" or "kindergarten". */
    bool is_kindergarten = strcmp(changed, "kindergarten") == 0;

    if (strcmp(field, changed) == 0) return add_missing(builder, field);
    if (kz_cli_value(builder->cli, changed) == NULL) return EXIT_OK;
    int code = is_kindergarten ? find_kindergarten(builder) : find_territory(builder);
    if (code == EXIT_NOT_FOUND && strcmp(builder->self->entry_type, changed) == 0) {
        return schema_field->optional ? EXIT_OK : add_missing(builder, field);
    }
    if (code != EXIT_OK) return code;
    if (builder->cli->parameter_count == 1) { /* Only the ID was given, and no new value. */
        return kz_cli_fail(EXIT_USAGE, "no change was specified; see: kezek help %s",
                           builder->self->name);
    }
    bool has_value =
        is_kindergarten
            ? kz_cli_field_value(KZ_ITEM_KINDERGARTEN, &builder->kindergarten, field, value)
            : kz_cli_field_value(KZ_ITEM_TERRITORY, &builder->territory, field, value);
    return has_value ? set(builder, field, value) : EXIT_OK;
}

/* Fills an omitted field with its default, or records it as missing. */
static int set_default(struct command_builder *builder, const struct kz_field *field)
{
    const char *type = builder->self->entry_type;

    /* An added field gets no default, because older rules do not have it. A territory keeps the
     * current value of any such setting that an entry omits. */
    if (field->since > 0) return EXIT_OK;
    if (strcmp(type, "policy") == 0 || strcmp(type, "territory") == 0 ||
        strcmp(type, "kindergarten") == 0) {
        return set_current_value(builder, field);
    }
    /* Optional fields may be omitted, with one exception: `actor set` requires the territory. The
     * default territory 0 would give the actor access to all territories, and that must not happen
     * by accident. The role `none` gives no access, so it needs no territory. */
    bool is_revocation =
        builder->command.role != NULL && strcmp(builder->command.role, "none") == 0;
    if (field->optional && (is_revocation || strcmp(field->name, "territory") != 0)) return EXIT_OK;
    return add_missing(builder, field->name);
}

/* Sets a date field. libkezek accepts only YYYY-MM-DD, so a date such as 14.05.2024 is converted
 * first. */
static int set_date(struct command_builder *builder, const char *name, const char *value)
{
    struct kz_when when;
    char text[KZ_DATE_TEXT_SIZE];

    if (!kz_when_parse(value, &when) || !kz_when_is_day(&when)) {
        return set(builder, name, value); /* libkezek rejects the invalid value. */
    }
    kz_date_format((int32_t)(when.begin / DAY_MS), text);
    return set(builder, name, text);
}

/* Returns the local time to record as an application's date. WHEN is the date or time that the user
 * entered.
 *
 * Earlier applications rank higher in a queue, so it matters which time a plain date stands for:
 * - For `redate`, which corrects an application's date, it is the end of the day. The child then
 *   does not overtake anybody who applied on the same day.
 * - For `apply`, it is the start of the day. This suits the import of an old waiting list that has
 *   only dates. All children of one day get the same time, and so keep the order in which they are
 *   imported.
 */
static int64_t local_time(const struct command_builder *builder, const struct kz_when *when)
{
    bool is_redate = strcmp(builder->self->entry_type, "redate") == 0;
    return is_redate && kz_when_is_day(when) ? when->end - 1 : when->begin;
}

/* Sets a time field from a date, a time, or a number of milliseconds since 1970. A date or time
 * without a UTC offset is in the territory's local time. Times before 2000 are rejected: a number
 * that was meant as seconds or as a year would be read as a time in 1970, and would put the child
 * at the front of the queue. */
static int set_time(struct command_builder *builder, const char *name, const char *value)
{
    const struct cli *cli = builder->cli;
    struct kz_when when;
    struct kz_error error;
    char text[24];
    bool has_time_zone =
        kz_cli_value(cli, "territory") != NULL || kz_cli_value(cli, "application") != NULL;

    if (!kz_when_parse(value, &when)) {
        return kz_cli_fail(EXIT_USAGE,
                           "--applied-at must be a date or a time (2025-09-01, "
                           "01.09.2025, 2025-09-01T09:30), not \"%s\"",
                           value);
    }
    if (when.is_time && !when.has_offset && has_time_zone) {
        int code = find_territory(builder);
        if (code != EXIT_OK) return code;
        when.utc_offset_minutes = builder->territory.utc_offset_minutes;
    }
    int64_t time = when.is_time ? local_time(builder, &when) - when.utc_offset_minutes * MINUTE_MS
                                : (int64_t)when.index;
    if (time < KZ_DATE_MIN * DAY_MS) {
        return kz_cli_fail(EXIT_USAGE,
                           "--applied-at: %s is before the year 2000. Specify a date such as "
                           "2025-09-01; a number means milliseconds since 1970",
                           value);
    }
    if (kz_date_check(time, builder->command.birth_year, &error) != KZ_OK)
        return kz_cli_fail(EXIT_USAGE, "--applied-at: %s", error.text);
    (void)snprintf(text, sizeof text, "%" PRId64, time);
    return set(builder, name, text);
}

/* Takes the family code (the secret that authorizes actions on an application) from the command
 * line. If the command needs a new code and none was given, generates one. */
static int fill_code(struct command_builder *builder)
{
    const char *type = builder->self->entry_type;
    bool is_stored = strcmp(type, "application") == 0 || strcmp(type, "secret") == 0;
    struct kezek_error error;
    uint8_t hash[32];

    builder->command.code = kz_cli_value(builder->cli, "code");
    if (builder->command.code != NULL && kz_cli_value(builder->cli, "secret_hash") != NULL) {
        return kz_cli_fail(EXIT_USAGE, "--code and --secret-hash cannot be used together");
    }
    if (builder->command.code != NULL) {
        if (kezek_hash_code(builder->command.code, hash, &error) == KEZEK_OK) return EXIT_OK;
        return kz_cli_fail_field(error.text);
    }
    if (!is_stored || kz_cli_value(builder->cli, "secret_hash") != NULL) return EXIT_OK;
    if (kezek_draw_code(builder->code, &error) != KEZEK_OK) {
        return kz_cli_fail(EXIT_REFUSED, "%s", error.text);
    }
    builder->command.code = builder->code;
    return EXIT_OK;
}

static int fill(struct command_builder *builder)
{
    const struct kz_schema *schema = kz_cli_schema(builder->self);
    int code = fill_code(builder);

    for (unsigned i = 0; code == EXIT_OK && i < schema->count; i++) {
        const struct kz_field *field = &schema->fields[i];
        const char *value = kz_cli_value(builder->cli, field->name);
        bool is_coded = builder->command.code != NULL && strcmp(field->name, "secret_hash") == 0;
        if (value != NULL && field->type == KZ_FIELD_TYPE_TIME) {
            code = set_time(builder, field->name, value);
        } else if (value != NULL && field->type == KZ_FIELD_TYPE_DATE) {
            code = set_date(builder, field->name, value);
        } else if (value != NULL) {
            code = set(builder, field->name, value);
        } else if (!is_coded) {
            code = set_default(builder, field);
        }
    }
    if (code != EXIT_OK || builder->missing[0] == '\0') return code;
    return kz_cli_fail(EXIT_USAGE, "missing: %s; see: kezek help %s", builder->missing + 2,
                       builder->self->name);
}

/* ---- Printing the outcome ---- */

/* Prints the generated family code in groups of four digits, as on the portal's receipt. */
static void print_code(const struct command_builder *builder, const struct kezek_outcome *outcome)
{
    const struct kezek_command *command = &builder->command;
    uint64_t application = command->application != 0 ? command->application : outcome->index;

    if (outcome->code == KEZEK_OK) {
        (void)fprintf(stderr, "receipt: application %" PRIu64 ", code", application);
    } else {
        (void)fputs("if it was appended, the code is", stderr);
    }
    for (unsigned i = 0; builder->code[i] != '\0'; i += 4)
        (void)fprintf(stderr, " %.4s", builder->code + i);
    (void)fputs("\nkeep the code: it is shown only once\n", stderr);
}

/* Returns true if the command in OUTCOME was signed. */
static bool is_signed(const struct kezek_outcome *outcome)
{
    struct kz_entry entry;
    return kz_record_decode(outcome->record, outcome->record_size, &entry) == KZ_OK &&
           entry.signature.key_size > 0;
}

static void print_line(const struct command_builder *builder, const struct kezek_outcome *outcome)
{
    char line[ENTRY_LINE_SIZE];
    bool shows_code = builder->code[0] != '\0' && outcome->code == KEZEK_OK;

    if (!kz_cli_outcome_line(outcome, line)) return;
    /* Prefer the entry as stored in the ledger to the line built from OUTCOME. OUTCOME lacks the
     * Raft term and, after a retry, the timestamp. Do not try this for a signed command: only staff
     * sign commands, and staff are not allowed to read ledger entries. */
    if (outcome->index > 0 && !is_signed(outcome)) {
        (void)kz_cli_fetch_line(builder->connection, outcome->index, line);
    }
    if (shows_code) line[strlen(line) - 1] = '\0'; /* Remove the closing brace. */
    (void)fputs(line, stdout);
    if (shows_code) (void)printf(",\"code\":\"%s\"}", builder->code);
    (void)fputc('\n', stdout);
}

static void print_outcome(const struct command_builder *builder,
                          const struct kezek_outcome *outcome)
{
    if (kz_cli_is_json(builder->cli)) {
        print_line(builder, outcome);
    } else {
        (void)fputs(outcome->result, stdout);
        const char *before = builder->cli->format == FORMAT_TABLE ? ", entry " : " ";
        if (outcome->index > 0) (void)printf("%s%" PRIu64, before, outcome->index);
        (void)puts(outcome->repeated ? " repeated" : "");
    }
    if (outcome->code == KEZEK_OK) return;
    (void)kz_cli_fail_refused(outcome);
    kz_cli_warn_of_used_request(builder->cli, outcome);
}

static int report_outcome(const struct command_builder *builder,
                          const struct kezek_outcome *outcome)
{
    int code = kz_cli_exit_code(outcome->code, outcome->result);
    char request[33];

    if (outcome->result != NULL) {
        print_outcome(builder, outcome);
        if (outcome->code != KEZEK_OK) return code;
        if (builder->code[0] != '\0' && !kz_cli_is_json(builder->cli)) print_code(builder, outcome);
        return code;
    }
    if (outcome->code == KEZEK_USAGE) return kz_cli_fail_field(outcome->text);
    if (outcome->code != KEZEK_UNKNOWN) return kz_cli_fail(code, "%s", outcome->text);

    kz_hex_write(outcome->request, sizeof outcome->request, request);
    (void)kz_cli_fail(
        code, "it is not known whether this was appended (%s); to find out, run: kezek request %s",
        outcome->text, request);
    if (builder->code[0] != '\0') print_code(builder, outcome);
    return code;
}

/* Prints warnings about an accepted command whose effect is often not what the user intended. */
static void warn(const struct command_builder *builder, const struct kezek_outcome *outcome)
{
    const struct cli *cli = builder->cli;
    const struct kezek_command *command = &builder->command;

    if (builder->has_territory) kz_cli_print_register_closed(command, &builder->territory);
    if (builder->has_territory)
        kz_cli_warn_of_offset_change(command, &builder->territory, outcome->time);
    if (strcmp(command->type, "actor") == 0) {
        if (!outcome->repeated) kz_actors_report_set(&builder->actors, command);
        kz_cli_warn_of_one_administrator(cli);
    }
    kz_cli_warn_of_unopened(builder->connection, command);
    kz_cli_warn_of_twin(builder->connection, command);
    kz_free_places_warn_of_attend(builder->connection, command);
    kz_revocation_warn(&builder->remaining);
    if (strcmp(command->type, "details") == 0 && !outcome->repeated)
        kz_section_report_details(builder->connection, command, builder->section);
    if (!outcome->repeated)
        kz_closure_report(builder->connection, &builder->closure, outcome->index);
    if (builder->has_territory && !builder->territory.halted && command->halted) {
        (void)kz_cli_fail(EXIT_OK,
                          "no places are published now, but referrals and grants still lapse; to "
                          "suspend their deadlines, run for each working day: kezek local-calendar "
                          "set %" PRIu32 " DATE --working false",
                          command->territory);
    }
    /* Catch a user who enters hours instead of minutes. Every real UTC offset is a multiple of 15
     * minutes. */
    if (strcmp(command->type, "territory") == 0 && command->utc_offset_minutes % 15 != 0) {
        (void)kz_cli_fail(
            EXIT_OK, "the territory's UTC offset is now %d minutes; for five hours, specify 300",
            command->utc_offset_minutes);
    }
}

/* States the present revision of the command's application. Returns an exit code. */
static int expect_application(struct command_builder *builder)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_APPLICATION,
                                            .number = builder->command.application};
    const struct kezek_answer *answer = kezek_ask(builder->connection, &question);

    if (answer->code == KEZEK_OK) builder->command.revision = answer->application->revision;
    /* After these answers, the command is refused with a better reason. */
    bool is_answered = answer->code == KEZEK_OK || answer->code == KEZEK_NOT_FOUND ||
                       answer->code == KEZEK_REFUSED;
    return is_answered ? EXIT_OK : kz_cli_fail_answer(answer);
}

/* Reads the object that the command replaces or gives up, and states its revision, so that the
 * command cannot undo a concurrent one. Returns an exit code. */
static int find_changed(struct command_builder *builder)
{
    const char *type = builder->self->entry_type;
    uint32_t *revision = &builder->command.revision;
    int code = EXIT_OK;

    if (strcmp(type, "secret") == 0 || strcmp(type, "decline") == 0)
        return expect_application(builder);
    if (strcmp(type, "policy") == 0) {
        code = find_territory(builder);
        *revision = builder->territory.policy_revision;
        return code;
    }
    if (strcmp(type, "territory") == 0) {
        code = find_territory(builder);
        *revision = builder->territory.revision;
    } else if (strcmp(type, "kindergarten") == 0) {
        code = find_kindergarten(builder);
        *revision = builder->kindergarten.revision;
    } else if (strcmp(type, "details") == 0) {
        *revision = builder->cli->details_revision;
    }
    if (code != EXIT_NOT_FOUND) return code;
    *revision = KEZEK_REVISION_ABSENT; /* The command creates the object. */
    return EXIT_OK;
}

int kz_cli_entry(const struct cli *cli, const struct subcommand *self)
{
    struct command_builder builder = {
        .cli = cli,
        .self = self,
        .command = {sizeof builder.command, .type = self->entry_type, .actor = cli->actor},
        .connection = kz_cli_connect(cli, false, TIMEOUT_MS),
    };
    if (builder.connection == NULL) return EXIT_USAGE;
    memcpy(builder.command.request, cli->request, sizeof cli->request);
    int code = fill(&builder);
    if (code == EXIT_OK && strcmp(self->entry_type, "actor") == 0) {
        code = kz_actors_prepare_set(cli, builder.connection, &builder.command, &builder.actors);
    }
    if (code == EXIT_OK) code = find_changed(&builder);
    if (code == EXIT_OK) code = kz_cli_confirm_closing(&builder.command, &builder.territory);
    if (code == EXIT_OK && strcmp(self->entry_type, "revoke") == 0)
        code = kz_revocation_prepare(builder.connection, &builder.command, &builder.remaining);
    if (code == EXIT_OK && strcmp(self->entry_type, "kindergarten") == 0)
        builder.closure = kz_closure_prepare(builder.connection, &builder.command);
    if (code == EXIT_OK && strcmp(self->entry_type, "details") == 0)
        builder.section = kz_section_report_read(builder.connection, builder.command.territory,
                                                 builder.command.kindergarten);
    if (code == EXIT_OK) {
        struct kezek_outcome outcome = *kezek_submit(builder.connection, &builder.command);
        code = report_outcome(&builder, &outcome);
        if (code == EXIT_OK) warn(&builder, &outcome);
    }
    kz_closure_finish(&builder.closure);
    kz_actors_finish(&builder.actors);
    kezek_disconnect(builder.connection);
    return code;
}
