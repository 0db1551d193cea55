/* SPDX-License-Identifier: Apache-2.0 */
/* The handshake between nodes. This module decides from a peer's hello message whether to admit the
 * peer, and sends this node's own hellos and periodic messages. */
#ifndef KZ_STEP_PEER_ADMISSION_H
#define KZ_STEP_PEER_ADMISSION_H

#include "node/core/peers/peers.h"

/* Validates the hello in FRAME, which arrived on the incoming LINK, and admits or refuses the
 * peer. */
void kz_peer_admission_on_hello(struct kz_core *core, struct kz_link_state *link,
                                const struct kz_frame *frame);
/* Handles FRAME, in which a peer refuses this node. */
void kz_peer_admission_on_refused(struct kz_core *core, const struct kz_link_state *link,
                                  const struct kz_frame *frame);
/* Returns the highest durable term, vote and index that PEER has reported or acknowledged to this
 * node. */
struct kz_durable kz_peer_admission_reported_durable(const struct kz_core *core,
                                                     const struct kz_peer *peer);
/* Sends each peer this node's hello if its content has changed, the first entry if the peer's
 * ledger is empty, and a clock request once per second. Also disconnects members that were
 * removed. */
void kz_peer_admission_run(struct kz_core *core);

#endif
