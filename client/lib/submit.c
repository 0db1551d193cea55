/* SPDX-License-Identifier: Apache-2.0 */
/* Commands that wait: signed, sent in SUBMIT frames in the order of asking, and sent again until an
 * answer settles them. */
#include "client/lib/client.h"
#include "statemachine/base/assert.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define OUTPUT_SIZE_MAX (4u * 1024 * 1024) /* above it nothing more is put into the output */

struct command {
    struct call call;
    kezek_outcome_callback callback;
    bool independent;
    bool has_code; /* of the family; it goes beside the record */
    uint8_t code[KZ_CODE_SIZE];
    bool unsigned_once; /* it was refused for that, before we heard of the first actor */
    uint16_t place;     /* in its SUBMIT, from 0 */
    uint16_t count;     /* of all commands there */
    uint16_t sent_size; /* 0: it was never sent */
    const uint8_t *sent;
    uint8_t record[]; /* and room for a signed one */
};

/* ---- The end ---- */

/* Tells what became of COMMAND, which is in no list, and frees it. */
static void give(struct command *command, struct kezek_outcome *outcome)
{
    const struct call *call = &command->call;

    memcpy(outcome->request, kz_record_request(command->record), KZ_ID_SIZE);
    outcome->record = command->sent;
    outcome->record_size = command->sent_size;
    if (outcome->retry_ms == 0) outcome->retry_ms = kz_retry_ms(outcome->code);
    if (!call->cancelled) command->callback(call->data, outcome);
    free(command);
}

static void fail(struct call *call, enum kezek_code code, const char *text)
{
    struct kezek_outcome outcome = {.code = code};
    (void)snprintf(outcome.text, sizeof outcome.text, "%s", text);
    give((struct command *)call, &outcome);
}

/* ---- Asking ---- */

/* Makes what waits for the answer to a RECORD. Returns: NULL without memory. */
static struct command *make(const uint8_t *record, size_t size, kezek_outcome_callback callback,
                            void *data, struct kezek_error *error)
{
    struct command *command = malloc(sizeof *command + 2 * size + KZ_TRAILER_SIZE_MAX);
    if (command == NULL) {
        (void)kz_fail(error, KEZEK_NO_MEMORY, "out of memory for a command");
        return NULL;
    }
    *command = (struct command){
        .call = {.message = KZ_MESSAGE_SUBMIT,
                 .bytes = command->record,
                 .size = size,
                 .data = data,
                 .fail = fail},
        .callback = callback,
    };
    memcpy(command->record, record, size);
    return command;
}

enum kezek_code kezek_client_submit_record(struct kezek_client *client, const uint8_t *record,
                                           size_t size, kezek_outcome_callback callback, void *data,
                                           struct kezek_error *error)
{
    if (client == NULL || record == NULL || callback == NULL) return kz_fail_null(error);
    enum kezek_code code = kz_pending_check(client, error);
    if (code != KEZEK_OK) return code;
    if (size < KZ_RECORD_HEADER_SIZE || size > KZ_RECORD_SIZE_MAX) {
        return kz_fail(error, KEZEK_USAGE, "a record of %zu bytes: it has %d to %d", size,
                       KZ_RECORD_HEADER_SIZE, KZ_RECORD_SIZE_MAX);
    }
    if (!kz_has_request(kz_record_request(record))) {
        return kz_fail(error, KEZEK_USAGE,
                       "a record without a request id, which could be acted on twice: draw one");
    }
    struct command *command = make(record, size, callback, data, error);
    if (command == NULL) return KEZEK_NO_MEMORY;
    kz_pending_add(client, &command->call);
    return KEZEK_OK;
}

enum kezek_code kezek_client_submit(struct kezek_client *client, struct kezek_command *given,
                                    kezek_outcome_callback callback, void *data,
                                    struct kezek_error *error)
{
    struct kezek_command wanted;
    struct kz_entry entry;
    uint8_t record[KZ_RECORD_SIZE_MAX];

    if (client == NULL || given == NULL || callback == NULL) return kz_fail_null(error);
    enum kezek_code code = kz_pending_check(client, error);
    if (code == KEZEK_OK) code = kz_copy_sized(&wanted, sizeof wanted, given, error);
    if (code == KEZEK_OK) code = kz_command_entry(&wanted, &entry, error);
    if (code == KEZEK_OK && !kz_has_request(entry.request)) {
        code = kezek_draw_request(entry.request, error);
    }
    if (code != KEZEK_OK) return code;
    size_t size = kz_record_encode(&entry, record, sizeof record);
    KZ_ASSERT(size > 0);
    struct command *command = make(record, size, callback, data, error);
    if (command == NULL) return KEZEK_NO_MEMORY;
    command->independent = wanted.independent;
    command->has_code = wanted.code != NULL;
    if (command->has_code) (void)kz_code_read(wanted.code, command->code, error); /* was checked */
    command->call.uncertain = wanted.submitted;
    command->call.timeout_ms = wanted.timeout_ms;
    kz_pending_add(client, &command->call);
    memcpy(given->request, entry.request, KZ_ID_SIZE);
    given->submitted = true;
    return KEZEK_OK;
}

