/* SPDX-License-Identifier: Apache-2.0 */
/* The notification channel that runs an external program, which the operator supplies, for example
 * to send an SMS. The program is started once for each message, without arguments, and reads one
 * line with a JSON object from its standard input:
 *
 *   {"to": "+77010000000", "language": "kk", "text": "…"}
 *
 * Exit code 0 means that the message was accepted for delivery, and 65 (EX_DATAERR) means that the
 * address does not exist. If the program exits in any other way, or runs for more than a minute,
 * the message is retried later.
 */
#ifndef KZ_NOTIFIER_CHANNELS_EXTERNAL_PROGRAM_H
#define KZ_NOTIFIER_CHANNELS_EXTERNAL_PROGRAM_H

#include "client/services/notifier/channels/sender.h"

#include <uv.h>

struct kz_program;

/* Creates the channel for the executable at PATH, which must outlive it. */
struct kz_program *kz_program_create(uv_loop_t *loop, const char *path);
/* Makes all messages in flight end within seconds, for a shutdown. PROGRAM may be NULL. */
void kz_program_stop(struct kz_program *program);
/* Frees PROGRAM, which may be NULL. No instance of the program may still be running. */
void kz_program_destroy(struct kz_program *program);

struct kz_sender kz_program_sender(struct kz_program *program);

#endif
