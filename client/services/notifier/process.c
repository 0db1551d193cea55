/* SPDX-License-Identifier: Apache-2.0 */
/* The notifier process. It connects the mirror, the subscription store, the channels, the
 * dispatcher and the IPC server on one event loop. */
#include "client/services/notifier/process.h"

#include "client/common/process/logger.h"
#include "client/replay/mirror/libuv_loop_setup.h"
#include "client/replay/mirror/mirror.h"
#include "client/services/notifier/change_feed.h"
#include "client/services/notifier/channels/external_program.h"
#include "client/services/notifier/channels/mail.h"
#include "client/services/notifier/channels/web_push.h"
#include "client/services/notifier/contacts/retention.h"
#include "client/services/notifier/contacts/stored_numbers.h"
#include "client/services/notifier/metrics.h"
#include "client/services/notifier/push_key_check.h"
#include "client/services/notifier/requests/handler.h"
#include "client/services/notifier/restored_store.h"
#include "client/services/notifier/store/disk_probe.h"
#include "client/services/shared/cluster_clock.h"
#include "client/services/shared/ipc/client.h"
#include "client/services/shared/requests/rate_limit.h"
#include "log/files/directory.h"

#include <kezek/kezek_uv.h>
#include <signal.h>
#include <unistd.h>

#define POLL_MS  20
#define WATCH_MS 1000
/* A shorter problem, such as a change of the node, is not logged. */
#define GRACE_MS 5000
/* How long a shutdown waits for messages in flight. The next process sends the others again. */
#define STOP_WAIT_MS 3000

struct process {
    const struct kz_notifier_options *options;
    uv_loop_t loop;
    uv_signal_t signals[3];
    /* Polls for readiness, and for messages in flight during shutdown. */
    uv_timer_t timer;
    struct kezek_uv *kezek;
    struct kz_cluster_clock *clock;
    struct kz_mirror *mirror;
    struct kz_subscription_store *store;
    struct kz_store_probe *disk;
    struct kz_details_directory *directory;
    struct kz_dispatcher *dispatcher;
    struct kz_change_feed *feed;
    struct kz_transfers *transfers;
    /* The three delivery channels. Each is NULL if the operator has not enabled it. */
    struct kz_program *program;
    struct kz_mail *mail;
    struct kz_push *push;
    struct kz_request_handler requests;
    struct kz_retention retention;
    struct kz_ipc_server *server;
    /* True once the mirror has caught up after startup, so that notifications may be sent. */
    bool has_begun;
    uint64_t worked_ms; /* The last time without a problem. */
    bool is_problem_logged;
    uint64_t stop_deadline_ms;
};

/* ---- Readiness ---- */

/* Returns why the notifier cannot work, or NULL if it can. */
static const char *find_problem(const struct process *process)
{
    const char *problem = kz_dispatcher_store_problem(process->dispatcher);

    if (problem == NULL) problem = kz_store_probe_problem(process->disk);
    if (problem == NULL) problem = kz_mirror_problem(process->mirror);
    if (problem != NULL) return problem;
    if (!kz_mirror_is_confirmed(process->mirror))
        return "no quorum of the nodes has recently confirmed the notifier's key; see `kezek "
               "endpoint health`";
    return process->has_begun
               ? NULL
               : "the leader has not reported its time yet; see `kezek endpoint health`";
}

static void log_change(struct process *process)
{
    const char *problem = find_problem(process);

    if (problem == NULL) {
        if (process->is_problem_logged) kz_logger_write(KZ_LEVEL_INFO, "sending_available");
        process->is_problem_logged = false;
        process->worked_ms = uv_now(&process->loop);
    } else if (!process->is_problem_logged &&
               uv_now(&process->loop) - process->worked_ms >= GRACE_MS) {
        kz_logger_write(KZ_LEVEL_WARNING, "sending_unavailable reason=%s", problem);
        process->is_problem_logged = true;
    }
}

/* ---- Following the ledger ---- */

/* Nothing is sent and no request is served without this state. It requires a recent confirmation
 * of the key, so a notifier that was replaced stays silent even if it never learns of that. */
static const struct kz_machine *current_state(void *context, int64_t *out_now)
{
    const struct process *process = context;
    const struct kz_machine *machine = kz_mirror_machine(process->mirror);

    *out_now = kz_cluster_clock_reached(process->clock, kz_machine_time(machine));
    bool may_act = process->has_begun && kz_mirror_is_confirmed(process->mirror) &&
                   !kz_store_probe_is_hung(process->disk);
    return may_act ? machine : NULL;
}

static void on_entry(void *context, const struct kz_mirror_entry *entry)
{
    struct process *process = context;

    kz_change_feed_add_entry(process->feed, entry);
    if (process->has_begun && entry->result == KZ_RESULT_OK)
        kz_retention_entry_applied(&process->retention, kz_mirror_machine(process->mirror),
                                   entry->entry);
}

