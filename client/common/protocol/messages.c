/* SPDX-License-Identifier: Apache-2.0 */
/* The encoders and decoders for the messages in messages.h, except for QUERY and ANSWER, which are
 * in queries.c. */
#include "client/common/protocol/messages.h"

#include "client/common/protocol/common_fields.h"
#include "statemachine/base/assert.h"

#include <assert.h>

#define GOODBYE_SIZE_MAX    512
#define COMMAND_PREFIX_SIZE 4
#define ENTRY_PREFIX_SIZE   12
#define RESULT_SIZE         24

#define FLAG_INDEPENDENT   1u
#define FLAG_CODE          2u
#define FLAG_DEFAULT_ACTOR 4u
#define FLAG_ORDERED       8u
#define FLAG_TIED          16u
#define FLAG_REVISION      32u
#define FLAG_END           64u

#define FLAG_HAS_ACTORS 1u
#define FLAG_IS_LOCAL   2u
#define FLAG_IS_BEHIND  4u

static_assert(KZ_FRAME_HEADER_SIZE + 4 + KZ_COMMANDS_MAX * RESULT_SIZE <= KZ_NODE_FRAME_SIZE_MAX,
              "the answers to the largest SUBMIT are one frame");

/* Returns true if SIZE more bytes fit into the writer, and keep the frame of MESSAGE within
 * LIMIT. */
static bool has_space(const struct kz_message_writer *message, size_t limit, size_t size)
{
    const struct kz_writer *writer = message->writer;
    return !writer->failed && (size_t)(writer->next - message->frame) + size <= limit &&
           (size_t)(writer->end - writer->next) >= size;
}

void kz_message_finish(struct kz_message_writer *message, uint64_t tag)
{
    kz_wire_seal_frame(message->writer, message->frame, message->type, tag);
}

void kz_hello_encode(struct kz_writer *writer, uint64_t tag, const struct kz_hello *hello)
{
    uint8_t *frame = kz_wire_begin_frame(writer);
    kz_write_bytes(writer, hello->cluster, KZ_ID_SIZE);
    kz_write_u32(writer, KZ_PROTOCOL_VERSION);
    kz_wire_seal_frame(writer, frame, KZ_MESSAGE_HELLO, tag);
}

enum kz_status kz_hello_decode(const struct kz_frame *frame, struct kz_hello *out_hello)
{
    struct kz_reader reader = kz_wire_open_frame(frame, KZ_MESSAGE_HELLO);
    struct kz_hello hello;
    kz_read_array(&reader, hello.cluster, KZ_ID_SIZE);
    hello.version = kz_read_u32(&reader);
    if (reader.failed) return KZ_MALFORMED;

    *out_hello = hello;
    return KZ_OK;
}

void kz_welcome_encode(struct kz_writer *writer, uint64_t tag, const struct kz_welcome *welcome)
{
    uint8_t *frame = kz_wire_begin_frame(writer);
    kz_write_bytes(writer, welcome->cluster, KZ_ID_SIZE);
    kz_write_u64(writer, welcome->node);
    kz_write_u64(writer, welcome->leader);
    kz_wire_write_address(writer, welcome->leader_client);
    kz_write_u32(writer, KZ_PROTOCOL_VERSION);
    kz_write_u32(writer, welcome->actor);
    kz_write_u32(writer, welcome->actors);
    kz_write_u8(writer, welcome->role);
    kz_write_u8(writer, (uint8_t)((welcome->has_actors ? FLAG_HAS_ACTORS : 0) |
                                  (welcome->is_local ? FLAG_IS_LOCAL : 0) |
                                  (welcome->is_behind ? FLAG_IS_BEHIND : 0)));
    kz_write_bytes(writer, welcome->leader_key, KZ_PUBLIC_KEY_SIZE);
    kz_wire_seal_frame(writer, frame, KZ_MESSAGE_WELCOME, tag);
}

