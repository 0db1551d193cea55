/* SPDX-License-Identifier: Apache-2.0 */
/* Images: what a node starts from instead of its first entry, and what it never starts from. */
#include "node/core/ledger/state_image.h"
#include "node/core/state.h"
#include "statemachine/image/image.h"
#include "tests/simulation/sim.h"
#include "tests/simulation/sim_disk.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define SEED 14

static struct kz_sim sim;
static uint64_t next_request;

static void begin_with(unsigned nodes, uint64_t seed)
{
    kz_sim_init(&sim, &(struct kz_sim_options){.seed = seed, .nodes = nodes, .images = true});
    next_request = 1;
}

static int begin(void **state)
{
    (void)state;
    begin_with(3, SEED);
    return 0;
}

static int end(void **state)
{
    (void)state;
    kz_sim_finish(&sim);
    return 0;
}

/* Asks whoever leads, until ENTRY has an answer. Returns: its index. */
static uint64_t accept(const struct kz_entry *entry)
{
    struct kz_answer answer = {.code = KZ_ANSWER_UNAVAILABLE};
    while (answer.code != KZ_ANSWER_APPLIED && answer.code != KZ_ANSWER_REPEATED) {
        struct kz_sim_client client;
        uint64_t leader = kz_sim_elect(&sim, 5000);
        assert_int_not_equal(leader, 0);
        kz_sim_connect(&sim, &client, leader);
        answer = kz_sim_ask(&client, entry);
        kz_sim_disconnect(&client);
    }
    assert_int_equal(answer.result, KZ_RESULT_OK);
    return answer.index;
}

/* Lets COUNT applications be accepted. Returns: the index of the last one. */
static uint64_t fill(unsigned count)
{
    uint64_t last = 0;
    if (next_request == 1) {
        struct kz_entry entry = kz_sim_territory(next_request++);
        last = accept(&entry);
    }
    for (unsigned i = 0; i < count; i++) {
        struct kz_entry entry = kz_sim_application(next_request, next_request);
        next_request++;
        last = accept(&entry);
    }
    assert_true(kz_sim_converge(&sim, 3000));
    kz_sim_run(&sim, 500);
    return last;
}

static void crash_all(void)
{
    for (uint64_t id = 1; id <= sim.options.nodes; id++)
        kz_sim_crash(&sim, id);
}

/* Stops all as systemd does: each saves an image of its last entry. */
static void stop_all(void)
{
    for (uint64_t id = 1; id <= sim.options.nodes; id++)
        kz_sim_stop(&sim, id);
    kz_sim_run(&sim, 6000);
    for (uint64_t id = 1; id <= sim.options.nodes; id++)
        assert_true(sim.nodes[id].stopped);
}

/* Starts all, and lets them agree on more. */
static void go_on(void)
{
    kz_sim_start_all(&sim);
    fill(5);
}

/* ---- Starts ---- */

/* That digests are equal at every index the harness checks. */
static void a_start_from_an_image_equals_a_replay(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    uint64_t last = fill(45);
    stop_all();
    memset(sim.nodes[2].disk.image.bytes, 0, 8);
    go_on();
    assert_true(sim.nodes[1].started_from >= last);
    assert_int_equal(sim.nodes[2].started_from, 0);
    assert_string_equal(sim.nodes[2].image_refused.text, "it is damaged");
    assert_true(sim.nodes[3].started_from >= last);
}

static void images_of_images_are_as_good(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    for (int generation = 0; generation < 4; generation++) {
        uint64_t last = fill(25);
        stop_all();
        kz_sim_start_all(&sim);
        assert_true(sim.nodes[1].started_from >= last);
    }
    go_on();
}

static void an_image_of_what_was_replayed_is_started_from(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    uint64_t last = fill(20);
    crash_all();
    assert_int_equal(sim.nodes[1].disk.image.index, 0);
    kz_sim_start_all(&sim);
    fill(1);
    stop_all();
    go_on();
    assert_true(sim.nodes[1].started_from > last);
}

static void after_a_crash_the_entries_behind_the_older_image_are_replayed(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    fill(25);
    stop_all();
    uint64_t saved = sim.nodes[1].disk.image.index;
    kz_sim_start_all(&sim);
    fill(25);
    crash_all();
    go_on();
    assert_int_equal(sim.nodes[1].started_from, saved);
}

static void a_node_that_stops_while_it_replays_keeps_its_image(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    fill(25);
    stop_all();
    uint64_t saved = sim.nodes[1].disk.image.index;
    kz_sim_start_all(&sim);
    fill(25);
    crash_all();
    kz_sim_start(&sim, 1);
    kz_sim_stop(&sim, 1);
    kz_sim_run(&sim, 6000);
    assert_true(sim.nodes[1].stopped);
    assert_true(sim.nodes[1].disk.image.index >= saved);
    go_on();
}

