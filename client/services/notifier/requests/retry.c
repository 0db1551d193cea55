/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes a retry by the hash of its request. The notifier handles one request at a time, so a
 * duplicate never finds the first request half done. */
#include "client/services/notifier/requests/retry.h"

#include "client/services/notifier/store/done_requests.h"
#include "client/services/shared/ipc/notifier_line.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <stdlib.h>

/* Hashes what all attempts have in common. Each may have another signature, language and index. */
static void hash_request(const struct kz_notifier_request *request,
                         uint8_t out_hash[static KZ_SHA256_SIZE])
{
    char signer[2 * KZ_HASH_SIZE + 1];
    json_t *common = json_deep_copy(request->json);

    (void)json_object_del(common, "index");
    (void)json_object_del(common, "query");
    kz_hex_write(request->actor.key_hash, KZ_HASH_SIZE, signer);
    (void)json_object_set_new(common, "staff", json_string(signer));
    char *text = json_dumps(common, JSON_COMPACT | JSON_SORT_KEYS);
    KZ_ASSERT(text != NULL);
    kz_sha256(text, strlen(text), out_hash);
    explicit_bzero(text, strlen(text));
    free(text);
    json_decref(common);
}

json_t *kz_retry_run_once(struct kz_notifier_request *request, kz_request_action_fn *run,
                          kz_request_action_fn *repeat)
{
    struct kz_database *database = request->handler->database;
    const char *id = kz_request_text(request->json, kz_notifier_line_id_member(request->json));
    uint8_t hash[KZ_SHA256_SIZE];
    struct kz_error error;

    if (id[0] == '\0') return run(request);
    hash_request(request, hash);
    if (kz_done_requests_find(database, hash, &request->done_at, &error) != KZ_OK)
        return kz_request_failure(&error);
    json_t *response = request->done_at != 0 ? repeat(request) : run(request);
    if (json_object_get(response, "problem") != NULL) return response;
    if (request->done_at != 0) {
        (void)json_object_set_new(response, "repeated", json_true());
    } else if (kz_done_requests_add(database, hash, request->view.now, &error) != KZ_OK) {
        /* The failure is only logged, because an error would make the client repeat the write. */
        json_decref(kz_request_failure(&error));
    }
    return response;
}
