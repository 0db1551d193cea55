/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the format of the file of invitations, and the limit on their number. */
#include "client/services/gateway/invitations/store.h"
#include "statemachine/base/bytes.h"
#include "tests/statemachine/base/testing.h"

#define GOLDEN_SIZE KZ_INVITATION_FILE_SIZE(2)

static struct kz_invitations invitations;

static void read_golden(uint8_t out[static GOLDEN_SIZE + 1])
{
    FILE *file = fopen(GOLDEN_PATH, "rb");

    assert_non_null(file);
    assert_int_equal(fread(out, 1, GOLDEN_SIZE + 1, file), GOLDEN_SIZE);
    assert_int_equal(fclose(file), 0);
}

static void the_golden_file_has_the_documented_fields(void **state)
{
    uint8_t golden[GOLDEN_SIZE + 1];
    uint8_t encoded[GOLDEN_SIZE];
    const struct kz_invitation *used = &invitations.items[1];

    (void)state;
    read_golden(golden);
    assert_int_equal(kz_invitation_file_decode(golden, GOLDEN_SIZE, &invitations), KZ_OK);
    assert_true(used->kindergarten == 12 && used->issuer == 10 && used->actor == 42);
    assert_true(used->issuer_key_hash[31] == 1 && used->secret_hash[31] == 2);
    assert_true(used->key_hash[31] == 3 && used->other_link_count == 4 && used->removed_count == 5);
    assert_true(used->expires_at == 3000 && used->used_at == 1000 && used->tried_again_at == 2000);
    kz_invitation_file_encode(&invitations, encoded);
    assert_memory_equal(encoded, golden, GOLDEN_SIZE);
}

static void each_damaged_byte_and_each_wrong_size_is_detected(void **state)
{
    uint8_t bytes[GOLDEN_SIZE + 1] = {0};

    (void)state;
    read_golden(bytes);
    for (size_t i = 0; i < GOLDEN_SIZE; i++) {
        assert_int_equal(kz_invitation_file_decode(bytes, i, &invitations), KZ_CORRUPT);
        bytes[i] ^= 1;
        assert_int_not_equal(kz_invitation_file_decode(bytes, GOLDEN_SIZE, &invitations), KZ_OK);
        bytes[i] ^= 1;
    }
    assert_int_equal(kz_invitation_file_decode(bytes, sizeof bytes, &invitations), KZ_CORRUPT);
    kz_put_u32(bytes + 8, 2);
    assert_int_equal(kz_invitation_file_decode(bytes, GOLDEN_SIZE, &invitations), KZ_NEWER);
}

static bool put(uint32_t kindergarten)
{
    return kz_invitations_put(&invitations, &(struct kz_invitation){.kindergarten = kindergarten});
}

static void a_full_store_replaces_invitations_but_adds_none(void **state)
{
    (void)state;
    invitations.count = 0;
    for (uint32_t i = 1; i <= KZ_INVITATIONS_MAX; i++)
        assert_true(put(2 * i));
    assert_true(!put(3) && !put(UINT32_MAX) && put(4));
    kz_invitations_remove(&invitations, kz_invitations_find(&invitations, 6));
    assert_true(put(3));
    assert_ptr_equal(kz_invitations_find(&invitations, 3), &invitations.items[1]);
    assert_ptr_equal(kz_invitations_find(&invitations, 8), &invitations.items[3]);
    assert_null(kz_invitations_find(&invitations, 6));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_golden_file_has_the_documented_fields),
        cmocka_unit_test(each_damaged_byte_and_each_wrong_size_is_detected),
        cmocka_unit_test(a_full_store_replaces_invitations_but_adds_none),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
