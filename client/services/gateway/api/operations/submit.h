/* SPDX-License-Identifier: Apache-2.0 */
/* The write path that all handlers share. It submits a command to the cluster,
 * and waits until the gateway's mirror has applied the entry. */
#ifndef KZ_API_SUBMIT_H
#define KZ_API_SUBMIT_H

#include "client/services/gateway/api/call/reply.h"

/* If the gateway's key has the role portal, makes a family's COMMAND an unsigned command of the
 * portal actor for its territory. Without such an actor, it will be refused without an entry. */
void kz_write_choose_actor(const struct kz_call *call, struct kezek_command *command);

/* Submits COMMAND to the cluster, with the request id of CALL. On success, waits until the
 * gateway's mirror has applied the new entry, and then calls DONE. DONE must respond.
 * On failure, sends an error response and does not call DONE. If the leader refuses the revision
 * that CALL states, the route's handler may run again instead (see preconditions.h). */
void kz_write_submit(struct kz_call *call, struct kezek_command *command,
                     void (*done)(struct kz_call *call));

/* Does the same for the record that the caller has signed. */
void kz_write_submit_signed(struct kz_call *call, void (*done)(struct kz_call *call));

/* The nodes stop all commands of an actor that has too many refused entries, and all families share
 * the gateway's actor. Returns true if CALL may risk COUNT such entries. Otherwise its commands
 * must be `independent`, so that the leader refuses them without an entry. */
bool kz_write_reserve_refusals(struct kz_call *call, unsigned count);

/* Continues CALL with the OUTCOME of a command that the caller submitted itself, as
 * kz_write_submit() would. The caller must have set `done`. */
void kz_write_conclude(struct kz_call *call, const struct kezek_outcome *outcome);

/* Responds with the index of the new entry. It can be the callback DONE. */
void kz_write_reply_index(struct kz_call *call);

/* Returns true if OUTCOME refuses CALL's command because the gateway's own key lacks the right. */
bool kz_write_lacks_own_right(const struct kz_call *call, const struct kezek_outcome *outcome);

/* Sends the error response for OUTCOME, which is libkezek's report of a failed command. */
void kz_write_reply_outcome(struct kz_call *call, const struct kezek_outcome *outcome);

#endif
