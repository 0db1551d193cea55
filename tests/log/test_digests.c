/* SPDX-License-Identifier: Apache-2.0 */
/* What a digest may be about and how it is judged, against a naive model that keeps everything. */
#include "log/state_digest_tracker.h"

#include "log/merkle/sha256.h"
#include "tests/statemachine/image/support.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define INTERVAL 10
#define ENTRIES  3000
#define TAG      1

static uint32_t chance;

static uint32_t below(uint32_t end)
{
    chance = chance * 1664525 + 1013904223;
    return (chance >> 8) % end;
}

/* The model: all results and points from the first entry on. */
struct model {
    uint8_t results[ENTRIES + 1]; /* by index */
    bool is_point[ENTRIES + 1];
    uint64_t noted;
    uint64_t last;
};

static void state_of(uint64_t index, uint8_t out[static KZ_ID_SIZE])
{
    memset(out, (int)(index * 7 % 251), KZ_ID_SIZE);
}

static struct kz_digest_fields digest_of(const struct model *model, uint64_t at)
{
    struct kz_digest_fields fields = {.at = at, .version = 1 + (at > 100)};
    state_of(at, fields.state);
    kz_sha256(model->results + model->last + 1, (size_t)(at - model->last), fields.results);
    return fields;
}

static void note(struct kz_digests *digests, struct model *model, enum kz_entry_type type,
                 enum kz_result result)
{
    uint64_t index = ++model->noted;
    model->results[index] = (uint8_t)result;
    model->is_point[index] = index % INTERVAL == 0 ||
                             (result == KZ_RESULT_OK && (type == KZ_PUBLISH || type == KZ_MORNING));
    kz_digests_record(digests, index, type, result);
    assert_int_equal(kz_digests_is_point(digests, 2), model->is_point[index]);
    if (!model->is_point[index]) return;
    uint8_t state[KZ_ID_SIZE];
    state_of(index, state);
    kz_digests_record_point(digests, 1 + (index > 100), state);
}

/* Returns: the index that the next digest is about; 0: none. */
static uint64_t next_of(const struct model *model)
{
    uint64_t next = model->noted;
    while (next > model->last && !model->is_point[next])
        next--;
    return next > model->last ? next : 0;
}

static void check_next(const struct kz_digests *digests, const struct model *model)
{
    uint64_t expected = next_of(model);
    struct kz_digest_value value;
    assert_int_equal(kz_digests_next(digests, &value), expected != 0);
    if (expected == 0) return;
    struct kz_digest_fields fields = digest_of(model, expected);
    assert_int_equal(value.at, expected);
    assert_int_equal(value.since, model->last);
    assert_int_equal(value.version, fields.version);
    assert_memory_equal(value.state, fields.state, KZ_ID_SIZE);
    assert_memory_equal(value.results, fields.results, KZ_HASH_SIZE);
}

/* Returns: the notes in IMAGE, which is freed; NULL when they are refused. */
static struct kz_digests *open_notes(struct memory image)
{
    uint64_t seed;
    struct kz_image_reader reader;
    struct kz_digests *digests = kz_digests_create(INTERVAL);

    assert_int_equal(kz_image_reader_init(&reader, image.bytes, image.size, &seed), KZ_OK);
    bool is_open = kz_digests_open(digests, TAG, &reader);
    free(image.bytes);
    if (is_open) return digests;
    kz_digests_destroy(digests);
    return NULL;
}

static struct kz_digests *clone_of(const struct kz_digests *digests)
{
    struct memory image = memory_empty();
    struct kz_image_writer writer;

    kz_image_writer_init(&writer, &image, memory_write, 0);
    kz_digests_save(digests, TAG, &writer);
    struct kz_digests *clone = open_notes(image);
    assert_int_equal(kz_digests_recorded_index(clone), kz_digests_recorded_index(digests));
    return clone;
}

