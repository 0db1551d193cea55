/* SPDX-License-Identifier: Apache-2.0 */
/* An operator who sends single requests to the leader, and does not repeat them.
 *
 * Requirements:
 * 1. The entry of `kezek clock accept` has the true time, whatever step or wait preceded it.
 * 2. If the leader appends the first of two membership changes that arrive together, it refuses the
 *    second because the first is not committed yet (Raft thesis, section 4.1). */
#ifndef KZ_TEST_OPERATOR_H
#define KZ_TEST_OPERATOR_H

#include "tests/simulation/checks.h"
#include "tests/simulation/reach.h"

struct kz_sim_operator {
    const struct kz_checks *checks;
    struct kz_sim_client client;
    enum kz_change_what what;
    unsigned awaited_count; /* The number of responses that have yet to arrive. */
    bool is_first_applied;
    bool is_second_refused;
    int64_t asked_wall_ms; /* The true time at which the request was sent. */
    bool met_step;         /* True if the leader then held back a step, */
    bool met_boot;         /* or waited after a boot. */
    uint32_t last_port;    /* Each update names a new address. */
};

void kz_operator_init(struct kz_sim_operator *person, const struct kz_checks *checks);
void kz_operator_finish(struct kz_sim_operator *person);
/* Returns true while a response is outstanding. Further requests are dropped until then. */
bool kz_operator_is_waiting(const struct kz_sim_operator *person);
/* Runs `kezek clock accept`. The caller must have checked that a quorum's clocks are right. */
void kz_operator_accept_clocks(struct kz_sim_operator *person);
/* Sends two changes of a founder's client address at once. NUMBER selects the founder. */
void kz_operator_update_twice(struct kz_sim_operator *person, uint64_t number);
/* Runs `kezek leader move` to node ID, and ignores the response. */
void kz_operator_move_leader(struct kz_sim_operator *person, uint64_t id);
/* Runs one millisecond. */
void kz_operator_run(struct kz_sim_operator *person);

#endif
