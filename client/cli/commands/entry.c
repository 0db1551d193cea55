/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that append one entry. */
#include "client/cli/cli.h"

#include "client/cli/arguments/when_option.h"
#include "client/common/json/date_checks.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/date.h"
#include "statemachine/record/record.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define TIMEOUT_MS 10000
#define MINUTE_MS  INT64_C(60000)
#define DAY_MS     (1440 * MINUTE_MS)
#define NAMES_SIZE 512 /* of the options of all fields of an entry */

/* An entry under construction. */
struct filling {
    const struct cli *cli;
    const struct subcommand *self;
    struct kezek_connection *connection;
    struct kezek_command command;
    bool has_territory; /* the territory as it is now was asked for */
    struct kezek_territory territory;
    struct kezek_kindergarten kindergarten; /* as it is now; number 0: not asked for */
    char missing[NAMES_SIZE]; /* ", --birth-year, --kind": options that are needed and not given */
    char code[KEZEK_CODE_SIZE]; /* of the family, when one was made for it; else empty */
};

/* Says what the library has found wrong. Its SENTENCE begins with a field's name and a colon; here
 * that is an option. */
static int fail_field(const char *sentence)
{
    char name[NAME_SIZE];
    char option[NAME_SIZE];
    size_t size = strspn(sentence, "abcdefghijklmnopqrstuvwxyz_");

    if (sentence[size] != ':' || size >= sizeof name) {
        return kz_cli_fail(EXIT_USAGE, "%s", sentence);
    }
    (void)snprintf(name, sizeof name, "%.*s", (int)size, sentence);
    kz_cli_option_name(name, option);
    return kz_cli_fail(EXIT_USAGE, "--%s%s", option, sentence + size);
}

static int set(struct filling *filling, const char *name, const char *value)
{
    struct kezek_error error;
    if (kezek_command_set(&filling->command, name, value, &error) == KEZEK_OK) return EXIT_OK;
    return fail_field(error.text);
}

static int add_missing(struct filling *filling, const char *name)
{
    size_t size = strlen(filling->missing);
    char option[NAME_SIZE];

    kz_cli_option_name(name, option);
    (void)snprintf(filling->missing + size, NAMES_SIZE - size, ", --%s", option);
    return EXIT_OK;
}

/* Finds the number of the territory: the one that was given, or that of the given application.
 * Returns: an exit code; after it has said what is wrong. */
static int find_territory_number(struct filling *filling, uint64_t *out_number)
{
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_APPLICATION,
                                      .freshness = kz_cli_freshness(filling->cli)};

    if (kz_cli_value(filling->cli, "application") == NULL) {
        bool is_right = kz_cli_number_value(filling->cli, "territory", 1, UINT32_MAX, out_number);
        return is_right ? EXIT_OK : EXIT_USAGE;
    }
    if (!kz_cli_number_value(filling->cli, "application", 1, UINT64_MAX, &question.number)) {
        return EXIT_USAGE;
    }
    const struct kezek_answer *answer = kezek_ask(filling->connection, &question);
    if (answer->code == KEZEK_NOT_FOUND) {
        return kz_cli_fail(EXIT_NOT_FOUND, "unknown_application: %s",
                           kz_cli_explain("unknown_application", ""));
    }
    if (answer->code != KEZEK_OK) return kz_cli_fail_answer(answer);
    *out_number = answer->application->territory;
    return EXIT_OK;
}

/* Asks for the territory as it is now, once. Returns: an exit code; after it has said what is
 * wrong, unless a new territory is to be made: then EXIT_NOT_FOUND is no fault. */
static int find_territory(struct filling *filling)
{
    uint64_t number = 0;
    struct kezek_error error;

    if (filling->has_territory) return EXIT_OK;
    int found = find_territory_number(filling, &number);
    if (found != EXIT_OK) return found;
    enum kezek_code code = kz_cli_ask_territory(filling->connection, filling->cli, (uint32_t)number,
                                                &filling->territory, &error);
    filling->has_territory = code == KEZEK_OK;
    if (code == KEZEK_OK) return EXIT_OK;
    if (code != KEZEK_NOT_FOUND) {
        return kz_cli_fail(kz_cli_exit_code(code, NULL), "%s", error.text);
    }
    if (strcmp(filling->self->entry_type, "territory") == 0) return EXIT_NOT_FOUND;
    return kz_cli_fail(EXIT_NOT_FOUND, "unknown_territory: %s",
                       kz_cli_explain("unknown_territory", "territory"));
}

/* Asks for the kindergarten as it is now, once. Returns: an exit code; EXIT_NOT_FOUND is no fault:
 * a new one is to be made. */
