/* SPDX-License-Identifier: Apache-2.0 */
/* Stand-ins for the pseudonym server, the notifier, the population register's program, the what-if
 * simulation and a witness. */
#include "client/services/gateway/whatif/launcher.h"
#include "client/services/gateway/whatif/process.h"
#include "client/services/gateway/witness/add_checkpoint.h"
#include "client/services/gateway/witness/submitter.h"
#include "client/services/shared/ipc/client.h"
#include "client/services/shared/ipc/program_runner.h"
#include "statemachine/base/base64.h"
#include "tests/fuzz/router/harness.h"

#include <sysexits.h>

WRAP(kz_add_checkpoint_send);
WRAP(kz_submitter_open);
WRAP(kz_transfers_abort);
WRAP(kz_transfers_close);
WRAP(kz_transfers_create);

/* ---- The pseudonym server and the notifier ---- */

enum ipc_condition {
    IPC_WORKING,
    IPC_DOWN,
    IPC_BUSY,
    IPC_REFUSING,
    IPC_STRAINED,
    IPC_GARBLED,
    IPC_END
};

struct kz_ipc_client {
    enum channel channel;
    bool is_closed;
};

struct ipc_response {
    struct kz_ipc_client *client;
    kz_ipc_client_callback callback;
    void *data;
    char line[KZ_FINGERPRINT_TEXT_SIZE + 32]; /* It is empty if there is no response. */
};

static const char *const notifier_lines[IPC_END] = {
    [IPC_WORKING] = "{\"metrics\":\"notifier 1\\n\"}",
    [IPC_DOWN] = "",
    [IPC_BUSY] = "{\"problem\":\"too_many\",\"retry_ms\":1000}",
    [IPC_REFUSING] = "{\"problem\":\"invalid\",\"detail\":\"address: is malformed\"}",
    [IPC_STRAINED] = "{\"problem\":\"busy\",\"behind\":true}",
    [IPC_GARBLED] = "{",
};

static void answer_as_pseudonym_server(const char *line, enum ipc_condition condition, char *out,
                                       size_t capacity)
{
    static char keys[KZ_FINGERPRINT_TEXT_SIZE + 1];

    if (keys[0] == '\0') {
        const struct kz_fingerprint fingerprint = town_fingerprint();
        (void)kz_fingerprint_format(&fingerprint, keys);
    }
    if (condition == IPC_DOWN || condition == IPC_GARBLED) {
        (void)snprintf(out, capacity, "%s", condition == IPC_DOWN ? "" : "?");
    } else if (strcmp(line, "supply") == 0) {
        (void)snprintf(out, capacity, "supply %d",
                       condition == IPC_BUSY       ? 1
                       : condition == IPC_STRAINED ? 10000
                                                   : 100000);
    } else if (strcmp(line, "rate") == 0) {
        (void)snprintf(out, capacity, "rate 2");
    } else if (strcmp(line, "status") == 0 || strcmp(line, "generate") == 0) {
        (void)snprintf(out, capacity, "keys %s path", keys);
    } else if (condition == IPC_BUSY || condition == IPC_REFUSING) {
        (void)snprintf(out, capacity, "%s", condition == IPC_BUSY ? "busy" : "none");
    } else {
        (void)snprintf(out, capacity, "%.11s%021d", line[0] == 'd' ? "ddddddddddd" : line, 0);
    }
}

static void respond(void *task)
{
    const struct ipc_response *response = task;
    bool has_line = response->line[0] != '\0' && !response->client->is_closed;

    response->callback(response->data, has_line ? response->line : NULL);
}

struct kz_ipc_client *kz_ipc_client_open(uv_loop_t *loop, const char *path)
{
    struct kz_ipc_client *client = kz_alloc_zeroed(sizeof *client);

    (void)loop;
    client->channel = strcmp(path, "notifier") == 0 ? CHANNEL_NOTIFIER : CHANNEL_PSEUDONYMS;
    return client;
}

void kz_ipc_client_close(struct kz_ipc_client *client)
{
    client->is_closed = true;
    schedule_flush(client->channel);
    free(client);
}

void kz_ipc_client_send(struct kz_ipc_client *client, const char *line,
                        kz_ipc_client_callback callback, void *data)
{
    enum ipc_condition condition = settings[SETTING_IPC] % IPC_END;
    struct ipc_response response = {.client = client, .callback = callback, .data = data};

    KZ_ASSERT(strlen(line) <= KZ_IPC_LINE_MAX && strchr(line, '\n') == NULL);
    if (client->channel == CHANNEL_NOTIFIER) {
        (void)snprintf(response.line, sizeof response.line, "%s", notifier_lines[condition]);
    } else {
        answer_as_pseudonym_server(line, condition, response.line, sizeof response.line);
    }
    if (schedule_delay_ms() == 0 && schedule_is_empty(client->channel)) {
        respond(&response);
    } else {
        *(struct ipc_response *)schedule(client->channel, schedule_delay_ms(), respond,
                                         sizeof response) = response;
    }
}

const char *kz_ipc_client_failure(struct kz_ipc_client *client)
{
    (void)client;
    return "is down";
}

/* ---- Programs ---- */

struct program_run {
    int exit_code;
    kz_run_callback on_checked;
    kz_whatif_callback on_simulated;
    void *data;
};

static bool is_simulating;

