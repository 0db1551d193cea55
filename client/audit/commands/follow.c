/* SPDX-License-Identifier: Apache-2.0 */
/* kezek-audit follow: a copy of a running cluster's ledger, checked as it grows. */
#include "client/audit/audit.h"
#include "client/replay/mirror/event_loop.h"
#include "client/replay/mirror/mirror.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

#define LOOK_MS 200
#define LINE_MS 30000 /* from one line to the next in a log, while it catches up */

struct following {
    struct kz_mirror *follower;
    uv_signal_t signals[2];
    uv_timer_t timer;
    uint64_t entries_before; /* at the last line */
    uint32_t quiet_ms;       /* since then */
    bool on_terminal;
    bool was_current;
    bool is_reached; /* the last entry that is wanted */
    int exit_code;
};

static void clear_line(const struct following *following)
{
    if (following->on_terminal) (void)fputs("\r\033[K", stderr);
}

static void on_event(void *context, enum kz_logger_level level, const char *text)
{
    (void)level;
    clear_line(context);
    kz_report("%s", text);
}

static void end(struct following *following)
{
    for (size_t i = 0; i < 2; i++)
        uv_close((uv_handle_t *)&following->signals[i], NULL);
    uv_close((uv_handle_t *)&following->timer, NULL);
    kz_mirror_close(following->follower, NULL, NULL);
}

static void on_signal(uv_signal_t *signal, int number)
{
    (void)number;
    end(signal->data);
}

static void write_time(int64_t time_ms, char out[static 32])
{
    time_t seconds = (time_t)(time_ms / 1000);
    struct tm parts;
    (void)gmtime_r(&seconds, &parts);
    (void)strftime(out, 32, "%Y-%m-%d %H:%M:%SZ", &parts);
}

/* Shows where the copy stands: on a terminal a line that changes, in a log some that stay. */
static void show(struct following *following)
{
    char time[32];
    const struct kz_machine *machine = kz_mirror_machine(following->follower);
    uint64_t applied = kz_machine_applied(machine);
    bool is_current = kz_mirror_is_current(following->follower);
    write_time(kz_machine_time(machine), time);
    if (is_current && !following->was_current) {
        following->was_current = true;
        clear_line(following);
        kz_report("%" PRIu64 " entries are here and right, the last of %s", applied, time);
    }
    following->quiet_ms += LOOK_MS;
    if (!following->on_terminal && (is_current || following->quiet_ms < LINE_MS)) return;
    uint64_t rate = (applied - following->entries_before) * 1000 / following->quiet_ms;
    (void)fprintf(stderr, "%s%" PRIu64 " entries, the last of %s, %" PRIu64 " a second%s%s",
                  following->on_terminal ? "\r" : "kezek-audit: ", applied, time, rate,
                  is_current ? "" : ", catching up", following->on_terminal ? "\033[K" : "\n");
    following->entries_before = applied;
    following->quiet_ms = 0;
}

static void on_look(uv_timer_t *timer)
{
    struct following *following = timer->data;
    enum kz_status status = kz_mirror_stopped(following->follower, NULL);
    enum kz_status apart = kz_mirror_apart(following->follower, NULL);
    if (status == KZ_OK && apart == KZ_MISMATCH) status = apart;
    if (status == KZ_OK && !following->is_reached) {
        if (apart == KZ_OK) show(following);
        return;
    }
    if (status != KZ_OK)
        following->exit_code =
            status == KZ_MISMATCH || status == KZ_CORRUPT ? KZ_EXIT_NOT_VERIFIED : KZ_EXIT_FAILED;
    end(following);
}

static void on_reached(void *data)
{
    struct following *following = data;
    following->is_reached = true;
}

static int follow(const struct kz_mirror_options *given, uint64_t to)
{
    uv_loop_t loop;
    struct kz_error error;
    struct following following = {.on_terminal = isatty(STDERR_FILENO) == 1};
    struct kz_mirror_options options = *given;
    options.on_event = on_event;
    options.context = &following;

    (void)signal(SIGPIPE, SIG_IGN);
    if (kz_event_loop_init(&loop, &error) != KZ_OK) return kz_report_error(&error);
    if (kz_mirror_open(&loop, &options, &following.follower, &error) != KZ_OK) {
        (void)uv_loop_close(&loop);
        return kz_report_error(&error);
    }
    if (to > 0) kz_mirror_wait(following.follower, to, on_reached, &following);
    static const int numbers[] = {SIGINT, SIGTERM};
    for (size_t i = 0; i < 2; i++) {
        (void)uv_signal_init(&loop, &following.signals[i]);
        following.signals[i].data = &following;
        (void)uv_signal_start(&following.signals[i], on_signal, numbers[i]);
    }
    (void)uv_timer_init(&loop, &following.timer);
    following.timer.data = &following;
    (void)uv_timer_start(&following.timer, on_look, LOOK_MS, LOOK_MS);
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    (void)uv_loop_close(&loop);
    clear_line(&following);
    return following.exit_code;
}

int kz_audit_follow(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    uint64_t to = 0;
    struct kz_mirror_options request = {.data = NULL};
    const struct kz_option options[] = {
        {"--data", KZ_OPTION_TEXT, true, &request.data, 0, 0},
        {"--cluster-file", KZ_OPTION_TEXT, false, &request.cluster_file, 0, 0},
        {"--endpoints", KZ_OPTION_TEXT, false, &request.endpoints, 0, 0},
        {"--key", KZ_OPTION_TEXT, false, &request.key_file, 0, 0},
        {"--image-every", KZ_OPTION_NUMBER, false, &request.image_every, 1, UINT32_MAX},
        {"--to", KZ_OPTION_NUMBER, false, &to, 1, UINT32_MAX},
    };
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_options_read(self, options, option_count, count, arguments, &exit_code))
        return exit_code;
    return follow(&request, to);
}
