/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/client/lib/scripted.h"

/* The data of a command's callback: the script, and the command's id. */
struct errand {
    struct scripted *script;
    size_t id;
};

static struct errand errands[1 << 16];
static unsigned errand_count;

void scripted_init_options(struct scripted *script, const struct kezek_options *options)
{
    struct kezek_options safe = *options;
    struct kezek_error error;

    if (safe.key_file == NULL) safe.key_file = ""; /* never the user's own */
    memset(script, 0, sizeof *script);
    errand_count = 0;
    script->now_ms = 1000000;
    script->client = kezek_client_create(&safe, &error);
    assert_non_null(script->client);
    kezek_client_on_tick(script->client, script->now_ms);
}

void scripted_init(struct scripted *script, const char *endpoints)
{
    const struct kezek_options options = {sizeof options, .endpoints = endpoints};
    scripted_init_options(script, &options);
}

void scripted_finish(struct scripted *script)
{
    kezek_client_destroy(script->client);
    far_end_finish(&script->end);
}

/* ---- The connection ---- */

static void expect_connect(struct scripted *script, const char *address)
{
    char wanted[KEZEK_ADDRESS_SIZE] = "";

    assert_int_equal(kezek_client_want(script->client, wanted), KEZEK_WANT_CONNECT);
    assert_string_equal(wanted, address);
    assert_int_equal(kezek_client_want(script->client, wanted), KEZEK_WANT_NOTHING);
}

void scripted_accept(struct scripted *script)
{
    kezek_client_on_connected(script->client, script->now_ms);
    far_end_begin(&script->end, script->key);
    (void)scripted_expect(script, KZ_MESSAGE_HELLO);
}

void scripted_connect(struct scripted *script, const char *address)
{
    expect_connect(script, address);
    scripted_accept(script);
}

void scripted_refuse(struct scripted *script, const char *address)
{
    expect_connect(script, address);
    kezek_client_on_closed(script->client, script->now_ms, "connection refused");
}

void scripted_meet_stranger(struct scripted *script, const char *address, const char *text)
{
    expect_connect(script, address);
    kezek_client_on_connected(script->client, script->now_ms);
    kezek_client_on_bytes(script->client, script->now_ms, (const uint8_t *)text, strlen(text));
}

void scripted_welcome(struct scripted *script, uint64_t node, uint64_t leader, const char *address)
{
    uint8_t bytes[256];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    struct kz_welcome welcome = {.node = node, .leader = leader};

    if (leader < FAR_END_KEYS) memcpy(welcome.leader_key, far_end_key(leader), KZ_KEY_SIZE);
    memset(welcome.cluster, 7, sizeof welcome.cluster);
    if (address != NULL) {
        welcome.leader_client = (struct kz_text){address, (uint16_t)strlen(address)};
    }
    kz_welcome_encode(&writer, 0, &welcome);
    scripted_say(script, &writer);
}

void scripted_begin(struct scripted *script, const char *address)
{
    scripted_connect(script, address);
    scripted_welcome(script, 1, 1, address);
}

void scripted_expect_close(struct scripted *script)
{
    char unused[KEZEK_ADDRESS_SIZE];

    assert_int_equal(kezek_client_want(script->client, unused), KEZEK_WANT_CLOSE);
    assert_int_equal(kezek_client_want(script->client, unused), KEZEK_WANT_NOTHING);
    kezek_client_on_closed(script->client, script->now_ms, "closed");
}

void scripted_lose(struct scripted *script)
{
    kezek_client_on_closed(script->client, script->now_ms, "connection reset");
}

void scripted_expect_nothing(struct scripted *script)
{
    char unused[KEZEK_ADDRESS_SIZE];
    assert_int_equal(kezek_client_want(script->client, unused), KEZEK_WANT_NOTHING);
}

void scripted_pass(struct scripted *script, uint64_t ms)
{
    script->now_ms += ms;
    kezek_client_on_tick(script->client, script->now_ms);
}

/* ---- Frames ---- */

