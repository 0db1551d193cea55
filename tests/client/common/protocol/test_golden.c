/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the encoding of every message, query and item with golden/frames.txt, which has the
 * frames of the present protocol version. Each line is a name and a frame in
 * hexadecimal. With --print, the program prints the lines of this build instead.
 *
 * A later version may only add lines, append fields, and announce itself in HELLO and WELCOME. */
#include "client/common/protocol/membership_messages.h"
#include "client/common/protocol/result_fields.h"
#include "statemachine/base/hex.h"
#include "tests/client/common/protocol/fixture.h"

#include <stdio.h>
#include <string.h>

#define FRAME_SIZE_MAX 512
#define TIME_MS        1796101200000

[[gnu::nonstring]] static const uint8_t cluster[KZ_ID_SIZE] = "kezek-fake-node!";
/* The record of the command `ready` for application 1. */
static const uint8_t record[40] = {1, KZ_READY, [12] = 9, [32] = 1};

static struct kz_writer writer;
static FILE *lines;

/* Adds the frame in `writer` to the lines, and empties the writer. */
static void add_line(const char *name)
{
    char digits[2 * FRAME_SIZE_MAX + 1];
    size_t size = kz_writer_size(&writer);

    assert_true(!writer.failed && size <= FRAME_SIZE_MAX);
    (void)fprintf(lines, "%s %s\n", name, kz_hex_write(writer.first, size, digits));
    writer = fresh();
}

static void add_greetings(void)
{
    struct kz_welcome welcome = {.node = 3,
                                 .leader = 2,
                                 .leader_client = {"c:2", 3},
                                 .actor = 12,
                                 .actors = 1,
                                 .role = KZ_CLERK,
                                 .has_actors = true};

    kz_hello_encode(&writer, TAG, &(struct kz_hello){0});
    add_line("hello");
    memcpy(welcome.cluster, cluster, KZ_ID_SIZE);
    kz_welcome_encode(&writer, TAG, &welcome);
    add_line("welcome");
    kz_welcome_encode(&writer, TAG, &(struct kz_welcome){.is_local = true, .leader_key = {4, 5}});
    add_line("welcome-local");
    kz_welcome_encode(&writer, TAG, &(struct kz_welcome){.is_behind = true});
    add_line("welcome-behind");
    kz_goodbye_encode(&writer, TAG, "stopping");
    add_line("goodbye");
}

static void add_commands(void)
{
    static const uint8_t code[KZ_CODE_SIZE] = {1, 2, 3};
    static const struct kz_answer answers[] = {
        {KZ_ANSWER_APPLIED, KZ_RESULT_NOT_NEXT, .index = 5, .time = TIME_MS},
        {KZ_ANSWER_UNAVAILABLE, .reason = KZ_REASON_DISK_FULL, .retry_ms = 100, .index = 3},
        {KZ_ANSWER_REFUSED, KZ_RESULT_NOT_ALLOWED, .reason = KZ_REASON_OTHER_ACTOR},
    };
    struct kz_message_writer submit;

    kz_submit_begin(&submit, &writer);
    kz_submit_add(&submit, &(struct kz_command){record, sizeof record, .independent = true});
    kz_submit_add(&submit, &(struct kz_command){record, sizeof record, .code = code});
    kz_submit_add(&submit, &(struct kz_command){record, sizeof record, .has_default_actor = true});
    kz_message_finish(&submit, TAG);
    add_line("submit");
    kz_results_encode(&writer, TAG, answers, sizeof answers / sizeof answers[0]);
    add_line("results");
    kz_change_encode(&writer, TAG,
                     &(struct kz_change){KZ_CHANGE_ADD, 4, {"p:4", 3}, {"c:4", 3}, {5}});
    add_line("change");
    kz_changed_encode(&writer, TAG,
                      &(struct kz_changed){KZ_ANSWER_UNAVAILABLE, .reason = KZ_REASON_BEHIND,
                                           .index = 7, .leader = 2, .message = {"wait", 4}});
    add_line("changed");
}

