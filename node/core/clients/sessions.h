/* SPDX-License-Identifier: Apache-2.0 */
/* Client sessions: the handshake, notifications about the cluster, and disconnection. */
#ifndef KZ_CLIENTS_SESSIONS_H
#define KZ_CLIENTS_SESSIONS_H

#include "client/common/protocol/frame.h"
#include "node/core/core.h"

struct kz_link_state;

/* Handles the first message on LINK, which must be a HELLO. */
void kz_sessions_on_hello(struct kz_core *core, struct kz_link_state *link,
                          const struct kz_frame *frame);
/* Sends a GOODBYE with MESSAGE, and closes LINK. */
void kz_sessions_disconnect(struct kz_core *core, struct kz_link_state *link, const char *message);
/* Returns true if the client on LINK may have the watch with TAG. Otherwise it sends the reason and
 * closes LINK. A starting node admits every watch, and checks it again once it runs. */
bool kz_sessions_admit_watch(struct kz_core *core, struct kz_link_state *link, uint64_t tag);
/* Sends a new WELCOME to all clients, for example after the leader or the membership has
 * changed. */
void kz_sessions_welcome_all(struct kz_core *core);
/* Notifies clients when the membership, their own identity, or this node's lagging state has
 * changed. */
void kz_sessions_run(struct kz_core *core);

#endif
