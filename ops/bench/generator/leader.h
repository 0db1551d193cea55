/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a ledger as the leader of three nodes does, but without waiting for a clock. It adds the
 * scheduled entries, and the checkpoints with their signatures. An error ends the process. */
#ifndef KZ_GENERATOR_LEADER_H
#define KZ_GENERATOR_LEADER_H

#include "statemachine/rules/machine.h"

struct generated_ledger;

extern const uint8_t leader_cluster[KZ_ID_SIZE];

/* Creates a ledger in DIRECTORY, whose first entries are from TIME. */
struct generated_ledger *leader_create(const char *directory, int64_t time);

/* Covers all entries with a checkpoint, makes them durable, and frees LEDGER. */
void leader_finish(struct generated_ledger *ledger);

const struct kz_machine *leader_machine(const struct generated_ledger *ledger);
int64_t leader_time(const struct generated_ledger *ledger);

/* Lets the clock run until TIME, or for a millisecond if it is already that late. */
void leader_advance(struct generated_ledger *ledger, int64_t time);

/* Appends a command, and then the entries that it makes due. Returns the command's result. */
enum kz_result leader_submit(struct generated_ledger *ledger, const uint8_t *record, size_t size);

#endif
