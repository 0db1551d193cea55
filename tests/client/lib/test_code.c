/* SPDX-License-Identifier: Apache-2.0 */
/* A family's code: its digits, its hash, and where it goes. */
#include "client/lib/client.h"
#include "statemachine/base/hex.h"
#include "tests/client/lib/scripted.h"

#define DIGITS "0000052331006062428060509553957313612958" /* of the bytes 0 to 15 */
#define HASH   "be45cb2605bf36bebde684841a28f0fd43c69850a3dce5fedba69928ee3a8991"

static bool is_code(const char *digits)
{
    uint8_t hash[32];
    return kezek_hash_code(digits, hash, NULL) == KEZEK_OK;
}

static void a_code_has_the_hash_of_its_bytes(void **state)
{
    static const struct {
        const char *digits, *hash;
    } cases[] = {
        {DIGITS, HASH},
        {"0000 0523 3100 6062 4280\n6050 9553 9573 1361 2958", NULL}, /* a new line is none */
        {"0000 0523 3100 6062 4280 6050-9553-9573 1361 2958", HASH},
        {"3402823669209384634633746074317682114559", /* 16 bytes of ones */
         "5ac6a5945f16500911219129984ba8b387a06f24fe383ce4e81a73294065461b"},
        {"3402823669209384634633746074317682114568", NULL}, /* one more */
        {"9999999999999999999999999999999999999990", NULL},
        {"", NULL},
        {DIGITS "0", NULL},
        {"000005233100606242806050955395731361295", NULL},
        {"000005233100606242806050955395731361295x", NULL},
    };
    (void)state;
    for (unsigned i = 0; i < COUNT_OF(cases); i++) {
        uint8_t hash[32];
        char hex[65];
        bool is_right = kezek_hash_code(cases[i].digits, hash, NULL) == KEZEK_OK;
        assert_int_equal(is_right, cases[i].hash != NULL);
        if (!is_right) continue;
        kz_hex_write(hash, sizeof hash, hex);
        assert_string_equal(hex, cases[i].hash);
    }
}

static void every_wrong_digit_and_every_swap_is_found(void **state)
{
    char digits[] = DIGITS;
    (void)state;
    for (unsigned i = 0; i < 40; i++) {
        for (char digit = '0'; digit <= '9'; digit++) {
            digits[i] = digit;
            assert_int_equal(is_code(digits), digit == DIGITS[i]);
        }
        digits[i] = DIGITS[i];
        if (i == 39 || digits[i] == digits[i + 1]) continue;
        digits[i] = DIGITS[i + 1];
        digits[i + 1] = DIGITS[i];
        assert_false(is_code(digits));
        digits[i] = DIGITS[i];
        digits[i + 1] = DIGITS[i + 1];
    }
}

static void drawn_codes_are_codes_and_differ(void **state)
{
    char codes[2][KEZEK_CODE_SIZE];
    (void)state;
    for (unsigned i = 0; i < 1000; i++) {
        assert_int_equal(kezek_draw_code(codes[i % 2], NULL), KEZEK_OK);
        assert_int_equal(strlen(codes[i % 2]), 40);
        assert_true(is_code(codes[i % 2]));
        assert_string_not_equal(codes[0], i == 0 ? "" : codes[1]);
    }
}

static void ignore_outcome(void *data, const struct kezek_outcome *outcome)
{
    (void)data;
    (void)outcome;
}

/* Returns: the first command of the SUBMIT that the client sends for COMMAND. */
static struct kz_command sent(struct scripted *script, struct kezek_command *command)
{
    struct kz_command_reader reader;
    struct kz_command first;

    scripted_init(script, "a:1");
    scripted_begin(script, "a:1");
    assert_int_equal(kezek_client_submit(script->client, command, ignore_outcome, NULL, NULL),
                     KEZEK_OK);
    struct kz_frame frame = scripted_expect(script, KZ_MESSAGE_SUBMIT);
    assert_int_equal(kz_submit_decode(&frame, &reader), KZ_OK);
    assert_true(kz_command_next(&reader, &first));
    return first;
}

static void an_application_has_the_hash_and_a_claim_goes_with_the_code(void **state)
{
    static struct scripted script;
    struct kz_entry entry;
    uint8_t hash[32];
    (void)state;

    struct kezek_command secret = {sizeof secret, .type = "secret", .application = 5,
                                   .code = DIGITS};
    struct kz_command command = sent(&script, &secret);
    assert_null(command.code);
    assert_int_equal(kz_record_decode(command.record, command.size, &entry), KZ_OK);
    assert_true(kz_hex_read(HASH, hash, sizeof hash));
    assert_memory_equal(entry.secret.secret_hash, hash, sizeof hash);
    scripted_finish(&script);

    struct kezek_command rest = {sizeof rest, .type = "rest", .application = 5, .code = DIGITS};
    command = sent(&script, &rest);
    assert_non_null(command.code);
    for (unsigned i = 0; i < 16; i++)
        assert_int_equal(command.code[i], i);
    scripted_finish(&script);
}

static void a_command_with_a_wrong_code_is_not_sent(void **state)
{
    struct kz_entry entry;
    struct kezek_error error;
    (void)state;

    struct kezek_command command = {sizeof command, .type = "ready", .application = 5,
                                    .code = "12"};
    assert_int_equal(kz_command_entry(&command, &entry, &error), KEZEK_USAGE);
    assert_non_null(strstr(error.text, "code: a family code must have 40 digits"));
    command.type = "enrol";
    command.code = DIGITS;
    assert_int_equal(kz_command_entry(&command, &entry, &error), KEZEK_USAGE);
    assert_non_null(strstr(error.text, "has no code"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_code_has_the_hash_of_its_bytes),
        cmocka_unit_test(every_wrong_digit_and_every_swap_is_found),
        cmocka_unit_test(drawn_codes_are_codes_and_differ),
        cmocka_unit_test(an_application_has_the_hash_and_a_claim_goes_with_the_code),
        cmocka_unit_test(a_command_with_a_wrong_code_is_not_sent),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
