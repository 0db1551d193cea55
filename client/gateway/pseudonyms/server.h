/* SPDX-License-Identifier: Apache-2.0 */
/* The pseudonym server, `kezek-gateway keys`. It converts identity numbers to pseudonyms for
 * clients of a Unix socket.
 *
 * A request is a line of 12 digits. The response is a line with the pseudonym as 32 hexadecimal
 * digits, or "busy" if the rate limit is exceeded, or "none" if the number is invalid or its year
 * has no key.
 *
 * An attacker who controls a gateway has the ledger, and could identify the child of every
 * application by trying all identity numbers. A birth year has about 7 million possible numbers.
 * The server therefore allows a burst of KZ_PSEUDONYM_SERVER_BURST pseudonyms, which is enough to
 * import a territory's existing queue, and then RATE per second. At 2 per second, trying one birth
 * year takes 40 days.
 */
#ifndef KZ_PSEUDONYMS_SERVER_H
#define KZ_PSEUDONYMS_SERVER_H

#include "client/gateway/pseudonyms/key_file.h"

#define KZ_PSEUDONYM_SERVER_BURST 100000

/* Runs the server until it receives SIGTERM or SIGINT. Requests are never logged or stored. Returns
 * the exit code of the process. */
int kz_pseudonym_server_run(const char *socket_path, const struct kz_key_file *keys, uint32_t rate);

#endif
