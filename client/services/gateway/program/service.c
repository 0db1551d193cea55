/* SPDX-License-Identifier: Apache-2.0 */
/* Starts the gateway's components, reloads its files on SIGHUP, and shuts it down gracefully. */
#include "client/services/gateway/program/service.h"

#include "client/common/process/logger.h"
#include "client/lib/authorship.h"
#include "client/lib/relay.h"
#include "client/replay/mirror/libuv_loop_setup.h"
#include "client/replay/proof/ledger_voters.h"
#include "client/services/gateway/api/handlers/family/place_claims.h"
#include "client/services/gateway/api/handlers/public/events.h"
#include "client/services/gateway/api/handlers/staff/overview.h"
#include "client/services/gateway/api/operations/ledger_scan.h"
#include "client/services/gateway/api/router.h"
#include "client/services/gateway/api/services/notifier_probe.h"
#include "client/services/gateway/api/services/population_register.h"
#include "client/services/gateway/api/services/pseudonym_readiness.h"
#include "client/services/gateway/api/services/write_probe.h"
#include "client/services/gateway/api/state/actor_last_activity.h"
#include "client/services/gateway/api/state/family_code_index.h"
#include "client/services/gateway/api/state/past_position_cache.h"
#include "client/services/gateway/api/state/recent_entries.h"
#include "client/services/gateway/api/state/response_cache.h"
#include "client/services/gateway/details/territory_index.h"
#include "client/services/gateway/invitations/store.h"
#include "client/services/gateway/static_files.h"
#include "client/services/gateway/views/queues/demand.h"
#include "client/services/gateway/views/queues/wishless_counts.h"
#include "client/services/gateway/views/staff/irregular_applications.h"
#include "client/services/gateway/views/territories/territory_list.h"
#include "client/services/gateway/whatif/launcher.h"
#include "client/services/gateway/witness/submitter.h"
#include "client/services/pseudonyms/client.h"
#include "client/services/shared/cluster_clock.h"
#include "client/services/shared/details/directory.h"
#include "client/services/shared/ipc/client.h"
#include "client/services/shared/requests/rate_limit.h"

#include <malloc.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/resource.h>

static const char request_members[] = {
#embed "request_members.json"
};

#define GRACE_MS    10000 /* After this time, a shutdown closes the connections of slow clients. */
#define DEADLINE_MS 40000 /* After this time, it no longer waits for handlers either. */
#define FILES       256   /* Descriptors for everything except HTTP clients. */

struct service {
    const struct kz_gateway_options *options;
    uv_loop_t loop;
    struct kz_gateway gateway;
    struct kz_key *log_key; /* NULL if there is none. */
    uv_signal_t signals[3];
    uv_timer_t stopping;
    uint64_t stopped_ms;
};

/* ---- Reloadable files ---- */

/* Loads the portal's files and the contacts file. If either cannot be loaded, its previous version
 * stays in use. Returns true if both were loaded. */
static bool read_files(struct service *service)
{
    struct kz_gateway *gateway = &service->gateway;
    const struct kz_gateway_options *options = service->options;
    struct kz_error error = {.text = ""};
    struct kz_files *pages = NULL;
    bool is_loaded = true;

    if (options->pages[0] != '\0') {
        if (kz_files_open(options->pages, &pages, &error) == KZ_OK) {
            kz_files_close(gateway->pages);
            gateway->pages = pages;
        } else {
            kz_logger_write(KZ_LEVEL_ERROR, "pages_failed reason=%s", error.text);
            is_loaded = false;
        }
    }
    return kz_directory_load_file(gateway->directory, options->contacts) && is_loaded;
}

/* ---- Shutdown ---- */

static void on_closed(void *data)
{
    (void)data;
}

static void close_all(struct service *service)
{
    struct kz_gateway *gateway = &service->gateway;

    if (gateway->pseudonyms != NULL) {
        kz_pseudonym_readiness_close(gateway->pseudonym_readiness);
        gateway->pseudonym_readiness = NULL; /* The mirror may still deliver entries. */
        kz_pseudonyms_close(gateway->pseudonyms);
    }
    if (gateway->notifier != NULL) {
        kz_notifier_probe_close(gateway->notifier_probe);
        kz_ipc_client_close(gateway->notifier);
    }
    kz_http_server_close(gateway->server);
    kz_calls_close(gateway);
    kz_submitter_close(gateway->submitter);
    kz_claims_close(gateway->claims);
    kz_overviews_close(gateway->overviews);
    kz_events_close(gateway->events);
    kz_write_probe_close(gateway->write_probe);
    kz_voter_probe_close(gateway->voter_probe);
    kz_cluster_clock_close(gateway->clock);
    kz_mirror_close(gateway->mirror, on_closed, NULL);
    kezek_uv_close(gateway->kezek, NULL, NULL);
    if (gateway->administrator != NULL) kezek_uv_close(gateway->administrator, NULL, NULL);
    kz_event_loop_close_signals(service->signals,
                                sizeof service->signals / sizeof service->signals[0]);
    uv_close((uv_handle_t *)&service->stopping, NULL);
}

