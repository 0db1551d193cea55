/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the gateway's router and handlers. Each input starts a new gateway on the ledger of
 * router/town.c. Every request must get exactly one response, and the gateway must then stop
 * without leaking memory or a handle. Everything outside the process has a stand-in in router/.
 *
 * An input is text. A request is one line, in which the body and the headers are optional:
 *
 *   f00000000 POST /api/v1/applications/11/claim|{"kindergartens":[1]}|Accept-Language: en
 *
 * The first character is the caller: a key of KEY_LETTERS, f for the family, P for a partner, F for
 * both, X for a false partner, and anything else for no credentials. The digits are enum setting. A
 * command in the body's member `record` is encoded and signed. The request id is a hash of the text
 * after the digits, so a repeated line is a retry.
 *
 * Other lines are "skip SECONDS", which moves the cluster's clock, "disconnect", "rollback",
 * "diverge" and "stop". The first line may be "minimal", for a gateway without optional services,
 * or "cold", for one that has not read the ledger yet. */
#include "client/services/gateway/program/service.h"
#include "tests/fuzz/router/harness.h"

#include <sys/stat.h>

#define LINES_MAX   48
#define SKIP_MAX_S  (400 * 86400)
#define STARTUP_MS  700
#define RESPONSE_MS 120000
#define STOP_MS     39000 /* A second later, the gateway would exit without a report. */

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

WRAP(uv_loop_close);
WRAP(uv_run);

static struct kz_gateway_options minimal = {.cluster.key = "g",
                                            .open_entries = true,
                                            .pseudonyms_a_day = 1000,
                                            .applications_an_hour = 1000};
static struct kz_gateway_options complete = {
    .cluster.key = "g",
    .demo = true,
    .demo_key = "A",
    .pseudonyms = "pseudonyms",
    .messages = "notifier",
    .pseudonyms_a_day = 8,
    .applications_an_hour = 4,
    .population_program = "register",
    .population_parent = true,
    .population_timeout_ms = 3000,
    .population_refusals_an_hour = 2,
    .log_origin = "kezek.invalid/log",
    .witnesses = {.keys = {.count = 1}},
};
static char *input;

static bool starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

static void send_request(char *line)
{
    static const uint64_t pauses_ms[10] = {20, 0, 0, 0, 1, 6, 150, 1100, 2500, 16000};

    for (unsigned i = 0; i < SETTING_END; i++)
        settings[i] = (uint8_t)(line[1 + i] - '0') % 10;
    char *request = credentials_write_request(line[0], line + SETTING_END + 2);
    server_receive(request);
    free(request);
    uint64_t pause_ms = pauses_ms[settings[SETTING_PAUSE]];
    if (pause_ms > 0) (void)schedule_run(pause_ms);
}

static void run_line(char *line)
{
    if (starts_with(line, "skip ")) {
        ledger_advance((int64_t)(strtoull(line + strlen("skip "), NULL, 10) % SKIP_MAX_S) * 1000);
    } else if (starts_with(line, "disconnect")) {
        server_close_streams();
    } else if (starts_with(line, "rollback")) {
        ledger_report_rollback();
    } else if (starts_with(line, "diverge")) {
        ledger_report_divergence();
    } else if (strlen(line) > SETTING_END + 2) {
        send_request(line);
    }
}

static void run_input(void)
{
    char *rest = input;

    if (!starts_with(input, "cold")) (void)schedule_run(STARTUP_MS);
    for (unsigned i = 0; i < LINES_MAX && rest != NULL; i++) {
        if (starts_with(rest, "stop")) return;
        run_line(strsep(&rest, "\n"));
    }
    for (unsigned waited_ms = 0; waited_ms < RESPONSE_MS && server_unanswered_count() > 0;
         waited_ms += 100)
        (void)schedule_run(100);
    KZ_ASSERT(server_unanswered_count() == 0);
}

/* kz_serve() calls this once it has started the gateway. */
int __wrap_uv_run(uv_loop_t *loop, uv_run_mode mode)
{
    (void)loop, (void)mode;
    run_input();
    process_terminate();
    bool has_stopped = !schedule_run(STOP_MS);
    KZ_ASSERT(has_stopped);
    return 0;
}

int __wrap_uv_loop_close(uv_loop_t *loop)
{
    bool are_handles_closed = __real_uv_loop_close(loop) == 0;

    KZ_ASSERT(are_handles_closed);
    return 0;
}

static void write_pages(void)
{
    static const char *const directories[] = {"pages", "pages/kk", "pages/assets"};
    static const char *const files[] = {"pages/kk/index.html", "pages/kk/n.html",
                                        "pages/kk/404.html",   "pages/kk/receipt.html",
                                        "pages/assets/a.js",   "pages/assets/a.js.gz",
                                        "pages/assets/a.js.br"};

    for (size_t i = 0; i < COUNT(directories); i++)
        KZ_ASSERT(mkdir(process_path(directories[i]), 0700) == 0);
    for (size_t i = 0; i < COUNT(files); i++)
        process_write_file(files[i], "<!--kezek:application--><!--kezek:number--><!--kezek:next-->"
                                     "<!--kezek:data--><!--kezek:department--><!--kezek:other-->");
}

static void set_path(char option[static KZ_OPTION_SIZE], const char *name)
{
    (void)snprintf(option, KZ_OPTION_SIZE, "%s", process_path(name));
}

/* If the gateway refused a kind of credential, the target would pass without reaching its routes.
 */
static void check_credentials(void)
{
    static const char text[] = "f00000000 POST /api/v1/applications/10/rest|{}\n"
                               "P00000000 POST /api/v1/pseudonyms|{\"iin\":[\"250101500101\"]}\n"
                               "h00000000 GET /api/v1/kindergartens/1\n"
                               "c00000000 POST /api/v1/applications/12/ready|"
                               "{\"record\":{\"type\":\"ready\",\"application\":12}}\n";

    (void)LLVMFuzzerTestOneInput((const uint8_t *)text, strlen(text));
    KZ_ASSERT(server_success_count() == 4);
}

int LLVMFuzzerInitialize(int *argc, char ***argv)
{
    (void)argc, (void)argv;
    credentials_prepare();
    ledger_prepare();
    write_pages();
    set_path(minimal.cluster.data, "data");
    set_path(minimal.log_key, "key");
    set_path(complete.cluster.data, "data");
    set_path(complete.log_key, "key");
    set_path(complete.pages, "pages");
    set_path(complete.demo_clock_file, "clock");
    kz_verifier_key_init(&complete.witnesses.keys.keys[0], WITNESS_NAME, KZ_KEY_TYPE_COSIGNATURE,
                         kz_key_public(credentials_key('u')));
    check_credentials();
    return 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    input = kz_alloc_zeroed(size + 1);
    memcpy(input, data, size);
    schedule_reset();
    ledger_open();
    KZ_ASSERT(kz_serve(starts_with(input, "minimal") ? &minimal : &complete) == 0);
    server_reset_gateway();
    ledger_close();
    process_remove("data");
    free(input);
    return 0;
}
