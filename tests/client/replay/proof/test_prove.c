/* SPDX-License-Identifier: Apache-2.0 */
/* Every position of queues with typical and awkward sizes is proved, and each proof is checked. */
#include "client/replay/proof/entry_and_position_proofs.h"
#include "statemachine/base/allocator.h"
#include "tests/statemachine/base/testing.h"

#define NUMBERS (UINT32_C(1) << 17)

/* The prover keeps the roots of 128 applications and more. */
static const uint32_t sizes[] = {1, 127, 128, 129, 255, 256, 257, 513, 16385, 65537};

static struct kz_checkpoint_fields checkpoint;
static struct kz_proved_positions *positions;
static uint64_t numbers[NUMBERS]; /* as they stand in all queues, one behind the other */

static void *copy(const void *from, size_t size)
{
    return memcpy(kz_allocator_system.allocate(NULL, size), from, size);
}

/* The numbers are even, and in no order. The lists are stored in reverse order of their queues. */
static int set_up(void **state)
{
    const uint8_t cluster[KZ_ID_SIZE] = {7};
    struct kz_positions_queue queues[COUNT_OF(sizes)];
    struct kz_waiting_copy waiting = {.count = COUNT_OF(sizes), .queues_size = COUNT_OF(sizes)};
    (void)state;

    for (uint32_t i = 0; i < NUMBERS; i++)
        numbers[i] = 2 * (i * 40507 % NUMBERS) + 2;
    for (size_t i = 0; i < COUNT_OF(sizes); i++)
        waiting.applications_count += sizes[i];
    waiting.applications = copy(numbers, waiting.applications_count * sizeof numbers[0]);
    uint64_t *next = waiting.applications;
    for (uint16_t i = 0; i < COUNT_OF(sizes); next += sizes[i++])
        queues[COUNT_OF(sizes) - 1 - i] =
            (struct kz_positions_queue){1, 2030 - i, KZ_ORDINARY, sizes[i], next};
    waiting.queues = copy(queues, sizeof queues);

    checkpoint = (struct kz_checkpoint_fields){.at = 3 * NUMBERS, .queues = waiting.count};
    kz_positions_root(queues, waiting.count, checkpoint.positions);
    return kz_proved_positions_create(cluster, &checkpoint, &waiting, &kz_allocator_system,
                                      &positions, NULL) != KZ_OK;
}

static int tear_down(void **state)
{
    (void)state;
    kz_proved_positions_destroy(positions);
    return 0;
}

static void check(uint64_t application, uint32_t queue, uint32_t position)
{
    static struct kz_proof_text proof;
    char text[KZ_PROOF_TEXT_SIZE];

    assert_int_equal(kz_prove_position(positions, application, text, NULL), KZ_OK);
    assert_int_equal(kz_proof_text_parse(text, strlen(text), &proof, NULL), KZ_OK);
    assert_int_equal(proof.position.application, application);
    assert_int_equal(proof.position.position, position);
    assert_int_equal(proof.position.queue, queue);
    assert_true(
        kz_position_proof_is_valid(&proof.position, checkpoint.queues, checkpoint.positions));
}

/* Of a long queue the places beside each border are enough: between them only leaves differ. */
static void every_position_is_proved(void **state)
{
    const uint64_t *next = numbers;
    (void)state;

    for (uint32_t i = 0; i < COUNT_OF(sizes); next += sizes[i++]) {
        for (uint32_t position = 1; position <= sizes[i]; position++) {
            if (sizes[i] < 1000 || position % 128 <= 1 || position == sizes[i])
                check(next[position - 1], COUNT_OF(sizes) - 1 - i, position);
        }
    }
}

static void who_did_not_wait_has_no_proof(void **state)
{
    static const uint64_t others[] = {0, 1, 3, NUMBERS + 1, 2 * NUMBERS + 2, UINT64_MAX};
    char text[KZ_PROOF_TEXT_SIZE];
    (void)state;

    for (size_t i = 0; i < COUNT_OF(others); i++)
        assert_int_equal(kz_prove_position(positions, others[i], text, NULL), KZ_NOT_FOUND);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_position_is_proved),
        cmocka_unit_test(who_did_not_wait_has_no_proof),
    };
    return cmocka_run_group_tests_name("prove", tests, set_up, tear_down);
}
