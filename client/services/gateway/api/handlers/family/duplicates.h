/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's own check for duplicate applications.
 *
 * The rules allow a child one application of each kind in a territory, so their refusal would tell
 * anybody who knows an identity number that the child has special needs. The gateway therefore
 * refuses a visitor if the child has an application of either kind. It refuses the same kind too,
 * because a visitor can see which refusals have reached the ledger. */
#ifndef KZ_API_DUPLICATES_H
#define KZ_API_DUPLICATES_H

#include "client/services/gateway/api/call/call.h"

/* Returns the refusal of COMMAND, an application for CALL's child, or a problem without a code.
 * An application of the other kind is no obstacle if CALL has its family code, or comes from a
 * partner of the territory. A refusal is valid only if the mirror is current, and does not have
 * CALL's request id. */
struct kz_problem kz_duplicates_check(const struct kz_call *call,
                                      const struct kezek_command *command);

#endif
