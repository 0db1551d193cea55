/* SPDX-License-Identifier: Apache-2.0 */
#include "client/common/protocol/membership_messages.h"
#include "tests/client/common/protocol/fixture.h"

#include <string.h>

static bool takes_change(const struct kz_frame *frame)
{
    struct kz_change change;
    return kz_change_decode(frame, &change) == KZ_OK;
}

static bool takes_changed(const struct kz_frame *frame)
{
    struct kz_changed changed;
    return kz_changed_decode(frame, &changed) == KZ_OK;
}

static struct kz_text text(const char *bytes)
{
    return (struct kz_text){bytes, (uint16_t)strlen(bytes)};
}

static void a_change_comes_back(void **state)
{
    (void)state;
    const struct kz_change changes[] = {
        {.what = KZ_CHANGE_ADD,
         .node = 4,
         .peer = text("127.0.0.1:7004"),
         .client = text("127.0.0.1:7104")},
        {.what = KZ_CHANGE_PROMOTE, .node = 4},
        {.what = KZ_CHANGE_REMOVE, .node = INT64_MAX},
        {.what = KZ_CHANGE_LEADER, .node = 1},
        {.what = KZ_CHANGE_CLOCK, .node = 0},
        {.what = KZ_CHANGE_UPDATE, .node = 4, .peer = text("node4:7002"), .client = text("a:1")},
        {.what = KZ_CHANGE_FIND,
         .node = 4,
         .peer = text("a:1"),
         .client = text("a:2"),
         .key = {1, 2}},
    };
    for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++) {
        struct kz_change again;
        struct kz_writer writer = fresh();
        kz_change_encode(&writer, TAG, &changes[i]);
        is_exactly_one_message(&writer, takes_change);

        struct kz_frame frame = parsed(&writer);
        assert_int_equal(kz_change_decode(&frame, &again), KZ_OK);
        assert_int_equal(again.what, changes[i].what);
        assert_memory_equal(again.key, changes[i].key, KZ_PUBLIC_KEY_SIZE);
        assert_int_equal(again.node, changes[i].node);
        assert_int_equal(again.peer.size, changes[i].peer.size);
        assert_memory_equal(again.peer.bytes, changes[i].peer.bytes, again.peer.size);
        assert_int_equal(again.client.size, changes[i].client.size);
        assert_memory_equal(again.client.bytes, changes[i].client.bytes, again.client.size);
    }
}

static void a_change_that_makes_no_sense_is_malformed(void **state)
{
    (void)state;
    const struct kz_change changes[] = {
        {.what = 0, .node = 4},
        {.what = KZ_CHANGE_END, .node = 4},
        {.what = KZ_CHANGE_REMOVE, .node = 0},
        {.what = KZ_CHANGE_CLOCK, .node = 1},
        {.what = KZ_CHANGE_REMOVE, .node = (uint64_t)INT64_MAX + 1},
        {.what = KZ_CHANGE_ADD, .node = 4, .peer = text("a:1")},
        {.what = KZ_CHANGE_ADD, .node = 4, .client = text("a:1")},
        {.what = KZ_CHANGE_UPDATE, .node = 4, .peer = text("a:1")},
        {.what = KZ_CHANGE_FIND, .node = 4},
        {.what = KZ_CHANGE_UPDATE,
         .node = 4,
         .peer = text("a:1"),
         .client = text("a:2"),
         .key = {1}},
        {.what = KZ_CHANGE_REMOVE, .node = 4, .peer = text("a:1")},
        {.what = KZ_CHANGE_LEADER, .node = 4, .client = text("a:1")},
        {.what = KZ_CHANGE_ADD, .node = 4, .peer = text("a:1"), .client = text("\x1b[2J")},
    };
    for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++) {
        struct kz_writer writer = fresh();
        kz_change_encode(&writer, TAG, &changes[i]);
        struct kz_frame frame = parsed(&writer);
        assert_false(takes_change(&frame));
    }
    const struct kz_change right = {.what = KZ_CHANGE_REMOVE, .node = 4};
    for (int offset = 1; offset < 4; offset++) { /* the reserved bytes */
        struct kz_writer writer = fresh();
        kz_change_encode(&writer, TAG, &right);
        buffer[KZ_FRAME_HEADER_SIZE + offset] = 1;
        kz_frame_seal(buffer, KZ_MESSAGE_CHANGE, TAG,
                      kz_writer_size(&writer) - KZ_FRAME_HEADER_SIZE);
        struct kz_frame frame = parsed(&writer);
        assert_false(takes_change(&frame));
    }
}

static void what_became_of_a_change_comes_back(void **state)
{
    (void)state;
    const struct kz_changed changed = {
        .code = KZ_ANSWER_REFUSED,
        .result = KZ_RESULT_NOT_ALLOWED,
        .reason = KZ_REASON_MEMBERS,
        .retry_ms = 50,
        .index = 12,
        .leader = 3,
        .message = text("node 1 is the only voter"),
    };
    struct kz_changed again;
    struct kz_writer writer = fresh();
    kz_changed_encode(&writer, TAG, &changed);
    is_exactly_one_message(&writer, takes_changed);
    struct kz_frame frame = parsed(&writer);
    assert_int_equal(kz_changed_decode(&frame, &again), KZ_OK);
    assert_int_equal(again.code, changed.code);
    assert_int_equal(again.result, changed.result);
    assert_int_equal(again.reason, changed.reason);
    assert_int_equal(again.retry_ms, 50);
    assert_int_equal(again.index, 12);
    assert_int_equal(again.leader, 3);
    assert_int_equal(again.message.size, changed.message.size);
    assert_memory_equal(again.message.bytes, changed.message.bytes, again.message.size);
}

static void an_unknown_word_in_an_answer_is_malformed(void **state)
{
    (void)state;
    const struct kz_changed wrongs[] = {
        {.code = KZ_ANSWER_CODE_END}, {.code = KZ_ANSWER_REPEATED}, {.code = KZ_ANSWER_MALFORMED},
        {.result = KZ_RESULT_END},    {.reason = KZ_REASON_END},
    };
    for (size_t i = 0; i < sizeof(wrongs) / sizeof(wrongs[0]); i++) {
        struct kz_writer writer = fresh();
        kz_changed_encode(&writer, TAG, &wrongs[i]);
        struct kz_frame frame = parsed(&writer);
        assert_false(takes_changed(&frame));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_change_comes_back),
        cmocka_unit_test(a_change_that_makes_no_sense_is_malformed),
        cmocka_unit_test(what_became_of_a_change_comes_back),
        cmocka_unit_test(an_unknown_word_in_an_answer_is_malformed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
