/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the audit trail of staff who exceed their role. The rules store such a command as a refused
 * entry, which `kezek-audit findings` reports, so the gateway's own refusal must not hide it. */
#ifndef KZ_API_FORBIDDEN_COMMANDS_H
#define KZ_API_FORBIDDEN_COMMANDS_H

#include "client/services/gateway/api/call/reply.h"

/* Takes over a CALL that is not allowed, if it has a new record that a present member of staff
 * signed. It submits the record, runs no handler, and then refuses the call. Returns false for any
 * other call, and for one that only the route forbids, because the rules would accept it. */
bool kz_forbidden_command_record(struct kz_call *call);

#endif