enum kz_status kz_welcome_decode(const struct kz_frame *frame, struct kz_welcome *out_welcome)
{
    struct kz_reader reader = kz_wire_open_frame(frame, KZ_MESSAGE_WELCOME);
    struct kz_welcome welcome = {0};
    kz_read_array(&reader, welcome.cluster, KZ_ID_SIZE);
    welcome.node = kz_read_u64(&reader);
    welcome.leader = kz_read_u64(&reader);
    welcome.leader_client = kz_wire_read_address(&reader);
    welcome.version = kz_read_u32(&reader);
    welcome.actor = kz_read_u32(&reader);
    welcome.actors = kz_read_u32(&reader);
    welcome.role = kz_wire_read_below(&reader, KZ_ROLE_END);
    uint8_t flags = kz_read_u8(&reader);
    kz_read_array(&reader, welcome.leader_key, KZ_PUBLIC_KEY_SIZE);
    welcome.has_actors = (flags & FLAG_HAS_ACTORS) != 0;
    welcome.is_local = (flags & FLAG_IS_LOCAL) != 0;
    welcome.is_behind = (flags & FLAG_IS_BEHIND) != 0;
    if (reader.failed) return KZ_MALFORMED;

    *out_welcome = welcome;
    return KZ_OK;
}

void kz_goodbye_encode(struct kz_writer *writer, uint64_t tag, const char *text)
{
    size_t size = strnlen(text, GOODBYE_SIZE_MAX);
    uint8_t *frame = kz_wire_begin_frame(writer);
    kz_write_u16(writer, (uint16_t)size);
    kz_write_bytes(writer, text, size);
    kz_wire_seal_frame(writer, frame, KZ_MESSAGE_GOODBYE, tag);
}

enum kz_status kz_goodbye_decode(const struct kz_frame *frame, struct kz_text *out_text)
{
    struct kz_reader reader = kz_wire_open_frame(frame, KZ_MESSAGE_GOODBYE);
    struct kz_text text = kz_wire_read_text(&reader, kz_read_u16(&reader), GOODBYE_SIZE_MAX);
    if (!kz_reader_done(&reader)) return KZ_MALFORMED;

    *out_text = text;
    return KZ_OK;
}

void kz_submit_begin(struct kz_message_writer *submit, struct kz_writer *writer)
{
    *submit = (struct kz_message_writer){writer, kz_wire_begin_frame(writer), KZ_MESSAGE_SUBMIT, 0};
    kz_write_u32(writer, 0);
}

void kz_submit_follow(struct kz_message_writer *submit, uint64_t tag)
{
    KZ_ASSERT(submit->count == 0 && tag != 0);
    kz_write_u64(submit->writer, tag);
    if (!submit->writer->failed) kz_put_u16(submit->frame + KZ_FRAME_HEADER_SIZE + 2, 1);
}

bool kz_submit_add(struct kz_message_writer *submit, const struct kz_command *command)
{
    if (submit->count == KZ_COMMANDS_MAX || command->size > KZ_RECORD_SIZE_MAX) return false;
    size_t code_size = command->code == NULL ? 0 : KZ_CODE_SIZE;
    size_t size = COMMAND_PREFIX_SIZE + (size_t)command->size + code_size +
                  (command->revision != 0 ? sizeof command->revision : 0);
    if (!has_space(submit, KZ_CLIENT_FRAME_SIZE_MAX, size)) return false;
    kz_write_u16(submit->writer, command->size);
    kz_write_u8(submit->writer, (uint8_t)((command->independent ? FLAG_INDEPENDENT : 0) |
                                          (command->code != NULL ? FLAG_CODE : 0) |
                                          (command->has_default_actor ? FLAG_DEFAULT_ACTOR : 0) |
                                          (command->is_ordered ? FLAG_ORDERED : 0) |
                                          (command->is_tied ? FLAG_TIED : 0) |
                                          (command->revision != 0 ? FLAG_REVISION : 0)));
    kz_write_u8(submit->writer, 0);
    kz_write_bytes(submit->writer, command->record, command->size);
    kz_write_bytes(submit->writer, command->code, code_size);
    if (command->revision != 0) kz_write_u32(submit->writer, command->revision);
    submit->count++;
    kz_put_u16(submit->frame + KZ_FRAME_HEADER_SIZE, (uint16_t)submit->count);
    return true;
}

static bool read_command(struct kz_reader *reader, struct kz_command *out_command)
{
    uint16_t size = kz_read_u16(reader);
    uint8_t flags = kz_read_u8(reader);
    uint8_t zero = kz_read_u8(reader);
    const uint8_t *record = kz_read_bytes(reader, size);
    const uint8_t *code = (flags & FLAG_CODE) != 0 ? kz_read_bytes(reader, KZ_CODE_SIZE) : NULL;
    bool has_revision = (flags & FLAG_REVISION) != 0;
    uint32_t revision = has_revision ? kz_read_u32(reader) : 0;
    if (reader->failed || flags >= FLAG_END || zero != 0 || has_revision != (revision != 0))
        return false;

    *out_command = (struct kz_command){
        .record = record,
        .size = size,
        .independent = (flags & FLAG_INDEPENDENT) != 0,
        .code = code,
        .has_default_actor = (flags & FLAG_DEFAULT_ACTOR) != 0,
        .is_ordered = (flags & FLAG_ORDERED) != 0,
        .is_tied = (flags & FLAG_TIED) != 0,
        .revision = revision,
    };
    return true;
}

