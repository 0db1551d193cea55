/* SPDX-License-Identifier: Apache-2.0 */
/* Determines from which time a family can claim a free kindergarten place. These functions only
 * read the state machine, and perform no I/O. */
#ifndef KZ_API_PLACE_AVAILABILITY_TIMES_H
#define KZ_API_PLACE_AVAILABILITY_TIMES_H

#include "client/services/gateway/api/call/reply.h"

/* Returns true if APPLICATION must wait until the next morning to claim a place at KINDERGARTEN.
 * Free places are published in the evening, but can be claimed only from the next morning. The
 * function returns false if the kindergarten also has a place that the application can claim
 * now. */
bool kz_availability_waits_for_morning(const struct kz_view *view, uint64_t application,
                                       uint32_t kindergarten);

/* Returns true if the daily opening hour of TERRITORY has come, but the leader has not finished
 * opening its free places. The leader opens them by appending a `morning` entry, and then one
 * `grant` entry for each family whose turn it is to choose a place. */
bool kz_availability_is_opening_due(const struct kz_view *view, uint32_t territory);

/* Adds to the error PROBLEM the time from which APPLICATION can claim a place at KINDERGARTEN. A
 * time is added only for the error codes `not_yet` and `no_access`, which mean that the family
 * claimed the place too early. After calls for several kindergartens, PROBLEM has the earliest
 * time. A `no_access` for an open place that is about to be granted (R25b) has no time. */
void kz_availability_add_time(const struct kz_view *view, uint64_t application,
                              uint32_t kindergarten, struct kz_problem *problem);

#endif