/* ---- Sending ---- */

/* Staff sign. A portal is known by its connection; and before the ledger has actors, nobody needs
 * to be known. */
static bool needs_signature(const struct kezek_client *client, const uint8_t *record, size_t size)
{
    uint32_t actor = kz_record_actor(record);
    bool is_portal = actor == client->welcome.actor && client->welcome.role == KZ_PORTAL;

    return client->welcome.has_actors && actor != 0 && !is_portal && !kz_record_is_signed(record) &&
           size + KZ_TRAILER_SIZE_MAX <= KZ_RECORD_SIZE_MAX;
}

/* Signs the record of SENT into ROOM, which has KZ_TRAILER_SIZE_MAX bytes more. A signature is good
 * for minutes, so a command gets a new one each time when it is sent. */
static void sign(const struct kezek_client *client, struct kz_command *sent, uint8_t *room)
{
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX];
    uint8_t key[KZ_KEY_SPKI_SIZE];
    uint8_t bytes[KZ_SIGNATURE_SIZE];
    struct timespec now;

    (void)clock_gettime(CLOCK_REALTIME, &now);
    const struct kz_signature signature = {
        .signed_at = (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000,
        .key = key,
        .key_size = sizeof key,
        .bytes = bytes,
    };
    size_t text_size = kz_record_signed_text(sent->record, sent->size, client->known.cluster.id,
                                             signature.signed_at, text);
    kz_key_spki(kz_key_public(client->key), key);
    if (!kz_key_sign(client->key, text, text_size, bytes)) return; /* the node refuses it */
    memcpy(room, sent->record, sent->size);
    sent->record = room;
    sent->size = (uint16_t)kz_record_add_signature(room, sent->size, &signature);
}

/* A command without an actor gets the client's own, for good. Returns: false when the frame is
 * full. */
static bool add(const struct kezek_client *client, struct kz_message_writer *submit,
                struct command *command)
{
    uint8_t *record = command->record;
    struct kz_command sent = {
        .record = record,
        .size = (uint16_t)command->call.size,
        .independent = command->independent && !command->call.uncertain,
        .code = command->has_code ? command->code : NULL,
    };
    if (kz_record_actor(record) == 0) kz_record_set_actor(record, client->welcome.actor);
    if (needs_signature(client, record, sent.size)) sign(client, &sent, record + sent.size);
    if (!kz_submit_add(submit, &sent)) return false;
    command->place = (uint16_t)(submit->count - 1);
    command->sent = sent.record;
    command->sent_size = sent.size;
    return true;
}

/* Puts the next commands into one SUBMIT. Returns: false when none is to be sent now. */
static bool send_some(struct kezek_client *client)
{
    struct call *first = kz_pending_unsent(client);
    if (first == NULL || kz_buffer_size(&client->output) > OUTPUT_SIZE_MAX) return false;

    uint8_t *room = kz_buffer_room(&client->output, KZ_CLIENT_FRAME_SIZE_MAX);
    if (room == NULL) return false;
    struct kz_writer writer = kz_writer_init(room, KZ_CLIENT_FRAME_SIZE_MAX);
    struct kz_message_writer submit;
    struct call *call = first;
    kz_submit_begin(&submit, &writer);
    for (; call != NULL; call = call->next) {
        if (call->message != KZ_MESSAGE_SUBMIT || call->sent) continue;
        if (call->not_before_ms > client->now_ms) {
            if (call->busy) continue;
            break;
        }
        if (!add(client, &submit, (struct command *)call)) break;
        call->tag = client->next_tag;
        call->sent = true;
    }
    if (submit.count == 0) return false;

    for (struct call *each = first; each != call; each = each->next)
        if (each->tag == client->next_tag) ((struct command *)each)->count = (uint16_t)submit.count;
    kz_message_finish(&submit, client->next_tag++);
    kz_buffer_added(&client->output, kz_writer_size(&writer));
    kz_link_sent(client);
    client->unanswered_submits++;
    return true;
}

/* A node that was just connected to, or would not take a command, gets one SUBMIT to try: of
 * several it might refuse the first and, leading by then, take the second. */
void kz_commands_send(struct kezek_client *client)
{
    while ((client->flowing || client->unanswered_submits == 0) && send_some(client)) {
    }
}

/* ---- Answers ---- */

static void say_reason(const struct kz_answer *answer, struct kezek_outcome *outcome)
{
    (void)snprintf(outcome->text, sizeof outcome->text, "%s", kz_reason_text(answer->reason));
}

/* A node that is busy says when to come back. When the command's time is over by then, this is its
 * end. */
