/* SPDX-License-Identifier: Apache-2.0 */
/* Runs an operator's program with posix_spawn(), because uv_spawn() forks the whole process. */
#include "client/services/shared/ipc/program_runner.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <sys/wait.h>
#include <unistd.h>

#define STOP_GRACE_MS 2000

/* One execution of the program. It lives until the child has been reaped, which for a killed child
 * is after the result has been reported. */
struct program_run {
    LIST_ENTRY(program_run) link;
    pid_t child; /* It is 0 if the program did not start. */
    uv_signal_t child_signal;
    uv_timer_t timer;
    uint64_t started_ms;
    unsigned open_handle_count;
    struct kz_run_result result;
    kz_run_callback callback; /* It is NULL once the result has been reported. */
    void *data;
};

struct kz_runner {
    uv_loop_t *loop;
    char *path;
    bool logs_errors;
    bool is_stopping;
    LIST_HEAD(program_run_list, program_run) unreported;
};

struct kz_runner *kz_runner_create(uv_loop_t *loop, const char *path, bool logs_errors)
{
    struct kz_runner *runner = kz_allocator_system.allocate(NULL, sizeof *runner);

    *runner = (struct kz_runner){.loop = loop, .path = strdup(path), .logs_errors = logs_errors};
    KZ_ASSERT(runner->path != NULL);
    return runner;
}

void kz_runner_destroy(struct kz_runner *runner)
{
    if (runner == NULL) return;
    KZ_ASSERT(LIST_EMPTY(&runner->unreported));
    free(runner->path);
    free(runner);
}

/* ---- The end of a run ---- */

static void on_closed(uv_handle_t *handle)
{
    struct program_run *run = handle->data;
    if (--run->open_handle_count == 0) free(run);
}

static void close_run(struct program_run *run)
{
    uv_close((uv_handle_t *)&run->child_signal, on_closed);
    uv_close((uv_handle_t *)&run->timer, on_closed);
}

static void report(struct program_run *run)
{
    kz_run_callback callback = run->callback;

    if (callback == NULL) return;
    run->callback = NULL;
    LIST_REMOVE(run, link);
    callback(run->data, &run->result);
}

/* Ends RUN and returns true if its child has exited. */
static bool reap(struct program_run *run)
{
    struct kz_run_result *result = &run->result;
    int status = 0;

    if (run->child == 0 || waitpid(run->child, &status, WNOHANG) != run->child) return false;
    if (WIFEXITED(status)) {
        result->exit_code = WEXITSTATUS(status);
        (void)snprintf(result->reason, sizeof result->reason, "the program exited with code %d",
                       result->exit_code);
    } else {
        result->signal = WTERMSIG(status);
        (void)snprintf(result->reason, sizeof result->reason, "the program was killed by signal %d",
                       result->signal);
    }
    close_run(run);
    report(run);
    return true;
}

static void on_child_signal(uv_signal_t *signal, int number)
{
    (void)number;
    (void)reap(signal->data);
}

static void on_timer(uv_timer_t *timer)
{
    struct program_run *run = timer->data;

    if (reap(run)) return;
    if (run->child == 0) {
        close_run(run);
    } else {
        /* The child has not been reaped, so its id cannot belong to another process group. */
        (void)kill(-run->child, SIGKILL);
        run->result.signal = SIGKILL;
        (void)snprintf(run->result.reason, sizeof run->result.reason,
                       "the program timed out after %" PRIu64 " ms",
                       uv_now(timer->loop) - run->started_ms);
    }
    report(run);
}

void kz_runner_stop(struct kz_runner *runner)
{
    runner->is_stopping = true;
    for (struct program_run *run = LIST_FIRST(&runner->unreported); run != NULL;
         run = LIST_NEXT(run, link)) {
        if (uv_timer_get_due_in(&run->timer) > STOP_GRACE_MS)
            (void)uv_timer_start(&run->timer, on_timer, STOP_GRACE_MS, 0);
    }
}

/* ---- The start of a run. These functions return 0 or an errno value. ---- */

/* Opens a pipe that holds INPUT and then ends. A pipe always has room for PIPE_BUF bytes, so the
 * write does not depend on the program. */