static void add_ordered_commands(void)
{
    struct kz_message_writer submit;

    kz_submit_begin(&submit, &writer);
    kz_submit_follow(&submit, 6);
    kz_submit_add(&submit,
                  &(struct kz_command){record, sizeof record, .is_ordered = true, .revision = 7});
    kz_submit_add(&submit, &(struct kz_command){record, sizeof record, .is_tied = true});
    kz_message_finish(&submit, TAG);
    add_line("submit-ordered");
}

static void add_causes(void)
{
    static const struct kz_answer answers[] = {
        {KZ_ANSWER_APPLIED, KZ_RESULT_WRONG_STATE, .index = 5, .time = TIME_MS,
         .cause = {KZ_BECAUSE_IN_TRANSFER, {7, 20803}}},
        {KZ_ANSWER_APPLIED, .index = 6, .time = TIME_MS},
        {KZ_ANSWER_APPLIED, KZ_RESULT_INVALID, .index = 7, .time = TIME_MS,
         .cause.because = KZ_BECAUSE_NO_EVIDENCE},
    };
    kz_results_encode(&writer, TAG, answers, sizeof answers / sizeof answers[0]);
    add_line("results-causes");
}

static void add_watch(void)
{
    static const uint8_t previous_hash[KZ_HASH_SIZE] = {6, 7};
    struct kz_message_writer entries;

    kz_watch_encode(&writer, TAG, 1, NULL);
    add_line("watch");
    kz_watch_encode(&writer, TAG, 9, previous_hash);
    add_line("watch-after");
    kz_entries_begin(&entries, &writer, 9);
    kz_entries_add(&entries, 2, KZ_RESULT_WRONG_STATE, record, sizeof record);
    kz_message_finish(&entries, TAG);
    add_line("entries");
}

static void add_queries(void)
{
    static const uint8_t numbers[16] = {[0] = 10, [8] = 11};
    struct kz_query query = {.number = 12,
                             .territory = 3,
                             .kindergarten = 7,
                             .group = KZ_GROUP_WISHING,
                             .birth_year = 2021,
                             .kind = 1,
                             .first = 5,
                             .count = 2,
                             .request = {8, 9},
                             .numbers = numbers};
    char name[16];

    /* NOLINTNEXTLINE(bugprone-too-small-loop-variable): the bound is a small constant. */
    for (query.what = 1; query.what < KZ_QUERY_END; query.what++) {
        query.local = query.what == KZ_QUERY_STATUS;
        kz_query_encode(&writer, TAG, &query);
        (void)snprintf(name, sizeof name, "query-%u", query.what);
        add_line(name);
    }
}

