/* SPDX-License-Identifier: Apache-2.0 */
/* The external program channel. It runs the program once for each message, and maps the exit code
 * to a delivery result. */
#include "client/services/notifier/channels/external_program.h"

#include "client/common/process/logger.h"
#include "client/services/notifier/content/recipient.h"
#include "client/services/shared/ipc/program_runner.h"
#include "statemachine/base/allocator.h"

#include <stdlib.h>
#include <sysexits.h>

#define IN_FLIGHT_MAX 32
#define TIMEOUT_MS    60000

struct kz_program {
    const char *path;
    struct kz_runner *runner;
};

struct program_delivery {
    const struct kz_program *program;
    kz_delivery_callback sent;
    void *data;
};

static void on_program_ended(void *data, const struct kz_run_result *run)
{
    struct program_delivery *pending = data;
    struct kz_delivery delivery = {.result = KZ_DELIVERY_RETRY, .reason = run->reason};

    if (run->exit_code == 0) delivery = (struct kz_delivery){.result = KZ_DELIVERY_ACCEPTED};
    if (run->exit_code == EX_DATAERR) delivery.result = KZ_DELIVERY_REJECTED;
    if (delivery.result == KZ_DELIVERY_RETRY)
        kz_logger_write(KZ_LEVEL_WARNING, "program_failed program=%s code=%d signal=%d reason=%s",
                        pending->program->path, run->exit_code, run->signal, run->reason);
    pending->sent(pending->data, &delivery);
    free(pending);
}

static void send_message(void *context, const struct kz_notification_text *message,
                         kz_delivery_callback sent, void *data)
{
    static const char *const languages[] = {"kk", "ru", "en"};
    const struct kz_program *program = context;
    const char *refusal = kz_recipient_refusal(message->to->address);

    /* An earlier version may have stored a recipient that is no longer accepted. */
    if (refusal != NULL) {
        sent(data, &(struct kz_delivery){.result = KZ_DELIVERY_REJECTED, .reason = refusal});
        return;
    }
    struct program_delivery *pending = kz_allocator_system.allocate(NULL, sizeof *pending);
    json_t *input = json_pack("{ss ss ss}", "to", message->to->address, "language",
                              languages[message->to->language], "text", message->short_text);

    *pending = (struct program_delivery){program, sent, data};
    kz_runner_run(program->runner, input, TIMEOUT_MS, on_program_ended, pending);
    json_decref(input);
}

struct kz_program *kz_program_create(uv_loop_t *loop, const char *path)
{
    struct kz_program *program = kz_allocator_system.allocate(NULL, sizeof *program);

    program->path = path;
    program->runner = kz_runner_create(loop, path, true);
    return program;
}

void kz_program_stop(struct kz_program *program)
{
    if (program != NULL) kz_runner_stop(program->runner);
}

void kz_program_destroy(struct kz_program *program)
{
    if (program == NULL) return;
    kz_runner_destroy(program->runner);
    free(program);
}

struct kz_sender kz_program_sender(struct kz_program *program)
{
    return (struct kz_sender){
        .send = send_message, .context = program, .in_flight_max = IN_FLIGHT_MAX};
}
