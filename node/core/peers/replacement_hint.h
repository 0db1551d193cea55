/* SPDX-License-Identifier: Apache-2.0 */
/* Formats the instructions that tell an operator how to replace a node. A node must be replaced if
 * it has lost its disk, or its stored Raft term and vote, because it must never vote under its old
 * id again. This module performs no I/O. */
#ifndef KZ_PEERS_REPLACEMENT_HINT_H
#define KZ_PEERS_REPLACEMENT_HINT_H

#include "statemachine/record/record.h"

#include <stdint.h>

#define KZ_REPLACEMENT_HINT_SIZE 432

/* A node that cannot use its directory does not know whether the others have the ledger, so its
 * advice always begins with KZ_KEEP_ADVICE. */
#define KZ_KEEP_ADVICE \
    "keep the directory. If no other node has the ledger, restore it or a backup; otherwise "
#define KZ_LOST_LEDGER_ADVICE \
    KZ_KEEP_ADVICE "replace the node (`kezek member add --replaces`). See backup-and-recovery.md"

/* Writes to OUT the commands that replace node ID of CLUSTER with a new node NEW_ID on the same
 * machine, after PREFACE. PEER and CLIENT are the node's addresses. */
void kz_replacement_hint(const char *preface, const uint8_t cluster[static KZ_ID_SIZE], uint64_t id,
                         uint64_t new_id, struct kz_text peer, struct kz_text client,
                         char out[static KZ_REPLACEMENT_HINT_SIZE]);

#endif
