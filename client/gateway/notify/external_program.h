/* SPDX-License-Identifier: Apache-2.0 */
/* The department's own program, which sends an SMS, say. It is started once for each message,
 * without arguments, and reads a line with a JSON object from its standard input:
 *
 *   {"to": "+77010000000", "language": "kk", "text": "…"}
 *
 * Exit code 0: it is on its way. 65 (EX_DATAERR): there is no such address. Any other end, or none
 * within a minute: the message is given to it again later. */
#ifndef KZ_NOTIFY_EXTERNAL_PROGRAM_H
#define KZ_NOTIFY_EXTERNAL_PROGRAM_H

#include "client/gateway/notify/dispatcher.h"

struct kz_program;

/* PATH is the program. */
struct kz_program *kz_program_create(uv_loop_t *loop, const char *path);
void kz_program_destroy(struct kz_program *program); /* when none runs; NULL is fine */

struct kz_sender kz_program_sender(struct kz_program *program);

#endif
