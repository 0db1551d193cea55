/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/node/core/rotting.h"

void begin(unsigned nodes, uint64_t seed, uint64_t scrub_pass_ms)
{
    serve(&(struct kz_sim_options){
        .seed = seed, .nodes = nodes, .refusals = 1000, .scrub_pass_ms = scrub_pass_ms});
    struct kz_entry entry = kz_sim_territory(1);
    kz_sim_ask(&client, &entry);
    for (uint64_t i = 0; i < ENTRIES; i++) {
        entry = kz_sim_application(100 + i, 100 + i);
        kz_sim_ask(&client, &entry);
    }
    kz_sim_run(&sim, 500); /* results are stored */
    assert_true(sim.nodes[1].disk.applied > MIDDLE);
    assert_int_equal(kz_record_type(sim.nodes[1].disk.entries[MIDDLE - 1].record), KZ_APPLICATION);
}

void crash_all(void)
{
    kz_sim_disconnect(&client);
    for (uint64_t id = 1; id <= sim.options.nodes; id++)
        kz_sim_crash(&sim, id);
}

bool await_sound(uint64_t id, uint64_t limit_ms)
{
    for (uint64_t until = sim.now_ms + limit_ms; sim.now_ms < until;) {
        if (!kz_sim_is_rotten(&sim, id)) return true;
        kz_sim_run(&sim, 10);
    }
    return false;
}

void assert_same_disks(void)
{
    for (uint64_t id = 2; id <= sim.options.nodes; id++) {
        const struct kz_sim_disk *one = &sim.nodes[1].disk;
        const struct kz_sim_disk *other = &sim.nodes[id].disk;
        uint64_t applied = one->applied < other->applied ? one->applied : other->applied;
        for (uint64_t i = 0; i < applied; i++) {
            assert_int_equal(one->entries[i].term, other->entries[i].term);
            assert_int_equal(one->entries[i].size, other->entries[i].size);
            assert_memory_equal(one->entries[i].record, other->entries[i].record,
                                one->entries[i].size);
            assert_int_equal(one->results[i], other->results[i]);
        }
    }
}

void fill_a_block(void)
{
    for (uint64_t i = 0; i < 1024; i++) {
        struct kz_entry entry = kz_sim_application(5000 + i, 5000 + i / 2);
        kz_sim_submit(&client, &entry);
    }
    kz_sim_run(&sim, 2000);
}
