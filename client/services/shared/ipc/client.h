/* SPDX-License-Identifier: Apache-2.0 */
/* A client for another process on this machine, connected over a Unix socket. Each request and each
 * response is one line of text. Responses arrive in the order of the requests. */
#ifndef KZ_IPC_CLIENT_H
#define KZ_IPC_CLIENT_H

#include <uv.h>

#define KZ_IPC_LINE_MAX 16384 /* The maximum size of a request, in bytes. */

#define KZ_NOTIFIER_METRICS_REQUEST "{\"do\":\"metrics\"}"

/* Receives the RESPONSE to a request: a line without its newline, valid only during the call.
 * RESPONSE is NULL if the other process is unavailable, or has not responded within 3 seconds. */
typedef void (*kz_ipc_client_callback)(void *data, const char *response);

struct kz_ipc_client;

/* Creates a client for the socket at PATH. The client connects when it first has a request to send,
 * and again after a connection has failed. */
struct kz_ipc_client *kz_ipc_client_open(uv_loop_t *loop, const char *path);

/* Closes the client and completes all pending requests with NULL. The event loop frees it later. */
void kz_ipc_client_close(struct kz_ipc_client *client);

/* Sends LINE as a request and calls CALLBACK exactly once, either immediately or later. LINE must
 * have no line break and at most KZ_IPC_LINE_MAX bytes. The client keeps no copy of LINE after the
 * response. */
void kz_ipc_client_send(struct kz_ipc_client *client, const char *line,
                        kz_ipc_client_callback callback, void *data);

/* Describes why the last request failed, as the predicate of a sentence about the server, such as
 * "is hung: …". The text is valid until the next call. */
const char *kz_ipc_client_failure(struct kz_ipc_client *client);

#endif