static const struct {
    const char *name;
    enum kz_item item;
    const void *view;
} items[] = {
    {"item-status", KZ_ITEM_STATUS,
     &(struct kz_status_view){1, 2, 3, 4, 5, 6, 7, 8, 4, {9}, {10}, true, {"ready", 5}}},
    {"item-application", KZ_ITEM_APPLICATION,
     &(struct kz_application_view){.number = 1,
                                   .queue = {2, 2021, 1},
                                   .category = 2,
                                   .state = 6,
                                   .owed = true,
                                   .unused = 255,
                                   .position = 5,
                                   .kindergarten = 6,
                                   .applied_at = 7,
                                   .bulletin = 8,
                                   .referral = 9,
                                   .last_day = -3,
                                   .child = {10},
                                   .extended = true,
                                   .twin = 11,
                                   .wishes = {12, 13, 14, 15, 16},
                                   .attends = 17,
                                   .destination = 18,
                                   .transfer = 19,
                                   .confirmed = true,
                                   .until = 20,
                                   .revision = 21}},
    {"item-position", KZ_ITEM_POSITION, &(struct kz_position_view){77, 255}},
    {"item-queue", KZ_ITEM_QUEUE, &(struct kz_queue_view){{0, 0, 0}, 1, 2, 3, 4, 5, 6, 7}},
    {"item-bulletin", KZ_ITEM_BULLETIN,
     &(struct kz_bulletin_view){1, {9, 2021, 0}, true, 4, 5, 6, 7}},
    {"item-places", KZ_ITEM_PLACES, &(struct kz_places_view){1, 2021, 1, 5, true, 6}},
    {"item-request", KZ_ITEM_REQUEST, &(struct kz_request_view){1, KZ_RESULT_NOT_NEXT}},
    {"item-territory", KZ_ITEM_TERRITORY,
     &(struct kz_territory_view){{5, {"Shahar", 6}, -300},
                                 {5, 1, 2, 3, 4, 6, 1, 7, 8, 9, true, KZ_SETTING_ON, KZ_SETTING_OFF,
                                  .protect_deadlines = KZ_SETTING_ON},
                                 21,
                                 22}},
    {"item-kindergarten", KZ_ITEM_KINDERGARTEN,
     &(struct kz_kindergarten_view){{7, 3, {"Balapan", 7}, true}, 23}},
    {"item-actor", KZ_ITEM_ACTOR,
     &(struct kz_actor_fields){9, KZ_ROLE_KINDERGARTEN, 3, 7, {1, 2, 3}}},
    {"item-child", KZ_ITEM_CHILD, &(struct kz_child_view){12}},
    {"item-details", KZ_ITEM_DETAILS, &(struct kz_details_view){40, {"{}", 2}}},
    {"item-day", KZ_ITEM_DAY, &(struct kz_day_view){20803, false, true}},
};
static_assert(sizeof items / sizeof items[0] == KZ_ITEM_END - 2,
              "add the item here; only those of the answer to MEMBERS are not in the table");

/* The line of an item has only the item, without the ANSWER around it. */
static void add_answers(void)
{
    const struct kz_answer_header header = {
        .what = KZ_QUERY_MEMBERS, .found = true, .applied = 4321, .time = TIME_MS};
    const struct kz_members_view members = {
        1,
        2,
        3,
        40,
        KZ_REASON_CLOCK_STEP,
        1,
        {{{1, KZ_VOTER, {"p:1", 3}, {"c:1", 3}, {4}}, true, 39, 5, true, 250, 9}}};
    struct kz_message_writer answer;

    kz_answer_begin(&answer, &writer,
                    &(struct kz_answer_header){KZ_ANSWER_UNAVAILABLE, KZ_QUERY_QUEUE,
                                               KZ_REASON_NO_LEADER, .retry_ms = 100});
    kz_message_finish(&answer, TAG);
    add_line("answer-unavailable");
    kz_answer_begin(&answer, &writer, &header);
    kz_item_write_members(&writer, &members);
    kz_message_finish(&answer, TAG);
    add_line("answer-members");
    for (size_t i = 0; i < sizeof items / sizeof items[0]; i++) {
        kz_item_write(&writer, items[i].item, items[i].view);
        add_line(items[i].name);
    }
}

static void write_lines(FILE *out)
{
    lines = out;
    writer = fresh();
    add_greetings();
    add_commands();
    add_ordered_commands();
    add_causes();
    add_watch();
    add_queries();
    add_answers();
}

static void every_message_has_the_released_bytes(void **state)
{
    char expected[4 * FRAME_SIZE_MAX];
    char actual[4 * FRAME_SIZE_MAX];
    FILE *golden = fopen(KZ_GOLDEN_FRAMES, "r");
    FILE *written = tmpfile();
    (void)state;

    assert_true(golden != NULL && written != NULL);
    write_lines(written);
    assert_int_equal(fseek(written, 0, SEEK_SET), 0);
    while (fgets(expected, sizeof expected, golden) != NULL) {
        assert_non_null(fgets(actual, sizeof actual, written));
        assert_string_equal(actual, expected);
    }
    assert_int_equal(fgetc(written), EOF);
    (void)fclose(golden);
    (void)fclose(written);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(every_message_has_the_released_bytes)};

    if (argc != 2 || strcmp(argv[1], "--print") != 0)
        return cmocka_run_group_tests(tests, NULL, NULL);
    write_lines(stdout);
    return 0;
}
