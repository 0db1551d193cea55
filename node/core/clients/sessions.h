/* SPDX-License-Identifier: Apache-2.0 */
/* A client's connection: its greeting and its end. */
#ifndef KZ_CLIENTS_SESSIONS_H
#define KZ_CLIENTS_SESSIONS_H

#include "client/common/protocol/frame.h"
#include "node/core/core.h"

struct kz_link_state;

/* Takes the first message of LINK, which has to be a HELLO. */
void kz_sessions_greet(struct kz_core *core, struct kz_link_state *link,
                       const struct kz_frame *frame);
/* Says goodbye with SENTENCE, and closes LINK. */
void kz_sessions_dismiss(struct kz_core *core, struct kz_link_state *link, const char *sentence);
/* Returns: whether LINK may have the WATCH with TAG; if not, it is told why and closed. A node that
 * starts admits any, and judges it when it runs. */
bool kz_sessions_admit_watch(struct kz_core *core, struct kz_link_state *link, uint64_t tag);
/* Says WELCOME again to all clients: another node leads, or the members are others. */
void kz_sessions_welcome_all(struct kz_core *core);
/* Tells clients when the members have changed, or who they are. */
void kz_sessions_run(struct kz_core *core);

#endif
