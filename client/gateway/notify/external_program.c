/* SPDX-License-Identifier: Apache-2.0 */
/* The external program channel. It spawns one process for each message and maps the exit code to a
 * delivery result. */
#include "client/gateway/notify/external_program.h"

#include "client/common/process/logger.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <jansson.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

#define IN_FLIGHT_MAX 32
#define TIMEOUT_MS    60000

struct kz_program {
    uv_loop_t *loop;
    char *path;
};

/* One execution of the program. */
struct program_run {
    struct kz_program *program;
    uv_process_t process;
    uv_pipe_t input;
    uv_timer_t timeout;
    uv_write_t write;
    char *text;
    unsigned open; /* The number of libuv handles that are still open. */
    enum kz_delivery_result result;
    kz_delivery_callback sent;
    void *data;
};

static void on_closed(uv_handle_t *handle)
{
    struct program_run *run = handle->data;

    if (--run->open > 0) return;
    run->sent(run->data, &(struct kz_delivery){.result = run->result});
    free(run->text);
    free(run);
}

static void close_handle(struct program_run *run, uv_handle_t *handle)
{
    handle->data = run;
    if (!uv_is_closing(handle)) uv_close(handle, on_closed);
}

static void close_run(struct program_run *run)
{
    close_handle(run, (uv_handle_t *)&run->process);
    close_handle(run, (uv_handle_t *)&run->timeout);
    close_handle(run, (uv_handle_t *)&run->input);
}

static void on_exit_status(uv_process_t *process, int64_t code, int signal)
{
    struct program_run *run = process->data;

    if (code == 0 && signal == 0) {
        run->result = KZ_DELIVERY_ACCEPTED;
    } else if (code == EX_DATAERR) {
        run->result = KZ_DELIVERY_REJECTED;
    } else {
        kz_logger_write(KZ_LEVEL_WARNING, "program_failed program=%s code=%" PRId64 " signal=%d",
                        run->program->path, code, signal);
    }
    close_run(run);
}

static void on_timeout(uv_timer_t *timer)
{
    struct program_run *run = timer->data;
    (void)uv_process_kill(&run->process, SIGKILL);
}

/* Closes the program's standard input to mark the end of the message. A write error is ignored:
 * even if the program does not read its input, the exit code determines the result. */
static void on_written(uv_write_t *write, int status)
{
    struct program_run *run = write->data;
    (void)status;
    close_handle(run, (uv_handle_t *)&run->input);
}

static char *encode_input(const struct kz_notification_text *message)
{
    static const char *const languages[] = {"kk", "ru", "en"};
    json_t *json = json_pack("{ss ss ss}", "to", message->to->address, "language",
                             languages[message->to->language], "text", message->short_text);
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);

    KZ_ASSERT(out != NULL);
    (void)json_dumpf(json, out, JSON_COMPACT);
    (void)fputc('\n', out);
    (void)fclose(out);
    json_decref(json);
    return text;
}

static int start(struct program_run *run)
{
    char *arguments[] = {run->program->path, NULL};
    uv_stdio_container_t files[] = {
        {.flags = UV_CREATE_PIPE | UV_READABLE_PIPE, .data.stream = (uv_stream_t *)&run->input},
        {.flags = UV_IGNORE},
        {.flags = UV_INHERIT_FD, .data.fd = 2},
    };
    const uv_process_options_t options = {
        .exit_cb = on_exit_status,
        .file = run->program->path,
        .args = arguments,
        .stdio = files,
        .stdio_count = sizeof files / sizeof files[0],
    };
    return uv_spawn(run->program->loop, &run->process, &options);
}

static void send_message(void *context, const struct kz_notification_text *message,
                         kz_delivery_callback sent, void *data)
{
    struct kz_program *program = context;
    struct program_run *run = kz_allocator_system.allocate(NULL, sizeof *run);

    *run = (struct program_run){.program = program,
                                .text = encode_input(message),
                                .open = 3,
                                .result = KZ_DELIVERY_RETRY,
                                .sent = sent,
                                .data = data};
    run->process.data = run->timeout.data = run->write.data = run;
    (void)uv_pipe_init(program->loop, &run->input, 0);
    (void)uv_timer_init(program->loop, &run->timeout);
    int failed = start(run);
    if (failed != 0) {
        kz_logger_write(KZ_LEVEL_ERROR, "program_failed program=%s reason=%s", program->path,
                        uv_strerror(failed));
        close_run(run);
        return;
    }
    uv_buf_t buffer = uv_buf_init(run->text, (unsigned)strlen(run->text));
    (void)uv_timer_start(&run->timeout, on_timeout, TIMEOUT_MS, 0);
    if (uv_write(&run->write, (uv_stream_t *)&run->input, &buffer, 1, on_written) != 0)
        close_handle(run, (uv_handle_t *)&run->input);
}

struct kz_program *kz_program_create(uv_loop_t *loop, const char *path)
{
    struct kz_program *program = kz_allocator_system.allocate(NULL, sizeof *program);

    program->loop = loop;
    program->path = strdup(path);
    KZ_ASSERT(program->path != NULL);
    return program;
}

void kz_program_destroy(struct kz_program *program)
{
    if (program == NULL) return;
    free(program->path);
    free(program);
}

struct kz_sender kz_program_sender(struct kz_program *program)
{
    return (struct kz_sender){
        .send = send_message, .context = program, .in_flight_max = IN_FLIGHT_MAX};
}
