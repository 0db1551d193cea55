/* SPDX-License-Identifier: Apache-2.0 */
/* Creates an application that is never called, for a child that already has a place.
 *
 * An `attend` entry names the application's number, so a browser can sign it only after the
 * application exists. If the browser is closed in between, the child would wait with an old date
 * and be called in the next morning. The gateway therefore submits a `rest` itself as soon as the
 * application exists, and does not begin while children of that queue are about to be called. */
#ifndef KZ_HANDLERS_RESTING_APPLICATION_H
#define KZ_HANDLERS_RESTING_APPLICATION_H

#include "client/services/gateway/api/operations/submit.h"

/* Submits the signed `application` of CALL, whose body has the member `rest_with_code`. Calls DONE
 * when the application exists and no longer waits, or if the gateway's key may not make it rest.
 * DONE must respond. On failure, sends an error response and does not call DONE. */
void kz_resting_application_submit(struct kz_call *call, void (*done)(struct kz_call *call));

/* Derives the request id of the `rest` from KEY, the request id of its application. */
void kz_resting_application_request_id(const uint8_t key[static KZ_ID_SIZE],
                                       uint8_t out_request[static KZ_ID_SIZE]);

#endif
