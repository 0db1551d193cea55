/* SPDX-License-Identifier: Apache-2.0 */
/* Sends and resends a stream's commands, and checks the order of their entries. */
#include "tests/simulation/stream.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "tests/simulation/families.h"
#include "tests/simulation/verdict.h"

#include <inttypes.h>

#define FRAME_COMMANDS_MAX 4
#define WINDOW             12 /* No command is sent this far after an unsettled one. */
#define PATIENCE_MS        1500
#define RECONNECT_MS       20
#define BREAK_ONE_IN       1000 /* Milliseconds in which a command is unsettled. */
#define STREAM_OFFSET      8    /* In the request id. */
#define POSITION_OFFSET    12

void kz_stream_add(struct kz_stream *stream, const struct kz_stream_command *command)
{
    KZ_ASSERT(stream->count < KZ_STREAM_COMMANDS_MAX);
    struct kz_stream_command *added = &stream->commands[stream->count];

    *added = *command;
    added->entry.request[STREAM_OFFSET] = stream->number;
    kz_put_u32(added->entry.request + POSITION_OFFSET, stream->count++);
}

/* ---- Connections ---- */

static void reconnect(struct kz_stream *stream)
{
    struct kz_sim *sim = stream->sim;
    uint64_t node = 1 + kz_sim_random(sim, sim->options.nodes);

    kz_sim_disconnect(&stream->client);
    for (uint32_t i = stream->first_unsettled; i < stream->count; i++) {
        struct kz_stream_command *command = &stream->commands[i];
        if (command->state != KZ_STREAM_SENT) continue;
        command->state = KZ_STREAM_UNSENT;
        command->is_uncertain = true;
    }
    if (stream->leader != 0 && kz_sim_random(sim, 4) != 0) node = stream->leader;
    stream->leader = 0;
    stream->heard_ms = sim->now_ms;
    stream->must_move = false;
    stream->is_interrupted = true;
    if (sim->nodes[node].core == NULL) return;
    kz_sim_connect_as(sim, &stream->client, node, KZ_GATEWAY_ACTOR, false);
    stream->client.portal = KZ_PORTAL_ACTOR;
}

static bool wants_another_connection(struct kz_stream *stream)
{
    uint64_t silent_ms = stream->sim->now_ms - stream->heard_ms;

    if (stream->client.connection == NULL || stream->must_move) return silent_ms >= RECONNECT_MS;
    return silent_ms >= PATIENCE_MS || kz_sim_random(stream->sim, BREAK_ONE_IN) == 0;
}

/* ---- Sending ---- */

/* Begins a new sequence after an interruption, once no ordered command awaits its response. */
static void restart_order(struct kz_stream *stream)
{
    if (!stream->is_interrupted) return;
    for (uint32_t i = stream->first_unsettled; i < stream->count; i++) {
        const struct kz_stream_command *command = &stream->commands[i];
        if (command->state == KZ_STREAM_SENT && !command->is_independent) return;
    }
    stream->ordered_tag = 0;
    stream->is_interrupted = false;
}

static void add_to_frame(struct kz_stream *stream, struct kz_message_writer *submit,
                         struct kz_stream_command *command)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];

    stream->client.forges = command->is_forged;
    const struct kz_command sent = {
        .record = record,
        .size = kz_sim_encode(&stream->client, &command->entry, record),
        .independent = command->is_independent && !command->is_uncertain,
        .code = command->code,
        .is_ordered = !command->is_independent,
        .revision = command->revision,
    };
    bool fits = kz_submit_add(submit, &sent);
    KZ_ASSERT(fits);
    command->state = KZ_STREAM_SENT;
    command->tag = stream->client.next_tag;
    if (!command->is_independent) stream->ordered_tag = command->tag;
}

/* Sends one SUBMIT of a random size. Returns false if no command can be sent now. */
static bool send_frame(struct kz_stream *stream)
{
    uint8_t bytes[FRAME_COMMANDS_MAX * (KZ_RECORD_SIZE_MAX + 64)];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    struct kz_message_writer submit;
    uint64_t count_max = 1 + kz_sim_random(stream->sim, FRAME_COMMANDS_MAX);

    restart_order(stream);
    kz_submit_begin(&submit, &writer);
    if (stream->ordered_tag != 0) kz_submit_follow(&submit, stream->ordered_tag);
    bool holds_ordered = stream->is_interrupted;
    for (uint32_t i = stream->first_unsettled; i < stream->count && submit.count < count_max; i++) {
        struct kz_stream_command *command = &stream->commands[i];
        if (i == stream->first_unsettled + WINDOW) break;
        if (command->state != KZ_STREAM_UNSENT) continue;
        if (command->due_ms > stream->sim->now_ms)
            holds_ordered |= !command->is_independent;
        else if (command->is_independent || !holds_ordered)
            add_to_frame(stream, &submit, command);
    }
    if (submit.count == 0) return false;

    kz_message_finish(&submit, stream->client.next_tag++);
    kz_sim_send(&stream->client, &writer);
    return true;
}

/* ---- Responses ---- */

static bool is_final(const struct kz_answer *answer)
{
    return answer->code == KZ_ANSWER_APPLIED || answer->code == KZ_ANSWER_REPEATED ||
           answer->code == KZ_ANSWER_REFUSED;
}

