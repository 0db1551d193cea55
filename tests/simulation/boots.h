/* SPDX-License-Identifier: Apache-2.0 */
/* The clocks of machines that have booted. Such a clock is not synchronized, and may be wrong. The
 * time server answers after a moment, or when the faults are healed, or never.
 *
 * Any number of clocks may be wrong after a boot, but only in the ways that G5 covers:
 * 1. The error is far more than 15 minutes, because a node trusts a clock near the last entry.
 * 2. The ledger has a time already, because a new ledger does not wait.
 * 3. The clock is corrected before the wait ends. A clock without a time server is right. */
#ifndef KZ_TEST_BOOTS_H
#define KZ_TEST_BOOTS_H

#include "tests/simulation/checks.h"

#define KZ_BOOT_WAIT_MS 180000 /* The longest wait that G5 allows. */

enum kz_time_server {
    KZ_TIME_SERVER_SOON,
    KZ_TIME_SERVER_AFTER_HEALING,
    KZ_TIME_SERVER_NONE,             /* After the healing, an operator accepts the clocks. */
    KZ_TIME_SERVER_NONE_NO_OPERATOR, /* The operator comes only after the wait has expired. */
};

struct kz_sim_boot {
    enum kz_time_server server;
    uint64_t synchronize_ms; /* The time at which the kernel reports synchronization. */
    uint64_t correct_ms;     /* The time server may set the clock a moment after that. */
    bool is_pending;         /* True until the node has finished its wait. */
    bool has_refused;        /* True if the node has refused to write since the boot. */
};

struct kz_sim_boots {
    const struct kz_checks *checks;
    struct kz_sim_boot nodes[KZ_SIM_NODES_MAX + 1]; /* By node id. */
    bool has_any;                                   /* True once a machine has booted. */
};

void kz_boots_init(struct kz_sim_boots *boots, const struct kz_checks *checks);
/* Boots the machine of node ID, which must be down. NUMBER selects the clock's error and the kind
 * of time server. */
void kz_boots_boot(struct kz_sim_boots *boots, uint64_t id, uint64_t number);
/* Runs one millisecond, before the nodes' steps. */
void kz_boots_run(struct kz_sim_boots *boots);
/* Corrects the clock of node ID, and synchronizes it if it has a time server. */
void kz_boots_heal(struct kz_sim_boots *boots, uint64_t id);

/* Returns true if some node has yet to finish its wait after a boot. */
bool kz_boots_is_any_pending(const struct kz_sim_boots *boots);
bool kz_boots_is_any_wrong(const struct kz_sim_boots *boots);
/* Returns true if some machine's time server is of the kind SERVER, or a later one in the enum. */
bool kz_boots_has_server(const struct kz_sim_boots *boots, enum kz_time_server server);

#endif
