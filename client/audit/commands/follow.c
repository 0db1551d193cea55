/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit follow`, which keeps a mirror of a running cluster's ledger and checks
 * the result of each new entry and every checkpoint. */
#include "client/audit/audit.h"
#include "client/audit/verification/saved_proof_comparison.h"
#include "client/replay/mirror/end_index.h"
#include "client/replay/mirror/libuv_loop_setup.h"
#include "client/replay/mirror/mirror.h"
#include "log/files/directory.h"
#include "log/files/private_keys.h"

#include <ctype.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

#define POLL_MS            200
#define STATUS_INTERVAL_MS 1000
/* The interval between progress messages while catching up, if there is no terminal. */
#define LOG_INTERVAL_MS 30000

/* A file through which other programs watch the mirror. */
struct output {
    const char *option;
    const char *path; /* It is NULL if the option was not given. */
    bool is_public;   /* True if other users, such as a web server, may read the file. */
    bool has_failed;
};

struct session {
    struct kz_mirror *mirror;
    uv_signal_t signals[2];
    uv_timer_t timer;
    /* The number of entries that had been applied when progress was last shown. */
    uint64_t entries_before;
    uint32_t quiet_ms; /* The time since the last progress message. */
    bool on_terminal;
    uint64_t to; /* The entry given with --to, or 0. */
    /* The last entry and its time when the mirror first became current, or 0 before that. */
    uint64_t current_index;
    int64_t current_time_ms;
    bool is_announced;        /* True once that entry has been reported as stored. */
    const char *cluster_file; /* It may be NULL. */
    struct output status;
    struct output metrics;
    uint64_t status_due_ms;
    time_t confirmed_time; /* When the mirror was last ready and confirmed as current, or 0. */
    int exit_code;
};

static void clear_line(const struct session *session)
{
    if (session->on_terminal) (void)fputs("\r\033[K", stderr);
}

/* Replaces OUTPUT with TEXT and a line break. It is not synced, because it describes a process. */
static enum kz_status replace_file(const struct output *output, const char *text,
                                   struct kz_error *error)
{
    const char *path = output->path;
    char draft[KZ_PATH_SIZE + sizeof ".new"];
    struct stat old;
    if (lstat(path, &old) == 0 && !S_ISREG(old.st_mode))
        return kz_error_set(error, KZ_USAGE, "%s is not a regular file", path);
    (void)snprintf(draft, sizeof draft, "%s.new", path);
    /* The mirror may have generated its key since the options were checked. */
    if (kz_private_keys_protect(path, error) != KZ_OK ||
        kz_private_keys_protect(draft, error) != KZ_OK)
        return error->status;
    (void)unlink(draft);
    FILE *file = fopen(draft, "wxe");
    if (file == NULL) return kz_file_fail("create", draft, error);
    if (output->is_public) (void)fchmod(fileno(file), 0644);
    (void)fprintf(file, "%s\n", text);
    if (fclose(file) != 0) return kz_file_fail("write", draft, error);
    return rename(draft, path) == 0 ? KZ_OK : kz_file_fail("replace", path, error);
}

/* A failure is logged once and does not stop the mirror. Readers notice that the file is old. */
static void write_output(const struct session *session, struct output *output, const char *text)
{
    struct kz_error error;
    if (output->path == NULL) return;
    bool has_failed = replace_file(output, text, &error) != KZ_OK;
    if (has_failed && !output->has_failed) {
        clear_line(session);
        kz_report("%s; check %s", error.text, output->option);
    }
    output->has_failed = has_failed;
}

static void write_status(struct session *session, const char *text)
{
    char line[4096];
    (void)snprintf(line, sizeof line, "%s", text);
    for (char *next = line; *next != '\0'; next++)
        if (iscntrl((unsigned char)*next)) *next = ' ';
    write_output(session, &session->status, line);
}

/* Each metric is a fact that stays true after the process has died, and none says "ready". */
static void write_metrics(struct session *session)
{
    char text[1024];
    (void)snprintf(
        text, sizeof text,
        "# HELP kezek_follow_confirmed_time_seconds Unix time at which the mirror was "
        "last ready and confirmed as current, or 0 if it has not been since its start.\n"
        "# TYPE kezek_follow_confirmed_time_seconds gauge\n"
        "kezek_follow_confirmed_time_seconds %" PRId64 "\n"
        "# HELP kezek_follow_stored_index Index of the last entry on the mirror's disk.\n"
        "# TYPE kezek_follow_stored_index gauge\n"
        "kezek_follow_stored_index %" PRIu64 "\n"
        "# HELP kezek_follow_time_seconds Unix time at which the process last wrote "
        "these metrics.\n"
        "# TYPE kezek_follow_time_seconds gauge\n"
        "kezek_follow_time_seconds %" PRId64,
        (int64_t)session->confirmed_time,
        session->mirror == NULL ? 0 : kz_mirror_stored(session->mirror), (int64_t)time(NULL));
    write_output(session, &session->metrics, text);
}

static void on_event(void *context, enum kz_logger_level level, const char *text)
{
    struct session *session = context;

    clear_line(session);
    kz_report("%s", text);
    /* The process may exit before the next refresh. */
    if (level == KZ_LEVEL_ERROR) write_status(session, text);
}

static void refresh_status(struct session *session)
{
    const char *problem = kz_mirror_problem(session->mirror);
    uint64_t now_ms = uv_now(session->timer.loop);
    if (now_ms < session->status_due_ms) return;
    session->status_due_ms = now_ms + STATUS_INTERVAL_MS;
    if (problem == NULL && !session->is_announced)
        problem = "the mirror of the ledger is not current yet; it is storing the last entries";
    write_status(session, problem == NULL ? "ready" : problem);
    if (problem == NULL && kz_mirror_is_confirmed(session->mirror))
        session->confirmed_time = time(NULL);
    write_metrics(session);
}

static void stop(struct session *session)
{
    const char *problem =
        session->exit_code == KZ_EXIT_OK ? NULL : kz_mirror_problem(session->mirror);
    write_status(session, problem == NULL ? "the mirror was stopped" : problem);
    write_metrics(session);
    kz_event_loop_close_signals(session->signals, 2);
    uv_close((uv_handle_t *)&session->timer, NULL);
    kz_mirror_close(session->mirror, NULL, NULL);
}

static void on_signal(uv_signal_t *signal, int number)
{
    (void)number;
    stop(signal->data);
}

static void write_time(int64_t time_ms, char out[static 32])
{
    time_t seconds = (time_t)(time_ms / 1000);
    struct tm parts;
    (void)gmtime_r(&seconds, &parts);
    (void)strftime(out, 32, "%Y-%m-%d %H:%M:%SZ", &parts);
}

/* Reports once that the mirror has caught up, when those entries are on disk. */
static void announce(struct session *session)
{
    char time[32];
    if (session->current_index == 0 && kz_mirror_is_current(session->mirror)) {
        session->current_index = kz_mirror_applied(session->mirror);
        session->current_time_ms = kz_machine_time(kz_mirror_machine(session->mirror));
    }
    if (session->is_announced || session->current_index == 0 ||
        kz_mirror_stored(session->mirror) < session->current_index)
        return;
    session->is_announced = true;
    write_time(session->current_time_ms, time);
    clear_line(session);
    kz_report("%" PRIu64 " entries are stored and verified, the last from %s",
              session->current_index, time);
}

/* Shows the mirror's progress. A terminal gets one line that is updated continuously. Otherwise, a
 * line is logged at intervals until the mirror has caught up. */
static void show_progress(struct session *session)
{
    char time[32];
    const struct kz_machine *machine = kz_mirror_machine(session->mirror);
    uint64_t applied = kz_machine_applied(machine);
    bool is_current = kz_mirror_is_current(session->mirror);
    write_time(kz_machine_time(machine), time);
    session->quiet_ms += POLL_MS;
    if (!session->on_terminal && (is_current || session->quiet_ms < LOG_INTERVAL_MS)) return;
    uint64_t rate = (applied - session->entries_before) * 1000 / session->quiet_ms;
    (void)fprintf(stderr, "%s%" PRIu64 " entries, the last from %s, %" PRIu64 " per second%s%s",
                  session->on_terminal ? "\r" : "kezek-audit: ", applied, time, rate,
                  is_current ? "" : ", catching up", session->on_terminal ? "\033[K" : "\n");
    session->entries_before = applied;
    session->quiet_ms = 0;
}

/* Returns the exit code of a mirror that has reached --to. A mirror checks checkpoints with the
 * ledger's own keys, so this compares the last one with the cluster file. */
static int check_signers(const struct session *session)
{
    struct kz_trusted_cluster file;
    struct kz_error error = {.text = ""};
    const struct kz_verified_checkpoint *last = kz_mirror_checkpoint(session->mirror);
    if (session->cluster_file == NULL || last->entry == 0) return KZ_EXIT_OK;
    if (kz_saved_proof_read_cluster(session->cluster_file, &file, &error) != KZ_OK)
        return kz_report_error(&error);
    if (kz_signers_are_present(&file, last->cluster, &last->checkpoint)) return KZ_EXIT_OK;

    clear_line(session);
    kz_report("the entries are stored, but too few of the present nodes in %s signed them. To "
              "confirm them, pass the mirror to `kezek-audit verify --checkpoint` with a new copy",
              session->cluster_file);
    return KZ_EXIT_UNCONFIRMED;
}

static void on_timer(uv_timer_t *timer)
{
    struct session *session = timer->data;
    enum kz_status status = kz_mirror_stopped(session->mirror, NULL);
    enum kz_status mismatch = kz_mirror_cluster_mismatch(session->mirror, NULL);
    if (status == KZ_OK && mismatch == KZ_MISMATCH) status = mismatch;
    bool is_reached = session->to > 0 && kz_mirror_applied(session->mirror) >= session->to &&
                      kz_mirror_stored(session->mirror) >= session->to;
    if (status == KZ_OK && !is_reached) {
        refresh_status(session);
        if (mismatch == KZ_OK) announce(session);
        if (mismatch == KZ_OK) show_progress(session);
        return;
    }
    if (status == KZ_OK)
        session->exit_code = check_signers(session);
    else
        session->exit_code =
            status == KZ_MISMATCH || status == KZ_CORRUPT ? KZ_EXIT_NOT_VERIFIED : KZ_EXIT_FAILED;
    stop(session);
}

static int follow(const struct kz_mirror_options *given, uint64_t to, const char *status_file,
                  const char *metrics_file)
{
    uv_loop_t loop;
    struct kz_error error;
    struct session session = {.on_terminal = isatty(STDERR_FILENO) == 1,
                              .to = to,
                              .cluster_file = given->cluster_file,
                              .status = {"--status-file", status_file, .is_public = false},
                              .metrics = {"--metrics-file", metrics_file, .is_public = true}};
    struct kz_mirror_options options = *given;
    options.on_event = on_event;
    options.context = &session;

    (void)signal(SIGPIPE, SIG_IGN);
    if (kz_event_loop_init(&loop, &error) != KZ_OK) return kz_report_error(&error);
    if (kz_mirror_open(&loop, &options, &session.mirror, &error) != KZ_OK) {
        (void)uv_loop_close(&loop);
        /* After KZ_LOCKED, the files describe the process that has the directory. */
        if (error.status != KZ_LOCKED) {
            write_status(&session, error.text);
            write_metrics(&session);
        }
        return kz_report_error(&error);
    }
    uint64_t last = kz_mirror_end_at(session.mirror, to);
    if (to != 0 && last > to)
        kz_report("--to %" PRIu64 ": the mirror already ends at entry %" PRIu64
                  ", and is not shortened. For a shorter copy, give --data a new directory",
                  to, last);
    kz_report("a mirror checks results and checkpoints, but not the signatures of staff or "
              "witnesses; `kezek-audit verify` checks those too");
    static const int numbers[] = {SIGINT, SIGTERM};
    for (size_t i = 0; i < 2; i++) {
        (void)uv_signal_init(&loop, &session.signals[i]);
        session.signals[i].data = &session;
        (void)uv_signal_start(&session.signals[i], on_signal, numbers[i]);
    }
    (void)uv_timer_init(&loop, &session.timer);
    session.timer.data = &session;
    (void)uv_timer_start(&session.timer, on_timer, POLL_MS, POLL_MS);
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    (void)uv_loop_close(&loop);
    clear_line(&session);
    return session.exit_code;
}

int kz_audit_follow(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    uint64_t to = 0;
    const char *status_file = NULL;
    const char *metrics_file = NULL;
    struct kz_mirror_options request = {.data = NULL};
    const struct kz_option options[] = {
        {"--data", kz_option_text, .out = &request.data, .flags = KZ_OPTION_REQUIRED,
         .value_name = "DIR",
         .help = "Directory that stores the mirror. It is created if it does not exist"},
        {"--cluster-file", kz_option_text, .out = &request.cluster_file, .value_name = "FILE",
         .help = "File with the nodes' addresses and keys. The mirror adds new nodes to it "
                 "(default: $KEZEK_CLUSTER_FILE, or /etc/kezek/cluster.kezek)"},
        {"--endpoints", kz_option_text, .out = &request.endpoints, .value_name = "ADDR:PORT,…",
         .help = "Client addresses of the nodes, without their keys (default: $KEZEK_ENDPOINTS)"},
        {"--key", kz_option_text, .out = &request.key_file, .value_name = "FILE",
         .help = "File with your private key, which needs the role auditor. It is created if it "
                 "does not exist (default: $KEZEK_KEY, or ~/.config/kezek/key)"},
        {"--image-every", kz_option_number, .out = &request.image_every, .min = 1,
         .max = UINT32_MAX, .value_name = "N",
         .help = "Number of entries between two state images, which speed up queries and the next "
                 "start (default: 500000)"},
        {"--status-file", kz_audit_parse_output, .out = &status_file, .value_name = "FILE",
         .help = "File that is replaced every second with `ready` or the current problem. If it is "
                 "older, the process has exited or hangs"},
        {"--metrics-file", kz_audit_parse_output, .out = &metrics_file, .value_name = "FILE",
         .help = "File that is replaced every second with metrics for Prometheus. All users may "
                 "read it"},
        {"--to", kz_option_number, .out = &to, .min = 1, .max = UINT32_MAX, .value_name = "INDEX",
         .help = "Store the entries up to this index, and then exit (default: continue "
                 "until interrupted)"},
    };
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;
    if (request.cluster_file == NULL && request.endpoints == NULL) {
        request.cluster_file = kz_audit_configured_keys();
        request.endpoints = getenv("KEZEK_ENDPOINTS");
        if (request.endpoints != NULL && request.endpoints[0] == '\0') request.endpoints = NULL;
    }
    if (!kz_audit_check_output(status_file, request.cluster_file) ||
        !kz_audit_check_output(metrics_file, request.cluster_file) ||
        !kz_audit_check_output(metrics_file, status_file))
        return KZ_EXIT_USAGE;
    return follow(&request, to, status_file, metrics_file);
}
