/* SPDX-License-Identifier: Apache-2.0 */
/* The command `load`, which submits the commands in a JSON Lines file. It keeps the file's order,
 * and has many commands in flight at once.
 *
 * A regular file is validated first, and nothing is sent if any line is not a valid command. From a
 * pipe, all lines before the invalid one are sent. Commands that are refused or held back are
 * reported, and the load continues.
 *
 * What a load has written is a prefix of its input, apart from those commands. libkezek and the
 * leader keep the order through retries, but the library goes on after it has given up a command.
 * The load therefore cancels all later lines at that moment, and stops.
 *
 * Lines are read in batches, whose references are queried together. A batch ends early when the
 * input pauses, so that no line waits for a later one.
 *
 * A file whose lines have request ids can safely be loaded again, because commands that are already
 * in the ledger are answered as `repeated`. Lines without a request id would be applied twice, so a
 * load that stops early warns about them.
 */
#include "client/cli/commands/bulk_load.h"

#include "client/cli/line_input.h"
#include "client/common/json/application_date_checks.h"
#include "client/common/json/json_lines.h"
#include "statemachine/base/utf8.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* The maximum number of commands that await a response. It is below the node's own limit for one
 * connection, above which commands would have to be signed and sent again. */
#define IN_FLIGHT_MAX 4096
/* The timeout for one command. A node temporarily blocks a user who has had too many commands
 * refused within a minute. The timeout is longer than such a block, so that the load waits and then
 * continues. */
#define TIMEOUT_MS       120000
#define CHECK_TIMEOUT_MS 10000
#define LINES_PER_TURN   256
#define TURN_MS          20
#define SAMPLE_SIZE      512

static void on_state(void *data, const struct kezek_state *state)
{
    struct load *load = data;

    load->actor = state->actor;
}

/* Returns true if the leader refused a command because of the client's key or clock. Such a cause
 * applies to every line, and can pass at any of them. */
static bool is_client_refused(const struct kezek_outcome *outcome)
{
    return outcome->reason != NULL &&
           (strcmp(outcome->reason, "no_actor") == 0 || strcmp(outcome->reason, "signed_at") == 0);
}

/* Cancels the pending lines after LINE, which has failed with OUTCOME. The library sends commands
 * in order, so if it never sent LINE, it sent none of them. */
static void cancel_successors(struct loaded_line *line, const struct kezek_outcome *outcome)
{
    for (struct loaded_line *later = line->next; later != NULL; later = later->next) {
        if (later->has_outcome) continue;
        kezek_client_cancel(kezek_connection_client(line->load->connection), later);
        later->outcome.code = outcome->record != NULL ? KEZEK_UNKNOWN : KEZEK_UNAVAILABLE;
        later->has_outcome = true;
    }
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct loaded_line *line = data;

    line->stops_load = outcome->result == NULL || is_client_refused(outcome);
    line->load->is_stopped |= line->stops_load;
    /* After a refusal, the leader goes on with the lines in flight, so their results are needed. */
    if (outcome->result == NULL) cancel_successors(line, outcome);
    if (outcome->code == KEZEK_OK) kz_load_note_accepted(line);
    kz_load_report_outcome(line, outcome);
}

/* Parses the JSON line TEXT, and writes the binary encoding of its command to OUT. If the line has
 * no request id, generates one and sets OUT_GENERATED. Returns the size of the encoding, or reports
 * an error and returns 0. */
static size_t read_record(struct load *load, const char *text, size_t size,
                          uint8_t out[static KZ_RECORD_SIZE_MAX], bool *out_generated)
{
    static struct kz_line line;
    struct kz_error why;
    char message[128];

    if (kz_line_parse(text, size, KZ_LINE_COMMAND, &line, &why) != KZ_OK ||
        kz_date_check_entry(&line.entry, &why) != KZ_OK) {
        kz_load_report_malformed(load, why.text);
        return 0;
    }
    if (kz_type_is_clock(line.entry.type) || kz_type_is_cluster(line.entry.type)) {
        (void)snprintf(message, sizeof message, "only the cluster can write a \"%s\" entry",
                       kz_enum_name(&kz_entry_type_names, line.entry.type));
        kz_load_report_malformed(load, message);
        return 0;
    }
    if (line.entry.type == KZ_ACTOR && kz_actor_lacks_key(&line.entry.actor_entry)) {
        kz_load_report_malformed(load, "missing: \"key_hash\"; every role except none needs a key");
        return 0;
    }
    if (load->is_sending || load->is_dry_run) kz_load_check_entry(load, &line.entry);
    line.entry.time = 0;
    /* Drop any signature that the line has from an export, because the user who loads the file is
     * the command's new author. */
    line.entry.signature.key_size = 0;
    if (load->cli->actor != 0) line.entry.actor = load->cli->actor;
    *out_generated = !kz_has_request(line.entry.request);
    struct kezek_error error;
    if (*out_generated && kezek_draw_request(line.entry.request, &error) != KEZEK_OK) {
        kz_load_report_malformed(load, error.text);
        return 0;
    }
    return kz_record_encode(&line.entry, out, KZ_RECORD_SIZE_MAX);
}

