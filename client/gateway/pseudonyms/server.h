/* SPDX-License-Identifier: Apache-2.0 */
/* `kezek-gateway keys`: answers identity numbers with pseudonyms, at a Unix socket.
 *
 * A question is a line of 12 digits. The answer is a line: the pseudonym, 32 hexadecimal digits;
 * "busy" over the rate; "none" when there is no key for the year.
 *
 * Who has a gateway has the ledger, and must not be able to try all numbers, or he would know whose
 * application is whose. A year's children may have some 7 million. So KZ_PSEUDONYM_SERVER_BURST
 * pseudonyms are told at once, which is enough for a town's whole register, and from then on RATE a
 * second: with 2 a second a year takes 40 days. */
#ifndef KZ_PSEUDONYMS_SERVER_H
#define KZ_PSEUDONYMS_SERVER_H

#include "client/gateway/pseudonyms/key_file.h"

#define KZ_PSEUDONYM_SERVER_BURST 100000

/* Serves until SIGTERM or SIGINT. Nothing that it is asked is written anywhere. Returns: the exit
 * code of the process. */
int kz_pseudonym_server_run(const char *socket_path, const struct kz_key_file *keys, uint32_t rate);

#endif
