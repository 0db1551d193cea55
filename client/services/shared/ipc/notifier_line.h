/* SPDX-License-Identifier: Apache-2.0 */
/* The line that carries a request to the notifier, and preserves the exact bytes of its body.
 *
 * The line is the body, a JSON object, with the members of the envelope inserted in compact form
 * after its opening brace. These are "do", "application", "index", "code", "staff" and "query", in
 * this order. In the body, LF becomes CR and a space, and CR becomes two CRs. JSON allows both
 * characters only as whitespace, so a notifier that merely parses the line reads the same object.
 */
#ifndef KZ_IPC_NOTIFIER_LINE_H
#define KZ_IPC_NOTIFIER_LINE_H

#include <jansson.h>

/* How long the notifier keeps the reason for a decision, which the gateway tells its clients. */
#define KZ_REASON_DAYS 400

/* Returns the name of the member of ENVELOPE that holds the request id. A signed request has no
 * family code, and carries the id in "code", where the notifier of 0.7.0 expects it. */
const char *kz_notifier_line_id_member(const json_t *envelope);

/* Returns the allocated line for ENVELOPE and the SIZE bytes of BODY, which must be a valid JSON
 * object. Returns NULL if ENVELOPE is NULL or lacks a member. */
char *kz_notifier_line_encode(const json_t *envelope, const char *body, size_t size);

/* Returns the allocated body of LINE, whose parsed form is JSON. Nothing but the envelope is
 * removed, so a hash of the result covers all other members of JSON. A line that does not begin
 * with an envelope is returned whole. */
char *kz_notifier_line_decode(const char *line, const json_t *json);

#endif
