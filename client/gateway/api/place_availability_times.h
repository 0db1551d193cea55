/* SPDX-License-Identifier: Apache-2.0 */
/* Determines from which time a family can claim a free kindergarten place. These functions only
 * read the state machine, and perform no I/O. */
#ifndef KZ_API_PLACE_AVAILABILITY_TIMES_H
#define KZ_API_PLACE_AVAILABILITY_TIMES_H

#include "client/gateway/api/call.h"

/* Returns true if APPLICATION must wait until the next morning to claim a place at KINDERGARTEN,
 * because the only free places there were published in the evening and are not open yet. */
bool kz_opening_is_awaited(const struct kz_view *view, uint64_t application, uint32_t kindergarten);

/* Returns true if families cannot claim today's places yet, although the opening hour has come.
 * This is the case until the leader has appended the `morning` entry, which opens the places, and
 * the `grant` entries, which give families access to them. */
bool kz_opening_is_due(const struct kz_view *view);

/* If PROBLEM says that a claim came too early (error code `not_yet` or `no_access`), adds the time
 * from which APPLICATION can claim the place at KINDERGARTEN. */
void kz_opening_describe(const struct kz_view *view, uint64_t application, uint32_t kindergarten,
                         struct kz_problem *problem);

#endif
