/* SPDX-License-Identifier: Apache-2.0 */
/* The request ids of the portal's import of a register. Their prefix tells its entries from those
 * of clerks and families. This is a convention between clients, which grants no rights, and the
 * rules do not depend on it.
 *
 *   offset size field
 *        0    4 the text "kzr/"
 *        4   12 unpredictable bytes
 */
#ifndef KZ_RECORD_IMPORT_REQUEST_H
#define KZ_RECORD_IMPORT_REQUEST_H

#include "statemachine/record/record.h"

/* Returns true if REQUEST has the prefix of an import. */
bool kz_import_request_matches(const uint8_t request[static KZ_ID_SIZE]);

#endif
