/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes and decodes Raft messages, using a table of the fields of each message type. */
#include "node/core/raft/raft_messages.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/record/record.h"

/* The value of the `version` field in libraft's RequestVote message and in its response. With a
 * lower version, libraft would ignore the message's `pre_vote` field. */
#define VOTE_VERSION 2

/* A placeholder. libraft copies the sender's address from each message, but never uses it. */
static const char *const peer_address = "peer";

/* Describes how one type of message is encoded. Each array gives the offsets of fields within
 * struct raft_message, in the order in which they are sent. An offset of 0 ends the array. */
struct layout {
    enum raft_message_type type;
    /* The offsets within struct raft_message of the 64-bit fields (terms and indexes) to encode.
     * The sender's term comes first. */
    size_t numbers[5];
    /* The offsets within struct raft_message of up to two boolean fields. On the wire, they are
     * bits 0 and 1 of one 64-bit field. */
    size_t flags[2];
};

#define AT(field) offsetof(struct raft_message, field)

/* The layouts of all message types, in the order of enum kz_raft_frame. */
static const struct layout layouts[] = {
    {.type = RAFT_APPEND_ENTRIES,
     .numbers = {AT(append_entries.term), AT(append_entries.prev_log_index),
                 AT(append_entries.prev_log_term), AT(append_entries.leader_commit)}},
    {.type = RAFT_APPEND_ENTRIES_RESULT,
     .numbers = {AT(append_entries_result.term), AT(append_entries_result.rejected),
                 AT(append_entries_result.last_log_index)}},
    {.type = RAFT_REQUEST_VOTE,
     .numbers = {AT(request_vote.term), AT(request_vote.last_log_index),
                 AT(request_vote.last_log_term)},
     .flags = {AT(request_vote.disrupt_leader), AT(request_vote.pre_vote)}},
    {.type = RAFT_REQUEST_VOTE_RESULT,
     .numbers = {AT(request_vote_result.term)},
     .flags = {AT(request_vote_result.vote_granted), AT(request_vote_result.pre_vote)}},
    {.type = RAFT_TIMEOUT_NOW,
     .numbers = {AT(timeout_now.term), AT(timeout_now.last_log_index),
                 AT(timeout_now.last_log_term)}},
};

static_assert(sizeof(raft_term) == 8 && sizeof(raft_index) == 8 && sizeof(bool) == 1,
              "struct layout assumes these field sizes");

size_t kz_raft_message_encode(const struct raft_message *message, size_t entries_size,
                              uint8_t frame[static KZ_RAFT_APPEND_HEADER_SIZE])
{
    KZ_ASSERT(message->type != RAFT_INSTALL_SNAPSHOT && entries_size <= KZ_RAFT_ENTRIES_SIZE_MAX);

    const struct layout *layout = layouts;
    while (layout->type != message->type)
        layout++;
    const uint8_t *fields = (const uint8_t *)message;
    struct kz_writer writer = kz_writer_init(frame + KZ_FRAME_HEADER_SIZE,
                                             KZ_RAFT_APPEND_HEADER_SIZE - KZ_FRAME_HEADER_SIZE);
    for (const size_t *at = layout->numbers; *at != 0; at++) {
        uint64_t number;
        memcpy(&number, fields + *at, sizeof number);
        kz_write_u64(&writer, number);
    }
    if (layout->flags[0] != 0)
        kz_write_u64(&writer, fields[layout->flags[0]] + 2u * fields[layout->flags[1]]);
    if (message->type == RAFT_APPEND_ENTRIES)
        kz_write_u64(&writer, message->append_entries.n_entries);
    KZ_ASSERT(!writer.failed);

    size_t size = kz_writer_size(&writer) + entries_size;
    kz_frame_seal(frame, (uint8_t)(KZ_RAFT_APPEND + (layout - layouts)), 0, size);
    return KZ_FRAME_HEADER_SIZE + size;
}