/* Polls until all pending responses have been sent, and then closes the remaining components. */
static void on_stopping(uv_timer_t *timer)
{
    struct service *service = timer->data;
    uint64_t elapsed_ms = uv_now(timer->loop) - service->stopped_ms;

    if (elapsed_ms >= GRACE_MS) kz_http_server_stop(service->gateway.server, true);
    if (elapsed_ms >= DEADLINE_MS) {
        kz_logger_write(
            KZ_LEVEL_ERROR,
            "stop_failed reason=a request is still waiting for the disk or the cluster");
        _Exit(1);
    }
    if (!kz_http_server_is_empty(service->gateway.server)) return;
    (void)uv_timer_stop(timer);
    close_all(service);
}

static void on_signal(uv_signal_t *signal, int number)
{
    struct service *service = signal->data;

    if (number == SIGHUP) {
        if (read_files(service)) kz_logger_write(KZ_LEVEL_INFO, "files_read");
        return;
    }
    if (service->gateway.is_stopping) return;
    service->gateway.is_stopping = true;
    kz_logger_write(KZ_LEVEL_INFO, "stopping signal=%d", number);
    service->stopped_ms = uv_now(&service->loop);
    kz_http_server_stop(service->gateway.server, false);
    kz_population_stop(service->gateway.population);
    kz_whatif_launcher_stop(service->gateway.whatif);
    (void)uv_timer_start(&service->stopping, on_stopping, 0, 20);
}

/* ---- Startup ---- */

static void on_entry(void *context, const struct kz_mirror_entry *entry)
{
    struct service *service = context;
    if (entry->entry->type == KZ_MEMBERSHIP)
        kz_voter_history_take(&service->gateway.voters, entry->index, &entry->entry->membership);
    kz_recent_add(service->gateway.recent, kz_mirror_machine(service->gateway.mirror), entry);
    kz_events_add_entry(service->gateway.events, entry);
    kz_code_index_update(service->gateway.codes, entry);
    if (service->gateway.pseudonym_readiness != NULL)
        kz_pseudonym_readiness_update(service->gateway.pseudonym_readiness, entry);
}

static void on_event(void *context, enum kz_logger_level level, const char *text)
{
    const struct service *service = context;
    const struct kz_mirror *mirror = service->gateway.mirror;

    kz_logger_write(level, "ledger text=%s", text);
    if (mirror != NULL && kz_mirror_stopped(mirror, NULL) == KZ_CORRUPT)
        kz_logger_write(KZ_LEVEL_ERROR,
                        "ledger_damaged help=stop the gateway, empty %s, and start it "
                        "again; it will download the ledger from the nodes",
                        service->options->cluster.data);
}

static void on_client_state(void *data, const struct kezek_state *state)
{
    const struct kz_gateway *gateway = data;
    kz_write_probe_note_state(gateway->write_probe, state);
}

/* Opens a second libkezek client, which uses the administrator's key from --demo-key. In demo mode,
 * this client registers visitors' browsers as staff, so that they can try the staff pages. */
static bool open_administrator(struct service *service)
{
    struct kezek_options demo_options = kz_connection_client_options(&service->options->cluster);
    struct kezek_error error;

    demo_options.key_file = service->options->demo_key;
    service->gateway.administrator = kezek_uv_open(&service->loop, &demo_options, &error);
    if (service->gateway.administrator != NULL) return true;
    kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
    return false;
}

static bool open_cluster(struct service *service)
{
    const struct kz_gateway_options *options = service->options;
    struct kz_gateway *gateway = &service->gateway;
    struct kezek_error error;
    struct kz_error mirror_error = {.text = ""};
    struct kezek_options client = kz_connection_client_options(&options->cluster);
    struct kz_mirror_options mirror = kz_connection_mirror_options(&options->cluster);

    client.on_state = on_client_state;
    client.data = gateway;
    mirror.is_portal = true;
    mirror.on_entry = on_entry;
    mirror.on_event = on_event;
    mirror.context = service;
    gateway->kezek = kezek_uv_open(&service->loop, &client, &error);
    if (gateway->kezek == NULL) {
        kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
        return false;
    }
    kz_authorship_set(kezek_uv_client(gateway->kezek), KZ_AUTHORSHIP_PORTAL);
    kz_relay_enable(kezek_uv_client(gateway->kezek));
    gateway->voter_probe = kz_voter_probe_open(&service->loop);
    gateway->write_probe = kz_write_probe_open(gateway);
    if (options->demo_key[0] != '\0' && !open_administrator(service)) return false;
    if (kz_mirror_open(&service->loop, &mirror, &gateway->mirror, &mirror_error) == KZ_OK &&
        kz_ledger_voters_read(kz_mirror_log(gateway->mirror),
                              kz_log_last_index(kz_mirror_log(gateway->mirror)), &gateway->voters,
                              &mirror_error) == KZ_OK)
        return true;
    kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", mirror_error.text);
    return false;
}