enum kz_status kz_submit_decode(const struct kz_frame *frame, struct kz_command_reader *out_reader)
{
    struct kz_reader reader = kz_wire_open_frame(frame, KZ_MESSAGE_SUBMIT);
    uint16_t count = kz_read_u16(&reader);
    uint16_t flag = kz_read_u16(&reader);
    uint64_t follows = flag == 1 ? kz_read_u64(&reader) : 0;
    if (reader.failed || flag != (follows != 0) || count == 0 || count > KZ_COMMANDS_MAX)
        return KZ_MALFORMED;

    struct kz_command_reader commands = {.reader = reader, .count = count, .follows = follows};
    struct kz_command command;
    bool may_tie = false;
    for (unsigned i = 0; i < count; i++) {
        if (!read_command(&reader, &command) || (command.is_tied && !may_tie)) return KZ_MALFORMED;
        may_tie = !command.is_tied;
        commands.has_ordered |= command.is_ordered;
    }
    if (!kz_reader_done(&reader)) return KZ_MALFORMED;

    *out_reader = commands;
    return KZ_OK;
}

bool kz_command_next(struct kz_command_reader *commands, struct kz_command *out_command)
{
    if (commands->taken == commands->count) return false;
    commands->taken++;
    return read_command(&commands->reader, out_command);
}

bool kz_answer_is_settled(const struct kz_answer *answer)
{
    /* libkezek signs such a command and sends it again. */
    return answer->code <= KZ_ANSWER_MALFORMED && answer->reason != KZ_REASON_NOT_SIGNED;
}

void kz_results_encode(struct kz_writer *writer, uint64_t tag, const struct kz_answer *answers,
                       uint16_t count)
{
    uint8_t *frame = kz_wire_begin_frame(writer);
    kz_write_u16(writer, count);
    kz_write_u16(writer, 0);
    for (unsigned i = 0; i < count; i++) {
        uint8_t *slot = kz_write_reserve(writer, RESULT_SIZE);
        if (slot == NULL) return;
        slot[0] = answers[i].code;
        slot[1] = answers[i].result;
        slot[2] = answers[i].reason;
        slot[3] = answers[i].cause.because;
        kz_put_u32(slot + 4, answers[i].retry_ms);
        kz_put_u64(slot + 8, answers[i].index);
        kz_put_u64(slot + 16, (uint64_t)answers[i].time);
    }
    for (unsigned i = 0; i < count; i++) {
        if (answers[i].cause.because == KZ_BECAUSE_NONE) continue;
        kz_write_u32(writer, answers[i].cause.values[0]);
        kz_write_u32(writer, answers[i].cause.values[1]);
    }
    kz_wire_seal_frame(writer, frame, KZ_MESSAGE_RESULTS, tag);
}

enum kz_status kz_results_decode(const struct kz_frame *frame, struct kz_answer *out_answers,
                                 uint16_t capacity, uint16_t *out_count)
{
    struct kz_reader reader = kz_wire_open_frame(frame, KZ_MESSAGE_RESULTS);
    uint16_t count = kz_read_u16(&reader);
    uint16_t zero = kz_read_u16(&reader);
    const uint8_t *outcomes = kz_read_bytes(&reader, (size_t)count * RESULT_SIZE);
    if (reader.failed || zero != 0 || count > capacity) return KZ_MALFORMED;

    for (unsigned i = 0; i < count; i++) {
        const uint8_t *bytes = outcomes + (size_t)i * RESULT_SIZE;
        if (bytes[0] >= KZ_ANSWER_CODE_END || bytes[1] >= KZ_RESULT_END ||
            bytes[2] >= KZ_REASON_END)
            return KZ_MALFORMED;
        out_answers[i] = (struct kz_answer){.code = bytes[0],
                                            .result = bytes[1],
                                            .reason = bytes[2],
                                            .retry_ms = kz_get_u32(bytes + 4),
                                            .index = kz_get_u64(bytes + 8),
                                            .time = (int64_t)kz_get_u64(bytes + 16),
                                            .cause.because = bytes[3]};
        if (bytes[3] == KZ_BECAUSE_NONE) continue;
        out_answers[i].cause.values[0] = kz_read_u32(&reader);
        out_answers[i].cause.values[1] = kz_read_u32(&reader);
    }
    if (!kz_reader_done(&reader)) return KZ_MALFORMED;

    *out_count = count;
    return KZ_OK;
}

