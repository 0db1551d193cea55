/* SPDX-License-Identifier: Apache-2.0 */
/* Client sessions: the handshake, notifications about the cluster, and disconnection. */
#ifndef KZ_CLIENTS_SESSION_HANDSHAKE_H
#define KZ_CLIENTS_SESSION_HANDSHAKE_H

#include "client/common/protocol/frame.h"
#include "node/core/core.h"

struct kz_link_state;

/* Handles the first message on LINK, which must be a HELLO. */
void kz_sessions_on_hello(struct kz_core *core, struct kz_link_state *link,
                          const struct kz_frame *frame);
/* Sends a GOODBYE with MESSAGE, and closes LINK. */
void kz_sessions_disconnect(struct kz_core *core, struct kz_link_state *link, const char *message);
/* Returns true if the client on LINK is authorized to stream the ledger with the WATCH request TAG.
 * Otherwise it sends the reason and closes LINK. A starting node does not know all actors yet, so
 * it admits every watch and checks it again after startup. */
bool kz_sessions_admit_watch(struct kz_core *core, struct kz_link_state *link, uint64_t tag);
/* Sends a new WELCOME to all clients, for example after the leader or the membership has
 * changed. */
void kz_sessions_welcome_all(struct kz_core *core);
/* Sends clients a new WELCOME if the cluster's membership or the client's own actor has changed, or
 * if this node has begun or ceased to lag far behind the leader. */
void kz_sessions_run(struct kz_core *core);

#endif
