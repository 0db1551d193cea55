/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that the state check finds flipped bits. replay.c tests that it raises no false alarm. */
#include "statemachine/containers/btree_node.h"
#include "statemachine/image/image.h"
#include "statemachine/rules/internal.h"
#include "statemachine/rules/state_check.h"
#include "tests/statemachine/rules/clone.h"
#include "tests/statemachine/rules/town.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#define WAITING_COUNT   (KZ_BTREE_NODE_MAX + 8) /* The queue's tree has an inner node. */
#define CALLED          0                       /* The slots of two applications. */
#define WISHING         20
#define RELEASED_LAYOUT 0xe2c96165U /* The layout in the images of the release 57999c4. */

static void accept(struct town *town, struct kz_entry entry)
{
    uint64_t index = kz_machine_applied(town->machine) + 1;
    memcpy(entry.request, &index, sizeof index);
    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
}

static void wish(struct town *town, uint32_t slot)
{
    struct kz_entry entry = town_entry(KZ_WISH);
    entry.wish.application = kz_application_at(town->machine, slot)->number;
    entry.wish.kindergartens[0] = 2;
    accept(town, entry);
}

static int set_up(void **state)
{
    static struct town town;
    struct kz_entry version = town_entry(KZ_VERSION_ENTRY);
    version.version.rules = kz_rules_known();
    town = town_create();
    accept(&town, version);
    for (int i = 0; i < WAITING_COUNT; i++)
        (void)town_application(&town, KZ_GENERAL);
    for (uint32_t slot = WISHING; slot < WISHING + 3; slot++)
        wish(&town, slot);
    town_vacancy(&town, 1, 2);
    town_set_hour(&town, 0, 23);
    (void)town_do_what_is_due(&town);
    town_set_hour(&town, 1, 12);
    (void)town_do_what_is_due(&town);
    assert_int_equal(kz_application_at(town.machine, CALLED)->state, KZ_CALLED);
    assert_true(kz_machine_is_intact(town.machine));
    *state = &town;
    return 0;
}

static int tear_down(void **state)
{
    town_destroy(*state);
    return 0;
}

/* Flips one bit of each of the SIZE bytes in turn. */
static void assert_covered(const struct kz_machine *machine, const char *name, void *bytes,
                           size_t size)
{
    for (size_t i = 0; i < size; i++) {
        ((uint8_t *)bytes)[i] ^= (uint8_t)(1 << i % 7);
        bool is_intact = kz_machine_is_intact(machine);
        ((uint8_t *)bytes)[i] ^= (uint8_t)(1 << i % 7);
        if (is_intact) fail_msg("byte %zu of %s is not checked", i, name);
    }
}

#define ASSERT_COVERED(object) assert_covered(machine, #object, &(object), sizeof(object))

static void a_flipped_bit_in_a_record_is_found(void **state)
{
    struct kz_machine *machine = ((struct town *)*state)->machine;
    struct kz_entry entry = town_entry(KZ_ACTOR);
    entry.actor_entry = (struct kz_actor_fields){.number = 1, .role = KZ_ADMINISTRATOR};
    accept(*state, entry);

    ASSERT_COVERED(*kz_application_at(machine, CALLED));
    ASSERT_COVERED(kz_application_at(machine, WISHING)->flags);
    ASSERT_COVERED(kz_preferences_at(machine, 0)->count);
    ASSERT_COVERED(kz_preferences_at(machine, 0)->places[0]);
    ASSERT_COVERED(*kz_request_at(machine, 1));
    ASSERT_COVERED(kz_actor_at(machine, 0)->fields.role);
    ASSERT_COVERED(kz_territory_at(machine, 0)->policy.referral_days);
    ASSERT_COVERED(kz_territory_at(machine, 0)->is_publish_late);
    ASSERT_COVERED(kz_territory_at(machine, 0)->is_evening_moved);
    ASSERT_COVERED(kz_kindergarten_at(machine, 0)->territory);
    ASSERT_COVERED(kz_queue_at(machine, 0)->cycle);
    ASSERT_COVERED(kz_place_at(machine, 0)->queue);
    ASSERT_COVERED(kz_bulletin_at(machine, 0)->last_day);
    ASSERT_COVERED(kz_share_at(machine, 0)->place);
    ASSERT_COVERED(machine->calendar[MONDAY - KZ_DATE_MIN]);
    ASSERT_COVERED(machine->time);
    ASSERT_COVERED(machine->sum.high);
}