static int find_kindergarten(struct filling *filling)
{
    uint64_t number = 0;
    struct kezek_error error;

    if (filling->kindergarten.kindergarten != 0) return EXIT_OK;
    if (!kz_cli_number_value(filling->cli, "kindergarten", 1, UINT32_MAX, &number)) {
        return EXIT_USAGE;
    }
    enum kezek_code code = kz_cli_ask_kindergarten(filling->connection, (uint32_t)number,
                                                   &filling->kindergarten, &error);
    if (code == KEZEK_OK || code == KEZEK_NOT_FOUND) return kz_cli_exit_code(code, NULL);
    return kz_cli_fail(kz_cli_exit_code(code, NULL), "%s", error.text);
}

/* Takes a value that was not given from the territory or kindergarten as it is. A new one has no
 * values yet. */
static int set_present(struct filling *filling, const struct kz_field *it)
{
    const char *field = it->name;
    char value[KZ_TEXT_SIZE_MAX];
    const char *changed = filling->self->words; /* "territory" or "kindergarten" */
    bool is_kindergarten = strcmp(changed, "kindergarten") == 0;

    if (strcmp(field, changed) == 0) return add_missing(filling, field);
    if (kz_cli_value(filling->cli, changed) == NULL) return EXIT_OK;
    int code = is_kindergarten ? find_kindergarten(filling) : find_territory(filling);
    if (code == EXIT_NOT_FOUND && strcmp(filling->self->entry_type, changed) == 0) {
        return it->optional ? EXIT_OK : add_missing(filling, field);
    }
    if (code != EXIT_OK) return code;
    if (filling->cli->parameter_count == 1) { /* its number alone */
        return kz_cli_fail(EXIT_USAGE, "nothing to change is given; see: kezek help %s",
                           filling->self->name);
    }
    bool has_value =
        is_kindergarten
            ? kz_cli_field_value(KZ_ITEM_KINDERGARTEN, &filling->kindergarten, field, value)
            : kz_cli_field_value(KZ_ITEM_TERRITORY, &filling->territory, field, value);
    return has_value ? set(filling, field, value) : EXIT_OK;
}

/* Fills what a person at a desk need not type. */
static int set_default(struct filling *filling, const struct kz_field *field)
{
    const char *type = filling->self->entry_type;

    if (field->form == KZ_FIELD_TYPE_SETTING) return EXIT_OK; /* it stays as it is */
    if (strcmp(type, "policy") == 0 || strcmp(type, "territory") == 0 ||
        strcmp(type, "kindergarten") == 0) {
        return set_present(filling, field);
    }
    /* An actor may act everywhere only when that was said. */
    if (field->optional && strcmp(field->name, "territory") != 0) return EXIT_OK;
    return add_missing(filling, field->name);
}

/* Takes a day in all spellings of a WHEN. The library knows one. */
static int set_date(struct filling *filling, const char *name, const char *value)
{
    struct kz_point point;
    char text[KZ_DATE_TEXT_SIZE];

    if (!kz_point_parse(value, &point) || !kz_point_is_day(&point)) {
        return set(filling, name, value); /* it says what is wrong */
    }
    kz_date_format((int32_t)(point.begin / DAY_MS), text);
    return set(filling, name, text);
}

/* Returns: the local time that POINT stands for. A paper that proves a day and no hour puts the
 * child behind all who applied on that day: it passes nobody who may have been earlier. A register
 * has days alone, in an order of its own, so there all begin with the day. */
static int64_t local_time(const struct filling *filling, const struct kz_point *point)
{
    bool is_proof = strcmp(filling->self->entry_type, "redate") == 0;
    return is_proof && kz_point_is_day(point) ? point->end - 1 : point->begin;
}

/* Takes a date or an instant, by the territory's clock unless it has an offset, or a number of
 * milliseconds. Seconds, or a year, would put a child before all others. */
static int set_time(struct filling *filling, const char *name, const char *value)
{
    const struct cli *cli = filling->cli;
    struct kz_point point;
    struct kz_error error;
    char text[24];
    bool has_clock =
        kz_cli_value(cli, "territory") != NULL || kz_cli_value(cli, "application") != NULL;

    if (!kz_point_parse(value, &point)) {
        return kz_cli_fail(EXIT_USAGE,
                           "--applied-at is a date or an instant of the calendar (2025-09-01, "
                           "01.09.2025, 2025-09-01T09:30), not \"%s\"",
                           value);
    }
    if (point.is_time && !point.has_offset && has_clock) {
        int code = find_territory(filling);
        if (code != EXIT_OK) return code;
        point.utc_offset_minutes = filling->territory.utc_offset_minutes;
    }
    int64_t time = point.is_time
                       ? local_time(filling, &point) - point.utc_offset_minutes * MINUTE_MS
                       : (int64_t)point.index;
    if (time < KZ_DATE_MIN * DAY_MS) {
        return kz_cli_fail(
            EXIT_USAGE,
            "--applied-at: %s is before the year 2000. Give a date, like 2025-09-01; "
            "a number counts the milliseconds since 1970",
            value);
    }
    if (kz_date_check(time, filling->command.birth_year, &error) != KZ_OK)
        return kz_cli_fail(EXIT_USAGE, "--applied-at: %s", error.text);
    (void)snprintf(text, sizeof text, "%" PRId64, time);
    return set(filling, name, text);
}

