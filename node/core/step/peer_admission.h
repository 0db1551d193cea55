/* SPDX-License-Identifier: Apache-2.0 */
/* Hellos: which other node may be heard, and what this one says to each without being asked. */
#ifndef KZ_STEP_PEER_ADMISSION_H
#define KZ_STEP_PEER_ADMISSION_H

#include "node/core/peers/peers.h"

/* Judges a hello on the accepted LINK: takes it, or refuses the peer. */
void kz_peer_admission_take(struct kz_core *core, struct kz_link_state *link,
                            const struct kz_frame *frame);
/* A peer refused this node. */
void kz_peer_admission_on_refused(struct kz_core *core, const struct kz_link_state *link,
                                  const struct kz_frame *frame);
/* Returns: the most that PEER told this node of its disk. */
struct kz_durable kz_peer_admission_heard_of(const struct kz_core *core,
                                             const struct kz_peer *peer);
/* Sends each peer our hello when something in it changed, the first entry if the peer is empty, and
 * each second a question for its clock. Dismisses removed members. */
void kz_peer_admission_run(struct kz_core *core);

#endif
