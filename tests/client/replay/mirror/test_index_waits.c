/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the order in which waits for an entry complete. */
#include "tests/statemachine/base/testing.h"

#include "client/replay/mirror/index_waits.h"

#include <string.h>

static struct kz_index_waits waits;
static char names[] = "abcdefgh";
static char called[sizeof names];

static void record(void *name)
{
    called[strlen(called)] = *(char *)name;
}

static void add(uint64_t index, void (*callback)(void *data), char name)
{
    kz_index_waits_add(&waits, (struct kz_index_wait){index, callback, strchr(names, name)});
}

static void expect(uint64_t applied, const char *expected)
{
    memset(called, 0, sizeof called);
    kz_index_waits_complete(&waits, applied);
    assert_string_equal(called, expected);
}

static void waits_complete_in_the_order_of_addition(void **state)
{
    (void)state;
    const uint64_t indexes[] = {2, 3, 1, 3, 2, 3, 1, 3};

    for (size_t i = 0; i < 8; i++)
        add(indexes[i], record, names[i]);
    expect(0, "");
    expect(2, "aceg");
    kz_index_waits_cancel(&waits, strchr(names, 'd'));
    assert_int_equal(waits.count, 3);
    expect(3, "bfh");
    assert_int_equal(waits.count, 0);
    kz_index_waits_finish(&waits);
}

static void cancel_and_add(void *name)
{
    record(name);
    kz_index_waits_cancel(&waits, strchr(names, 'a'));
    kz_index_waits_cancel(&waits, strchr(names, 'd'));
    add(1, record, 'f');
    add(2, record, 'g');
}

static void a_callback_can_cancel_and_add_waits(void **state)
{
    (void)state;
    add(2, record, 'a');
    add(1, cancel_and_add, 'b');
    add(1, record, 'c');
    add(1, record, 'd');
    add(1, record, 'e');
    expect(1, "bcef");
    expect(2, "g");
    kz_index_waits_finish(&waits);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(waits_complete_in_the_order_of_addition),
        cmocka_unit_test(a_callback_can_cancel_and_add_waits),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