/* Submits the command of LINE or holds it back. Frees LINE instead if the load has stopped. */
static void start_line(struct load *load, struct loaded_line *line)
{
    struct kezek_outcome outcome = load->failure;
    struct kezek_error error;

    bool may_send =
        !load->is_stopped && outcome.code == KEZEK_OK && kz_load_may_send(line, &outcome);
    if (load->is_stopped) {
        free(line);
        return;
    }
    *(load->first == NULL ? &load->first : &load->last->next) = line;
    load->last = line;
    if (may_send) {
        outcome.code =
            kezek_client_submit_record(kezek_connection_client(load->connection), line->record,
                                       line->record_size, on_outcome, line, &error);
        if (outcome.code == KEZEK_OK) return;
        (void)snprintf(outcome.text, sizeof outcome.text, "%s", error.text);
    }
    on_outcome(line, &outcome);
}

/* Starts the lines of the batch, without running too far ahead of the cluster. */
static void send_batch(struct load *load)
{
    if (!load->is_stopped) kz_load_check_references(load);
    for (size_t i = 0; i < load->batch_count; i++) {
        struct loaded_line *line = load->batch[i];
        if (i % LINES_PER_TURN == 0) {
            kezek_connection_turn(load->connection, 0);
            kz_load_report_progress(load, false);
            if (line->number > IN_FLIGHT_MAX)
                kz_load_report_until(load, line->number - IN_FLIGHT_MAX);
        }
        start_line(load, line);
    }
    load->batch_count = 0;
    (void)json_object_clear(load->references);
}

/* Waits for more input from a pipe, and meanwhile processes the responses to submitted commands. A
 * regular file never needs waiting, and a load that stops does not wait any longer. */
static void wait_for_input(struct load *load, const struct input *input)
{
    while (load->is_sending && !load->is_stopped && !kz_input_ready(input, 0)) {
        send_batch(load);
        bool busy = kezek_client_waiting(kezek_connection_client(load->connection)) > 0;
        if (!busy && kz_input_ready(input, TURN_MS)) return;
        kezek_connection_turn(load->connection, busy ? TURN_MS : 0);
        kz_load_report_progress(load, false);
    }
}

/* Returns true if the input that begins with TEXT is not JSON in any encoding. It is then most
 * likely a workbook or CSV. */
static bool is_other_format(const char *text, size_t size)
{
    size_t at = 0;

    if (size > SAMPLE_SIZE) size = SAMPLE_SIZE;
    /* Skip white space, byte order marks, and the zero bytes of UTF-16. */
    while (at < size && strchr(" \t\r\n\xef\xbb\xbf\xfe\xff", text[at]) != NULL)
        at++;
    return at < size && text[at] != '{' && text[at] != '[' &&
           memmem(text, size, "\n{\"", 3) == NULL;
}

/* Takes the next line that is not blank. Returns false at the end of the input, if the load has
 * stopped, or after reporting a read error or a file in another format. */
static bool next_line(struct load *load, struct input *input, const char **out_text,
                      size_t *out_size)
{
    while (!load->is_stopped) {
        if (kz_input_take(input, out_text, out_size)) {
            load->lines++;
            load->bytes += *out_size;
            bool is_part = *out_size > KZ_LINE_INPUT_SIZE_MAX; /* The line is too long. */
            if (!is_part && kz_line_is_blank(*out_text, *out_size)) continue;
            size_t buffered = *out_size + input->end - input->start;
            if (++load->commands > 1 || !is_other_format(*out_text, buffered)) return true;
            kz_load_report_malformed(
                load, "the file is not JSON Lines. To import a register from a spreadsheet or CSV, "
                      "open \"The queue in "
                      "Excel\" on the portal's staff page (docs/using/import-register.md), "
                      "or try it in kezek-town");
            return false;
        } else if (!input->ended) {
            wait_for_input(load, input);
            if (!load->is_stopped) kz_input_read(input);
        } else {
            break;
        }
    }
    if (input->error != 0) {
        load->lines++; /* Count the line that could not be read. */
        kz_load_report_malformed(load, strerror(input->error));
    }
    return false;
}

