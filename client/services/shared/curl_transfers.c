/* SPDX-License-Identifier: Apache-2.0 */
/* Connects libcurl's multi-socket interface to libuv's poll handles and timers. */
#include "client/services/shared/curl_transfers.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#define CONNECT_TIMEOUT_S 15
#define SILENT_LOOKUP_US  1000000 /* The shortest timeout of a resolver. */

struct kz_transfers {
    CURLM *multi;
    uv_timer_t timer;
    LIST_HEAD(transfer_list, transfer) running;
};

struct transfer {
    LIST_ENTRY(transfer) link;
    CURL *easy;
    kz_transfer_callback done;
    void *data;
};

/* A libcurl socket that the event loop polls. */
struct watched {
    uv_poll_t poll;
    struct kz_transfers *transfers;
    curl_socket_t socket;
};

static void finish(struct kz_transfers *transfers, struct transfer *transfer, CURLcode code)
{
    long status = 0;

    (void)curl_easy_getinfo(transfer->easy, CURLINFO_RESPONSE_CODE, &status);
    (void)curl_multi_remove_handle(transfers->multi, transfer->easy);
    LIST_REMOVE(transfer, link);
    transfer->done(transfer->data, transfer->easy, code, status);
    free(transfer);
}

/* Calls the callbacks of all transfers that have finished. */
static void report_finished(struct kz_transfers *transfers)
{
    int left = 0;

    for (const CURLMsg *message;
         (message = curl_multi_info_read(transfers->multi, &left)) != NULL;) {
        if (message->msg != CURLMSG_DONE) continue;
        struct transfer *transfer = NULL;
        (void)curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer);
        finish(transfers, transfer, message->data.result);
    }
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    const struct watched *watched = poll->data;
    struct kz_transfers *transfers = watched->transfers;
    int flags = status < 0 ? CURL_CSELECT_ERR : 0;
    int running = 0;

    if ((events & UV_READABLE) != 0) flags |= CURL_CSELECT_IN;
    if ((events & UV_WRITABLE) != 0) flags |= CURL_CSELECT_OUT;
    (void)curl_multi_socket_action(transfers->multi, watched->socket, flags, &running);
    report_finished(transfers);
}

static void on_poll_closed(uv_handle_t *handle)
{
    free(handle->data);
}

/* Called by libcurl to say which events to poll for on SOCKET, or to stop polling it. */
static int on_socket(CURL *easy, curl_socket_t socket, int what, void *context, void *socket_data)
{
    struct kz_transfers *transfers = context;
    struct watched *watched = socket_data;
    (void)easy;

    if (what == CURL_POLL_REMOVE) {
        if (watched != NULL) uv_close((uv_handle_t *)&watched->poll, on_poll_closed);
        (void)curl_multi_assign(transfers->multi, socket, NULL);
        return 0;
    }
    if (watched == NULL) {
        watched = kz_allocator_system.allocate(NULL, sizeof *watched);
        watched->transfers = transfers;
        watched->socket = socket;
        watched->poll.data = watched;
        int failed = uv_poll_init_socket(transfers->timer.loop, &watched->poll, socket);
        /* The descriptor is a valid socket, and no other handle polls it. */
        KZ_ASSERT(failed == 0);
        (void)curl_multi_assign(transfers->multi, socket, watched);
    }
    int events = (what & CURL_POLL_IN) != 0 ? UV_READABLE : 0;
    if ((what & CURL_POLL_OUT) != 0) events |= UV_WRITABLE;
    (void)uv_poll_start(&watched->poll, events, on_ready);
    return 0;
}

static void on_time(uv_timer_t *timer)
{
    struct kz_transfers *transfers = timer->data;
    int running = 0;

    (void)curl_multi_socket_action(transfers->multi, CURL_SOCKET_TIMEOUT, 0, &running);
    report_finished(transfers);
}

static int on_timer(CURLM *multi, long wait_ms, void *context)
{
    struct kz_transfers *transfers = context;
    (void)multi;

    if (wait_ms < 0) {
        (void)uv_timer_stop(&transfers->timer);
    } else {
        (void)uv_timer_start(&transfers->timer, on_time, (uint64_t)wait_ms, 0);
    }
    return 0;
}

struct kz_transfers *kz_transfers_create(uv_loop_t *loop)
{
    struct kz_transfers *transfers = kz_allocator_system.allocate(NULL, sizeof *transfers);

