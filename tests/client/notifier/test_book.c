/* SPDX-License-Identifier: Apache-2.0 */
/* The validation of e-mail addresses and of addresses for the external program. */
#include "tests/statemachine/base/testing.h"

#include "client/services/notifier/content/subscription.h"

static void only_addresses_are_addresses(void **state)
{
    static const struct {
        enum kz_channel way;
        bool is_right;
        const char *text;
    } table[] = {
        {KZ_CHANNEL_MAIL, true, "ana@example.kz"},
        {KZ_CHANNEL_MAIL, true, "a.b+kezek_1@mail.example.kz"},
        {KZ_CHANNEL_MAIL, false, ""},
        {KZ_CHANNEL_MAIL, false, "ana"},
        {KZ_CHANNEL_MAIL, false, "ana@example"},
        {KZ_CHANNEL_MAIL, false, "@example.kz"},
        {KZ_CHANNEL_MAIL, false, "ana@example.kz\r\nBcc: all@example.kz"},
        {KZ_CHANNEL_MAIL, false, "ana@example.kz\n"},
        {KZ_CHANNEL_MAIL, false, "ana@example.kz,apa@example.kz"},
        {KZ_CHANNEL_MAIL, false, "Ana <ana@example.kz>"},
        {KZ_CHANNEL_MAIL, false, "ana@a@example.kz"},
        {KZ_CHANNEL_MAIL, false, "ana@[127.0.0.1]"},
        {KZ_CHANNEL_MAIL, false, "ana..b@example.kz"},
        {KZ_CHANNEL_MAIL, false, "ана@example.kz"},
        {KZ_CHANNEL_MAIL, false, "-ana@example.kz"},
        {KZ_CHANNEL_PROGRAM, true, "+77010000000"},
        {KZ_CHANNEL_PROGRAM, true, "@ana_kz"},
        {KZ_CHANNEL_PROGRAM, false, "+7"},
        {KZ_CHANNEL_PROGRAM, false, "+7701 000 00 00"},
        {KZ_CHANNEL_PROGRAM, false, "$(reboot)"},
        {KZ_CHANNEL_PROGRAM, false, "+77010000000\n"},
    };
    char longest[300];
    (void)state;
    for (size_t i = 0; i < COUNT_OF(table); i++)
        if (kz_subscription_address_is_valid(table[i].way, table[i].text) != table[i].is_right)
            fail_msg("%s", table[i].text);
    (void)snprintf(longest, sizeof longest, "ana@%0250d.kz", 1);
    assert_false(kz_subscription_address_is_valid(KZ_CHANNEL_MAIL, longest));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_addresses_are_addresses),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
