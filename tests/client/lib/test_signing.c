/* SPDX-License-Identifier: Apache-2.0 */
/* In whose name commands are sent, and which of them are signed. */
#include "client/common/crypto/signature.h"
#include "tests/client/lib/scripted.h"

#include <time.h>

#define A "a:1"

static struct scripted script;

/* The client has a connection, and is ACTOR with ROLE (0: nobody) of a ledger with actors. */
static void begin_as(uint32_t actor, enum kz_role role)
{
    uint8_t bytes[256];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    struct kz_welcome welcome = {.node = 1,
                                 .leader = 1,
                                 .leader_client = {A, 3},
                                 .actor = actor,
                                 .actors = actor > 0,
                                 .role = (uint8_t)role,
                                 .has_actors = true};

    memset(welcome.cluster, 7, sizeof welcome.cluster);
    scripted_init(&script, A);
    scripted_connect(&script, A);
    kz_welcome_encode(&writer, 0, &welcome);
    scripted_say(&script, &writer);
}

/* The outcome has the record that was signed last. */
static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct kz_entry entry;
    (void)data;
    assert_int_equal(kz_record_decode(outcome->record, outcome->record_size, &entry), KZ_OK);
    assert_int_equal(entry.application_only.application, 12);
}

/* Submits a `ready` that names ACTOR. */
static void submit(uint32_t actor, const char *code)
{
    struct kezek_command command = {sizeof command, .type = "ready", .actor = actor, .code = code,
                                    .application = 12};
    assert_int_equal(kezek_client_submit(script.client, &command, on_outcome, NULL, NULL),
                     KEZEK_OK);
}

/* Takes the SUBMIT of one command. OUT_ENTRY points into the script's frame. */
static struct kz_command expect(struct kz_entry *out_entry, uint64_t *out_tag)
{
    struct kz_frame frame = scripted_expect(&script, KZ_MESSAGE_SUBMIT);
    struct kz_command_reader commands;
    struct kz_command command;

    assert_int_equal(kz_submit_decode(&frame, &commands), KZ_OK);
    assert_int_equal(commands.count, 1);
    assert_true(kz_command_next(&commands, &command));
    assert_int_equal(kz_record_decode(command.record, command.size, out_entry), KZ_OK);
    *out_tag = frame.tag;
    return command;
}

static void assert_signed(const struct kz_entry *entry)
{
    uint8_t cluster[KZ_ID_SIZE];
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX];
    const struct kz_signature *signature = &entry->signature;
    int64_t now = (int64_t)time(NULL) * 1000;

    memset(cluster, 7, sizeof cluster);
    assert_true(signature->key_size > 0);
    assert_in_range(signature->signed_at, now - 60000, now + 60000);
    size_t size =
        kz_record_signed_text(entry->record, entry->record_size - kz_record_signature_size(entry),
                              cluster, signature->signed_at, text);
    assert_true(
        kz_signature_verify(signature->key, signature->key_size, text, size, signature->bytes));
}

/* Who the client is, whom the command names → whom the record names, and whether it is signed. */
static void staff_sign_and_portals_do_not(void **state)
{
    (void)state;
    static const struct {
        uint32_t actor;
        enum kz_role role;
        uint32_t named, sent;
        bool is_signed;
    } cases[] = {
        {5, KZ_CLERK, 0, 5, true},   {5, KZ_CLERK, 5, 5, true},  {5, KZ_ADMINISTRATOR, 9, 9, true},
        {5, KZ_PORTAL, 0, 5, false}, {5, KZ_PORTAL, 9, 9, true}, {0, KZ_ADMINISTRATOR, 0, 0, false},
    };

    for (unsigned i = 0; i < COUNT_OF(cases); i++) {
        struct kz_entry entry;
        uint64_t tag;
        begin_as(cases[i].actor, cases[i].role);
        submit(cases[i].named, NULL);
        (void)expect(&entry, &tag);
        if (entry.actor != cases[i].sent || (entry.signature.key_size > 0) != cases[i].is_signed)
            fail_msg("case %u: actor %u, %s", i, entry.actor,
                     entry.signature.key_size > 0 ? "signed" : "not signed");
        if (cases[i].is_signed) assert_signed(&entry);
        scripted_finish(&script);
    }
}

/* The first actor came while commands were on their way. */
static void a_command_that_should_have_been_signed_is_sent_again(void **state)
{
    struct kz_entry entry;
    uint64_t tag;
    (void)state;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    submit(3, NULL);
    (void)expect(&entry, &tag);
    assert_int_equal(entry.signature.key_size, 0);
    scripted_answer(&script, tag, 1,
                    (struct kz_answer){.code = KZ_ANSWER_REFUSED,
                                       .result = KZ_RESULT_NOT_ALLOWED,
                                       .reason = KZ_REASON_NOT_SIGNED});
    scripted_pass(&script, 1000);
    (void)expect(&entry, &tag);
    assert_signed(&entry);
    scripted_finish(&script);
}

static void a_portal_sends_the_familys_code_beside_the_record(void **state)
{
    char code[KEZEK_CODE_SIZE];
    uint8_t hash[32];
    struct kz_entry entry;
    uint64_t tag;
    (void)state;
    assert_int_equal(kezek_draw_code(code, NULL), KEZEK_OK);
    assert_int_equal(kezek_hash_code(code, hash, NULL), KEZEK_OK);
    begin_as(5, KZ_PORTAL);
    submit(0, code);
    struct kz_command command = expect(&entry, &tag);
    assert_non_null(command.code);
    assert_int_equal(entry.signature.key_size, 0);
    scripted_finish(&script);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(staff_sign_and_portals_do_not),
        cmocka_unit_test(a_command_that_should_have_been_signed_is_sent_again),
        cmocka_unit_test(a_portal_sends_the_familys_code_beside_the_record),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
