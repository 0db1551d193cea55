/* SPDX-License-Identifier: Apache-2.0 */
/* What waits for an answer, in one list: sent, sent again, or ended without an answer. */
#include "client/lib/client.h"

#include "statemachine/base/assert.h"

#include <stdio.h>

#define RETRY_MS 50 /* when the node does not say */

enum kezek_code kz_pending_check(const struct kezek_client *client, struct kezek_error *error)
{
    if (client->ended) return kz_fail(error, KEZEK_CLOSED, "the client is being destroyed");
    return KEZEK_OK;
}

void kz_pending_add(struct kezek_client *client, struct call *call)
{
    call->next = NULL;
    call->deadline_ms = UINT64_MAX;
    if (call->timeout_ms == 0) call->timeout_ms = client->options.timeout_ms;
    *client->end = call;
    client->end = &call->next;
    if (client->unsent == NULL) client->unsent = call;
    if (client->unbegun == NULL) client->unbegun = call;
    client->waiting++;
}

void kz_pending_advance(struct kezek_client *client, uint64_t now_ms)
{
    if (now_ms > client->now_ms) client->now_ms = now_ms;
    for (struct call *call = client->unbegun; call != NULL; call = call->next) {
        call->deadline_ms = client->now_ms + call->timeout_ms;
        if (call->deadline_ms < client->earliest_ms) client->earliest_ms = call->deadline_ms;
    }
    client->unbegun = NULL;
}

struct call **kz_pending_find(struct call **at, enum kz_message_type message, uint64_t tag)
{
    for (; *at != NULL; at = &(*at)->next) {
        if ((*at)->sent && (*at)->tag == tag && (*at)->message == message) return at;
    }
    return NULL;
}

struct call *kz_pending_take(struct kezek_client *client, struct call **at)
{
    struct call *call = *at;

    KZ_ASSERT(client->waiting > 0);
    *at = call->next;
    if (client->end == &call->next) client->end = at;
    if (client->unsent == call) client->unsent = call->next;
    if (client->unbegun == call) client->unbegun = call->next;
    client->waiting--;
    return call;
}

void kz_pending_again(struct kezek_client *client, struct call *call, uint8_t code, const char *why,
                      uint32_t retry_ms)
{
    call->sent = false;
    call->busy = code == KZ_ANSWER_BUSY;
    call->uncertain |= code == KZ_ANSWER_UNKNOWN;
    call->why = why;
    call->not_before_ms = client->now_ms + (retry_ms > 0 ? retry_ms : RETRY_MS);
    client->unsent = client->calls;
}

struct call *kz_pending_unsent(struct kezek_client *client)
{
    while (client->unsent != NULL && client->unsent->sent)
        client->unsent = client->unsent->next;
    return client->unsent;
}

/* A call ends in no other way while the list is looked through, as its callback may add to it. */
static void end_at_next_tick(struct kezek_client *client, struct call *call)
{
    call->deadline_ms = 0;
    call->not_before_ms = UINT64_MAX; /* if it was not sent yet, it is not sent any more */
    call->busy = true;
    client->earliest_ms = 0;
}

void kz_pending_send(struct kezek_client *client)
{
    for (struct call *call = kz_pending_unsent(client); call != NULL; call = call->next) {
        bool goes = call->message == KZ_MESSAGE_QUERY ||
                    (call->message == KZ_MESSAGE_CHANGE && kz_link_leads(client));
        if (!goes || call->sent || call->not_before_ms > client->now_ms) continue;
        if (call->version > client->welcome.version) {
            call->is_foreign = true;
            end_at_next_tick(client, call);
            continue;
        }
        if (!kz_buffer_add(&client->output, call->bytes, call->size)) return;
        call->sent = true;
        kz_link_sent(client);
    }
}

void kz_pending_on_closed(struct kezek_client *client)
{
    for (struct call *call = client->calls; call != NULL; call = call->next) {
        call->uncertain |= call->sent;
        call->sent = false;
        if (!call->busy) call->not_before_ms = 0; /* another node may do it at once */
    }
    client->unsent = client->calls;
}

static void expire(const struct kezek_client *client, struct call *call)
{
    bool may_be_done = call->message != KZ_MESSAGE_QUERY && (call->sent || call->uncertain);
    const char *why = call->why != NULL            ? call->why
                      : client->trouble[0] != '\0' ? client->trouble
                                                   : "no leader was found";
    char text[TROUBLE_SIZE + 32];

    if (call->is_foreign) {
        (void)snprintf(text, sizeof text,
                       "the leader, at %s, has an older program, which does not know this: install "
                       "the new one there, or let another node lead (kezek leader move)",
                       client->address);
        call->fail(call, KEZEK_PROTOCOL, text);
        return;
    }
    (void)snprintf(text, sizeof text, "no answer in %u ms: %s", call->timeout_ms, why);
    bool is_foreign = client->failures > 0 && client->foreign == client->failures;
    call->fail(call,
               may_be_done  ? KEZEK_UNKNOWN
               : is_foreign ? KEZEK_PROTOCOL
                            : KEZEK_UNAVAILABLE,
               text);
}

void kz_pending_expire(struct kezek_client *client)
{
    if (client->now_ms < client->earliest_ms) return;

    client->earliest_ms = UINT64_MAX;
    for (struct call **at = &client->calls; *at != NULL;) {
        if ((*at)->deadline_ms <= client->now_ms) {
            expire(client, kz_pending_take(client, at));
            continue;
        }
        if ((*at)->deadline_ms < client->earliest_ms) client->earliest_ms = (*at)->deadline_ms;
        at = &(*at)->next;
    }
}

uint64_t kz_pending_deadline(const struct kezek_client *client)
{
    if (client->calls == NULL) return UINT64_MAX;
    if (client->unbegun != NULL) return 0;

    uint64_t deadline = client->earliest_ms;
    for (const struct call *call = client->unsent; call != NULL; call = call->next) {
        bool delayed = !call->sent && call->not_before_ms > client->now_ms;
        if (delayed && call->not_before_ms < deadline) deadline = call->not_before_ms;
    }
    return deadline;
}

void kezek_client_cancel(struct kezek_client *client, const void *data)
{
    if (client == NULL) return;
    for (struct call *call = client->calls; call != NULL; call = call->next) {
        if (call->data != data) continue;
        call->cancelled = true;
        call->timeout_ms = 0;
        end_at_next_tick(client, call);
    }
}

void kz_pending_end(struct kezek_client *client, enum kezek_code code, const char *text)
{
    /* A callback may ask again: that stands behind the others, and is for the next connection. */
    for (uint32_t left = client->waiting; left > 0; left--) {
        struct call *call = kz_pending_take(client, &client->calls);
        bool may_be_done = call->uncertain && code == KEZEK_UNTRUSTED;
        call->fail(call, may_be_done ? KEZEK_UNKNOWN : code, text);
    }
}
