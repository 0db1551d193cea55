/* SPDX-License-Identifier: Apache-2.0 */
/* Signatures of the standards: RFC 8032, section 7.1, and RFC 6979, section A.2.5. */
#include "client/common/crypto/signature.h"

#include "statemachine/base/hex.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define ED25519 "302a300506032b6570032100"
#define P256    "3059301306072a8648ce3d020106082a8648ce3d03010703420004"
#define P256_POINT                                                     \
    "60fed4ba255a9d31c961eb74c6356d68c049b8923b61fa6ce669622e60f29fb6" \
    "7903fe1008b8bc99a41ae9e95628bc64f2f1b20c2d7e9f5177a3c294d4462299"

static const struct {
    const char *key;
    const char *text;
    const char *signature;
} CASES[] = {
    {ED25519 "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a", "",
     "e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e06522490155"
     "5fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b"},
    {ED25519 "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c", "\x72",
     "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da"
     "085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00"},
    {P256 P256_POINT, "sample",
     "efd48b2aacb6a8fd1140dd9cd45e81d69d2c877b56aaf991c34d0ea84eaf3716"
     "f7cb1c942d657c41d436c7a1b6e29f65f3e900dbb9aff4064dc4ab2f843acda8"},
    {P256 P256_POINT, "test",
     "f1abb023518351cd71d881567b1ea663ed3efcf6c5132b354f28d3b0b7d38367"
     "019f4113742a2b14bd25926b49c649155f267e60d3814b4c0cc84250e46f0083"},
};
#define CASE_COUNT (sizeof CASES / sizeof CASES[0])

struct signed_text {
    uint8_t key[128];
    size_t key_size;
    char text[16];
    size_t text_size;
    uint8_t signature[KZ_SIGNATURE_SIZE];
};

static struct signed_text read_case(size_t number)
{
    struct signed_text text = {.key_size = strlen(CASES[number].key) / 2,
                               .text_size = strlen(CASES[number].text)};

    assert_true(kz_hex_read(CASES[number].key, text.key, text.key_size));
    assert_true(kz_hex_read(CASES[number].signature, text.signature, KZ_SIGNATURE_SIZE));
    memcpy(text.text, CASES[number].text, text.text_size);
    return text;
}

static bool is_right(const struct signed_text *text)
{
    return kz_signature_verify(text->key, text->key_size, text->text, text->text_size,
                               text->signature);
}

static void signatures_of_the_standards_are_right(void **state)
{
    (void)state;
    for (size_t i = 0; i < CASE_COUNT; i++) {
        struct signed_text text = read_case(i);
        assert_true(is_right(&text));
    }
}

static void any_other_byte_makes_them_wrong(void **state)
{
    (void)state;
    for (size_t i = 0; i < CASE_COUNT; i++) {
        struct signed_text text = read_case(i);
        for (size_t at = 0; at < KZ_SIGNATURE_SIZE; at++) {
            text.signature[at] ^= 1;
            assert_false(is_right(&text));
            text.signature[at] ^= 1;
        }
        for (size_t at = 0; at < text.key_size; at++) {
            text.key[at] ^= 1;
            assert_false(is_right(&text));
            text.key[at] ^= 1;
        }
        text.text_size++;
        assert_false(is_right(&text));
    }
}

/* A key has one form, so that nobody has two hashes of one key. */
static void keys_in_another_form_are_no_keys(void **state)
{
    struct signed_text text = read_case(2);
    (void)state;

    for (size_t size = 0; size < text.key_size; size++) {
        text.key_size = size;
        assert_false(is_right(&text));
        text = read_case(2);
    }

    /* The same point, compressed; y is odd. */
    assert_true(
        kz_hex_read("3039301306072a8648ce3d020106082a8648ce3d03010703220003", text.key, 27));
    text.key_size = 27 + 32;
    assert_false(is_right(&text));
}

static void the_previous_key_is_not_used_for_another(void **state)
{
    static const char generator[] =
        "6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296"
        "4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5";
    struct signed_text text = read_case(2);
    struct signed_text other = text;
    (void)state;

    assert_true(kz_hex_read(generator, other.key + other.key_size - 64, 64));
    for (size_t i = 0; i < 4; i++) {
        assert_true(is_right(&text));
        assert_false(is_right(&other));
    }
}

static void zeros_sign_nothing(void **state)
{
    (void)state;
    for (size_t i = 0; i < CASE_COUNT; i++) {
        struct signed_text text = read_case(i);
        memset(text.signature, 0, KZ_SIGNATURE_SIZE);
        assert_false(is_right(&text));
        memset(text.key, 0, text.key_size);
        assert_false(is_right(&text));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(signatures_of_the_standards_are_right),
        cmocka_unit_test(any_other_byte_makes_them_wrong),
        cmocka_unit_test(keys_in_another_form_are_no_keys),
        cmocka_unit_test(the_previous_key_is_not_used_for_another),
        cmocka_unit_test(zeros_sign_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