static void a_flipped_bit_in_an_index_or_a_counter_is_found(void **state)
{
    struct kz_machine *machine = ((struct town *)*state)->machine;
    struct kz_queue *queue = kz_queue_at(machine, 0);
    struct kz_btree_inner *root =
        kz_btree_node_inner(machine->ranks, queue->waiting[KZ_GENERAL].root);
    uint64_t hash = kz_id_hash(machine, kz_application_at(machine, WISHING)->child);
    struct kz_index_search search = kz_index_begin_search(&machine->child_index, hash);

    assert_int_equal(queue->waiting[KZ_GENERAL].height, 1);
    ASSERT_COVERED(queue->waiting[KZ_GENERAL]);
    ASSERT_COVERED(root->weights[1]);
    ASSERT_COVERED(kz_btree_node_leaf(machine->ranks, root->entries[0].slot)[3]);
    ASSERT_COVERED(*(uint64_t *)(uintptr_t)search.line);
    ASSERT_COVERED(queue->waiting[KZ_OUT_OF_TURN].count);
    ASSERT_COVERED(queue->open);
    ASSERT_COVERED(kz_place_at(machine, 0)->first[KZ_GENERAL].number);
    ASSERT_COVERED(kz_bulletin_at(machine, 0)->free);
    ASSERT_COVERED(machine->waiting);
}

/* The damaged record is changed, and hashed again, before or after the pass has visited it. */
static void damage_is_found_after_an_entry_has_changed_the_record(void **state)
{
    struct town *town = *state;
    const struct kz_check_pass *pass = &town->machine->check;

    while (pass->object != KZ_OBJECT_APPLICATION || pass->slot > 40)
        assert_int_equal(kz_machine_check(town->machine, 1), KZ_STATE_CHECKING);
    kz_application_at(town->machine, 50)->secret[0] ^= 1;
    kz_application_at(town->machine, 50)->unused ^= 1;
    wish(town, 50);
    wish(town, 30);
    assert_int_equal(kz_machine_check(town->machine, UINT32_MAX), KZ_STATE_INTACT);
    assert_int_equal(kz_machine_check(town->machine, UINT32_MAX), KZ_STATE_DAMAGED);
}

static void new_records_do_not_lengthen_a_pass(void **state)
{
    struct town *town = *state;
    enum kz_state_check result = KZ_STATE_CHECKING;

    while (town->machine->check.object != KZ_OBJECT_APPLICATION)
        assert_int_equal(kz_machine_check(town->machine, 1), KZ_STATE_CHECKING);
    for (int i = 0; i < 2 * WAITING_COUNT && result == KZ_STATE_CHECKING; i++) {
        (void)town_application(town, KZ_GENERAL);
        result = kz_machine_check(town->machine, 1);
    }
    assert_int_equal(result, KZ_STATE_INTACT);
}

static void a_damaged_state_fails_its_save(void **state)
{
    struct kz_machine *machine = ((struct town *)*state)->machine;
    struct kz_image_writer writer = {.status = KZ_OK};

    kz_machine_check_saved(machine, &writer);
    assert_int_equal(writer.status, KZ_OK);
    kz_application_at(machine, WISHING)->unused ^= 1;
    kz_machine_check_saved(machine, &writer);
    assert_int_equal(writer.status, KZ_CORRUPT);
}

static bool is_usable_after_saving(const struct kz_machine *machine)
{
    struct kz_clone clone = {.bytes = NULL};
    struct kz_machine *opened = NULL;

    kz_clone_save(&clone, machine, TOWN_SEED);
    assert_int_equal(kz_clone_open(&clone, &opened), KZ_OK);
    bool is_usable = kz_machine_check_opened(opened);
    kz_machine_destroy(opened);
    kz_clone_finish(&clone);
    return is_usable;
}

static void an_image_of_a_release_without_the_check_is_used_only_if_intact(void **state)
{
    struct kz_machine *machine = ((struct town *)*state)->machine;

    machine->layout = RELEASED_LAYOUT;
    assert_true(is_usable_after_saving(machine));
    kz_application_at(machine, WISHING)->unused ^= 1;
    assert_false(is_usable_after_saving(machine));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_flipped_bit_in_a_record_is_found),
        TEST(a_flipped_bit_in_an_index_or_a_counter_is_found),
        TEST(damage_is_found_after_an_entry_has_changed_the_record),
        TEST(new_records_do_not_lengthen_a_pass),
        TEST(a_damaged_state_fails_its_save),
        TEST(an_image_of_a_release_without_the_check_is_used_only_if_intact),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
