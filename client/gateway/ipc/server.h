/* SPDX-License-Identifier: Apache-2.0 */
/* Answers other processes of this machine, at a Unix socket: a line for each line. Nothing that it
 * is asked stays in its memory. */
#ifndef KZ_IPC_SERVER_H
#define KZ_IPC_SERVER_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <uv.h>

#define KZ_IPC_REPLY_SIZE 16384 /* of a line, with a newline and a zero */

/* Writes the answer to LINE, and a zero, to OUT. Neither has a line break. */
typedef void (*kz_answerer_callback)(void *context, const char *line, char out[KZ_IPC_REPLY_SIZE]);

struct kz_ipc_server;

/* Makes the socket PATH, for the owner and its group. Who sends a line of more than LINE_MAX bytes
 * is hung up on. Errors: KZ_IO. */
enum kz_status kz_ipc_server_open(uv_loop_t *loop, const char *path, size_t line_max,
                                  kz_answerer_callback answer, void *context,
                                  struct kz_ipc_server **out_answerer, struct kz_error *error);

/* Removes the socket, and hangs up. The loop frees it. */
void kz_ipc_server_close(struct kz_ipc_server *answerer);

#endif