/* Connects to the pseudonym server and the notifier, if they are configured. */
static void open_local_services(struct kz_gateway *gateway,
                                const struct kz_gateway_options *options)
{
    if (options->pseudonyms[0] != '\0') {
        gateway->pseudonyms = kz_pseudonyms_open(gateway->loop, options->pseudonyms);
        gateway->pseudonym_readiness = kz_pseudonym_readiness_open(gateway);
    }
    if (options->messages[0] != '\0') {
        gateway->notifier = kz_ipc_client_open(gateway->loop, options->messages);
        gateway->notifier_probe =
            kz_notifier_probe_open(gateway->loop, gateway->notifier, options->messages);
    }
}

/* Raises the limit on open files to its maximum, and fits the capacity of HTTP into it. */
static void set_capacity(struct kz_http_options *http)
{
    const uint32_t wanted = KZ_HTTP_CONNECTIONS_MAX + KZ_HTTP_LISTENERS_MAX + FILES;
    struct rlimit limit = {wanted, wanted};

    (void)getrlimit(RLIMIT_NOFILE, &limit);
    limit.rlim_cur = limit.rlim_max;
    if (setrlimit(RLIMIT_NOFILE, &limit) != 0) (void)getrlimit(RLIMIT_NOFILE, &limit);
    uint32_t files = (uint32_t)MIN(limit.rlim_cur, wanted);
    uint32_t sockets = files - MIN(files / 2, FILES);
    http->listeners_max = MIN(sockets / 2, KZ_HTTP_LISTENERS_MAX);
    http->connections_max = sockets - http->listeners_max;
    if (files == wanted) return;
    kz_logger_write(KZ_LEVEL_WARNING,
                    "few_descriptors limit=%u wanted=%u connections=%u streams=%u help=raise the "
                    "limit on open files with LimitNOFILE or ulimit -n",
                    files, wanted, http->connections_max, http->listeners_max);
}

static bool listen_for_browsers(struct service *service)
{
    struct kz_gateway *gateway = &service->gateway;
    struct kz_http_options http = {
        .loop = &service->loop,
        .origins = service->options->origins,
        .trusted_proxies = &service->options->trusted_proxies,
        .connections_per_address_max = (uint16_t)service->options->connections_per_address,
        .context = gateway,
        .classify = kz_router_classify,
        .on_request = kz_router_dispatch,
        .on_refused = kz_router_refuse,
    };

    set_capacity(&http);
    kz_calls_open(gateway);
    gateway->server = kz_http_server_create(&http);
    int failed = kz_http_server_listen(gateway->server,
                                       (const struct sockaddr *)&service->options->listen.socket);
    if (failed == 0) {
        kz_logger_write(KZ_LEVEL_INFO, "listening address=%s port=%u",
                        service->options->listen.text, kz_http_server_port(gateway->server));
        return true;
    }
    kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=cannot listen on %s: %s%s",
                    service->options->listen.text, uv_strerror(failed),
                    failed == UV_EADDRINUSE ? "; choose another port with --listen" : "");
    return false;
}

static void watch_signals(struct service *service)
{
    static const int numbers[] = {SIGTERM, SIGINT, SIGHUP};

    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        (void)uv_signal_init(&service->loop, &service->signals[i]);
        service->signals[i].data = service;
        (void)uv_signal_start(&service->signals[i], on_signal, numbers[i]);
    }
    (void)uv_timer_init(&service->loop, &service->stopping);
    service->stopping.data = service;
    (void)signal(SIGPIPE, SIG_IGN);
}

static struct kz_rate_limit *create_limits(const struct kz_gateway_options *options)
{
    uint32_t applications = (uint32_t)options->applications_an_hour;
    struct kz_rate_limit *limits = kz_rate_limit_create();

    kz_rate_limit_set_max(limits, KZ_LIMIT_PSEUDONYMS, (uint32_t)options->pseudonyms_a_day);
    kz_rate_limit_set_max(limits, KZ_LIMIT_APPLICATIONS_OF_ADDRESS, applications);
    kz_rate_limit_set_max(limits, KZ_LIMIT_CHANGES_OF_NETWORK, 20000 + 20 * applications);
    /* Retries and refused applications need pseudonyms too. */
    kz_rate_limit_set_max(limits, KZ_LIMIT_LOOKUPS, 1000 + 2 * applications);
    return limits;
}

