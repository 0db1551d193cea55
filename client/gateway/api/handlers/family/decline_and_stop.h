/* SPDX-License-Identifier: Apache-2.0 */
/* POST /api/v1/applications/N/decline with `stop`, which declines a transfer and removes all
 * wishes. A `decline` alone makes the child a mover again, and the leader may match it at once
 * (R48). A family's `wish` has a request id that is derived from the idempotency key. */
#ifndef KZ_HANDLERS_DECLINE_AND_STOP_H
#define KZ_HANDLERS_DECLINE_AND_STOP_H

#include "client/gateway/api/operations/submit.h"

/* Submits both commands for CALL, which comes from a family or has a clerk's two signed records. On
 * success, calls DONE, which must respond. On failure, sends an error response. */
void kz_decline_and_stop(struct kz_call *call, void (*done)(struct kz_call *call));

#endif