static bool ends_busy(const struct kezek_client *client, const struct call *call,
                      const struct kz_answer *answer, struct kezek_outcome *outcome)
{
    if (client->now_ms + answer->retry_ms < call->deadline_ms) return false;

    outcome->code = call->uncertain ? KEZEK_UNKNOWN : KEZEK_BUSY;
    (void)snprintf(outcome->text, sizeof outcome->text, "%s; come back in %u ms",
                   kz_reason_text(answer->reason), answer->retry_ms);
    return true;
}

/* The ledger got its first actor while the command was on its way: from now on staff sign. */
static bool is_to_be_signed(struct kezek_client *client, struct command *command,
                            const struct kz_answer *answer)
{
    if (answer->reason != KZ_REASON_NOT_SIGNED || command->unsigned_once) return false;

    client->welcome.has_actors = true;
    command->unsigned_once = true;
    return true;
}

/* Returns: whether ANSWER is the command's last one; then OUTCOME is filled. */
static bool ends(const struct kezek_client *client, const struct call *call,
                 const struct kz_answer *answer, struct kezek_outcome *outcome)
{
    *outcome = (struct kezek_outcome){.retry_ms = answer->retry_ms};
    switch ((enum kz_answer_code)answer->code) {
    case KZ_ANSWER_APPLIED:
    case KZ_ANSWER_REPEATED:
    case KZ_ANSWER_REFUSED:
        outcome->code = answer->result == KZ_RESULT_OK ? KEZEK_OK : KEZEK_REFUSED;
        outcome->result = kz_enum_name(&kz_result_words, answer->result);
        outcome->repeated = answer->code == KZ_ANSWER_REPEATED;
        if (answer->code == KZ_ANSWER_REFUSED) {
            outcome->as_of = answer->index;
        } else {
            outcome->index = answer->index;
        }
        outcome->time = answer->time;
        if (answer->reason != KZ_REASON_NONE) {
            say_reason(answer, outcome);
        } else if (answer->result == KZ_RESULT_NOT_ALLOWED && client->welcome.role == KZ_PORTAL) {
            (void)snprintf(outcome->text, sizeof outcome->text, "%s",
                           "a portal enters general applications, and acts for a family with its "
                           "code; staff sign all else");
        }
        return true;
    case KZ_ANSWER_MALFORMED:
        outcome->code = KEZEK_USAGE;
        say_reason(answer, outcome);
        return true;
    case KZ_ANSWER_BUSY: return ends_busy(client, call, answer, outcome);
    case KZ_ANSWER_UNAVAILABLE:
        if (answer->reason != KZ_REASON_MEMORY_FULL) return false;
        outcome->code = call->uncertain ? KEZEK_UNKNOWN : KEZEK_UNAVAILABLE;
        say_reason(answer, outcome);
        return true;
    default: return false;
    }
}

/* Returns: why the command that ANSWER is about has to wait; NULL: not known. */
static const char *find_why(struct kezek_client *client, const struct kz_answer *answer)
{
    if (answer->code != KZ_ANSWER_UNAVAILABLE || answer->index == 0) return kz_why(answer->reason);
    kz_reason_write(answer->reason, answer->index, client->closed);
    return client->closed;
}

/* Takes the answer to the command at AT, which stays in the list when it is to be sent again. */
static void take_answer(struct kezek_client *client, struct call **at,
                        const struct kz_answer *answer)
{
    struct call *call = *at;
    struct kezek_outcome outcome;

    client->flowing = answer->reason == KZ_REASON_MEMORY_FULL || /* of applications alone */
                      (answer->code != KZ_ANSWER_NOT_LEADER &&
                       answer->code != KZ_ANSWER_UNAVAILABLE && answer->code != KZ_ANSWER_UNKNOWN);
    call->sent = false;
    if (!is_to_be_signed(client, (struct command *)call, answer) &&
        ends(client, call, answer, &outcome)) {
        give((struct command *)kz_pending_take(client, at), &outcome);
    } else {
        kz_pending_again(client, call, answer->code, find_why(client, answer), answer->retry_ms);
    }
}

void kz_commands_on_results(struct kezek_client *client, const struct kz_frame *frame)
{
    struct kz_answer answers[KZ_COMMANDS_MAX];
    struct call **at = kz_pending_find(&client->calls, KZ_MESSAGE_SUBMIT, frame->tag);
    uint16_t count;

    if (kz_results_decode(frame, answers, KZ_COMMANDS_MAX, &count) != KZ_OK) {
        kz_link_close(client, "its results are malformed");
        return;
    }
    if (at != NULL && ((struct command *)*at)->count != count) {
        kz_link_close(client, "it answered another number of commands than were asked");
        return;
    }
    while (at != NULL) { /* some of its commands may have expired */
        uint16_t place = ((struct command *)*at)->place;
        take_answer(client, at, &answers[place]);
        at = place + 1 < count ? kz_pending_find(at, KZ_MESSAGE_SUBMIT, frame->tag) : NULL;
    }
}
