/* SPDX-License-Identifier: Apache-2.0 */
/* Changes of the members and the leader that wait. A change names what is wanted, so it may be sent
 * again at any time; one that was sent and not answered in time may hold or not. */
#include "client/common/protocol/membership_messages.h"
#include "client/lib/client.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct change {
    struct call call;
    kezek_changed_callback callback;
    char sentence[KZ_CHANGE_SENTENCE_SIZE_MAX + 1]; /* of the node: why it does not hold so far */
    uint8_t frame[KZ_CHANGE_FRAME_SIZE_MAX];
};

/* Tells what became of CHANGE, which is in no list, and frees it. */
static void give(struct change *change, struct kezek_changed *changed)
{
    changed->retry_ms = kz_retry_ms(changed->code);
    if (!change->call.cancelled) change->callback(change->call.data, changed);
    free(change);
}

static void fail(struct call *call, enum kezek_code code, const char *text)
{
    struct kezek_changed changed = {.code = code};
    (void)snprintf(changed.text, sizeof changed.text, "%s", text);
    give((struct change *)call, &changed);
}

/* Returns: whether WHAT goes with addresses. */
static bool has_addresses(enum kezek_change_what what)
{
    return what == KEZEK_MEMBER_ADD || what == KEZEK_MEMBER_UPDATE || what == KEZEK_MEMBER_FIND;
}

static enum kezek_code check(const struct kezek_change *wanted, struct kezek_error *error)
{
    if (wanted->what < KEZEK_MEMBER_ADD || wanted->what > KEZEK_MEMBER_FIND) {
        return kz_fail(error, KEZEK_USAGE, "no change has the number %d", (int)wanted->what);
    }
    if (wanted->what == KEZEK_CLOCK_ACCEPT) {
        if (wanted->node != 0) return kz_fail(error, KEZEK_USAGE, "the clock is no node's");
        return KEZEK_OK;
    }
    if (wanted->node == 0 || wanted->node > INT64_MAX) {
        return kz_fail(error, KEZEK_USAGE, "a node's number is at least 1");
    }
    if (!has_addresses(wanted->what)) return KEZEK_OK;

    const char *const addresses[] = {wanted->peer, wanted->client};
    for (unsigned i = 0; i < 2; i++) {
        size_t size = addresses[i] == NULL ? 0 : strlen(addresses[i]);
        if (size == 0 || !kz_cluster_file_is_address(addresses[i], size)) {
            return kz_fail(error, KEZEK_USAGE, "%s address \"%.80s\" is not HOST:PORT",
                           i == 0 ? "peer" : "client", size == 0 ? "" : addresses[i]);
        }
    }
    return KEZEK_OK;
}

enum kezek_code kezek_client_change(struct kezek_client *client, const struct kezek_change *given,
                                    kezek_changed_callback callback, void *data,
                                    struct kezek_error *error)
{
    struct kezek_change wanted;

    if (client == NULL || given == NULL || callback == NULL) return kz_fail_null(error);
    enum kezek_code code = kz_pending_check(client, error);
    if (code == KEZEK_OK) code = kz_copy_sized(&wanted, sizeof wanted, given, error);
    if (code == KEZEK_OK) code = check(&wanted, error);
    if (code != KEZEK_OK) return code;

    struct change *change = calloc(1, sizeof *change);
    if (change == NULL) return kz_fail(error, KEZEK_NO_MEMORY, "out of memory for a change");
    struct kz_change message = {.what = (uint8_t)wanted.what, .node = wanted.node};
    if (has_addresses(wanted.what)) {
        message.peer = (struct kz_text){wanted.peer, (uint16_t)strlen(wanted.peer)};
        message.client = (struct kz_text){wanted.client, (uint16_t)strlen(wanted.client)};
    }
    memcpy(message.key, wanted.key, sizeof message.key);
    struct kz_writer writer = kz_writer_init(change->frame, sizeof change->frame);
    uint64_t tag = client->next_tag++;
    kz_change_encode(&writer, tag, &message);
    change->callback = callback;
    change->call = (struct call){.message = KZ_MESSAGE_CHANGE,
                                 .tag = tag,
                                 .version = message.what >= KZ_CHANGE_UPDATE ? 2 : 1,
                                 .timeout_ms = wanted.timeout_ms,
                                 .bytes = change->frame,
                                 .size = kz_writer_size(&writer),
                                 .data = data,
                                 .fail = fail};
    kz_pending_add(client, &change->call);
    return KEZEK_OK;
}

void kz_changes_on_changed(struct kezek_client *client, const struct kz_frame *frame)
{
    struct kz_changed told;
    if (kz_changed_decode(frame, &told) != KZ_OK) {
        kz_link_close(client, "its answer to a change is malformed");
        return;
    }
    struct call **at = kz_pending_find(&client->calls, KZ_MESSAGE_CHANGE, frame->tag);
    if (at == NULL) return; /* it expired already */

    struct change *change = (struct change *)*at;
    const char *why = kz_why(told.reason);
    if (told.sentence.size > 0) { /* it says more than the reason */
        (void)snprintf(change->sentence, sizeof change->sentence, "%.*s", (int)told.sentence.size,
                       told.sentence.bytes);
        why = change->sentence;
    }
    struct kezek_changed changed = {.code = KEZEK_OK, .index = told.index, .leader = told.leader};
    if (told.code == KZ_ANSWER_REFUSED) {
        changed.code = told.reason == KZ_REASON_NO_MEMBER ? KEZEK_NOT_FOUND : KEZEK_REFUSED;
        if (told.result != KZ_RESULT_OK) {
            changed.result = kz_enum_name(&kz_result_words, told.result);
            why = "this actor is no operator";
        }
        if (why != NULL) (void)snprintf(changed.text, sizeof changed.text, "%s", why);
    } else if (told.code != KZ_ANSWER_APPLIED) {
        kz_pending_again(client, *at, told.code, why, told.retry_ms);
        return;
    }
    give((struct change *)kz_pending_take(client, at), &changed);
}