static void values_are_those_of_a_naive_model(void **state)
{
    (void)state;
    for (uint32_t seed = 1; seed <= 20; seed++) {
        chance = seed;
        struct model model = {.noted = 0};
        struct kz_digests *digests = kz_digests_create(INTERVAL);
        while (model.noted < ENTRIES) {
            static const enum kz_entry_type types[] = {KZ_PUBLISH, KZ_MORNING, KZ_CLAIM, KZ_DIGEST};
            note(digests, &model, types[below(4)], below(3) > 0 ? KZ_RESULT_OK : KZ_RESULT_CLOSED);
            check_next(digests, &model);
            uint64_t next = next_of(&model);
            if (next == 0 || below(8) > 0) continue;
            struct kz_digest_value own;
            struct kz_digest_fields fields = digest_of(&model, next);
            assert_int_equal(kz_digests_check(digests, &fields, &own), KZ_DIGEST_MATCH);
            assert_int_equal(own.at, next);
            model.last = next;
            assert_int_equal(kz_digests_last(digests), next);
            struct kz_digests *clone = clone_of(digests);
            kz_digests_destroy(digests);
            digests = clone;
        }
        kz_digests_destroy(digests);
    }
}

/* Notes entries 1 … 35; the points are 10, 20 and 30. */
static struct kz_digests *some(struct model *model)
{
    *model = (struct model){.noted = 0};
    struct kz_digests *digests = kz_digests_create(INTERVAL);
    while (model->noted < 35)
        note(digests, model, KZ_CLAIM, model->noted % 4 == 0 ? KZ_RESULT_OK : KZ_RESULT_CLOSED);
    return digests;
}

static void each_wrong_field_is_wrong(void **state)
{
    (void)state;
    for (int what = 0; what < 4; what++) {
        struct model model;
        struct kz_digest_value own = {.at = 0};
        struct kz_digests *digests = some(&model);
        struct kz_digest_fields fields = digest_of(&model, 20);
        fields.version += what == 1;
        fields.state[15] ^= what == 2;
        fields.results[31] ^= what == 3;
        enum kz_digest_outcome expected = what == 0 ? KZ_DIGEST_MATCH : KZ_DIGEST_MISMATCH;
        assert_int_equal(kz_digests_check(digests, &fields, &own), expected);
        assert_int_equal(own.at, 20);
        assert_int_equal(kz_digests_last(digests), 20);
        kz_digests_destroy(digests);
    }
}

static void a_digest_of_what_is_no_point_is_unknown(void **state)
{
    (void)state;
    const struct {
        uint64_t at, last;
    } cases[] = {{0, 0}, {19, 19}, {36, 0}, {40, 0}, {UINT64_MAX, 0}, {9, 9}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct model model;
        struct kz_digest_value own;
        struct kz_digests *digests = some(&model);
        struct kz_digest_fields fields = {.at = cases[i].at, .version = 1};
        assert_int_equal(kz_digests_check(digests, &fields, &own), KZ_DIGEST_UNKNOWN);
        assert_int_equal(kz_digests_last(digests), cases[i].last);
        model.last = cases[i].last;
        check_next(digests, &model);
        kz_digests_destroy(digests);
    }
}

static void an_index_is_not_judged_twice(void **state)
{
    (void)state;
    struct model model;
    struct kz_digest_value own;
    struct kz_digests *digests = some(&model);
    struct kz_digest_fields second = digest_of(&model, 20);
    assert_int_equal(kz_digests_check(digests, &second, &own), KZ_DIGEST_MATCH);
    assert_int_equal(kz_digests_check(digests, &second, &own), KZ_DIGEST_UNKNOWN);
    struct kz_digest_fields first = digest_of(&model, 10);
    assert_int_equal(kz_digests_check(digests, &first, &own), KZ_DIGEST_UNKNOWN);
    assert_int_equal(kz_digests_last(digests), 20);
    kz_digests_destroy(digests);
}

static void the_oldest_points_make_room(void **state)
{
    (void)state;
    struct kz_digests *digests = kz_digests_create(1000000);
    uint8_t digest[KZ_ID_SIZE] = {0};
    for (uint64_t index = 1; index <= KZ_DIGEST_POINTS_MAX + 5; index++) {
        kz_digests_record(digests, index, KZ_CLAIM, KZ_RESULT_OK);
        kz_digests_record_point(digests, 1, digest);
    }
    assert_int_equal(kz_digests_pending_count(digests), KZ_DIGEST_POINTS_MAX);
    struct kz_digest_value value;
    assert_true(kz_digests_next(digests, &value));
    assert_int_equal(value.at, KZ_DIGEST_POINTS_MAX + 5);
    struct kz_digest_fields fields = {.at = 5, .version = 1};
    assert_int_equal(kz_digests_check(digests, &fields, &value), KZ_DIGEST_UNKNOWN);
    fields.at = 6;
    assert_int_equal(kz_digests_check(digests, &fields, &value), KZ_DIGEST_MISMATCH);
    assert_int_equal(value.since, 5);
    kz_digests_destroy(digests);
}

