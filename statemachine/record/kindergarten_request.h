/* SPDX-License-Identifier: Apache-2.0 */
/* The request ids with which clients create kindergartens. A `kindergarten` entry renames any
 * kindergarten with the same number, so the convention of actor_request.h applies to it too.
 *
 *   offset size field
 *        0   12 the text "kezek/kgrtn/"
 *       12    4 the kindergarten's number
 */
#ifndef KZ_RECORD_KINDERGARTEN_REQUEST_H
#define KZ_RECORD_KINDERGARTEN_REQUEST_H

#include "statemachine/record/record.h"

/* Writes the request id for the creation of the kindergarten NUMBER. */
void kz_kindergarten_request_make(uint32_t number, uint8_t out_request[static KZ_ID_SIZE]);

/* Returns true if REQUEST is the id for the creation of some kindergarten. */
bool kz_kindergarten_request_matches(const uint8_t request[static KZ_ID_SIZE]);

#endif
