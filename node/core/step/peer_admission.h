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
/* Returns the most advanced term, vote and log index that PEER has claimed to have on its disk.
 * Both the peer's own reports and its acknowledgements of entries count as claims. */
struct kz_durable kz_peer_admission_reported_durable(const struct kz_core *core,
                                                     const struct kz_peer *peer);
/* Sends the messages that are due to each peer:
 * - this node's hello (its identity and state), if the content has changed;
 * - the first entry of the ledger, if the peer's ledger is empty;
 * - a request for the peer's clock time, once per second.
 *
 * It also disconnects nodes that were removed from the cluster.
 */
void kz_peer_admission_run(struct kz_core *core);

#endif
