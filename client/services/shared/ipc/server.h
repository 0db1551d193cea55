/* SPDX-License-Identifier: Apache-2.0 */
/* A server for other processes on this machine, which listens on a Unix socket. It responds to each
 * request line with one line, and wipes each request from memory after handling it. */
#ifndef KZ_IPC_SERVER_H
#define KZ_IPC_SERVER_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <uv.h>

/* The size of a buffer for one response, including the newline and the terminating zero. */
#define KZ_IPC_RESPONSE_SIZE 65536

/* The notifier has a second socket, whose path has this suffix. It responds to an empty line with
 * the name of its hung disk in a sentence, or with an empty line if the disk answers. */
#define KZ_NOTIFIER_DISK_SUFFIX ".disk"

/* Handles the request LINE and writes a zero-terminated response to OUT. Neither the request nor
 * the response contains a line break. */
typedef void (*kz_ipc_server_handler)(void *context, const char *line,
                                      char out[KZ_IPC_RESPONSE_SIZE]);

struct kz_ipc_server;

/* Creates the socket PATH, accessible to its owner and group, and listens on it. HANDLER is called
 * with CONTEXT for each request. A client that sends a line of more than LINE_MAX bytes is
 * disconnected. Only a socket on which nobody listens is replaced. Errors name the option OPTION.
 * Errors: KZ_IO (cannot bind or listen). */
enum kz_status kz_ipc_server_open(uv_loop_t *loop, const char *option, const char *path,
                                  size_t line_max, kz_ipc_server_handler handler, void *context,
                                  struct kz_ipc_server **out_server, struct kz_error *error);

/* Disconnects all clients, and removes the socket unless something else has taken its path. The
 * event loop frees the server later. */
void kz_ipc_server_close(struct kz_ipc_server *server);

#endif
