/* SPDX-License-Identifier: Apache-2.0 */
/* libcurl on a loop of libuv: transfers to mail servers and push services. Connections stay open
 * for the next transfer to the same server. */
#ifndef KZ_NOTIFY_CURL_TRANSFERS_H
#define KZ_NOTIFY_CURL_TRANSFERS_H

#include <curl/curl.h>
#include <uv.h>

struct kz_transfers;

struct kz_transfers *kz_transfers_create(uv_loop_t *loop);

/* To be called when no transfer is under way. The loop frees it. */
void kz_transfers_close(struct kz_transfers *transfers);

/* CODE and STATUS, the server's last reply (0: none), say what came of it. EASY is the transfer,
 * and its owner again. */
typedef void (*kz_transferred)(void *data, CURL *easy, CURLcode code, long status);

/* Begins the transfer EASY, and calls DONE once, later. It ends within a minute. */
void kz_transfers_begin(struct kz_transfers *transfers, CURL *easy, kz_transferred done,
                        void *data);

#endif
