/* SPDX-License-Identifier: Apache-2.0 */
/* Runs libcurl transfers to push services and witnesses on a libuv event loop. Connections stay
 * open and are reused for later transfers to the same server. */
#ifndef KZ_SERVICES_CURL_TRANSFERS_H
#define KZ_SERVICES_CURL_TRANSFERS_H

#include <curl/curl.h>
#include <uv.h>

struct kz_transfers;

struct kz_transfers *kz_transfers_create(uv_loop_t *loop);

/* Closes TRANSFERS, which must have no transfer in progress. The event loop frees it later. */
void kz_transfers_close(struct kz_transfers *transfers);

/* Reports the end of the transfer EASY, whose ownership returns to the caller. CODE is libcurl's
 * result. STATUS is the server's last response code, or 0 if it sent none. */
typedef void (*kz_transfer_callback)(void *data, CURL *easy, CURLcode code, long status);

/* Starts the transfer EASY and calls DONE exactly once, after this function has returned. The
 * transfer times out after TIMEOUT_MS, which must be positive. */
void kz_transfers_begin(struct kz_transfers *transfers, CURL *easy, uint64_t timeout_ms,
                        kz_transfer_callback done, void *data);

/* Ends all transfers with CURLE_ABORTED_BY_CALLBACK. Their callbacks must not start new ones. */
void kz_transfers_abort(struct kz_transfers *transfers);

/* These explain why EASY ended with CODE. libcurl reports a silent name server as a plain timeout
 * or as an unknown host. */
bool kz_transfers_is_resolver_silent(CURL *easy, CURLcode code);
const char *kz_transfers_failure(CURL *easy, CURLcode code);

/* Returns true if URL has the form http://[NAME:PASSWORD@]HOST:PORT. */
bool kz_transfers_is_proxy_url(const char *url);

/* Sends EASY through PROXY, or directly if PROXY is empty. The environment has no effect. */
void kz_transfers_set_proxy(CURL *easy, const char *proxy);

#endif