static void reconcile_store(const struct process *process)
{
    const struct kz_machine *machine = kz_mirror_machine(process->mirror);
    const struct kz_view view = {.machine = machine,
                                 .now = kz_machine_time(machine),
                                 .changes = kz_mirror_changes(process->mirror),
                                 .mirror = process->mirror};
    struct kz_error error;

    if (kz_restored_store_reconcile(process->store, process->options->addresses, &view, &error) !=
        KZ_OK)
        kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error.text);
}

static void on_event(void *context, enum kz_logger_level level, const char *text)
{
    (void)context;
    kz_logger_write(level, "ledger text=%s", text);
}

static void on_request(void *context, const char *line, char out[KZ_IPC_RESPONSE_SIZE])
{
    struct process *process = context;

    if (strcmp(line, KZ_NOTIFIER_METRICS_REQUEST) == 0) {
        kz_notifier_metrics_write(process->dispatcher, process->store,
                                  kz_mirror_image_age_seconds(process->mirror),
                                  find_problem(process), out);
    } else {
        kz_request_handle(&process->requests, line, out);
    }
}

/* ---- Shutdown ---- */

static void abort_messages(const struct process *process)
{
    kz_mail_abort(process->mail);
    kz_push_abort(process->push);
}

static void close_all(struct process *process)
{
    kz_change_feed_close(process->feed);
    kz_dispatcher_close(process->dispatcher);
    kz_mail_close(process->mail);
    kz_transfers_close(process->transfers);
    kz_retention_close(&process->retention);
    kz_cluster_clock_close(process->clock);
    kz_mirror_close(process->mirror, NULL, NULL);
    kezek_uv_close(process->kezek, NULL, NULL);
    kz_event_loop_close_signals(process->signals,
                                sizeof process->signals / sizeof process->signals[0]);
    uv_close((uv_handle_t *)&process->timer, NULL);
}

/* Begins dispatching once the mirror is confirmed, and logs changes of readiness. During shutdown,
 * closes everything once no message is in flight. */
static void on_timer(uv_timer_t *timer)
{
    struct process *process = timer->data;

    if (process->server == NULL) {
        if (uv_now(&process->loop) >= process->stop_deadline_ms) abort_messages(process);
        if (!kz_dispatcher_stop(process->dispatcher)) return;
        (void)uv_timer_stop(timer);
        close_all(process);
        return;
    }
    if (!process->has_begun && kz_mirror_is_confirmed(process->mirror) &&
        kz_cluster_clock_is_known(process->clock)) {
        uv_timer_set_repeat(timer, WATCH_MS);
        reconcile_store(process);
        process->has_begun = true;
        kz_change_feed_start(process->feed);
        kz_logger_write(KZ_LEVEL_INFO, "ready");
    }
    log_change(process);
}

static void on_signal(uv_signal_t *signal, int number)
{
    struct process *process = signal->data;

    if (process->server == NULL) return;
    if (number == SIGUSR1) {
        kz_dispatcher_resume(process->dispatcher);
        return;
    }
    kz_logger_write(KZ_LEVEL_INFO, "stopping signal=%d", number);
    kz_program_stop(process->program);
    kz_ipc_server_close(process->server);
    process->server = NULL;
    process->stop_deadline_ms = uv_now(&process->loop) + STOP_WAIT_MS;
    (void)uv_timer_start(&process->timer, on_timer, 0, POLL_MS);
}

/* ---- Startup ---- */

static bool open_cluster(struct process *process, struct kz_error *error)
{
    const struct kz_notifier_options *options = process->options;
    struct kezek_error client_error;
    const struct kezek_options client = kz_connection_client_options(&options->cluster);
    struct kz_mirror_options mirror_options = kz_connection_mirror_options(&options->cluster);

    mirror_options.on_entry = on_entry;
    mirror_options.on_event = on_event;
    mirror_options.context = process;
    process->kezek = kezek_uv_open(&process->loop, &client, &client_error);
    if (process->kezek == NULL) {
        (void)kz_error_set(error, KZ_USAGE, "%s", client_error.text);
        return false;
    }
    process->clock = kz_cluster_clock_open(&process->loop, kezek_uv_client(process->kezek));
    return kz_mirror_open(&process->loop, &mirror_options, &process->mirror, error) == KZ_OK;
}

/* Opens the channels that the operator has enabled, and fills in their elements of SENDERS. */
static enum kz_status open_channels(struct process *process, struct kz_sender *senders,
                                    struct kz_error *error)
{
    const struct kz_notifier_options *options = process->options;
    const struct kz_mail_options mail = {options->mail_server, options->mail_from,
                                         kz_option_or_null(options->mail_login),
                                         kz_option_or_null(options->mail_helo), options->portal};
    char key[KZ_PATH_SIZE];
    const struct kz_push_options push = {options->push_services,
                                         kz_option_or_null(options->push_test), key,
                                         options->portal, options->outbound_proxy};
    enum kz_status status = kz_path_join(options->addresses, KZ_PUSH_KEY_NAME, key, error);