/* Validates the lines. Only a dry run continues after an invalid one. */
static void check_lines(struct load *load, struct input *input)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    const char *text;
    size_t size;
    bool generated;

    while ((load->is_dry_run || !load->malformed) && next_line(load, input, &text, &size)) {
        (void)read_record(load, text, size, record, &generated);
        if (size > KZ_LINE_INPUT_SIZE_MAX) break; /* Its next part would count as a line. */
    }
}

/* Parses one line and adds it to the batch, or reports why it cannot. */
static void add_line(struct load *load, const char *text, size_t text_size)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    bool generated = false;

    size_t size = read_record(load, text, text_size, record, &generated);
    if (size == 0) return;
    size_t capacity = size + KZ_TRAILER_SIZE_MAX;
    struct loaded_line *line = malloc(sizeof *line + capacity);
    if (line == NULL) {
        kz_load_report_malformed(load, "out of memory");
        return;
    }
    *line = (struct loaded_line){load, .number = load->lines, .is_request_generated = generated,
                                 .record_size = size, .record_capacity = capacity};
    memcpy(line->record, record, size);
    load->batch[load->batch_count++] = line;
    if (load->batch_count == LOAD_BATCH_MAX) send_batch(load);
}

static void send_all(struct load *load, struct input *input)
{
    const char *text;
    size_t size;

    load->is_sending = true;
    load->lines = load->bytes = load->commands = 0;
    input->start = input->end = 0;
    input->ended = false;
    while (!load->malformed && next_line(load, input, &text, &size))
        add_line(load, text, size);
    send_batch(load);
    kz_load_report_until(load, UINT64_MAX);
    kz_load_report_misplaced(load);
    kz_load_report_progress(load, true);
}

/* Checks and submits the input. Returns the exit code. */
static int run(struct load *load, struct input *input, bool is_regular)
{
    if (is_regular || load->is_dry_run) check_lines(load, input);
    if (load->malformed && (!load->is_dry_run || json_object_size(load->references) == 0))
        return EXIT_REFUSED;
    struct cli cli = *load->cli;
    cli.on_state = on_state;
    cli.on_state_data = load;
    load->connection =
        kz_cli_connect(&cli, false, load->is_dry_run ? CHECK_TIMEOUT_MS : TIMEOUT_MS);
    if (load->connection == NULL) return EXIT_USAGE;

    if (load->is_dry_run) {
        kz_load_check_references(load);
        return load->malformed ? EXIT_REFUSED : load->check_code;
    }
    if (is_regular && lseek(input->file, -(off_t)load->bytes, SEEK_CUR) < 0)
        return kz_cli_fail(EXIT_REFUSED, "cannot rewind %s: %s", load->path, strerror(errno));
    send_all(load, input);
    kz_load_report_summary(load);
    if (load->misplaced > 0) return EXIT_REFUSED; /* A retry would hide the fault. */
    if (load->unanswered > 0) return EXIT_UNAVAILABLE;
    return load->malformed || load->refused > 0 ? EXIT_REFUSED : EXIT_OK;
}

int kz_cli_load(const struct cli *cli, const struct subcommand *self)
{
    struct stat status;
    struct load load = {
        .cli = cli,
        .path = kz_cli_value(cli, "file"),
        .is_dry_run = kz_cli_value(cli, "dry_run") != NULL,
        .progress = isatty(STDERR_FILENO) != 0,
        .begun_ms = kezek_now_ms(),
    };
    if (load.path == NULL) {
        return kz_cli_fail_usage(self);
    }
    bool is_stdin = strcmp(load.path, "-") == 0;
    static struct input input;
    input.file = is_stdin ? STDIN_FILENO : open(load.path, O_RDONLY | O_CLOEXEC);
    if (input.file < 0 || fstat(input.file, &status) != 0)
        return kz_cli_fail(EXIT_USAGE, "%s: %s", load.path, strerror(errno));

    char name[PATH_MAX];
    (void)snprintf(name, sizeof name, "%s", is_stdin ? "<stdin>" : load.path);
    load.path = kz_utf8_repair(name);
    if (S_ISREG(status.st_mode)) load.bytes_total = (uint64_t)status.st_size;
    load.references = json_object();
    load.known = json_object();
    load.held = json_object();
    load.requests = json_object();
    int code = run(&load, &input, S_ISREG(status.st_mode));
    if (load.is_dry_run) kz_load_report_dry_run(&load, code == EXIT_OK);
    json_decref(load.references);
    json_decref(load.known);
    json_decref(load.held);
    json_decref(load.requests);
    kz_load_forget_children(&load);
    kz_load_order_finish(&load.order);
    kezek_disconnect(load.connection);
    (void)close(input.file);
    return code;
}
