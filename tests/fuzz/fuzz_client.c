/* SPDX-License-Identifier: Apache-2.0 */
/* Whatever a node says to libkezek's core, in frames with right checksums: each is two bytes of
 * type and tag, a u16 of the body's size and the body; the type's upper four bits let time pass.
 * Two tied commands, every question, a change and a watch wait for it, and a third command follows
 * the first one's outcome. However it goes on, everything is answered exactly once, the watch has
 * no gap, and every SUBMIT is valid. */
#include "client/common/protocol/messages.h"
#include "client/lib/relay.h"
#include "statemachine/base/assert.h"

#include <kezek/kezek_client.h>
#include <stdio.h>

#define FRAME_PREFIX_SIZE 4
#define TIME_UNIT_MS      500

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static unsigned asked;
static unsigned answered;
static uint64_t next_index;

static void on_outcome(void *data, const struct kezek_outcome *outcome);

/* Submits a command. If FOLLOWER is not NULL, that client submits another one after the outcome. */
static void submit(struct kezek_client *client, uint32_t revision, struct kezek_client *follower)
{
    const struct kz_entry entry = {.type = KZ_READY, .request = {1}, .application_only = {1}};
    uint8_t record[64];
    size_t size = kz_record_encode(&entry, record, sizeof record);

    asked += kezek_client_submit_record_if(client, record, size, revision, on_outcome, follower,
                                           NULL) == KEZEK_OK;
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    KZ_ASSERT(outcome->code <= KEZEK_UNTRUSTED);
    answered++;
    if (data != NULL) submit(data, 0, NULL);
}

static void on_answer(void *data, const struct kezek_answer *answer)
{
    (void)data;
    KZ_ASSERT(answer->code <= KEZEK_UNTRUSTED);
    answered++;
}

static void on_changed(void *data, const struct kezek_changed *changed)
{
    (void)data;
    KZ_ASSERT(changed->code <= KEZEK_UNTRUSTED);
    answered++;
}

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    (void)data;
    for (uint32_t i = 0; i < count; i++) {
        struct kezek_command command = {.size = sizeof command};
        KZ_ASSERT(entries[i].index == next_index++);
        (void)kezek_entry_read(&entries[i], &command, NULL);
    }
}

/* The questions have the tags 1 to 14, the change 15, and the commands 18: HELLO and WATCH are sent
 * before them. */
static void ask_everything(struct kezek_client *client)
{
    static const uint64_t numbers[2] = {3, 4};

    submit(client, 7, client);
    submit(client, 0, NULL);
    kz_relay_tie_last(client);
    for (int what = KEZEK_ASK_STATUS; what <= KEZEK_ASK_DETAILS; what++) {
        struct kezek_question question = {sizeof question,    .numbers = numbers,   .count = 2,
                                          .kind = "ordinary", .group = "attending", .first = 1};
        question.what = what;
        asked += kezek_client_ask(client, &question, on_answer, NULL, NULL) == KEZEK_OK;
    }
    const struct kezek_change change = {sizeof change, .what = KEZEK_MEMBER_ADD, .node = 4,
                                        .peer = "p:4", .client = "c:4"};
    asked += kezek_client_change(client, &change, on_changed, NULL, NULL) == KEZEK_OK;
    next_index = 1;
    KZ_ASSERT(kezek_client_watch(client, next_index, on_entries, NULL, NULL) == KEZEK_OK);
}

static void check_submits(const uint8_t *bytes, size_t size)
{
    struct kz_frame frame;
    struct kz_command_reader commands;

    for (size_t at = 0, frame_size = 0; at < size; at += frame_size) {
        KZ_ASSERT(kz_frame_parse(bytes + at, size - at, KZ_CLIENT_FRAME_SIZE_MAX, &frame,
                                 &frame_size) == KZ_OK);
        if (frame.type != KZ_MESSAGE_SUBMIT) continue;
        KZ_ASSERT(kz_submit_decode(&frame, &commands) == KZ_OK && commands.follows < frame.tag);
    }
}

/* Does what the client wants, and swallows what it sends. */
static void follow(struct kezek_client *client, uint64_t now_ms)
{
    char address[KEZEK_ADDRESS_SIZE];
    const uint8_t *bytes;

    switch (kezek_client_want(client, address)) {
    case KEZEK_WANT_NOTHING: break;
    case KEZEK_WANT_CONNECT: kezek_client_on_connected(client, now_ms); break;
    case KEZEK_WANT_CLOSE: kezek_client_on_closed(client, now_ms, "closed"); break;
    }
    size_t size = kezek_client_output(client, &bytes);
    check_submits(bytes, size);
    kezek_client_on_sent(client, size);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static uint8_t frame[KZ_NODE_FRAME_SIZE_MAX];
    const struct kezek_options options = {sizeof options, .endpoints = "a:1,b:2", .key_file = ""};
    struct kezek_client *client = kezek_client_create(&options, NULL);
    struct kz_reader reader = kz_reader_init(data, size);
    uint64_t now_ms = 1;

    asked = 0;
    answered = 0;
    ask_everything(client);
    while (kz_reader_left(&reader) >= FRAME_PREFIX_SIZE) {
        uint8_t type = kz_read_u8(&reader);
        uint8_t tag = kz_read_u8(&reader);
        size_t body_size = kz_read_u16(&reader);
        if (body_size > kz_reader_left(&reader)) body_size = kz_reader_left(&reader);
        memcpy(frame + KZ_FRAME_HEADER_SIZE, kz_read_bytes(&reader, body_size), body_size);
        kz_frame_seal(frame, type & 15, tag, body_size);

        now_ms += (uint64_t)(type >> 4) * TIME_UNIT_MS;
        kezek_client_on_tick(client, now_ms);
        follow(client, now_ms);
        kezek_client_on_bytes(client, now_ms, frame, KZ_FRAME_HEADER_SIZE + body_size);
        follow(client, now_ms);
    }
    KZ_ASSERT(answered + kezek_client_waiting(client) == asked);
    kezek_client_destroy(client);
    KZ_ASSERT(answered == asked);
    return 0;
}