static int open_input(const json_t *input, int *out_descriptor)
{
    char line[PIPE_BUF];
    int ends[2];
    size_t size = json_dumpb(input, line, sizeof line, JSON_COMPACT);

    if (size == 0 || size >= sizeof line) return EMSGSIZE;
    if (pipe2(ends, O_CLOEXEC) != 0) return errno;
    line[size++] = '\n';
    int failure = write(ends[1], line, size) < 0 ? errno : 0;
    explicit_bzero(line, size);
    (void)close(ends[1]);
    if (failure != 0) (void)close(ends[0]);
    if (failure == 0) *out_descriptor = ends[0];
    return failure;
}

static int add_files(const struct kz_runner *runner, int input, posix_spawn_file_actions_t *files)
{
    int failure = posix_spawn_file_actions_adddup2(files, input, STDIN_FILENO);

    if (failure == 0)
        failure = posix_spawn_file_actions_addopen(files, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
    if (failure == 0 && !runner->logs_errors)
        failure = posix_spawn_file_actions_adddup2(files, STDOUT_FILENO, STDERR_FILENO);
    /* LMDB opens the ledger without O_CLOEXEC. */
    if (failure == 0) failure = posix_spawn_file_actions_addclosefrom_np(files, STDERR_FILENO + 1);
    return failure;
}

static int spawn(const struct kz_runner *runner, const posix_spawn_file_actions_t *files,
                 pid_t *out_child)
{
    char shell[] = "/bin/sh";
    char *arguments[] = {shell, runner->path, NULL};
    posix_spawnattr_t attributes;
    sigset_t signals;
    int failure = posix_spawnattr_init(&attributes);

    if (failure != 0) return failure;
    (void)sigemptyset(&signals);
    (void)posix_spawnattr_setsigmask(&attributes, &signals);
    (void)sigfillset(&signals); /* This process ignores SIGPIPE, but the program must not. */
    (void)posix_spawnattr_setsigdefault(&attributes, &signals);
    (void)posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK |
                                                    POSIX_SPAWN_SETSIGDEF);
    failure = posix_spawnp(out_child, runner->path, files, &attributes, arguments + 1, environ);
    /* Like execvp(), treat a file without a "#!" line as a shell script. */
    if (failure == ENOEXEC)
        failure = posix_spawn(out_child, shell, files, &attributes, arguments, environ);
    (void)posix_spawnattr_destroy(&attributes);
    return failure;
}

static int start(const struct kz_runner *runner, const json_t *input, pid_t *out_child)
{
    posix_spawn_file_actions_t files;
    int descriptor = -1;
    int failure = runner->is_stopping ? ECANCELED : open_input(input, &descriptor);

    if (failure != 0) return failure;
    failure = posix_spawn_file_actions_init(&files);
    if (failure == 0) {
        failure = add_files(runner, descriptor, &files);
        if (failure == 0) failure = spawn(runner, &files, out_child);
        (void)posix_spawn_file_actions_destroy(&files);
    }
    (void)close(descriptor);
    return failure;
}

void kz_runner_run(struct kz_runner *runner, const json_t *input, uint64_t timeout_ms,
                   kz_run_callback callback, void *data)
{
    struct program_run *run = kz_allocator_system.allocate(NULL, sizeof *run);
    pid_t child = 0;

    *run = (struct program_run){.started_ms = uv_now(runner->loop),
                                .open_handle_count = 2,
                                .result = {.exit_code = -1},
                                .callback = callback,
                                .data = data};
    LIST_INSERT_HEAD(&runner->unreported, run, link);
    (void)uv_timer_init(runner->loop, &run->timer);
    (void)uv_signal_init(runner->loop, &run->child_signal);
    run->timer.data = run->child_signal.data = run;
    (void)uv_signal_start(&run->child_signal, on_child_signal, SIGCHLD);

    int failure = start(runner, input, &child);
    if (failure == 0) {
        run->child = child;
    } else {
        (void)snprintf(run->result.reason, sizeof run->result.reason,
                       "the program cannot be started: %s", strerror(failure));
    }
    (void)uv_timer_start(&run->timer, on_timer, failure == 0 ? timeout_ms : 0, 0);
}
