/* SPDX-License-Identifier: Apache-2.0 */
/* Pseudonyms for whoever brings in a register, or has a portal of its own; and who of these
 * children is in the queue. */
#include "client/gateway/api/authentication.h"
#include "client/gateway/api/handlers/handlers.h"
#include "client/gateway/api/rate_limit.h"
#include "client/gateway/pseudonyms/client.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NUMBERS_MAX  100
#define CHILDREN_MAX 1000

/* The numbers of one call. They are asked for all at once, and answered together. */
struct batch {
    struct kz_call *call;
    const uint8_t *who; /* the key that they count for */
    size_t count;
    size_t waiting;
    bool is_busy; /* one of them got no answer */
    struct one {
        struct batch *batch;
        bool is_there;
        uint8_t child[KZ_PSEUDONYM_SIZE];
    } ones[NUMBERS_MAX];
};

static void reply(struct batch *batch)
{
    char hex[2 * KZ_PSEUDONYM_SIZE + 1];
    struct kz_call *call = batch->call;
    json_t *children = json_array();

    for (size_t i = 0; i < batch->count; i++) {
        const struct one *one = &batch->ones[i];
        (void)json_array_append_new(
            children, one->is_there ? json_string(kz_hex_write(one->child, sizeof one->child, hex))
                                    : json_null());
    }
    if (batch->is_busy) {
        json_decref(children);
        kz_reply_word(call, "busy", "identity numbers can not be taken now");
    } else {
        kz_reply(call, 200, json_pack("{so}", "child", children));
    }
    free(batch);
}

/* Only a pseudonym that was told counts. */
static void on_child(void *data, enum kz_pseudonym_answer answer,
                     const uint8_t child[static KZ_PSEUDONYM_SIZE])
{
    struct one *one = data;
    struct batch *batch = one->batch;
    const struct kz_gateway *gateway = batch->call->gateway;

    one->is_there = answer == KZ_PSEUDONYM_OK;
    memcpy(one->child, child, sizeof one->child);
    if (answer == KZ_PSEUDONYM_BUSY) batch->is_busy = true;
    if (!one->is_there)
        kz_rate_limit_forgive(gateway->limits, KZ_LIMIT_PSEUDONYMS, batch->who, KZ_HASH_SIZE,
                              uv_now(gateway->loop));
    if (--batch->waiting == 0) reply(batch);
}

static void ask(struct kz_call *call, const json_t *numbers, const uint8_t *who)
{
    struct batch *batch = kz_allocator_system.allocate(NULL, sizeof *batch);
    size_t count = json_array_size(numbers);

    batch->call = call;
    batch->who = who;
    batch->count = batch->waiting = count;
    for (size_t i = 0; i < count; i++) { /* the last answer frees the batch */
        batch->ones[i].batch = batch;
        kz_pseudonyms_ask(call->gateway->pseudonyms, json_string_value(json_array_get(numbers, i)),
                          on_child, &batch->ones[i]);
    }
}

/* Counts COUNT numbers for WHO. Returns: whether the operator allows so many more today; else that
 * was answered. */
static bool may_ask(struct kz_call *call, const uint8_t *who, size_t count)
{
    const struct kz_gateway *gateway = call->gateway;
    char detail[100];
    const struct kz_problem problem = {
        .word = "too_many",
        .detail = detail,
        .retry_ms = kz_rate_limit_take(gateway->limits, KZ_LIMIT_PSEUDONYMS, who, KZ_HASH_SIZE,
                                       (uint32_t)count, uv_now(gateway->loop)),
    };

    if (problem.retry_ms == 0) return true;
    (void)snprintf(detail, sizeof detail, "%u identity numbers a day; the operator may allow more",
                   kz_rate_limit_most(gateway->limits, KZ_LIMIT_PSEUDONYMS));
    kz_reply_problem(call, &problem);
    return false;
}

static bool are_texts(const json_t *numbers)
{
    size_t count = json_array_size(numbers);

    for (size_t i = 0; i < count; i++)
        if (!json_is_string(json_array_get(numbers, i))) return false;
    return count >= 1 && count <= NUMBERS_MAX;
}

