/* SPDX-License-Identifier: Apache-2.0 */
/* The instructions for an operator to replace a node that lost its disk, or its term and vote. Such
 * a node must never vote under its old id again. The function has no side effects. */
#ifndef KZ_PEERS_REPLACEMENT_HINT_H
#define KZ_PEERS_REPLACEMENT_HINT_H

#include "statemachine/record/record.h"

#include <stdint.h>

#define KZ_REPLACEMENT_HINT_SIZE 432

/* Writes to OUT the commands that replace node ID of CLUSTER with a new node NEW_ID on the same
 * machine. PEER and CLIENT are the node's addresses. */
void kz_replacement_hint(const uint8_t cluster[static KZ_ID_SIZE], uint64_t id, uint64_t new_id,
                         struct kz_text peer, struct kz_text client,
                         char out[static KZ_REPLACEMENT_HINT_SIZE]);

#endif
