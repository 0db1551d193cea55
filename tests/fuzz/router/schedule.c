/* SPDX-License-Identifier: Apache-2.0 */
/* Virtual time, and the tasks with which the stand-ins respond later. */
#include "tests/fuzz/router/harness.h"

#include <sys/syscall.h>
#include <unistd.h>

#define START_S 1000

WRAP(uv_loop_init);
WRAP(uv_queue_work);
WRAP(uv_run);

struct task {
    uv_timer_t timer;
    struct task *next;
    enum channel channel;
    uint64_t due_ms;
    void (*run)(void *argument);
    void *argument;
};

unsigned settings[SETTING_END];

static uv_loop_t *gateway_loop;
static uint64_t elapsed_ms;
static struct task *tasks[CHANNEL_END];

/* This replaces the C library's function, because --wrap does not reach the shared libuv. */
int clock_gettime(clockid_t clock, struct timespec *out_time)
{
    if (clock != CLOCK_MONOTONIC && clock != CLOCK_MONOTONIC_COARSE)
        return (int)syscall(SYS_clock_gettime, clock, out_time);
    out_time->tv_sec = START_S + (time_t)(elapsed_ms / 1000);
    out_time->tv_nsec = (long)(elapsed_ms % 1000) * 1000000;
    return 0;
}

int __wrap_uv_loop_init(uv_loop_t *loop)
{
    gateway_loop = loop;
    return __real_uv_loop_init(loop);
}

void schedule_reset(void)
{
    elapsed_ms = 0;
    memset(settings, 0, sizeof settings);
}

static void on_closed(uv_handle_t *timer)
{
    free(timer->data);
}

static void on_due(uv_timer_t *timer)
{
    struct task *task = timer->data;

    KZ_ASSERT(tasks[task->channel] == task);
    tasks[task->channel] = task->next;
    task->run(task->argument);
    free(task->argument);
    uv_close((uv_handle_t *)timer, on_closed);
}

void *schedule(enum channel channel, uint64_t delay_ms, void (*run)(void *task), size_t size)
{
    struct task *task = kz_alloc_zeroed(sizeof *task);
    struct task **link = &tasks[channel];

    *task = (struct task){.channel = channel,
                          .due_ms = elapsed_ms + delay_ms,
                          .run = run,
                          .argument = kz_alloc_zeroed(size)};
    for (; *link != NULL; link = &(*link)->next)
        if ((*link)->due_ms > task->due_ms) task->due_ms = (*link)->due_ms;
    *link = task;
    (void)uv_timer_init(gateway_loop, &task->timer);
    task->timer.data = task;
    (void)uv_timer_start(&task->timer, on_due, task->due_ms - elapsed_ms, 0);
    return task->argument;
}

void schedule_visit(enum channel channel, void (*visit)(void *task, const void *data),
                    const void *data)
{
    for (struct task *task = tasks[channel]; task != NULL; task = task->next)
        visit(task->argument, data);
}

void schedule_flush(enum channel channel)
{
    while (tasks[channel] != NULL)
        on_due(&tasks[channel]->timer);
}

bool schedule_is_empty(enum channel channel)
{
    return tasks[channel] == NULL;
}

uint64_t schedule_delay_ms(void)
{
    static const uint64_t delays_ms[] = {0, 5, 300, 1900};
    return delays_ms[settings[SETTING_DELAY] % COUNT(delays_ms)];
}

uint64_t schedule_elapsed_ms(void)
{
    return elapsed_ms;
}

bool schedule_run(uint64_t span_ms)
{
    while (__real_uv_run(gateway_loop, UV_RUN_NOWAIT) != 0) {
        if (span_ms == 0) return true;
        int timeout_ms = uv_backend_timeout(gateway_loop);
        uint64_t step_ms =
            timeout_ms < 0 || (uint64_t)timeout_ms > span_ms ? span_ms : (uint64_t)timeout_ms;
        elapsed_ms += step_ms;
        span_ms -= step_ms;
    }
    return false;
}

static void run_work(void *task)
{
    uv_work_t *work = *(uv_work_t **)task;

    work->work_cb(work);
    work->after_work_cb(work, 0);
}

/* The thread pool's work runs on the loop, so that an input always has the same order of events. */
int __wrap_uv_queue_work(uv_loop_t *loop, uv_work_t *work, uv_work_cb run, uv_after_work_cb done)
{
    work->loop = loop;
    work->work_cb = run;
    work->after_work_cb = done;
    *(uv_work_t **)schedule(CHANNEL_THREAD_POOL, schedule_delay_ms(), run_work, sizeof work) = work;
    return 0;
}
