/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a command that lets a child wait, and a command that must follow it directly.
 *
 * After a `decline`, a `revoke`, a `ready` or a `wish`, the leader may give the child a place at
 * once (R25b, R48). Its list can then no longer be changed (R31), and its twin comes too late
 * (R32). The two commands are therefore tied, so that the leader appends them with no entry between
 * them. The precondition of the first covers both. Each has its own request id, so a retry repeats
 * both.
 *
 * The protocol ties only two commands. A third, for triplets, is submitted directly after them. */
#ifndef KZ_API_COMMAND_PAIR_H
#define KZ_API_COMMAND_PAIR_H

#include "client/services/gateway/api/operations/submit.h"

/* Reads a further command of a staff request from JSON. Returns false unless it is a validly signed
 * command of TYPE for APPLICATION, with its own request id. */
bool kz_pair_read_signed(const struct kz_call *call, const json_t *json, enum kz_entry_type type,
                         uint64_t application, struct kz_signed_command *out_command);

/* The second command would apply even if the rules refused the first. Returns true if CALL's
 * application is in STATE, and its request id belongs to no other command. Otherwise sends an error
 * response, with DETAIL for the wrong state. */
bool kz_pair_check(struct kz_call *call, enum kz_application_state state, const char *detail);

/* The first command would apply even if the rules refused its `wish`. Returns true if the child of
 * CALL may list WISHES. Otherwise sends an error response. */
bool kz_pair_check_list(struct kz_call *call, const uint32_t wishes[static KZ_WISHES_MAX]);

void kz_pair_set_list(struct kezek_command *wish, const uint32_t wishes[static KZ_WISHES_MAX]);

/* Submits a family's two or three COMMANDS. If all succeed, calls DONE, which must respond.
 * Otherwise sends an error response. */
void kz_pair_submit(struct kz_call *call, struct kezek_command *commands, unsigned count,
                    void (*done)(struct kz_call *call));

/* Does the same for the signed record of CALL and one or two signed FOLLOWERS. */
void kz_pair_submit_signed(struct kz_call *call, const struct kz_signed_command *followers,
                           unsigned count, void (*done)(struct kz_call *call));

#endif