/* Reads a number, and marks the reader as failed unless the number is between MIN and MAX. */
static uint64_t read_number(struct kz_reader *reader, uint64_t min, uint64_t max)
{
    uint64_t number = kz_read_u64(reader);
    if (number < min || number > max) reader->failed = true;
    return number;
}

static void read_fields(struct kz_reader *reader, const struct layout *layout,
                        struct raft_message *message)
{
    uint8_t *fields = (uint8_t *)message;
    message->type = layout->type;
    for (const size_t *at = layout->numbers; *at != 0; at++) {
        uint64_t number = read_number(reader, at == layout->numbers ? 1 : 0, INT64_MAX);
        memcpy(fields + *at, &number, sizeof number);
    }
    if (layout->flags[0] != 0) {
        uint64_t flags = read_number(reader, 0, 3);
        fields[layout->flags[0]] = (flags & 1) != 0;
        fields[layout->flags[1]] = (flags & 2) != 0;
    }
    if (message->type == RAFT_APPEND_ENTRIES)
        message->append_entries.n_entries = (unsigned)read_number(reader, 0, UINT32_MAX);
}

/* Fills in the fields of MESSAGE that the frame does not carry. Returns true if the message's
 * fields are consistent. */
static bool complete(struct raft_message *message)
{
    const struct raft_append_entries *append = &message->append_entries;
    const struct raft_append_entries_result *result = &message->append_entries_result;
    switch (message->type) {
    case RAFT_APPEND_ENTRIES:
        return (append->prev_log_index == 0) == (append->prev_log_term == 0) &&
               append->prev_log_term <= append->term;
    case RAFT_APPEND_ENTRIES_RESULT:
        return result->rejected == 0 || result->last_log_index < result->rejected;
    case RAFT_REQUEST_VOTE:
        message->request_vote.version = VOTE_VERSION;
        message->request_vote.candidate_id = message->server_id;
        return true;
    case RAFT_REQUEST_VOTE_RESULT: message->request_vote_result.version = VOTE_VERSION; return true;
    default: return true;
    }
}

/* Returns true if the entries of BATCH are valid in the message APPEND. Each entry's term must be
 * at least the message's `prev_log_term`, and at most the message's own term. Only the first entry
 * may be a membership. */
static bool entries_may_follow(const struct raft_append_entries *append,
                               const struct kz_batch *batch)
{
    if (kz_batch_term(batch, 0) < append->prev_log_term) return false;
    if (kz_batch_term(batch, batch->count - 1) > append->term) return false;
    for (uint32_t i = 1; i < batch->count; i++) {
        uint32_t size;
        if (kz_record_type(kz_batch_record(batch, i, &size)) == KZ_MEMBERSHIP) return false;
    }
    return true;
}

enum kz_status kz_raft_message_decode(const struct kz_frame *frame, uint64_t peer,
                                      struct raft_message *out_message, struct kz_batch **out_batch)
{
    if (frame->type < KZ_RAFT_APPEND || frame->type > KZ_RAFT_TIMEOUT_NOW) return KZ_NEWER;

    struct kz_reader reader = kz_reader_init(frame->body, frame->body_size);
    struct raft_message message = {.server_id = peer, .server_address = peer_address};
    read_fields(&reader, &layouts[frame->type - KZ_RAFT_APPEND], &message);
    if (reader.failed || !complete(&message)) return KZ_MALFORMED;

    const struct raft_append_entries *append = &message.append_entries;
    struct kz_batch *batch = NULL;
    if (message.type == RAFT_APPEND_ENTRIES && append->n_entries > 0) {
        enum kz_status status = kz_batch_parse(append->prev_log_index + 1, append->n_entries,
                                               reader.next, kz_reader_left(&reader), &batch);
        if (status != KZ_OK) return status;
    }
    if (batch != NULL ? !entries_may_follow(append, batch) : !kz_reader_done(&reader)) {
        kz_batch_release(batch);
        return KZ_MALFORMED;
    }
    *out_message = message;
    *out_batch = batch;
    return KZ_OK;
}
