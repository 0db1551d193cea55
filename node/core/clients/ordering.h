/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the ordered commands of one connection in sequence (guarantee G32).
 *
 * A client pipelines SUBMIT messages, so later ones are already on their way when an earlier
 * command is rejected. Each SUBMIT therefore names the one that it follows, and each admitted
 * command gets the next turn. A command is decided only in its turn. If it is not settled, the
 * sequence ends there, and all later commands are rejected until the client restarts it. */
#ifndef KZ_CLIENTS_ORDERING_H
#define KZ_CLIENTS_ORDERING_H

#include "client/common/protocol/messages.h"
#include "node/core/peers/connection_table.h"

#define KZ_TURN_UNORDERED UINT64_C(0)
#define KZ_TURN_REJECTED  UINT64_MAX /* The turn of a command whose SUBMIT was not admitted. */

/* Returns true, and adds the SUBMIT with TAG to the sequence, if it follows the last admitted one.
 * If FOLLOWS is 0, it restarts the sequence, unless a command of the old one is still deferred. */
bool kz_order_admit(struct kz_order *order, uint64_t tag, uint64_t follows);

/* Returns true if the command with TURN comes after one that was not settled. */
bool kz_order_rejects(const struct kz_order *order, uint64_t turn);

/* Returns true if the command with TURN comes after one that is still deferred. */
bool kz_order_holds(const struct kz_order *order, uint64_t turn);

/* Records that the command with TURN was appended or got a final answer, or, unless IS_SETTLED,
 * that it may be sent again. */
void kz_order_decide(struct kz_order *order, uint64_t turn, bool is_settled);

#endif
