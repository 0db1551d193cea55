/* SPDX-License-Identifier: Apache-2.0 */
#include "node/shell/base/clocks_and_memory.h"
#include "node/shell/options/options.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/timex.h>

#include <cmocka.h>

#define COUNT(table) (sizeof(table) / sizeof(table)[0])

static void instants_are_iso_8601_with_an_offset(void **state)
{
    static const struct {
        const char *text;
        int64_t ms; /* 0: it is refused */
    } table[] = {
        {"2001-09-09T01:46:40Z", 1000000000000},
        {"2001-09-09T01:46Z", 999999960000},
        {"2001-09-09T07:46:40+06:00", 1000000000000},
        {"2001-09-08T20:16:40-05:30", 1000000000000},
        {"2001-09-09T01:46:40.234Z", 1000000000234},
        {"2021-06-09T17:00:00+06:00", 1623236400000},
        {"2021-06-09T17:00:00", 0},
        {"2021-06-09 17:00:00Z", 0},
        {"2021-06-09T24:00:00Z", 0},
        {"2021-06-09T17:60:00Z", 0},
        {"2021-06-31T17:00:00Z", 0},
        {"2021-06-09T17:00:00Zx", 0},
        {"2021-06-09T", 0},
        {"2021-06-09", 0},
        {"", 0},
    };
    (void)state;

    for (size_t i = 0; i < COUNT(table); i++) {
        char text[64];
        struct kz_demo_clock clock = {.instant_ms = 0};
        (void)snprintf(text, sizeof text, "%s,1,2026-11-23T10:00:00Z", table[i].text);
        assert_int_equal(kz_demo_clock_parse(text, &clock), table[i].ms != 0);
        assert_int_equal(clock.instant_ms, table[i].ms);
    }
}

static void demo_clocks_have_an_instant_a_rate_and_an_anchor(void **state)
{
    static const struct {
        const char *text;
        bool right;
    } table[] = {
        {"2021-06-09T17:00:00+06:00,2000,2026-11-23T10:00:00Z", true},
        {"2021-06-09T17:00:00Z,1,2026-11-23T10:00:00Z", true},
        {"2021-06-09T17:00:00Z,100000,2026-11-23T10:00:00Z", true},
        {"2021-06-09T17:00:00Z,0,2026-11-23T10:00:00Z", false},
        {"2021-06-09T17:00:00Z,100001,2026-11-23T10:00:00Z", false},
        {"1999-12-31T23:59:59Z,1,2026-11-23T10:00:00Z", false},
        {"2021-06-09T17:00:00Z,1,2200-01-01T00:00:00Z", false},
        {"2021-06-09T17:00:00Z,1", false},
        {"2021-06-09T17:00:00Z,1,", false},
        {"2021-06-09T17:00:00Z,1,2026-11-23T10:00:00Z,", false},
        {"", false},
    };
    (void)state;

    for (size_t i = 0; i < COUNT(table); i++) {
        struct kz_demo_clock clock;
        assert_int_equal(kz_demo_clock_parse(table[i].text, &clock), table[i].right);
    }
}

static void a_demo_clock_runs_from_its_anchor_at_its_rate(void **state)
{
    struct kz_demo_clock clock = {true, 1000000, 2000, 500000};
    struct kz_demo_clock fastest = {true, 946684800000, KZ_DEMO_RATE_MAX, 946684800000};
    (void)state;

    assert_int_equal(kz_demo_clock_at(&clock, 500000000), 1000000);
    assert_int_equal(kz_demo_clock_at(&clock, 500001000), 1002000);
    assert_int_equal(kz_demo_clock_at(&clock, 500000001), 1000002);
    assert_int_equal(kz_demo_clock_at(&clock, 499999000), 998000);
    /* 200 years later there is no overflow. */
    assert_true(kz_demo_clock_at(&fastest, INT64_C(7258118399000000)) >
                INT64_C(600000000000000000));
}

static void without_a_demo_the_wall_clock_is_the_machines(void **state)
{
    struct kz_demo_clock clock = {0};
    (void)state;

    assert_int_equal(kz_demo_clock_at(&clock, 1234567), 1234);
}

static struct timex kernel_clock;

int __wrap_adjtimex(struct timex *clock);
int __wrap_adjtimex(struct timex *clock)
{
    *clock = kernel_clock;
    return (clock->status & STA_UNSYNC) != 0 ? TIME_ERROR : TIME_OK;
}

/* The states come from the sources of the time services in Debian 12 and 13. */
static void a_clock_is_synchronized_only_after_a_server_has_answered(void **state)
{
    enum { UNSET = 16000000, LOCKED = STA_PLL | STA_NANO };
    static const struct {
        const char *name;
        long status, maxerror, esterror, offset;
        bool is_synchronized;
    } table[] = {
        {"no answer since the boot", STA_UNSYNC, UNSET, UNSET, 0, false},
        {"timesyncd slews", LOCKED, 500, 0, 120000, true},
        {"timesyncd steps", STA_NANO, 0, 0, 0, true},
        {"timesyncd, hardware clock in local time", STA_NANO | STA_UNSYNC, 0, 0, 0, true},
        {"chrony probes the kernel", STA_UNSYNC, 0, UNSET, 0, false},
        {"chrony", STA_NANO, 20000, 16, 0, true},
        {"chrony without rtcsync", STA_NANO | STA_UNSYNC, 20000, 900, 0, true},
        {"ntpsec starts in Debian 12", STA_PLL, 16, 16, 0, false},
        {"the same, an hour later", STA_PLL, 16 + 500 * 3600, 16, 0, false},
        {"ntpsec restarts in Debian 12", LOCKED, 16 + 500 * 5, 16, 0, false},
        {"ntpsec starts in Debian 13", STA_PLL | STA_UNSYNC, UNSET, UNSET, 0, false},
        {"ntpsec", LOCKED, 20000, 900, 120000, true},
        {"ntpsec with a jitter of 16", LOCKED, 20016, 16, -9000, true},
        {"OpenNTPD", 0, 0, UNSET, 0, true},
        {"OpenNTPD slews again", STA_UNSYNC, 15000, UNSET, 0, true},
    };
    (void)state;

    for (size_t i = 0; i < COUNT(table); i++) {
        kernel_clock = (struct timex){.status = (int)table[i].status,
                                      .maxerror = table[i].maxerror,
                                      .esterror = table[i].esterror,
                                      .offset = table[i].offset};
        if (kz_system_is_synchronized() != table[i].is_synchronized) fail_msg("%s", table[i].name);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(instants_are_iso_8601_with_an_offset),
        cmocka_unit_test(demo_clocks_have_an_instant_a_rate_and_an_anchor),
        cmocka_unit_test(a_demo_clock_runs_from_its_anchor_at_its_rate),
        cmocka_unit_test(without_a_demo_the_wall_clock_is_the_machines),
        cmocka_unit_test(a_clock_is_synchronized_only_after_a_server_has_answered),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