static void take_answer(struct kz_stream *stream, struct kz_stream_command *command,
                        const struct kz_answer *answer)
{
    if (answer->code == KZ_ANSWER_MALFORMED) kz_broken("a stream's command is called malformed");
    command->answer = *answer;
    command->state = is_final(answer) ? KZ_STREAM_SETTLED : KZ_STREAM_UNSENT;
    if (is_final(answer)) return;

    command->is_uncertain |= answer->code == KZ_ANSWER_UNKNOWN;
    command->due_ms = stream->sim->now_ms + kz_retry_delay_ms(answer);
    stream->is_interrupted |= !command->is_independent;
    if (answer->reason == KZ_REASON_REFUSALS) kz_reach_count(KZ_REACH_EXHAUSTED_QUOTAS);
    /* It often stays with a node that may become the leader between two of its SUBMITs. */
    if (answer->code != KZ_ANSWER_BUSY)
        stream->must_move |=
            kz_sim_random(stream->sim, answer->code == KZ_ANSWER_NOT_LEADER ? 2 : 16) == 0;
}

static void take_results(struct kz_stream *stream, const struct kz_frame *frame)
{
    struct kz_answer answers[FRAME_COMMANDS_MAX];
    uint16_t count;
    uint16_t slot = 0;

    if (kz_results_decode(frame, answers, FRAME_COMMANDS_MAX, &count) != KZ_OK)
        kz_broken("RESULTS are malformed");
    for (uint32_t i = stream->first_unsettled; i < stream->count && slot < count; i++) {
        struct kz_stream_command *command = &stream->commands[i];
        if (command->state == KZ_STREAM_SENT && command->tag == frame->tag)
            take_answer(stream, command, &answers[slot++]);
    }
    if (slot < count) kz_broken("RESULTS have more answers than their SUBMIT had commands");
    stream->heard_ms = stream->sim->now_ms;
}

static void take_frames(struct kz_stream *stream)
{
    struct kz_frame frame;
    struct kz_welcome welcome;

    while (kz_sim_take_any(&stream->client, &frame)) {
        if (frame.type == KZ_MESSAGE_RESULTS) take_results(stream, &frame);
        if (kz_welcome_decode(&frame, &welcome) == KZ_OK) stream->leader = welcome.leader;
    }
    stream->client.inbox_size = stream->client.inbox_taken = 0;
    while (stream->first_unsettled < stream->count &&
           stream->commands[stream->first_unsettled].state == KZ_STREAM_SETTLED)
        stream->first_unsettled++;
}

void kz_stream_run(struct kz_stream *stream)
{
    take_frames(stream);
    if (stream->first_unsettled == stream->count) {
        stream->heard_ms = stream->sim->now_ms;
        return;
    }
    if (wants_another_connection(stream)) reconnect(stream);
    while (stream->client.connection != NULL && !stream->must_move && send_frame(stream)) {
    }
}

/* ---- Checks ---- */

struct kz_stream_command *kz_stream_find(struct kz_stream *stream, const struct kz_entry *entry)
{
    if (kz_type_is_clock(entry->type) || kz_get_u64(entry->request) != 0) return NULL;
    if (entry->request[STREAM_OFFSET] != stream->number) return NULL;

    uint32_t position = kz_get_u32(entry->request + POSITION_OFFSET);
    KZ_ASSERT(position < stream->count);
    return &stream->commands[position];
}

static bool may_be_refused(const struct kz_stream_command *command)
{
    return command->is_forged || command->is_independent || command->was_outdated;
}

void kz_stream_on_entry(struct kz_stream *stream, struct kz_stream_command *command, uint64_t index)
{
    KZ_ASSERT(command->index == 0);
    command->index = index;
    if (command->is_forged) kz_broken("entry %" PRIu64 " acts for somebody else", index);
    if (command->is_independent) return;

    if (command->is_overtaken && !command->is_uncertain)
        kz_broken("entry %" PRIu64 " is command %td of stream %u, and follows a later command",
                  index, command - stream->commands, stream->number);
    for (struct kz_stream_command *earlier = stream->commands; earlier < command; earlier++) {
        if (earlier->index != 0 || earlier->is_independent) continue;
        earlier->is_overtaken = true;
        if (may_be_refused(earlier)) continue;
        kz_broken("entry %" PRIu64 " is command %td of stream %u, and overtakes command %td", index,
                  command - stream->commands, stream->number, earlier - stream->commands);
    }
    kz_reach_count(KZ_REACH_ORDERED_ENTRIES);
}

void kz_stream_check_responses(const struct kz_stream *stream)
{
    for (uint32_t i = 0; i < stream->count; i++) {
        const struct kz_stream_command *command = &stream->commands[i];
        const struct kz_answer *answer = &command->answer;
        bool is_refused = answer->code == KZ_ANSWER_REFUSED;

        KZ_ASSERT(command->state == KZ_STREAM_SETTLED);
        /* A client that has lost its right is not told the result of an earlier attempt. */
        if (answer->reason == KZ_REASON_CODE && command->is_uncertain && command->index != 0)
            continue;
        if (is_refused && !may_be_refused(command))
            kz_broken("command %u of stream %u is refused with reason %u", i, stream->number,
                      answer->reason);
        if (command->index != (is_refused ? 0 : answer->index))
            kz_broken("command %u of stream %u has entry %" PRIu64 ", but its response has code %u"
                      " and index %" PRIu64,
                      i, stream->number, command->index, answer->code, answer->index);
        if (answer->reason == KZ_REASON_CHANGED) kz_reach_count(KZ_REACH_FAILED_PRECONDITIONS);
    }
}
