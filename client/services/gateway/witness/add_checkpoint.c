/* SPDX-License-Identifier: Apache-2.0 */
/* Sends `add-checkpoint` with libcurl. */
#include "client/services/gateway/witness/add_checkpoint.h"

#include "client/services/shared/options/service_options.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/infallible_allocation.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define RESPONSE_SIZE_MAX 65536

struct pending_submission {
    kz_add_checkpoint_callback *done;
    void *data;
    uint64_t old_size;
    struct curl_slist *headers;
    char request[32 + KZ_HASH_LINES_SIZE + KZ_WITNESSED_NOTE_SIZE];
    size_t response_size;
    char response[RESPONSE_SIZE_MAX];
};

char *kz_hash_lines_write(const struct kz_proof *proof, char out[static KZ_HASH_LINES_SIZE])
{
    char *end = out;

    *end = '\0';
    for (unsigned i = 0; i < proof->count; i++)
        end = stpcpy(kz_base64_write(proof->hashes[i], KZ_LEAF_HASH_SIZE, end), "\n");
    return end;
}

static size_t on_bytes(const char *bytes, size_t one, size_t size, void *data)
{
    struct pending_submission *pending = data;

    KZ_ASSERT(one == 1);
    if (size > sizeof pending->response - pending->response_size) return 0;
    memcpy(pending->response + pending->response_size, bytes, size);
    pending->response_size += size;
    return size;
}

static void on_done(void *data, CURL *easy, CURLcode code, long status)
{
    struct pending_submission *pending = data;
    struct kz_witness_response response = {
        .old_size = pending->old_size,
        .status = code == CURLE_OK ? (unsigned)status : 0,
        .failure = code == CURLE_WRITE_ERROR ? "more than 64 KiB arrived"
                                             : kz_transfers_failure(easy, code),
        .body = pending->response,
        .body_size = pending->response_size,
    };
    curl_off_t retry_after_s = 0;
    long tunnel_status = 0;

    (void)curl_easy_getinfo(easy, CURLINFO_HTTP_CONNECTCODE, &tunnel_status);
    if (tunnel_status >= 300) response.failure = "the outbound proxy refused the connection";
    (void)curl_easy_getinfo(easy, CURLINFO_RETRY_AFTER, &retry_after_s);
    response.retry_after_s = retry_after_s;
    curl_easy_cleanup(easy);
    curl_slist_free_all(pending->headers);
    pending->done(pending->data, &response);
    free(pending);
}

void kz_add_checkpoint_send(struct kz_transfers *transfers, const struct kz_add_checkpoint *request,
                            kz_add_checkpoint_callback *done, void *data)
{
    struct pending_submission *pending = kz_alloc_zeroed(sizeof *pending);
    char url[KZ_OPTION_SIZE + sizeof "/add-checkpoint"];
    CURL *easy = curl_easy_init();

    KZ_ASSERT(easy != NULL && strlen(request->note) < KZ_WITNESSED_NOTE_SIZE);
    pending->done = done;
    pending->data = data;
    pending->old_size = request->old_size;
    char *end =
        pending->request + sprintf(pending->request, "old %" PRIu64 "\n", request->old_size);
    (void)sprintf(kz_hash_lines_write(request->proof, end), "\n%s", request->note);
    (void)snprintf(url, sizeof url, "%s/add-checkpoint", request->url);
    pending->headers = curl_slist_append(NULL, "Content-Type: text/plain; charset=utf-8");

    (void)curl_easy_setopt(easy, CURLOPT_URL, &url[0]);
    (void)curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
    kz_transfers_set_proxy(easy, request->proxy);
    (void)curl_easy_setopt(easy, CURLOPT_HTTPHEADER, pending->headers);
    (void)curl_easy_setopt(easy, CURLOPT_POSTFIELDS, &pending->request[0]);
    (void)curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_bytes);
    (void)curl_easy_setopt(easy, CURLOPT_WRITEDATA, pending);
    kz_transfers_begin(transfers, easy, request->timeout_ms, on_done, pending);
}