void kz_watch_encode(struct kz_writer *writer, uint64_t tag, uint64_t first_index,
                     const uint8_t *previous_hash)
{
    uint8_t *frame = kz_wire_begin_frame(writer);
    kz_write_u64(writer, first_index);
    if (previous_hash != NULL) kz_write_bytes(writer, previous_hash, KZ_HASH_SIZE);
    kz_wire_seal_frame(writer, frame, KZ_MESSAGE_WATCH, tag);
}

enum kz_status kz_watch_decode(const struct kz_frame *frame, uint64_t *out_first_index,
                               const uint8_t **out_previous_hash)
{
    struct kz_reader reader = kz_wire_open_frame(frame, KZ_MESSAGE_WATCH);
    uint64_t first_index = kz_read_u64(&reader);
    bool has_previous_hash = kz_reader_left(&reader) > 0;
    const uint8_t *previous_hash = has_previous_hash ? kz_read_bytes(&reader, KZ_HASH_SIZE) : NULL;
    if (!kz_reader_done(&reader) || first_index < (has_previous_hash ? 2 : 1)) return KZ_MALFORMED;

    *out_first_index = first_index;
    *out_previous_hash = previous_hash;
    return KZ_OK;
}

void kz_entries_begin(struct kz_message_writer *entries, struct kz_writer *writer,
                      uint64_t first_index)
{
    *entries =
        (struct kz_message_writer){writer, kz_wire_begin_frame(writer), KZ_MESSAGE_ENTRIES, 0};
    kz_write_u64(writer, first_index);
    kz_write_u64(writer, 0);
}

bool kz_entries_add(struct kz_message_writer *entries, uint64_t term, uint8_t result,
                    const uint8_t *record, size_t size)
{
    KZ_ASSERT(size <= KZ_RECORD_SIZE_MAX);
    if (!has_space(entries, KZ_NODE_FRAME_SIZE_MAX, ENTRY_PREFIX_SIZE + size)) return false;
    kz_write_u64(entries->writer, term);
    kz_write_u8(entries->writer, result);
    kz_write_u8(entries->writer, 0);
    kz_write_u16(entries->writer, (uint16_t)size);
    kz_write_bytes(entries->writer, record, size);
    entries->count++;
    kz_put_u32(entries->frame + KZ_FRAME_HEADER_SIZE + 8, entries->count);
    return true;
}

enum kz_status kz_entries_decode(const struct kz_frame *frame, struct kz_entries_reader *out_reader)
{
    struct kz_reader reader = kz_wire_open_frame(frame, KZ_MESSAGE_ENTRIES);
    struct kz_entries_reader entries = {0};
    entries.first_index = kz_read_u64(&reader);
    entries.count = kz_read_u32(&reader);
    uint32_t zero = kz_read_u32(&reader);
    if (reader.failed || zero != 0 || entries.first_index == 0) return KZ_MALFORMED;
    entries.reader = reader;

    struct kz_entries_reader walk = entries;
    uint64_t term;
    uint8_t result;
    uint16_t size;
    while (kz_entries_next(&walk, &term, &result, &size) != NULL) {
    }
    if (!kz_reader_done(&walk.reader)) return KZ_MALFORMED;

    *out_reader = entries;
    return KZ_OK;
}

const uint8_t *kz_entries_next(struct kz_entries_reader *entries, uint64_t *out_term,
                               uint8_t *out_result, uint16_t *out_size)
{
    struct kz_reader *reader = &entries->reader;
    if (entries->taken == entries->count) return NULL;

    uint64_t term = kz_read_u64(reader);
    uint8_t result = kz_read_u8(reader);
    uint8_t zero = kz_read_u8(reader);
    uint16_t size = kz_read_u16(reader);
    const uint8_t *record = kz_read_bytes(reader, size);
    if (record == NULL || zero != 0 || result >= KZ_RESULT_END || size > KZ_RECORD_SIZE_MAX) {
        reader->failed = true;
        return NULL;
    }
    entries->taken++;
    *out_term = term;
    *out_result = result;
    *out_size = size;
    return record;
}
