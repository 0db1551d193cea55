/* SPDX-License-Identifier: Apache-2.0 */
/* Tests of IP networks. */
#include "client/services/gateway/http/ip_address.h"
#include "tests/statemachine/base/testing.h"

#include <string.h>

static bool contains(const char *list, const char *text)
{
    struct kz_ip_networks networks = {.count = 0};
    struct in6_addr address;

    assert_null(kz_ip_networks_add(&networks, list));
    assert_true(kz_ip_parse(text, strlen(text), &address));
    return kz_ip_networks_contain(&networks, &address);
}

static void a_range_ends_at_its_boundaries(void **state)
{
    (void)state;
    assert_false(contains("10.0.0.128/25", "10.0.0.127"));
    assert_true(contains("10.0.0.128/25", "10.0.0.128"));
    assert_true(contains("10.0.0.128/25", "10.0.0.255"));
    assert_false(contains("10.0.0.128/25", "10.0.1.0"));
    assert_true(contains("10.0.0.7/24", "10.0.0.1"));
    assert_false(contains("10.0.0.1", "10.0.0.0"));
    assert_true(contains("2001:db8::/33", "2001:db8:7fff::1"));
    assert_false(contains("2001:db8::/33", "2001:db8:8000::"));
    assert_false(contains("2001:db8::1", "2001:db8::2"));
    assert_true(contains("10.0.0.1,10.0.0.2 , ::1", "::1"));
}

static void ipv4_and_ipv6_ranges_are_separate(void **state)
{
    (void)state;
    assert_true(contains("0.0.0.0/0", "::ffff:192.0.2.1"));
    assert_true(contains("::ffff:192.0.2.0/120", "192.0.2.1"));
    assert_false(contains("0.0.0.0/0", "2001:db8::1"));
    assert_true(contains("::/0", "2001:db8::1"));
    assert_false(contains("::/0", "192.0.2.1"));
}

static void an_invalid_value_is_returned(void **state)
{
    static const char *const invalid[] = {"10.0.0.1/33", "::/129",      "10.0.0.1/", "/8",
                                          "10.0.0",      "10.0.0.1:80", "localhost", "[::1]"};
    (void)state;
    for (size_t i = 0; i < sizeof invalid / sizeof invalid[0]; i++) {
        struct kz_ip_networks networks = {.count = 0};
        assert_ptr_equal(kz_ip_networks_add(&networks, invalid[i]), invalid[i]);
    }
    struct kz_ip_networks full = {.count = KZ_IP_NETWORKS_MAX - 1};
    assert_string_equal(kz_ip_networks_add(&full, "::1, ::2"), "::2");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_range_ends_at_its_boundaries),
        cmocka_unit_test(ipv4_and_ipv6_ranges_are_separate),
        cmocka_unit_test(an_invalid_value_is_returned),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
