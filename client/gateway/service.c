/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/service.h"

#include "client/common/json/value_parse.h"
#include "client/common/process/logger.h"
#include "client/gateway/api/cluster_clock.h"
#include "client/gateway/api/code_index.h"
#include "client/gateway/api/device_activity.h"
#include "client/gateway/api/handlers/claims.h"
#include "client/gateway/api/handlers/events.h"
#include "client/gateway/api/past_positions.h"
#include "client/gateway/api/rate_limit.h"
#include "client/gateway/api/response_cache.h"
#include "client/gateway/api/router.h"
#include "client/gateway/ipc/client.h"
#include "client/gateway/pseudonyms/client.h"
#include "client/gateway/static_files.h"
#include "client/gateway/whatif/launcher.h"
#include "client/replay/mirror/event_loop.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

struct serving {
    const struct kz_gateway_options *options;
    uv_loop_t loop;
    struct kz_gateway gateway;
    uv_signal_t signals[3];
    uv_timer_t stopping;
    int exit_code;
};

/* ---- Files that can be read again ---- */

static const char *given(const char *text)
{
    return text[0] == '\0' ? NULL : text;
}

/* What can not be read leaves the old one in place. Returns: whether all was read. */
static bool read_files(struct serving *serving)
{
    struct kz_gateway *gateway = &serving->gateway;
    const struct kz_gateway_options *options = serving->options;
    struct kz_error error = {.text = ""};
    struct kz_files *pages = NULL;
    json_error_t json_error;
    bool is_right = true;

    if (options->pages[0] != '\0') {
        if (kz_files_open(options->pages, &pages, &error) == KZ_OK) {
            kz_files_close(gateway->pages);
            gateway->pages = pages;
        } else {
            kz_logger_write(KZ_LEVEL_ERROR, "pages_failed reason=%s", error.text);
            is_right = false;
        }
    }
    if (options->contacts[0] != '\0') {
        json_t *contacts = kz_value_load_file(options->contacts, &json_error);
        if (json_is_object(contacts)) {
            json_decref(gateway->contacts);
            gateway->contacts = contacts;
        } else {
            kz_logger_write(KZ_LEVEL_ERROR, "contacts_failed file=%s line=%d reason=%s",
                            options->contacts, json_error.line,
                            contacts == NULL ? json_error.text : "it is no object");
            json_decref(contacts);
            is_right = false;
        }
    }
    return is_right;
}

/* ---- The end ---- */

static void on_closed(void *data)
{
    (void)data;
}

static void close_all(struct serving *serving)
{
    struct kz_gateway *gateway = &serving->gateway;

    if (gateway->pseudonyms != NULL) kz_pseudonyms_close(gateway->pseudonyms);
    if (gateway->messages != NULL) kz_ipc_client_close(gateway->messages);
    kz_claims_close(gateway->claims);
    kz_events_close(gateway->events);
    kz_cluster_clock_close(gateway->clock);
    kz_mirror_close(gateway->follower, on_closed, NULL);
    kezek_uv_close(gateway->kezek, NULL, NULL);
    if (gateway->administrator != NULL) kezek_uv_close(gateway->administrator, NULL, NULL);
    for (size_t i = 0; i < sizeof serving->signals / sizeof serving->signals[0]; i++)
        uv_close((uv_handle_t *)&serving->signals[i], NULL);
    uv_close((uv_handle_t *)&serving->stopping, NULL);
}

/* Waits for the answers that are under way. */
static void on_stopping(uv_timer_t *timer)
{
    struct serving *serving = timer->data;

    if (!kz_http_server_is_empty(serving->gateway.server)) return;
    (void)uv_timer_stop(timer);
    close_all(serving);
}

static void on_signal(uv_signal_t *signal, int number)
{
    struct serving *serving = signal->data;

    if (number == SIGHUP) {
        if (read_files(serving)) kz_logger_write(KZ_LEVEL_INFO, "files_read");
        return;
    }
    if (serving->gateway.is_stopping) return;
    serving->gateway.is_stopping = true;
    kz_logger_write(KZ_LEVEL_INFO, "stopping signal=%d", number);
    kz_http_server_stop(serving->gateway.server);
    kz_whatif_launcher_stop(serving->gateway.trials);
    (void)uv_timer_start(&serving->stopping, on_stopping, 0, 20);
}

/* ---- The start ---- */

static void on_entry(void *context, const struct kz_mirror_entry *entry)
{
    const struct serving *serving = context;
    kz_events_take(serving->gateway.events, entry);
    kz_codes_take(serving->gateway.codes, entry);
}

static void on_event(void *context, enum kz_logger_level level, const char *text)
{
    const struct serving *serving = context;
    const struct kz_mirror *follower = serving->gateway.follower;

    kz_logger_write(level, "ledger text=%s", text);
    if (follower != NULL && kz_mirror_stopped(follower, NULL) == KZ_CORRUPT)
        kz_logger_write(KZ_LEVEL_ERROR,
                        "ledger_damaged help=stop the gateway, delete %s, and start it "
                        "again: the nodes have all of it",
                        serving->options->data);
}

/* A demonstration's administrator lets visitors try staff's pages. */
static bool open_administrator(struct serving *serving, const struct kezek_options *options)
{
    struct kezek_options own = *options;
    struct kezek_error error;

    own.key_file = serving->options->demo_key;
    serving->gateway.administrator = kezek_uv_open(&serving->loop, &own, &error);
    if (serving->gateway.administrator != NULL) return true;
    kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
    return false;
}

