/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a command that ends an offer, and a `wish` that must follow it directly.
 *
 * After a `decline` or a `revoke`, the leader may give the child another place at once (R25b, R48),
 * and its list can then no longer be changed (R31). The two commands are therefore tied, so that
 * the leader appends them with no entry between them. The precondition of the first covers both.
 * Each has its own request id, so a retry repeats both. */
#ifndef KZ_API_COMMAND_PAIR_H
#define KZ_API_COMMAND_PAIR_H

#include "client/gateway/api/operations/submit.h"

/* Reads the member NAME of a staff request. Returns false unless it is a validly signed `wish` for
 * CALL's application, with its own request id. */
bool kz_pair_read_wish(const struct kz_call *call, const char *name,
                       struct kz_signed_command *out_wish);

/* The `wish` would apply even if the rules refused the first command. Returns true if CALL's
 * application is in STATE, and its request id belongs to no other command. Otherwise sends an error
 * response, with DETAIL for the wrong state. */
bool kz_pair_check(struct kz_call *call, enum kz_application_state state, const char *detail);

/* Submits a family's commands FIRST and WISH. If both succeed, calls DONE, which must respond.
 * Otherwise sends an error response. */
void kz_pair_submit(struct kz_call *call, struct kezek_command *first, struct kezek_command *wish,
                    void (*done)(struct kz_call *call));

/* Does the same for the signed record of CALL and the signed WISH. */
void kz_pair_submit_signed(struct kz_call *call, const struct kz_signed_command *wish,
                           void (*done)(struct kz_call *call));

#endif
