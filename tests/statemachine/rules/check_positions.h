/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that statemachine/positions notices every change to a queue's order. */
#ifndef KZ_TESTS_CHECK_POSITIONS_H
#define KZ_TESTS_CHECK_POSITIONS_H

#include "statemachine/positions/position_hasher.h"
#include "statemachine/positions/waiting_list_copy.h"

/* A zero-initialized struct is ready for use. */
struct kz_positions_history {
    struct kz_position_hasher hasher;
    struct kz_waiting_copier copier;
    uint8_t begun_root[KZ_LEAF_HASH_SIZE]; /* The root at the beginning of the copy in progress. */
};

/* Call this after every entry. Returns NULL, or a description of what is wrong. */
const char *kz_check_positions(struct kz_positions_history *history, struct kz_machine *machine);
/* Call this before the machine is destroyed. */
void kz_positions_history_finish(struct kz_positions_history *history);

#endif