    process->transfers = kz_transfers_create(&process->loop);
    if (options->program[0] != '\0') {
        process->program = kz_program_create(&process->loop, options->program);
        senders[KZ_CHANNEL_PROGRAM] = kz_program_sender(process->program);
    }
    if (status == KZ_OK && mail.server[0] != '\0') {
        status = kz_mail_open(&process->loop, &mail, &process->mail, error);
        if (status == KZ_OK) senders[KZ_CHANNEL_MAIL] = kz_mail_sender(process->mail);
    }
    if (status == KZ_OK && (push.services[0] != '\0' || push.test != NULL)) {
        bool is_key_new = access(key, F_OK) != 0;
        status = kz_push_create(&push, process->transfers, &process->push, error);
        if (status == KZ_OK) senders[KZ_CHANNEL_PUSH] = kz_push_sender(process->push);
        if (status == KZ_OK)
            (void)kz_push_key_check(process->store, kz_push_public(process->push), is_key_new);
    }
    senders[KZ_CHANNEL_MAIL].limits =
        (struct kz_sending_limits){options->mail_per_minute, options->mail_per_day};
    senders[KZ_CHANNEL_PROGRAM].limits =
        (struct kz_sending_limits){options->program_per_minute, options->program_per_day};
    return status;
}

static enum kz_status open_dispatcher(struct process *process, struct kz_error *error)
{
    struct kz_dispatcher_options dispatcher_options = {
        .loop = &process->loop,
        .store = process->store,
        .directory = process->directory,
        .changes = kz_mirror_changes(process->mirror),
        .mirror = process->mirror,
        .portal = process->options->portal,
        .current_state = current_state,
        .context = process,
    };
    enum kz_status status = open_channels(process, dispatcher_options.senders, error);

    if (status != KZ_OK) return status;
    kz_stored_numbers_normalize(process->store);
    process->dispatcher = kz_dispatcher_create(&dispatcher_options);
    process->feed =
        kz_change_feed_create(&process->loop, process->mirror, process->store, process->dispatcher);
    process->requests = (struct kz_request_handler){
        .database = kz_subscription_store_database(process->store),
        .changes = kz_mirror_changes(process->mirror),
        .mirror = process->mirror,
        .store = process->store,
        .dispatcher = process->dispatcher,
        .push = process->push,
        .limits = kz_rate_limit_create(),
        .loop = &process->loop,
        .current_state = current_state,
        .context = process,
    };
    for (unsigned channel = 0; channel < KZ_CHANNEL_END; channel++)
        process->requests.has_channel[channel] = dispatcher_options.senders[channel].send != NULL;
    process->retention = (struct kz_retention){.database = process->requests.database,
                                               .changes = kz_mirror_changes(process->mirror),
                                               .mirror = process->mirror,
                                               .current_state = current_state,
                                               .context = process};
    kz_retention_open(&process->retention, &process->loop);
    return KZ_OK;
}

static void watch_signals(struct process *process)
{
    static const int numbers[] = {SIGTERM, SIGINT, SIGUSR1};

    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        (void)uv_signal_init(&process->loop, &process->signals[i]);
        process->signals[i].data = process;
        (void)uv_signal_start(&process->signals[i], on_signal, numbers[i]);
    }
    (void)uv_timer_init(&process->loop, &process->timer);
    process->timer.data = process;
    (void)uv_timer_start(&process->timer, on_timer, 0, POLL_MS);
    (void)signal(SIGPIPE, SIG_IGN);
}

int kz_notifier_run(const struct kz_notifier_options *options)
{
    static struct process process;
    struct kz_error error = {.text = ""};

    process.options = options;
    process.directory = kz_directory_create();
    if (!kz_directory_load_file(process.directory, options->contacts)) return 1;
    bool is_open =
        kz_event_loop_init(&process.loop, &error) == KZ_OK &&
        kz_subscription_store_open(options->addresses, &process.store, &error) == KZ_OK &&
        open_cluster(&process, &error) && open_dispatcher(&process, &error) == KZ_OK &&
        kz_ipc_server_open(&process.loop, "--messages", options->messages, KZ_IPC_LINE_MAX,
                           on_request, &process, &process.server, &error) == KZ_OK &&
        kz_store_probe_open(options->addresses, options->messages, &process.disk, &error) == KZ_OK;
    if (!is_open) {
        kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
        /* Exit code 2 means that the options are invalid, so a restart would not help. */
        return error.status == KZ_USAGE ? 2 : 1;
    }
    process.worked_ms = uv_now(&process.loop);
    watch_signals(&process);
    kz_logger_write(KZ_LEVEL_INFO, "listening socket=%s", options->messages);
    (void)uv_run(&process.loop, UV_RUN_DEFAULT);

    kz_program_destroy(process.program);
    kz_push_destroy(process.push);
    kz_rate_limit_destroy(process.requests.limits);
    kz_directory_destroy(process.directory);
    kz_store_probe_close(process.disk);
    kz_subscription_store_close(process.store);
    (void)uv_loop_close(&process.loop);
    return 0;
}