enum kz_status kz_log_key_read(const char *path, struct kz_key **out_key, struct kz_error *error)
{
    enum kz_status status = kz_key_read(path, out_key, error);

    if (status != KZ_NOT_FOUND && status != KZ_MALFORMED) return status;
    return kz_error_set(
        error, status,
        "the log key %s %s. If witnesses know this ledger, restore the key from the backup. "
        "Otherwise, create it with `kezek --key FILE key show`",
        path, status == KZ_NOT_FOUND ? "does not exist" : "is not an Ed25519 key in PEM format");
}

int kz_serve(const struct kz_gateway_options *options)
{
    static struct service service;
    struct kz_gateway *gateway = &service.gateway;
    struct kz_error error = {.text = ""};

    if (options->log_key[0] != '\0' &&
        kz_log_key_read(options->log_key, &service.log_key, &error) != KZ_OK) {
        kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
        return error.status == KZ_IO ? 1 : 2;
    }
    /* Each request has large and small blocks. glibc merges its fast bins for every large one, and
     * returns the heap's top to the kernel after every burst. */
    (void)mallopt(M_MXFAST, 0);
    (void)mallopt(M_TOP_PAD, 4 << 20);
    service.options = options;
    gateway->is_demo = options->demo;
    gateway->has_public_entries = options->open_entries;
    gateway->demo_clock_file = kz_option_or_null(options->demo_clock_file);
    gateway->cache = kz_cache_create();
    gateway->directory = kz_directory_create();
    gateway->past_positions = kz_past_positions_create();
    gateway->limits = create_limits(options);
    gateway->territory_index = kz_territory_index_create();
    for (unsigned i = 0; i < KZ_LANGUAGE_END; i++) {
        gateway->catalogues[i] = kz_directory_catalogue(gateway->directory, kz_languages[i]);
        gateway->territory_lists[i] = kz_territory_list_create();
    }
    if (kz_event_loop_init(&service.loop, &error) != KZ_OK) {
        kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
        return 1;
    }
    gateway->loop = &service.loop;
    gateway->recent = kz_recent_create();
    gateway->events = kz_events_create(gateway);
    gateway->codes = kz_code_index_create();
    gateway->request_members = json_loadb(request_members, sizeof request_members, 0, NULL);
    gateway->population = kz_population_create(&service.loop, gateway->limits, options);
    gateway->whatif = kz_whatif_launcher_create(&service.loop, options->cluster.data);
    watch_signals(&service);
    if (!read_files(&service) || !open_cluster(&service)) return 1;
    gateway->clock = kz_cluster_clock_open(&service.loop, kezek_uv_client(gateway->kezek));
    open_local_services(gateway, options);
    if (service.log_key != NULL)
        gateway->submitter = kz_submitter_open(&service.loop, options, service.log_key,
                                               gateway->mirror, kezek_uv_client(gateway->kezek));
    gateway->claims = kz_claims_create(gateway);
    gateway->devices = kz_actor_activity_create();
    gateway->irregular = kz_irregular_create();
    gateway->ledger_scan = kz_ledger_scan_create(gateway);
    gateway->invitations = kz_invitation_store_create(options->cluster.data);
    gateway->wishless = kz_wishless_counts_create(kz_mirror_changes(gateway->mirror));
    gateway->demand = kz_demand_cache_create(kz_mirror_changes(gateway->mirror));
    gateway->overviews = kz_overviews_open(&service.loop);
    if (!listen_for_browsers(&service)) return 1;
    (void)uv_run(&service.loop, UV_RUN_DEFAULT);

    kz_http_server_destroy(gateway->server);
    kz_submitter_destroy(gateway->submitter);
    kz_cache_destroy(gateway->cache);
    kz_past_positions_destroy(gateway->past_positions);
    kz_wishless_counts_destroy(gateway->wishless);
    kz_demand_cache_destroy(gateway->demand);
    kz_population_destroy(gateway->population);
    kz_rate_limit_destroy(gateway->limits);
    kz_claims_destroy(gateway->claims);
    kz_ledger_scan_destroy(gateway->ledger_scan);
    kz_irregular_destroy(gateway->irregular);
    kz_actor_activity_destroy(gateway->devices);
    kz_invitation_store_destroy(gateway->invitations);
    kz_events_destroy(gateway->events);
    kz_recent_destroy(gateway->recent);
    kz_code_index_destroy(gateway->codes);
    json_decref(gateway->request_members);
    kz_whatif_launcher_destroy(gateway->whatif);
    kz_files_close(gateway->pages);
    kz_directory_destroy(gateway->directory);
    kz_territory_index_destroy(gateway->territory_index);
    for (unsigned i = 0; i < KZ_LANGUAGE_END; i++)
        kz_territory_list_destroy(gateway->territory_lists[i]);
    (void)uv_loop_close(&service.loop);
    return 0;
}
