/* SPDX-License-Identifier: Apache-2.0 */
/* Plays the clients of the scripted node. */
#include "tests/node/core/scripted/script.h"

static struct kz_writer begin_request(void)
{
    static uint8_t bytes[KZ_CLIENT_FRAME_SIZE_MAX];
    return kz_writer_init(bytes, sizeof(bytes));
}

uint64_t send_request(const struct kz_writer *writer)
{
    uint64_t tag = ++script.last_tag;
    assert_true(tag <= TAG_MAX);
    script.replies[tag].code = WAITING;
    deliver_frame(script.client, writer, tag);
    return tag;
}

void connect_client(bool is_local)
{
    static const uint8_t key[KZ_PUBLIC_KEY_SIZE] = {0xc1};
    script.client = ++script.next_link;
    deliver((struct kz_event){
        .type = KZ_EVENT_CLIENT_ACCEPTED, .link = script.client, .key = key, .is_local = is_local});
    struct kz_writer writer = begin_request();
    kz_hello_encode(&writer, 0, &(struct kz_hello){.version = KZ_PROTOCOL_VERSION});
    deliver_frame(script.client, &writer, 0);
}

uint64_t submit_as(uint64_t follows, const struct kz_entry *entries,
                   const struct kz_command *options, unsigned count)
{
    struct kz_writer writer = begin_request();
    struct kz_message_writer message;
    kz_submit_begin(&message, &writer);
    if (follows != 0) kz_submit_follow(&message, follows);
    for (unsigned i = 0; i < count; i++) {
        uint8_t record[KZ_RECORD_SIZE_MAX];
        size_t size = kz_record_encode(&entries[i], record, sizeof(record));
        assert_true(size > 0);
        struct kz_command command = options[i];
        command.record = record;
        command.size = (uint16_t)size;
        kz_submit_add(&message, &command);
    }
    kz_message_finish(&message, 0);
    return send_request(&writer);
}

uint64_t submit_all(const struct kz_entry *entries, unsigned count, bool are_independent)
{
    struct kz_command options[KZ_COMMANDS_MAX];
    for (unsigned i = 0; i < count; i++)
        options[i] = (struct kz_command){.independent = are_independent};
    return submit_as(0, entries, options, count);
}

uint64_t submit(struct kz_entry entry)
{
    return submit_all(&entry, 1, false);
}

uint64_t submit_independent(struct kz_entry entry)
{
    return submit_all(&entry, 1, true);
}

uint64_t send_query(struct kz_query query)
{
    struct kz_writer writer = begin_request();
    kz_query_encode(&writer, 0, &query);
    return send_request(&writer);
}

uint64_t query(void)
{
    return send_query((struct kz_query){.what = KZ_QUERY_TERRITORY, .territory = 1});
}

uint64_t send_change(struct kz_change change)
{
    struct kz_writer writer = begin_request();
    kz_change_encode(&writer, 0, &change);
    return send_request(&writer);
}

uint64_t change(enum kz_change_what what, uint64_t id)
{
    struct kz_change request = {.what = (uint8_t)what, .node = id};
    if (what == KZ_CHANGE_ADD || what == KZ_CHANGE_FIND) {
        request.peer = address_of('p', id);
        request.client = address_of('c', id);
        memcpy(request.key, script.peers[id].key, KZ_PUBLIC_KEY_SIZE);
    }
    return send_change(request);
}

uint64_t watch(uint64_t first)
{
    static const uint8_t hash[KZ_HASH_SIZE] = {1};
    struct kz_writer writer = begin_request();
    kz_watch_encode(&writer, 0, first, hash);
    return send_request(&writer);
}

struct kz_entry territory(uint8_t request)
{
    return (struct kz_entry){.type = KZ_TERRITORY,
                             .request = {request},
                             .territory = {.territory = 1, .name = {"Shahar", 6}}};
}

struct kz_entry application(uint8_t request)
{
    return (struct kz_entry){
        .type = KZ_APPLICATION,
        .request = {request},
        .application = {
            .territory = 1, .birth_year = 2021, .category = KZ_GENERAL, .child = {1, request}}};
}

/* Returns false if FRAME is no reply. */
static bool decode_reply(const struct kz_frame *frame, struct scripted_reply *out_reply)
{
    struct kz_answer_header header;
    struct kz_changed changed;
    struct kz_entries_reader entries;
    struct kz_reader content;
    uint16_t count;
    if (frame->type == KZ_MESSAGE_RESULTS) {
        assert_int_equal(kz_results_decode(frame, script.answers, COUNT_OF(script.answers), &count),
                         KZ_OK);
        const struct kz_answer answer = script.answers[0];
        *out_reply =
            (struct scripted_reply){answer.code, answer.reason, answer.result, answer.index};
    } else if (frame->type == KZ_MESSAGE_ANSWER) {
        assert_int_equal(kz_answer_decode(frame, &header, &content), KZ_OK);
        *out_reply = (struct scripted_reply){header.code, header.reason, 0, header.applied};
    } else if (frame->type == KZ_MESSAGE_CHANGED) {
        assert_int_equal(kz_changed_decode(frame, &changed), KZ_OK);
        snprintf(script.message, sizeof(script.message), "%.*s", (int)changed.message.size,
                 changed.message.bytes);
        *out_reply =
            (struct scripted_reply){changed.code, changed.reason, changed.result, changed.index};
    } else if (frame->type == KZ_MESSAGE_ENTRIES) {
        assert_int_equal(kz_entries_decode(frame, &entries), KZ_OK);
        *out_reply = (struct scripted_reply){KZ_ANSWER_APPLIED, 0, 0, entries.first_index};
        return entries.count == 0;
    } else {
        return false;
    }
    return true;
}

void script_client_receive(const struct kz_frame *frame)
{
    struct scripted_reply reply;
    struct kz_welcome welcome;
    if (kz_welcome_decode(frame, &welcome) == KZ_OK) {
        script.welcome_count++;
        script.welcome_leader = welcome.leader;
    }
    if (!decode_reply(frame, &reply)) return;
    assert_in_range(frame->tag, 1, script.last_tag);
    assert_waiting(frame->tag); /* No request is answered twice. */
    script.replies[frame->tag] = reply;
}
