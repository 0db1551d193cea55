/* SPDX-License-Identifier: Apache-2.0 */
/* The disk threads of a simulated node. They complete the core's requests after a delay, or not at
 * all while the disk is stalled, and report their timing as kezekd's shell does. */
#ifndef KZ_TEST_SIM_THREADS_H
#define KZ_TEST_SIM_THREADS_H

#include "tests/simulation/sim.h"

/* Queues the disk operations of UPDATE. */
void kz_sim_threads_submit(struct kz_sim *sim, struct kz_sim_node *node,
                           const struct kz_update *update);
/* Completes the operations that are due in this millisecond. */
void kz_sim_threads_run(struct kz_sim *sim, struct kz_sim_node *node);
/* Interrupts the operations of a node whose process ends. */
void kz_sim_threads_interrupt(struct kz_sim *sim, struct kz_sim_node *node);

#endif
