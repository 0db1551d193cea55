/* SPDX-License-Identifier: Apache-2.0 */
/* The launcher of what-if simulations. It spawns the child process with pipes for its input and
 * output, and kills it after a timeout. */
#include "client/services/gateway/whatif/launcher.h"

#include "client/common/process/logger.h"
#include "statemachine/base/allocator.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>

/* The time limit for a simulation. It is below the 60 s that a proxy waits for a response. */
#define TIMEOUT_MS 50000
#define TEXT_SIZE  4096

struct kz_whatif_launcher {
    uv_loop_t *loop;
    const char *data;
    uv_process_t process;
    uv_pipe_t input;
    uv_pipe_t output;
    uv_timer_t timeout;
    uv_write_t write;
    unsigned open; /* The number of open libuv handles, or 0 if no simulation is running. */
    int code;
    char line[TEXT_SIZE];
    char text[TEXT_SIZE];
    size_t size;
    kz_whatif_callback callback;
    void *callback_data;
};

struct kz_whatif_launcher *kz_whatif_launcher_create(uv_loop_t *loop, const char *data)
{
    struct kz_whatif_launcher *launcher = kz_allocator_system.allocate(NULL, sizeof *launcher);
    launcher->loop = loop;
    launcher->data = data;
    return launcher;
}

static void on_closed(uv_handle_t *handle)
{
    struct kz_whatif_launcher *launcher = handle->data;
    if (--launcher->open == 0)
        launcher->callback(launcher->callback_data, launcher->code, launcher->text, launcher->size);
}

static void close_handle(void *handle)
{
    if (!uv_is_closing(handle)) uv_close(handle, on_closed);
}

static void on_exit_status(uv_process_t *process, int64_t code, int signal)
{
    struct kz_whatif_launcher *launcher = process->data;

    launcher->code = signal == 0 ? (int)code : -1;
    if (signal != 0) kz_logger_write(KZ_LEVEL_WARNING, "trial_ended signal=%d", signal);
    close_handle(&launcher->process);
    close_handle(&launcher->timeout);
}

static void on_timeout(uv_timer_t *timer)
{
    kz_whatif_launcher_stop(timer->data);
}

static void on_written(uv_write_t *write, int status)
{
    struct kz_whatif_launcher *launcher = write->data;
    (void)status;
    close_handle(&launcher->input);
}

static void on_allocate(uv_handle_t *handle, size_t size, uv_buf_t *out_buffer)
{
    struct kz_whatif_launcher *launcher = handle->data;
    (void)size;
    *out_buffer =
        uv_buf_init(launcher->text + launcher->size, TEXT_SIZE - (unsigned)launcher->size);
}

static void on_read(uv_stream_t *stream, ssize_t size, const uv_buf_t *buffer)
{
    struct kz_whatif_launcher *launcher = stream->data;
    (void)buffer;
    if (size < 0)
        close_handle(stream);
    else
        launcher->size += (size_t)size;
}

static int start(struct kz_whatif_launcher *launcher)
{
    /* /proc/self/exe is the binary of this process, even if an upgrade has since replaced the
     * installed file. The child therefore runs the same version. */
    char program[] = "/proc/self/exe";
    char name[] = "kezek-gateway";
    char command[] = "trial";
    char *data = strdup(launcher->data);
    char *arguments[] = {name, command, data, NULL};
    uv_stdio_container_t files[] = {
        {.flags = UV_CREATE_PIPE | UV_READABLE_PIPE,
         .data.stream = (uv_stream_t *)&launcher->input},
        {.flags = UV_CREATE_PIPE | UV_WRITABLE_PIPE,
         .data.stream = (uv_stream_t *)&launcher->output},
        {.flags = UV_INHERIT_FD, .data.fd = 2},
    };
    const uv_process_options_t options = {
        .exit_cb = on_exit_status,
        .file = program,
        .args = arguments,
        .stdio = files,
        .stdio_count = sizeof files / sizeof files[0],
    };
    int failed = uv_spawn(launcher->loop, &launcher->process, &options);
    free(data);
    return failed;
}

bool kz_whatif_launcher_begin(struct kz_whatif_launcher *launcher, const char *line, size_t size,
                              kz_whatif_callback callback, void *callback_data)
{
    if (launcher->open > 0 || size > sizeof launcher->line) return false;
    memcpy(launcher->line, line, size);
    launcher->size = 0;
    launcher->code = -1;
    launcher->open = 4;
    launcher->callback = callback;
    launcher->callback_data = callback_data;
    (void)uv_pipe_init(launcher->loop, &launcher->input, 0);
    (void)uv_pipe_init(launcher->loop, &launcher->output, 0);
    (void)uv_timer_init(launcher->loop, &launcher->timeout);
    launcher->process.data = launcher->input.data = launcher->output.data = launcher->timeout.data =
        launcher->write.data = launcher;

    int failed = start(launcher);
    if (failed != 0) {
        kz_logger_write(KZ_LEVEL_ERROR, "trial_failed reason=%s", uv_strerror(failed));
        close_handle(&launcher->process);
        close_handle(&launcher->timeout);
        close_handle(&launcher->input);
        close_handle(&launcher->output);
        return true;
    }
    uv_buf_t buffer = uv_buf_init(launcher->line, (unsigned)size);
    (void)uv_timer_start(&launcher->timeout, on_timeout, TIMEOUT_MS, 0);
    (void)uv_read_start((uv_stream_t *)&launcher->output, on_allocate, on_read);
    if (uv_write(&launcher->write, (uv_stream_t *)&launcher->input, &buffer, 1, on_written) != 0)
        close_handle(&launcher->input);
    return true;
}

void kz_whatif_launcher_stop(struct kz_whatif_launcher *launcher)
{
    /* Do not send a signal if the handle is closing. In that case the child has exited or never
     * started, so its process ID is stale or 0. A signal to that ID could kill other processes. */
    if (launcher->open == 0 || uv_is_closing((uv_handle_t *)&launcher->process)) return;
    (void)uv_process_kill(&launcher->process, SIGKILL);
}

void kz_whatif_launcher_destroy(struct kz_whatif_launcher *launcher)
{
    free(launcher);
}