static void counts_that_do_not_fit_their_blocks_are_refused(void **state)
{
    static const uint8_t zeros[(KZ_DIGEST_POINTS_MAX + 1) * 28];
    static const struct {
        uint64_t head[4]; /* last, noted, points, moved */
        size_t points;
        size_t results;
        bool opens;
    } cases[] = {
        {{0, 35, 3}, 3, 35, true},
        {{0, 35, 3}, 2, 35, false},
        {{0, 35, 3}, 3, 34, false},
        {{36, 35, 0}, 0, 0, false},
        {{0, 0, KZ_DIGEST_POINTS_MAX}, KZ_DIGEST_POINTS_MAX, 0, true},
        {{0, 0, KZ_DIGEST_POINTS_MAX + 1}, KZ_DIGEST_POINTS_MAX + 1, 0, false},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct memory image = memory_empty();
        struct kz_image_writer writer;
        kz_image_writer_init(&writer, &image, memory_write, 0);
        kz_image_write(&writer, TAG, cases[i].head, sizeof cases[i].head);
        kz_image_write(&writer, TAG, zeros, cases[i].points * 28);
        kz_image_write(&writer, TAG, zeros, cases[i].results);
        struct kz_digests *digests = open_notes(image);
        assert_int_equal(digests != NULL, cases[i].opens);
        kz_digests_destroy(digests);
    }
}

/* From version 3 on barriers alone are points, and the newest is the next one. */
static void checkpoints_are_about_the_newest_barrier(void **state)
{
    (void)state;
    static const enum kz_entry_type types[] = {KZ_MORNING, KZ_BARRIER, KZ_CLAIM, KZ_BARRIER,
                                               KZ_CLAIM};
    struct kz_digests *digests = kz_digests_create(1);
    struct kz_digest_value value;
    const uint8_t digest[KZ_ID_SIZE] = {1};
    for (uint64_t index = 1; index <= 5; index++) {
        kz_digests_record(digests, index, types[index - 1], KZ_RESULT_OK);
        assert_int_equal(kz_digests_is_point(digests, 3), types[index - 1] == KZ_BARRIER);
        assert_true(kz_digests_has_positions(digests, UINT64_MAX));
        if (kz_digests_is_point(digests, 3)) kz_digests_record_point(digests, 3, digest);
    }
    assert_true(kz_digests_next(digests, &value));
    assert_int_equal(value.at, 4);

    struct kz_entry entry = {.type = KZ_CHECKPOINT};
    entry.checkpoint.at = 2; /* the one before it may still come */
    entry.checkpoint.version = 3;
    memcpy(entry.checkpoint.state, digest, KZ_ID_SIZE);
    kz_sha256("\0\0", 2, entry.checkpoint.results);
    const struct kz_digest_fields claim = kz_digests_fields_of(&entry);
    assert_int_equal(kz_digests_check(digests, &claim, &value), KZ_DIGEST_MATCH);
    assert_false(kz_digests_has_positions(digests, 10001)); /* it had them */
    assert_true(kz_digests_has_positions(digests, 10000));
    kz_digests_destroy(digests);
}

static void values_are_compared_whole(void **state)
{
    (void)state;
    const struct kz_digest_value value = {.at = 10, .since = 3, .version = 1};
    struct kz_digest_value other = value;
    assert_true(kz_digest_values_equal(&value, &other));
    for (int what = 0; what < 8; what++) {
        other = value;
        other.at += what == 0;
        other.since += what == 1;
        other.version += what == 2;
        other.state[0] ^= what == 3;
        other.results[0] ^= what == 4;
        other.root[0] ^= what == 5;
        other.queues += what == 6;
        other.positions[0] ^= what == 7;
        assert_false(kz_digest_values_equal(&value, &other));
        assert_int_equal(kz_digest_values_have_same_range(&value, &other), what > 1);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(values_are_those_of_a_naive_model),
        cmocka_unit_test(each_wrong_field_is_wrong),
        cmocka_unit_test(a_digest_of_what_is_no_point_is_unknown),
        cmocka_unit_test(an_index_is_not_judged_twice),
        cmocka_unit_test(the_oldest_points_make_room),
        cmocka_unit_test(counts_that_do_not_fit_their_blocks_are_refused),
        cmocka_unit_test(checkpoints_are_about_the_newest_barrier),
        cmocka_unit_test(values_are_compared_whole),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
