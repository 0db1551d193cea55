/* SPDX-License-Identifier: Apache-2.0 */
/* The handler that converts children's identity numbers to pseudonyms, which are keyed hashes. It
 * is used by partners' programs and by the import of a register. */
#include "client/services/gateway/api/call/budget.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/child_lookup.h"
#include "client/services/pseudonyms/client.h"
#include "client/services/pseudonyms/iin.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/hex.h"

#include <stdlib.h>
#include <string.h>

/* The identity numbers of one request. All are sent to the pseudonym server at once, and the
 * response is sent when the last result arrives. */
struct batch {
    struct kz_call *call;
    size_t count;
    size_t waiting;
    bool is_busy; /* True if the pseudonym server was busy or unavailable for any of the numbers. */
    struct item {
        struct batch *batch;
        bool has_pseudonym;
        bool is_placeholder;
        uint8_t child[KZ_PSEUDONYM_SIZE];
    } items[KZ_PSEUDONYMS_PER_REQUEST_MAX];
};

static void reply(struct batch *batch)
{
    char hex[2 * KZ_PSEUDONYM_SIZE + 1];
    struct kz_call *call = batch->call;
    json_t *children = json_array();

    for (size_t i = 0; i < batch->count; i++) {
        const struct item *item = &batch->items[i];
        (void)json_array_append_new(
            children, item->has_pseudonym
                          ? json_string(kz_hex_write(item->child, sizeof item->child, hex))
                          : json_null());
    }
    if (batch->is_busy) {
        json_decref(children);
        kz_reply_error(call, "busy", "the pseudonym server is busy or unavailable");
    } else {
        kz_reply(call, 200, json_pack("{so}", "child", children));
    }
    free(batch);
}

/* Stores the pseudonym server's response for one identity number. */
static void on_pseudonym(void *data, enum kz_pseudonym_result answer,
                         const uint8_t child[static KZ_PSEUDONYM_SIZE])
{
    struct item *item = data;
    struct batch *batch = item->batch;

    item->has_pseudonym = answer == KZ_PSEUDONYM_OK;
    memcpy(item->child, child, sizeof item->child);
    if (answer == KZ_PSEUDONYM_BUSY) batch->is_busy = true;
    if (item->has_pseudonym) kz_child_lookup_spend(batch->call);
    /* An application that was entered with a placeholder must still be found. */
    if (item->is_placeholder && kz_machine_next_application_of(
                                    kz_mirror_machine(batch->call->gateway->mirror), child, 0) == 0)
        item->has_pseudonym = false;
    if (--batch->waiting == 0) reply(batch);
}

static void request_pseudonyms(struct kz_call *call, const json_t *numbers)
{
    struct batch *batch = kz_allocator_system.allocate(NULL, sizeof *batch);
    size_t count = json_array_size(numbers);

    batch->call = call;
    batch->count = batch->waiting = count;
    /* The last call of on_pseudonym() frees the batch, so do not use it after this loop. */
    for (size_t i = 0; i < count; i++) {
        const char *text = json_string_value(json_array_get(numbers, i));
        struct item *item = &batch->items[i];

        item->batch = batch;
        if (kz_child_lookup_document(call) != NULL) {
            kz_pseudonyms_request_document(call->gateway->pseudonyms, text, on_pseudonym, item);
        } else {
            item->is_placeholder = kz_iin_is_placeholder(text);
            kz_pseudonyms_request(call->gateway->pseudonyms, text, on_pseudonym, item);
        }
    }
}

static bool is_string_list(const json_t *numbers)
{
    size_t count = json_array_size(numbers);

    for (size_t i = 0; i < count; i++)
        if (!json_is_string(json_array_get(numbers, i))) return false;
    return count >= 1 && count <= KZ_PSEUDONYMS_PER_REQUEST_MAX;
}

void kz_post_pseudonyms(struct kz_call *call)
{
    const json_t *documents = kz_child_lookup_document(call);
    const json_t *numbers = documents != NULL ? documents : json_object_get(call->body, "iin");

    if (!is_string_list(numbers)) {
        kz_reply_error(call, "invalid",
                       documents != NULL
                           ? "document: must be an array of 1 to 100 strings"
                           : "iin: must be an array of 1 to 100 strings of 12 digits");
    } else if (kz_child_lookup_reserve(call, (uint16_t)json_array_size(numbers))) {
        request_pseudonyms(call, numbers);
    }
}
