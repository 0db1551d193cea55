/* SPDX-License-Identifier: Apache-2.0 */
/* Asks another process of this machine, at its Unix socket. A question is a line, and so is its
 * answer. Answers come in the order of the questions. */
#ifndef KZ_IPC_CLIENT_H
#define KZ_IPC_CLIENT_H

#include <uv.h>

#define KZ_IPC_LINE_MAX 8192 /* bytes of a question */

/* ANSWER is a line without its end, valid during the call; NULL if none came in time, or if the
 * process is not there. */
typedef void (*kz_asker_callback)(void *data, const char *answer);

struct kz_ipc_client;

/* PATH is the other process's socket; it is connected to when it is needed. */
struct kz_ipc_client *kz_ipc_client_open(uv_loop_t *loop, const char *path);

/* What still waits is answered with NULL. The loop frees it. */
void kz_ipc_client_close(struct kz_ipc_client *asker);

/* Calls CALLBACK once, now or later. LINE has no line break, and at most
 * KZ_IPC_LINE_MAX bytes. It is not kept after the answer. */
void kz_ipc_client_send(struct kz_ipc_client *asker, const char *line, kz_asker_callback callback,
                        void *data);

#endif