/* ---- Memberships ---- */

/* Appends, on every disk, a membership whose third member has the client address CLIENT. */
static void append_membership(const char *client)
{
    for (uint64_t id = 1; id <= 3; id++) {
        struct kz_sim_disk *disk = &sim.nodes[id].disk;
        struct kz_entry entry;
        uint8_t record[KZ_RECORD_SIZE_MAX];
        assert_int_equal(kz_record_decode(disk->entries[0].record, disk->entries[0].size, &entry),
                         KZ_OK);
        entry.time = KZ_SIM_WALL_MS + (int64_t)sim.now_ms;
        entry.membership.members[2].client = (struct kz_text){client, (uint16_t)strlen(client)};
        size_t size = kz_record_encode(&entry, record, sizeof(record));
        struct kz_batch *batch = kz_batch_create(disk->last + 1, 1, sizeof(record));
        memcpy(kz_batch_add(batch, disk->vote.term, (uint32_t)size), record, size);
        uint8_t results[1] = {KZ_RESULT_OK};
        assert_int_equal(disk->applied, disk->last);
        struct kz_write_request order = {
            .batch = batch, .result_first = disk->last + 1, .results = results, .result_count = 1};
        assert_int_equal(kz_sim_disk_write(disk, &order), KZ_OK);
        kz_batch_release(batch);
    }
}

static void expect_client(uint64_t id, const char *client)
{
    const struct kz_membership_fields *members = kz_core_members(sim.nodes[id].core);
    assert_int_equal(members->count, 3);
    assert_int_equal(members->members[2].client.size, strlen(client));
    assert_memory_equal(members->members[2].client.bytes, client, strlen(client));
}

static void memberships_before_an_image_are_in_it(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    fill(5);
    crash_all();
    append_membership("moved:1");
    uint64_t changed = sim.nodes[1].disk.last;
    kz_sim_start_all(&sim);
    fill(25);
    stop_all();
    kz_sim_start(&sim, 1);
    assert_true(sim.nodes[1].started_from > changed);
    expect_client(1, "moved:1");
    go_on();
    expect_client(1, "moved:1");
}

static void memberships_behind_an_image_count_more(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    fill(45);
    stop_all();
    append_membership("again:1");
    go_on();
    assert_true(sim.nodes[1].started_from > 0);
    expect_client(1, "again:1");
}

/* ---- Never ---- */

static void an_image_ahead_of_the_stored_results_is_refused(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    fill(45);
    stop_all();
    struct kz_sim_disk *disk = &sim.nodes[1].disk;
    disk->applied = disk->image.index - 1;
    kz_sim_disk_rewrite(disk);
    go_on();
    assert_int_equal(sim.nodes[1].started_from, 0);
    assert_string_equal(sim.nodes[1].image_refused.text,
                        "it is ahead of the results in the ledger");
}

static void an_image_of_another_ledger_is_refused(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    fill(45);
    stop_all();
    struct kz_sim_disk *disk = &sim.nodes[1].disk;
    disk->image.index--; /* misnamed */
    kz_sim_start(&sim, 1);
    assert_string_equal(sim.nodes[1].image_refused.text,
                        "its content does not match the index in its file name");
    disk->image.index++;

    kz_sim_crash(&sim, 1);
    struct kz_sim_entry *entry = &disk->entries[disk->image.index - 1];
    entry->record[entry->size - 1] ^= 1;
    kz_sim_disk_rewrite(disk);
    kz_sim_start(&sim, 1);
    assert_string_equal(sim.nodes[1].image_refused.text, "it belongs to another ledger");

    kz_sim_crash(&sim, 1);
    entry = &disk->entries[disk->image.index - 1];
    entry->record[entry->size - 1] ^= 1;
    uint64_t term = entry->term;
    for (uint64_t i = disk->image.index; i <= disk->last; i++)
        disk->entries[i - 1].term++;
    disk->vote.term = term + 1;
    kz_sim_disk_rewrite(disk);
    kz_sim_start(&sim, 1);
    assert_string_equal(sim.nodes[1].image_refused.text, "it belongs to another ledger");
}

static void an_image_of_another_cluster_is_refused(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    fill(45);
    stop_all();
    sim.nodes[1].disk.identity.cluster[3] ^= 1;
    kz_sim_start(&sim, 1);
    assert_int_equal(sim.nodes[1].started_from, 0);
    assert_string_equal(sim.nodes[1].image_refused.text, "it belongs to another cluster");
}

