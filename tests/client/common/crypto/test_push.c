/* SPDX-License-Identifier: Apache-2.0 */
/* What is encrypted for a browser. tests/client/gateway/test_messages.py has another program
 * decrypt it; here are the boundaries, and the file of the server's key. */
#include "tests/statemachine/base/testing.h"

#include "client/common/crypto/web_push.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static char directory[] = "/tmp/kezek-push-XXXXXX";
static char path[64];

static int begin(void **state)
{
    (void)state;
    if (mkdtemp(directory) == NULL) return -1;
    (void)snprintf(path, sizeof path, "%s/key", directory);
    return 0;
}

static int end(void **state)
{
    (void)state;
    (void)unlink(path);
    return rmdir(directory);
}

static struct kz_push_key *open_key(void)
{
    struct kz_push_key *key = NULL;
    struct kz_error error = {.text = ""};
    if (kz_push_key_open(path, &key, &error) != KZ_OK) fail_msg("%s", error.text);
    return key;
}

static void the_key_stays_the_same_and_signs(void **state)
{
    static const uint8_t head[] = {0x30, 0x59, 0x30, 0x13, 0x06, 0x07, 0x2a, 0x86, 0x48,
                                   0xce, 0x3d, 0x02, 0x01, 0x06, 0x08, 0x2a, 0x86, 0x48,
                                   0xce, 0x3d, 0x03, 0x01, 0x07, 0x03, 0x42, 0x00};
    uint8_t spki[sizeof head + KZ_POINT_SIZE];
    uint8_t signature[KZ_SIGNATURE_SIZE];
    struct stat facts;
    (void)state;
    struct kz_push_key *key = open_key();
    assert_int_equal(stat(path, &facts), 0);
    assert_int_equal(facts.st_mode & 0777, 0600);
    memcpy(spki, head, sizeof head);
    memcpy(spki + sizeof head, kz_push_key_public(key), KZ_POINT_SIZE);
    kz_push_key_destroy(key);

    key = open_key();
    for (int i = 0; i < 300; i++) { /* now and then a number is shorter than 32 bytes */
        assert_true(kz_push_key_sign(key, &i, sizeof i, signature));
        assert_true(kz_signature_verify(spki, sizeof spki, &i, sizeof i, signature));
    }
    kz_push_key_destroy(key);
}

static void each_message_is_encrypted_anew_and_only_for_a_key(void **state)
{
    static char text[KZ_PUSH_TEXT_MAX];
    static uint8_t first[KZ_PUSH_TEXT_MAX + KZ_PUSH_EXTRA];
    static uint8_t second[KZ_PUSH_TEXT_MAX + KZ_PUSH_EXTRA];
    uint8_t point[KZ_POINT_SIZE];
    const uint8_t secret[KZ_PUSH_SECRET_SIZE] = {1};
    (void)state;
    struct kz_push_key *key = open_key();
    memcpy(point, kz_push_key_public(key), sizeof point);
    kz_push_key_destroy(key);
    assert_true(kz_push_encrypt(point, secret, text, sizeof text, first));
    assert_true(kz_push_encrypt(point, secret, text, sizeof text, second));
    assert_memory_not_equal(first, second, 16);
    assert_memory_not_equal(first + 86, second + 86, 100);
    assert_true(kz_push_encrypt(point, secret, "", 0, first));
    point[40] ^= 1;
    assert_false(kz_push_encrypt(point, secret, "", 0, first)); /* not on the curve */
    memset(point, 0, sizeof point);
    assert_false(kz_push_encrypt(point, secret, "", 0, first));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_key_stays_the_same_and_signs),
        cmocka_unit_test(each_message_is_encrypted_anew_and_only_for_a_key),
    };
    return cmocka_run_group_tests(tests, begin, end);
}
