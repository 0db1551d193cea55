/* SPDX-License-Identifier: Apache-2.0 */
/* In whose name commands are sent, and which of them are signed. */
#include "client/common/crypto/signature.h"
#include "statemachine/base/base64.h"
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
                                 .actors = actor > 0 ? 2 : 0,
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

static void the_leader_learns_whether_the_program_chose_the_actor(void **state)
{
    struct kz_entry entry;
    uint64_t tag;
    (void)state;
    for (uint32_t named = 0; named <= 5; named += 5) {
        begin_as(5, KZ_CLERK);
        submit(named, NULL);
        assert_int_equal(expect(&entry, &tag).has_default_actor, named == 0);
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

/* Returns the decoded payload of the token for a request. */
static const char *payload_of(const char *method, const char *path, const char *body)
{
    static char payload[KEZEK_TOKEN_SIZE];
    char token[KEZEK_TOKEN_SIZE];
    size_t size = 0;

    assert_int_equal(kezek_client_sign_request(script.client, method, path, body,
                                               body == NULL ? 0 : strlen(body), token, NULL),
                     KEZEK_OK);
    char *text = strchr(token, '.') + 1;
    for (; text[size] != '.'; size++) {
        if (text[size] == '-') text[size] = '+';
        if (text[size] == '_') text[size] = '/';
    }
    while (size % 4 != 0)
        text[size++] = '=';
    assert_true(kz_base64_read(text, size, (uint8_t *)payload, sizeof payload - 1, &size));
    payload[size] = '\0';
    return payload;
}

static void a_token_names_its_request_and_needs_no_node(void **state)
{
    (void)state;
    char longest[1024] = "";

    scripted_init(&script, A);
    const char *payload = payload_of("GET", "/a?b=%D0%90&c", NULL);
    assert_non_null(strstr(payload, "{\"method\":\"GET\",\"path\":\"/a?b=%D0%90&c\",\"iat\":"));
    assert_null(strstr(payload, "body_sha256"));
    memset(longest, '/', sizeof longest - 1);
    /* This is the test vector of openapi.json. */
    assert_non_null(strstr(payload_of("OPTIONS", longest, "{}"),
                           ",\"body_sha256\":\"RBNvo1WzZ4oRRq0W9-hknpT7T8If536DEMBg9hyq_4o\"}"));
    scripted_finish(&script);
}

static void a_request_that_cannot_be_sent_gets_no_token(void **state)
{
    (void)state;
    char token[KEZEK_TOKEN_SIZE] = "";
    char too_long[1025] = "";
    struct kezek_error error;
    const char *const cases[][3] = {
        {"get", "/", "not \"get\""},
        {"", "/", "the method"},
        {"GETGETGET", "/", "the method"},
        {"GET", "https://a/", "begin with /"},
        {"GET", "/a\",\"iat\":1", "byte 3"},
        {"GET", "/a\\", "byte 3"},
        {"GET", "/a\r\n", "byte 3"},
        {"GET", "/\xd0\x90", "byte 2"},
        {"GET", too_long, "not 1024"},
        {NULL, "/", "NULL"},
        {"GET", NULL, "NULL"},
    };

    memset(too_long, '/', sizeof too_long - 1);
    scripted_init(&script, A);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_int_equal(kezek_client_sign_request(script.client, cases[i][0], cases[i][1], NULL, 0,
                                                   token, &error),
                         KEZEK_USAGE);
        assert_non_null(strstr(error.text, cases[i][2]));
    }
    assert_int_equal(kezek_client_sign_request(script.client, "POST", "/", NULL, 1, token, NULL),
                     KEZEK_USAGE);
    assert_int_equal(kezek_client_sign_request(NULL, "GET", "/", NULL, 0, token, NULL),
                     KEZEK_USAGE);
    assert_string_equal(token, "");
    scripted_finish(&script);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(staff_sign_and_portals_do_not),
        cmocka_unit_test(the_leader_learns_whether_the_program_chose_the_actor),
        cmocka_unit_test(a_command_that_should_have_been_signed_is_sent_again),
        cmocka_unit_test(a_portal_sends_the_familys_code_beside_the_record),
        cmocka_unit_test(a_token_names_its_request_and_needs_no_node),
        cmocka_unit_test(a_request_that_cannot_be_sent_gets_no_token),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