    CURLcode code = curl_global_init(CURL_GLOBAL_DEFAULT);
    transfers->multi = curl_multi_init();
    /* Both calls fail only if memory runs out. */
    KZ_ASSERT(code == CURLE_OK && transfers->multi != NULL);
    (void)uv_timer_init(loop, &transfers->timer);
    transfers->timer.data = transfers;
    (void)curl_multi_setopt(transfers->multi, CURLMOPT_SOCKETFUNCTION, on_socket);
    (void)curl_multi_setopt(transfers->multi, CURLMOPT_SOCKETDATA, transfers);
    (void)curl_multi_setopt(transfers->multi, CURLMOPT_TIMERFUNCTION, on_timer);
    (void)curl_multi_setopt(transfers->multi, CURLMOPT_TIMERDATA, transfers);
    return transfers;
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void kz_transfers_close(struct kz_transfers *transfers)
{
    (void)curl_multi_cleanup(transfers->multi);
    uv_close((uv_handle_t *)&transfers->timer, on_closed);
}

void kz_transfers_begin(struct kz_transfers *transfers, CURL *easy, uint64_t timeout_ms,
                        kz_transfer_callback done, void *data)
{
    struct transfer *transfer = kz_allocator_system.allocate(NULL, sizeof *transfer);

    *transfer = (struct transfer){.easy = easy, .done = done, .data = data};
    LIST_INSERT_HEAD(&transfers->running, transfer, link);
    (void)curl_easy_setopt(easy, CURLOPT_PRIVATE, transfer);
    (void)curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    /* Without this, a transfer that ends during a name lookup blocks the event loop. */
    (void)curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, (long)timeout_ms);
    (void)curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT, (long)CONNECT_TIMEOUT_S);
    CURLMcode code = curl_multi_add_handle(transfers->multi, easy);
    /* The call fails only if memory runs out or the handle is already in use. */
    KZ_ASSERT(code == CURLM_OK);
}

void kz_transfers_abort(struct kz_transfers *transfers)
{
    for (struct transfer *next = LIST_FIRST(&transfers->running); next != NULL;) {
        struct transfer *transfer = next;
        next = LIST_NEXT(transfer, link);
        finish(transfers, transfer, CURLE_ABORTED_BY_CALLBACK);
    }
}

bool kz_transfers_is_resolver_silent(CURL *easy, CURLcode code)
{
    curl_off_t lookup_us = 0;
    curl_off_t total_us = 0;

    (void)curl_easy_getinfo(easy, CURLINFO_NAMELOOKUP_TIME_T, &lookup_us);
    (void)curl_easy_getinfo(easy, CURLINFO_TOTAL_TIME_T, &total_us);
    if (code == CURLE_OPERATION_TIMEDOUT) return lookup_us == 0;
    return code == CURLE_COULDNT_RESOLVE_HOST && total_us >= SILENT_LOOKUP_US;
}

const char *kz_transfers_failure(CURL *easy, CURLcode code)
{
    return kz_transfers_is_resolver_silent(easy, code) ? "the name server (DNS) does not respond"
                                                       : curl_easy_strerror(code);
}

/* ---- The outbound proxy ---- */

bool kz_transfers_is_proxy_url(const char *url)
{
    static const char scheme[] = "http://";

    if (strncmp(url, scheme, sizeof scheme - 1) != 0) return false;
    const char *rest = strpbrk(url + sizeof scheme - 1, "/?#");
    if (rest != NULL && strcmp(rest, "/") != 0) return false;
    CURLU *parsed = curl_url();
    char *port = NULL;
    KZ_ASSERT(parsed != NULL);
    bool is_valid = curl_url_set(parsed, CURLUPART_URL, url, 0) == CURLUE_OK &&
                    curl_url_get(parsed, CURLUPART_PORT, &port, 0) == CURLUE_OK &&
                    strcmp(port, "0") != 0 && strchr(url, '@') == strrchr(url, '@');
    curl_free(port);
    curl_url_cleanup(parsed);
    return is_valid;
}

void kz_transfers_set_proxy(CURL *easy, const char *proxy)
{
    (void)curl_easy_setopt(easy, CURLOPT_PROXY, proxy);
    (void)curl_easy_setopt(easy, CURLOPT_NOPROXY, "");
}
