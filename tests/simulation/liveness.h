/* SPDX-License-Identifier: Apache-2.0 */
/* Requires progress while faults last. A client of each node keeps submitting commands. Whenever a
 * quorum of healthy nodes can all reach each other, one of these commands must be acknowledged
 * within a time limit. */
#ifndef KZ_TEST_LIVENESS_H
#define KZ_TEST_LIVENESS_H

#include "tests/simulation/families.h"
#include "tests/simulation/faults.h"

struct kz_liveness {
    struct kz_sim_client clients[KZ_SIM_NODES_MAX + 1]; /* By node id. */
    /* The last time at which a command was acknowledged, a fault began, or there was no quorum. */
    uint64_t since_ms;
    uint64_t fast_leader_ms; /* The last time at which no leader had to yield to a faster disk. */
    uint32_t fault_count;
    bool has_stall;
};

void kz_liveness_on_fault(struct kz_liveness *liveness, const struct kz_sim_fault *fault);
/* Runs one millisecond. The clients use the actors that FAMILIES has registered. */
void kz_liveness_run(struct kz_liveness *liveness, const struct kz_families *families);
void kz_liveness_finish(struct kz_liveness *liveness);

#endif