/* Takes the family's code from the command line. One is made for whoever needs a new one. */
static int fill_code(struct filling *filling)
{
    const char *type = filling->self->entry_type;
    bool is_stored = strcmp(type, "application") == 0 || strcmp(type, "secret") == 0;
    struct kezek_error error;
    uint8_t hash[32];

    filling->command.code = kz_cli_value(filling->cli, "code");
    if (filling->command.code != NULL && kz_cli_value(filling->cli, "secret_hash") != NULL) {
        return kz_cli_fail(EXIT_USAGE, "--secret-hash is that of a --code: give one of the two");
    }
    if (filling->command.code != NULL) {
        if (kezek_hash_code(filling->command.code, hash, &error) == KEZEK_OK) return EXIT_OK;
        return fail_field(error.text);
    }
    if (!is_stored || kz_cli_value(filling->cli, "secret_hash") != NULL) return EXIT_OK;
    if (kezek_draw_code(filling->code, &error) != KEZEK_OK) {
        return kz_cli_fail(EXIT_REFUSED, "%s", error.text);
    }
    filling->command.code = filling->code;
    return EXIT_OK;
}

static int fill(struct filling *filling)
{
    const struct kz_schema *schema = kz_cli_schema(filling->self);
    int code = fill_code(filling);

    for (unsigned i = 0; code == EXIT_OK && i < schema->count; i++) {
        const struct kz_field *field = &schema->fields[i];
        const char *value = kz_cli_value(filling->cli, field->name);
        bool is_coded = filling->command.code != NULL && strcmp(field->name, "secret_hash") == 0;
        if (value != NULL && field->form == KZ_FIELD_TYPE_TIME) {
            code = set_time(filling, field->name, value);
        } else if (value != NULL && field->form == KZ_FIELD_TYPE_DATE) {
            code = set_date(filling, field->name, value);
        } else if (value != NULL) {
            code = set(filling, field->name, value);
        } else if (!is_coded) {
            code = set_default(filling, field);
        }
    }
    if (code != EXIT_OK || filling->missing[0] == '\0') return code;
    return kz_cli_fail(EXIT_USAGE, "missing: %s; see: kezek help %s", filling->missing + 2,
                       filling->self->name);
}

/* ---- What became of it ---- */

/* Shows the code that was made, in groups of four as on the portal's receipt. */
static void print_code(const struct filling *filling, const struct kezek_outcome *outcome)
{
    const struct kezek_command *command = &filling->command;
    uint64_t application = command->application != 0 ? command->application : outcome->index;

    if (outcome->code == KEZEK_OK) {
        (void)fprintf(stderr, "receipt: application %" PRIu64 ", code", application);
    } else {
        (void)fputs("if it was appended, the code is", stderr);
    }
    for (unsigned i = 0; filling->code[i] != '\0'; i += 4)
        (void)fprintf(stderr, " %.4s", filling->code + i);
    (void)fputs("\nkeep the code: it is shown only once\n", stderr);
}

/* Returns: whether OUTCOME's command was signed. */
static bool is_signed(const struct kezek_outcome *outcome)
{
    struct kz_entry entry;
    return kz_record_decode(outcome->record, outcome->record_size, &entry) == KZ_OK &&
           entry.signature.key_size > 0;
}

static void print_line(const struct filling *filling, const struct kezek_outcome *outcome)
{
    char line[ENTRY_LINE_SIZE];
    bool shows_code = filling->code[0] != '\0' && outcome->code == KEZEK_OK;

    if (!kz_cli_outcome_line(outcome, line)) return;
    /* The ledger's own line has the term too, and the time of a repeated one. Staff, who sign,
     * may not read it. */
    if (outcome->index > 0 && !is_signed(outcome)) {
        (void)kz_cli_fetch_line(filling->connection, outcome->index, line);
    }
    if (shows_code) line[strlen(line) - 1] = '\0'; /* the brace */
    (void)fputs(line, stdout);
    if (shows_code) (void)printf(",\"code\":\"%s\"}", filling->code);
    (void)fputc('\n', stdout);
}

