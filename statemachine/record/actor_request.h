/* SPDX-License-Identifier: Apache-2.0 */
/* The request ids with which clients create actors. An `actor` entry replaces any actor with the
 * same number, so two clients that choose a number at the same time must not both succeed. They
 * derive the request id from the number, and the rules execute only the first entry with an id
 * (R29). This is a convention between clients, and the rules do not depend on it.
 *
 *   offset size field
 *        0   12 the text "kezek/actor/"
 *       12    4 the actor's number
 */
#ifndef KZ_RECORD_ACTOR_REQUEST_H
#define KZ_RECORD_ACTOR_REQUEST_H

#include "statemachine/record/record.h"

/* Writes the request id for the creation of the actor NUMBER. */
void kz_actor_request_make(uint32_t number, uint8_t out_request[static KZ_ID_SIZE]);

/* Returns true if REQUEST is the id for the creation of some actor. */
bool kz_actor_request_matches(const uint8_t request[static KZ_ID_SIZE]);

#endif