/* ---- Damage ---- */

/* A saved image, and what it is judged against. */
struct judged {
    struct kz_core_options options;
    struct kz_batch *entry;
    struct kz_sim_image *saved;
    uint8_t *area;
};

static struct judged begin_judging(void)
{
    kz_sim_start_all(&sim);
    fill(45);
    stop_all();
    struct kz_sim_disk *disk = &sim.nodes[1].disk;
    struct judged judged = {.saved = &disk->image};
    judged.options.identity = disk->identity;
    judged.options.allocator = &kz_allocator_system;
    judged.options.ledger.applied = disk->applied;
    struct kz_error error;
    const struct kz_load_request order = {
        .first = judged.saved->index, .count_max = 1, .size_max = KZ_RECORD_SIZE_MAX};
    assert_int_equal(kz_sim_disk_open(disk, &error), KZ_OK);
    judged.options.ledger.runs = kz_log_term_runs(disk->log, &judged.options.ledger.run_count);
    assert_int_equal(kz_sim_disk_read(disk, &order, &judged.entry, NULL, &error), KZ_OK);
    judged.area = malloc(judged.saved->size + 8);
    assert_non_null(judged.area);
    return judged;
}

static void end_judging(struct judged *judged)
{
    kz_batch_release(judged->entry);
    free(judged->area);
}

/* Opens SIZE bytes of the image after the byte AT was changed by FLIPS. */
static enum kz_status judge(struct judged *judged, size_t size, size_t at, uint8_t flips)
{
    struct kz_core_image *image = NULL;
    struct kz_error error;
    memset(judged->area, 0, judged->saved->size + 8);
    memcpy(judged->area, judged->saved->bytes, judged->saved->size);
    if (at < size) judged->area[at] ^= flips;
    enum kz_status status =
        kz_core_image_open(judged->area, size, &judged->options, judged->entry, &image, &error);
    kz_core_image_close(image);
    return status;
}

static void a_flipped_bit_anywhere_is_found(void **state)
{
    (void)state;
    struct judged judged = begin_judging();
    size_t size = judged.saved->size;
    assert_int_equal(judge(&judged, size, size, 0), KZ_OK);
    for (size_t at = 0; at < 600; at++)
        assert_int_not_equal(judge(&judged, size, at, (uint8_t)(1u << at % 8)), KZ_OK);
    for (size_t at = size - 400; at < size; at++)
        assert_int_not_equal(judge(&judged, size, at, (uint8_t)(1u << at % 8)), KZ_OK);
    for (int i = 0; i < 1500; i++) {
        size_t at = kz_sim_random(&sim, size);
        assert_int_not_equal(judge(&judged, size, at, (uint8_t)(1u << i % 8)), KZ_OK);
    }
    end_judging(&judged);
}

static void a_cut_or_longer_image_is_found(void **state)
{
    (void)state;
    struct judged judged = begin_judging();
    size_t size = judged.saved->size;
    for (size_t cut = 1; cut <= size; cut += 1 + cut / 20)
        assert_int_not_equal(judge(&judged, size - cut, size, 0), KZ_OK);
    assert_int_not_equal(judge(&judged, size + 8, size + 8, 0), KZ_OK);
    end_judging(&judged);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_start_from_an_image_equals_a_replay, begin, end),
        cmocka_unit_test_setup_teardown(images_of_images_are_as_good, begin, end),
        cmocka_unit_test_setup_teardown(an_image_of_what_was_replayed_is_started_from, begin, end),
        cmocka_unit_test_setup_teardown(
            after_a_crash_the_entries_behind_the_older_image_are_replayed, begin, end),
        cmocka_unit_test_setup_teardown(a_node_that_stops_while_it_replays_keeps_its_image, begin,
                                        end),
        cmocka_unit_test_setup_teardown(memberships_before_an_image_are_in_it, begin, end),
        cmocka_unit_test_setup_teardown(memberships_behind_an_image_count_more, begin, end),
        cmocka_unit_test_setup_teardown(an_image_ahead_of_the_stored_results_is_refused, begin,
                                        end),
        cmocka_unit_test_setup_teardown(an_image_of_another_ledger_is_refused, begin, end),
        cmocka_unit_test_setup_teardown(an_image_of_another_cluster_is_refused, begin, end),
        cmocka_unit_test_setup_teardown(a_flipped_bit_anywhere_is_found, begin, end),
        cmocka_unit_test_setup_teardown(a_cut_or_longer_image_is_found, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