static void print_outcome(const struct filling *filling, const struct kezek_outcome *outcome)
{
    char why[REFUSAL_TEXT_SIZE];

    if (kz_cli_is_json(filling->cli)) {
        print_line(filling, outcome);
    } else {
        (void)fputs(outcome->result, stdout);
        const char *before = filling->cli->format == FORMAT_TABLE ? ", entry " : " ";
        if (outcome->index > 0) (void)printf("%s%" PRIu64, before, outcome->index);
        (void)puts(outcome->repeated ? " repeated" : "");
    }
    if (outcome->code == KEZEK_OK) return;
    /* A node that refuses a command itself says why. */
    bool is_explained =
        outcome->text[0] == '\0' &&
        kz_cli_explain_refusal(filling->connection, &filling->command, outcome->result, why);
    (void)kz_cli_fail(EXIT_REFUSED, "%s: %s", outcome->result,
                      is_explained ? why : kz_cli_why(outcome, filling->self->entry_type));
}

static int tell(const struct filling *filling, const struct kezek_outcome *outcome)
{
    int code = kz_cli_exit_code(outcome->code, outcome->result);
    char request[33];

    if (outcome->result != NULL) {
        print_outcome(filling, outcome);
        if (outcome->code != KEZEK_OK) return code;
        if (filling->code[0] != '\0' && !kz_cli_is_json(filling->cli)) print_code(filling, outcome);
        return code;
    }
    if (outcome->code == KEZEK_USAGE) return fail_field(outcome->text);
    if (outcome->code != KEZEK_UNKNOWN) return kz_cli_fail(code, "%s", outcome->text);

    kz_hex_write(outcome->request, sizeof outcome->request, request);
    (void)kz_cli_fail(code, "it is not known whether this was appended (%s); ask: kezek request %s",
                      outcome->text, request);
    if (filling->code[0] != '\0') print_code(filling, outcome);
    return code;
}

/* Says what an accepted entry did, where people often mean something else. */
static void warn(const struct filling *filling, const struct kezek_outcome *outcome)
{
    const struct cli *cli = filling->cli;
    const struct kezek_command *command = &filling->command;

    if (filling->has_territory) kz_cli_tell_closed(command, &filling->territory);
    if (filling->has_territory) kz_cli_warn_of_clock(command, &filling->territory, outcome->time);
    if (strcmp(command->type, "actor") == 0) kz_cli_warn_of_one_administrator(cli);
    kz_cli_warn_of_twin(filling->connection, command);
    /* Whoever means hours types 5. All clocks in use differ from UTC by quarters of an hour. */
    if (strcmp(command->type, "territory") == 0 && command->utc_offset_minutes % 15 != 0) {
        (void)kz_cli_fail(EXIT_OK,
                          "its clock now differs from UTC by %d minutes: five hours would be 300",
                          command->utc_offset_minutes);
    }
}

/* Asks how the territory is that a `territory` or `policy` changes. Returns: as find_territory().
 */
static int find_changed(struct filling *filling)
{
    bool is_territory = strcmp(filling->self->entry_type, "territory") == 0;
    if (!is_territory && strcmp(filling->self->entry_type, "policy") != 0) return EXIT_OK;
    int code = find_territory(filling);
    return is_territory && code == EXIT_NOT_FOUND ? EXIT_OK : code; /* a new one */
}

int kz_cli_entry(const struct cli *cli, const struct subcommand *self)
{
    struct filling filling = {
        .cli = cli,
        .self = self,
        .command = {sizeof filling.command, .type = self->entry_type, .actor = cli->actor},
        .connection = kz_cli_connect(cli, false, TIMEOUT_MS),
    };
    if (filling.connection == NULL) return EXIT_USAGE;
    memcpy(filling.command.request, cli->request, sizeof cli->request);
    int code = fill(&filling);
    if (code == EXIT_OK && strcmp(self->entry_type, "actor") == 0) {
        code = kz_cli_check_actor(filling.connection, &filling.command);
    }
    if (code == EXIT_OK) code = find_changed(&filling);
    if (code == EXIT_OK) code = kz_cli_ask_before_closing(&filling.command, &filling.territory);
    if (code == EXIT_OK) {
        struct kezek_outcome outcome = *kezek_submit(filling.connection, &filling.command);
        if (outcome.record != NULL) filling.command.actor = kz_record_actor(outcome.record);
        code = tell(&filling, &outcome);
        if (code == EXIT_OK) warn(&filling, &outcome);
    }
    kezek_disconnect(filling.connection);
    return code;
}