void kz_post_pseudonyms(struct kz_call *call)
{
    const json_t *numbers = json_object_get(call->body, "iin");
    const struct kz_caller *asker = &call->asker;
    const uint8_t *who = asker->is_partner ? asker->partner : asker->key_hash;

    if (!asker->is_partner && !asker->is_staff) {
        kz_reply_word(call, "unauthorized",
                      "Authorization: Staff, and a signed line; or Kezek-Partner");
    } else if (!asker->is_partner && !kz_access_is_known(call, who, KZ_ADMINISTRATOR)) {
        kz_reply_word(call, "not_allowed", "only for administrators and partners");
    } else if (!are_texts(numbers)) {
        kz_reply_word(call, "invalid", "iin: an array of 1 to 100 texts, each of 12 digits");
    } else if (call->gateway->pseudonyms == NULL) {
        kz_reply_word(call, "busy", "this gateway has no keys process");
    } else if (may_ask(call, who, json_array_size(numbers))) {
        ask(call, numbers, who);
    }
}

/* ---- Who is in the queue ---- */

static int compare(const void *a, const void *b)
{
    return memcmp(a, b, KZ_ID_SIZE);
}

/* Reads the pseudonyms of the body in their own order. Returns: NULL when they are none; else the
 * caller frees them. */
static uint8_t *read_children(const struct kz_call *call, size_t *out_count)
{
    const json_t *list = json_object_get(call->body, "child");
    size_t count = json_array_size(list);

    if (count == 0 || count > CHILDREN_MAX) return NULL;
    uint8_t *children = kz_allocator_system.allocate(NULL, count * KZ_ID_SIZE);
    for (size_t i = 0; i < count; i++) {
        const char *text = json_string_value(json_array_get(list, i));
        if (text == NULL || !kz_hex_read(text, children + i * KZ_ID_SIZE, KZ_ID_SIZE)) {
            free(children);
            return NULL;
        }
    }
    qsort(children, count, KZ_ID_SIZE, compare);
    *out_count = count;
    return children;
}

static json_t *describe(const struct kz_machine *machine,
                        const struct kz_application_view *application)
{
    char child[2 * KZ_ID_SIZE + 1];
    char code[2 * KZ_ID_SIZE + 1];
    uint8_t secret[KZ_ID_SIZE] = {0};

    (void)kz_machine_secret(machine, application->number, secret);
    return json_pack("{sI ss ss ss sI ss}", "application", (json_int_t)application->number, "child",
                     kz_hex_write(application->child, KZ_ID_SIZE, child), "kind",
                     kz_enum_name(&kz_kind_words, application->queue.kind), "state",
                     kz_enum_name(&kz_application_state_words, application->state), "applied_ms",
                     (json_int_t)application->applied_at, "secret",
                     kz_hex_write(secret, sizeof secret, code));
}

void kz_post_known(struct kz_call *call)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->follower);
    struct kz_application_view application;
    size_t count = 0;
    uint64_t number = 0;

    if (!kz_access_has_role(call, KZ_ADMINISTRATOR, (uint32_t)call->numbers[0], 0)) {
        kz_reply_word(call, call->asker.is_staff ? "not_allowed" : "unauthorized",
                      "only for administrators of this territory");
        return;
    }
    uint8_t *children = read_children(call, &count);
    if (children == NULL) {
        kz_reply_word(call, "invalid", "child: an array of 1 to 1000 pseudonyms of 32 digits");
        return;
    }
    json_t *found = json_array();
    while ((number = kz_machine_next_application(machine, number)) != 0) {
        if (kz_machine_application(machine, number, &application) &&
            application.queue.territory == call->numbers[0] &&
            bsearch(application.child, children, count, KZ_ID_SIZE, compare) != NULL)
            (void)json_array_append_new(found, describe(machine, &application));
    }
    free(children);
    kz_reply(call, 200, json_pack("{so}", "applications", found));
}