static bool open_cluster(struct serving *serving)
{
    const struct kz_gateway_options *options = serving->options;
    struct kz_gateway *gateway = &serving->gateway;
    struct kezek_error error;
    struct kz_error follower_error = {.text = ""};
    const struct kezek_options client = {
        .size = sizeof client,
        .endpoints = given(options->endpoints),
        .cluster_file = given(options->cluster_file),
        .key_file = given(options->key),
    };
    const struct kz_mirror_options follower = {
        .data = options->data,
        .cluster_file = client.cluster_file,
        .endpoints = client.endpoints,
        .key_file = client.key_file,
        .on_entry = on_entry,
        .on_event = on_event,
        .context = serving,
    };

    gateway->kezek = kezek_uv_open(&serving->loop, &client, &error);
    if (gateway->kezek == NULL) {
        kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
        return false;
    }
    if (options->demo_key[0] != '\0' && !open_administrator(serving, &client)) return false;
    if (kz_mirror_open(&serving->loop, &follower, &gateway->follower, &follower_error) == KZ_OK)
        return true;
    kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", follower_error.text);
    return false;
}

static bool listen_for_browsers(struct serving *serving)
{
    struct kz_gateway *gateway = &serving->gateway;
    const struct kz_http_options http = {
        .loop = &serving->loop,
        .origins = serving->options->origins,
        .context = gateway,
        .on_request = kz_router_take,
        .on_refused = kz_router_refuse,
    };

    gateway->server = kz_http_server_create(&http);
    int failed =
        kz_http_server_listen(gateway->server, (const struct sockaddr *)&serving->options->address);
    if (failed == 0) {
        kz_logger_write(KZ_LEVEL_INFO, "listening address=%s port=%u", serving->options->listen,
                        kz_http_server_port(gateway->server));
        return true;
    }
    kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=can not listen at %s: %s%s",
                    serving->options->listen, uv_strerror(failed),
                    failed == UV_EADDRINUSE ? "; give another port with --listen" : "");
    return false;
}

/* A process begins with 1,024 files that it may open, and families are more. */
static void raise_files(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
    limit.rlim_cur = limit.rlim_max;
    (void)setrlimit(RLIMIT_NOFILE, &limit);
}

static void watch_signals(struct serving *serving)
{
    static const int numbers[] = {SIGTERM, SIGINT, SIGHUP};

    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        (void)uv_signal_init(&serving->loop, &serving->signals[i]);
        serving->signals[i].data = serving;
        (void)uv_signal_start(&serving->signals[i], on_signal, numbers[i]);
    }
    (void)uv_timer_init(&serving->loop, &serving->stopping);
    serving->stopping.data = serving;
    (void)signal(SIGPIPE, SIG_IGN);
}

int kz_serve(const struct kz_gateway_options *options)
{
    static struct serving serving;
    struct kz_gateway *gateway = &serving.gateway;
    struct kz_error error = {.text = ""};

    serving.options = options;
    gateway->is_demo = options->demo;
    gateway->gives_entries = options->open_entries;
    gateway->demo_clock_file = given(options->demo_clock_file);
    gateway->cache = kz_cache_create();
    gateway->pasts = kz_past_positions_create();
    gateway->limits = kz_rate_limit_create();
    kz_rate_limit_allow(gateway->limits, KZ_LIMIT_PSEUDONYMS, options->day);
    kz_rate_limit_allow(gateway->limits, KZ_LIMIT_APPLICATIONS_OF_ADDRESS, options->hour);
    for (unsigned i = 0; i < KZ_LANGUAGE_END; i++)
        gateway->catalogues[i] = kz_catalogue_open(kz_languages[i]);
    if (kz_event_loop_init(&serving.loop, &error) != KZ_OK) {
        kz_logger_write(KZ_LEVEL_ERROR, "start_failed reason=%s", error.text);
        return 1;
    }
    gateway->loop = &serving.loop;
    gateway->events = kz_events_create(gateway);
    gateway->codes = kz_codes_create();
    gateway->trials = kz_whatif_launcher_create(&serving.loop, options->data);
    watch_signals(&serving);
    raise_files();
    if (!read_files(&serving) || !open_cluster(&serving)) return 1;
    gateway->clock = kz_cluster_clock_open(&serving.loop, kezek_uv_client(gateway->kezek));
    if (options->pseudonyms[0] != '\0')
        gateway->pseudonyms = kz_pseudonyms_open(&serving.loop, options->pseudonyms);
    if (options->messages[0] != '\0')
        gateway->messages = kz_ipc_client_open(&serving.loop, options->messages);
    gateway->claims = kz_claims_create(gateway);
    gateway->devices = kz_devices_create();
    if (!listen_for_browsers(&serving)) return 1;
    (void)uv_run(&serving.loop, UV_RUN_DEFAULT);

    kz_http_server_destroy(gateway->server);
    kz_cache_destroy(gateway->cache);
    kz_past_positions_destroy(gateway->pasts);
    kz_rate_limit_destroy(gateway->limits);
    kz_claims_destroy(gateway->claims);
    kz_devices_destroy(gateway->devices);
    kz_events_destroy(gateway->events);
    kz_codes_destroy(gateway->codes);
    kz_whatif_launcher_destroy(gateway->trials);
    kz_files_close(gateway->pages);
    json_decref(gateway->contacts);
    for (unsigned i = 0; i < KZ_LANGUAGE_END; i++)
        kz_catalogue_close(gateway->catalogues[i]);
    (void)uv_loop_close(&serving.loop);
    return serving.exit_code;
}
