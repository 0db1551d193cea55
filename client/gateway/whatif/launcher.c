/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/whatif/launcher.h"

#include "client/common/process/logger.h"
#include "statemachine/base/allocator.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>

#define PATIENCE_MS 50000 /* a proxy waits for 60 s */
#define TEXT_SIZE   4096

struct kz_whatif_launcher {
    uv_loop_t *loop;
    const char *data;
    uv_process_t process;
    uv_pipe_t input;
    uv_pipe_t output;
    uv_timer_t patience;
    uv_write_t write;
    unsigned open; /* handles; 0: nothing is under way */
    int code;
    char line[TEXT_SIZE];
    char text[TEXT_SIZE];
    size_t size;
    kz_trials_callback callback;
    void *its_data;
};

struct kz_whatif_launcher *kz_whatif_launcher_create(uv_loop_t *loop, const char *data)
{
    struct kz_whatif_launcher *trials = kz_allocator_system.allocate(NULL, sizeof *trials);
    trials->loop = loop;
    trials->data = data;
    return trials;
}

static void on_closed(uv_handle_t *handle)
{
    struct kz_whatif_launcher *trials = handle->data;
    if (--trials->open == 0)
        trials->callback(trials->its_data, trials->code, trials->text, trials->size);
}

static void close_handle(void *handle)
{
    if (!uv_is_closing(handle)) uv_close(handle, on_closed);
}

static void on_ended(uv_process_t *process, int64_t code, int signal)
{
    struct kz_whatif_launcher *trials = process->data;

    trials->code = signal == 0 ? (int)code : -1;
    if (signal != 0) kz_logger_write(KZ_LEVEL_WARNING, "trial_ended signal=%d", signal);
    close_handle(&trials->process);
    close_handle(&trials->patience);
}

static void on_patience(uv_timer_t *timer)
{
    kz_whatif_launcher_stop(timer->data);
}

static void on_written(uv_write_t *write, int status)
{
    struct kz_whatif_launcher *trials = write->data;
    (void)status;
    close_handle(&trials->input);
}

static void give_room(uv_handle_t *handle, size_t size, uv_buf_t *out_buffer)
{
    struct kz_whatif_launcher *trials = handle->data;
    (void)size;
    *out_buffer = uv_buf_init(trials->text + trials->size, TEXT_SIZE - (unsigned)trials->size);
}

static void on_read(uv_stream_t *stream, ssize_t size, const uv_buf_t *buffer)
{
    struct kz_whatif_launcher *trials = stream->data;
    (void)buffer;
    if (size < 0)
        close_handle(stream);
    else
        trials->size += (size_t)size;
}

static int start(struct kz_whatif_launcher *trials)
{
    char program[] = "/proc/self/exe"; /* this very version, even after an update */
    char name[] = "kezek-gateway";
    char command[] = "trial";
    char *data = strdup(trials->data);
    char *arguments[] = {name, command, data, NULL};
    uv_stdio_container_t files[] = {
        {.flags = UV_CREATE_PIPE | UV_READABLE_PIPE, .data.stream = (uv_stream_t *)&trials->input},
        {.flags = UV_CREATE_PIPE | UV_WRITABLE_PIPE, .data.stream = (uv_stream_t *)&trials->output},
        {.flags = UV_INHERIT_FD, .data.fd = 2},
    };
    const uv_process_options_t options = {
        .exit_cb = on_ended,
        .file = program,
        .args = arguments,
        .stdio = files,
        .stdio_count = sizeof files / sizeof files[0],
    };
    int failed = uv_spawn(trials->loop, &trials->process, &options);
    free(data);
    return failed;
}

bool kz_whatif_launcher_begin(struct kz_whatif_launcher *trials, const char *line, size_t size,
                              kz_trials_callback callback, void *its_data)
{
    if (trials->open > 0 || size > sizeof trials->line) return false;
    memcpy(trials->line, line, size);
    trials->size = 0;
    trials->code = -1;
    trials->open = 4;
    trials->callback = callback;
    trials->its_data = its_data;
    (void)uv_pipe_init(trials->loop, &trials->input, 0);
    (void)uv_pipe_init(trials->loop, &trials->output, 0);
    (void)uv_timer_init(trials->loop, &trials->patience);
    trials->process.data = trials->input.data = trials->output.data = trials->patience.data =
        trials->write.data = trials;

    int failed = start(trials);
    if (failed != 0) {
        kz_logger_write(KZ_LEVEL_ERROR, "trial_failed reason=%s", uv_strerror(failed));
        close_handle(&trials->process);
        close_handle(&trials->patience);
        close_handle(&trials->input);
        close_handle(&trials->output);
        return true;
    }
    uv_buf_t buffer = uv_buf_init(trials->line, (unsigned)size);
    (void)uv_timer_start(&trials->patience, on_patience, PATIENCE_MS, 0);
    (void)uv_read_start((uv_stream_t *)&trials->output, give_room, on_read);
    if (uv_write(&trials->write, (uv_stream_t *)&trials->input, &buffer, 1, on_written) != 0)
        close_handle(&trials->input);
    return true;
}

void kz_whatif_launcher_stop(struct kz_whatif_launcher *trials)
{
    if (trials->open > 0) (void)uv_process_kill(&trials->process, SIGKILL);
}

void kz_whatif_launcher_destroy(struct kz_whatif_launcher *trials)
{
    free(trials);
}
