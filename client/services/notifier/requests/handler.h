/* SPDX-License-Identifier: Apache-2.0 */
/* The notifier's handler for the requests that the gateway forwards from families and staff.
 *
 * The notifier verifies family codes, staff signatures and roles itself, instead of trusting the
 * gateway. An attacker who controls the gateway therefore cannot list the stored data. The attacker
 * can act only as the families that send their codes during the attack, and can repeat only the
 * requests that staff sign during it.
 *
 * A request is the HTTP request's body, as a JSON object on one line, with these further members:
 *
 *   "do"           the action, such as "list" or "look"; handler.c has the table
 *   "application"  the number in the path, which for two actions is a territory or an actor
 *   "index"        the last entry of the gateway's mirror
 *   "code"         the family code, or an empty string
 *   "staff"        the JWS of a member of staff, or an empty string
 *   "query"        the query of the URL
 *   "request_id"   the Idempotency-Key, if any (see retry.h); a signed request has it in "code"
 *
 * client/services/shared/ipc/notifier_line.h describes how the line preserves the bytes of a signed
 * body.
 *
 * The response is the body that the HTTP API returns (see openapi.json), or an error of the form
 * {"problem": "…", "detail": "…", "retry_ms": 0}. An error also has "behind": true if the notifier
 * has not applied the entry "index" yet. Nothing was done then, and the gateway asks again.
 */
#ifndef KZ_NOTIFIER_REQUESTS_HANDLER_H
#define KZ_NOTIFIER_REQUESTS_HANDLER_H

#include "client/services/notifier/requests/request.h"
#include "client/services/shared/ipc/server.h"

/* Handles the request LINE and writes the response to OUT. CONTEXT points to a struct
 * kz_request_handler. */
void kz_request_handle(void *context, const char *line, char out[KZ_IPC_RESPONSE_SIZE]);

#endif