struct kz_frame scripted_expect(struct scripted *script, enum kz_message_type type)
{
    struct kz_buffer *said = &script->end.plain;
    struct kz_frame frame;
    size_t frame_size;

    far_end_exchange(&script->end, script->client, script->now_ms);
    assert_int_equal(kz_frame_parse(kz_buffer_start(said), kz_buffer_size(said),
                                    KZ_CLIENT_FRAME_SIZE_MAX, &frame, &frame_size),
                     KZ_OK);
    assert_int_equal(frame.type, type);
    memcpy(script->frame, kz_buffer_start(said), frame_size);
    frame.body = script->frame + KZ_FRAME_HEADER_SIZE;
    kz_buffer_consume(said, frame_size);
    return frame;
}

void scripted_expect_silence(struct scripted *script)
{
    far_end_exchange(&script->end, script->client, script->now_ms);
    assert_int_equal(kz_buffer_size(&script->end.plain), 0);
}

void scripted_say_bytes(struct scripted *script, const void *bytes, size_t size)
{
    far_end_say(&script->end, bytes, size);
    far_end_exchange(&script->end, script->client, script->now_ms);
}

void scripted_say(struct scripted *script, const struct kz_writer *writer)
{
    assert_false(writer->failed);
    scripted_say_bytes(script, writer->first, kz_writer_size(writer));
}

/* ---- Commands ---- */

void scripted_copy_outcome(void *data, const struct kezek_outcome *outcome)
{
    *(struct kezek_outcome *)data = *outcome;
}

void scripted_keep_outcome(void *data, const struct kezek_outcome *outcome)
{
    const struct errand *errand = data;
    struct scripted_log *log = &errand->script->log;

    assert_true(log->count < OUTCOMES_MAX);
    log->outcomes[log->count].id = errand->id;
    log->outcomes[log->count++].outcome = *outcome;
}

void scripted_submit(struct scripted *script, size_t id)
{
    struct kezek_error error;
    struct kezek_command command = {sizeof command, .type = "withdraw", .application = id};

    assert_true(errand_count < COUNT_OF(errands));
    errands[errand_count] = (struct errand){script, id};
    assert_int_equal(kezek_client_submit(script->client, &command, scripted_keep_outcome,
                                         &errands[errand_count++], &error),
                     KEZEK_OK);
    kezek_client_on_tick(script->client, script->now_ms);
}

uint64_t scripted_expect_submit(struct scripted *script, size_t first, unsigned count)
{
    struct kz_frame frame = scripted_expect(script, KZ_MESSAGE_SUBMIT);
    struct kz_command_reader commands;
    struct kz_command command;

    assert_int_equal(kz_submit_decode(&frame, &commands), KZ_OK);
    assert_int_equal(commands.count, count);
    for (size_t id = first; kz_command_next(&commands, &command); id++) {
        struct kz_entry entry;
        assert_int_equal(kz_record_decode(command.record, command.size, &entry), KZ_OK);
        assert_int_equal(entry.type, KZ_WITHDRAW);
        assert_int_equal(entry.application_only.application, id);
        assert_true(kz_has_request(entry.request));
        assert_int_equal(entry.time, 0);
    }
    return frame.tag;
}

void scripted_answer(struct scripted *script, uint64_t tag, unsigned count, struct kz_answer answer)
{
    static uint8_t bytes[KZ_NODE_FRAME_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    struct kz_answer answers[KZ_COMMANDS_MAX];

    for (unsigned i = 0; i < count; i++) {
        answers[i] = answer;
        if (answer.index > 0) answer.index++;
    }
    kz_results_encode(&writer, tag, answers, (uint16_t)count);
    scripted_say(script, &writer);
}

const struct kezek_outcome *scripted_outcome(const struct scripted *script, unsigned number,
                                             size_t id, enum kezek_code code)
{
    assert_true(number < script->log.count);
    assert_int_equal(script->log.outcomes[number].id, id);
    assert_int_equal(script->log.outcomes[number].outcome.code, code);
    return &script->log.outcomes[number].outcome;
}