static void end_program(void *task)
{
    const struct program_run *run = task;

    if (run->on_checked != NULL) {
        run->on_checked(run->data, &(struct kz_run_result){.exit_code = run->exit_code});
    } else {
        char output[] = "{}";
        is_simulating = false;
        run->on_simulated(run->data, run->exit_code, output, strlen(output));
    }
}

static void begin_program(struct program_run run)
{
    static const int codes[] = {0, EX_DATAERR, KZ_WHATIF_SHORT, KZ_WHATIF_REFUSED, -1};

    run.exit_code = codes[settings[SETTING_PROGRAM] % COUNT(codes)];
    *(struct program_run *)schedule(CHANNEL_PROGRAMS, schedule_delay_ms(), end_program,
                                    sizeof run) = run;
}

struct kz_runner *kz_runner_create(uv_loop_t *loop, const char *path, bool logs_errors)
{
    (void)loop, (void)path, (void)logs_errors;
    return kz_alloc_zeroed(1);
}

void kz_runner_run(struct kz_runner *runner, const json_t *input, uint64_t timeout_ms,
                   kz_run_callback callback, void *data)
{
    (void)runner, (void)timeout_ms;
    KZ_ASSERT(json_is_object(input));
    begin_program((struct program_run){.on_checked = callback, .data = data});
}

void kz_runner_stop(struct kz_runner *runner)
{
    (void)runner;
}

void kz_runner_destroy(struct kz_runner *runner)
{
    free(runner);
}

struct kz_whatif_launcher *kz_whatif_launcher_create(uv_loop_t *loop, const char *data)
{
    (void)loop, (void)data;
    return kz_alloc_zeroed(1);
}

bool kz_whatif_launcher_begin(struct kz_whatif_launcher *launcher, const char *line, size_t size,
                              kz_whatif_callback callback, void *callback_data)
{
    (void)launcher;
    KZ_ASSERT(memchr(line, '\n', size) == NULL);
    if (is_simulating) return false;
    is_simulating = true;
    begin_program((struct program_run){.on_simulated = callback, .data = callback_data});
    return true;
}

void kz_whatif_launcher_stop(struct kz_whatif_launcher *launcher)
{
    (void)launcher;
}

void kz_whatif_launcher_destroy(struct kz_whatif_launcher *launcher)
{
    free(launcher);
}

/* ---- The witness ---- */

struct witness_reply {
    kz_add_checkpoint_callback *done;
    void *data;
    struct kz_witness_response response;
    char body[256];
};

static struct kz_verifier_key witness;

/* kz_serve() remembers the log key of an earlier input, so the option is always set. A gateway
 * without witnesses loses the key here. */
struct kz_submitter *__wrap_kz_submitter_open(uv_loop_t *loop,
                                              const struct kz_gateway_options *options,
                                              struct kz_key *log_key, struct kz_mirror *mirror,
                                              struct kezek_client *client)
{
    witness = options->witnesses.keys.keys[0];
    if (options->witnesses.keys.count > 0)
        return __real_kz_submitter_open(loop, options, log_key, mirror, client);
    kz_key_destroy(log_key);
    return NULL;
}

struct kz_transfers *__wrap_kz_transfers_create(uv_loop_t *loop)
{
    (void)loop;
    return NULL;
}

void __wrap_kz_transfers_abort(struct kz_transfers *transfers)
{
    (void)transfers;
    schedule_flush(CHANNEL_PROGRAMS);
}

void __wrap_kz_transfers_close(struct kz_transfers *transfers)
{
    (void)transfers;
}

static void reply_as_witness(void *task)
{
    struct witness_reply *reply = task;
    reply->done(reply->data, &reply->response);
}

void __wrap_kz_add_checkpoint_send(struct kz_transfers *transfers,
                                   const struct kz_add_checkpoint *request,
                                   kz_add_checkpoint_callback *done, void *data)
{
    struct witness_reply *reply =
        schedule(CHANNEL_PROGRAMS, schedule_delay_ms(), reply_as_witness, sizeof *reply);
    uint8_t bytes[KZ_KEY_ID_SIZE + 8 + KZ_SIGNATURE_SIZE];
    char base64[KZ_BASE64_SIZE(sizeof bytes) + 1] = "";
    char text[KZ_WITNESSED_NOTE_SIZE];
    long long now_s = time(NULL);
    int size = snprintf(text, sizeof text, "cosignature/v1\ntime %lld\n%.*s\n", now_s,
                        (int)(strstr(request->note, "\n\n") - request->note), request->note);

    (void)transfers;
    memcpy(bytes, witness.id, KZ_KEY_ID_SIZE);
    for (unsigned i = 0; i < 8; i++)
        bytes[KZ_KEY_ID_SIZE + i] = (uint8_t)(now_s >> (56 - 8 * i));
    KZ_ASSERT(kz_key_sign(credentials_key('u'), text, (size_t)size, bytes + KZ_KEY_ID_SIZE + 8));
    (void)kz_base64_write(bytes, sizeof bytes, base64);
    (void)snprintf(reply->body, sizeof reply->body, KZ_SIGNATURE_LINE WITNESS_NAME " %s\n", base64);
    reply->done = done;
    reply->data = data;
    reply->response = (struct kz_witness_response){
        .old_size = request->old_size,
        .status = settings[SETTING_PROGRAM] == 0 ? 200 : 400 + settings[SETTING_PROGRAM],
        .body = reply->body,
        .body_size = strlen(reply->body)};
}
