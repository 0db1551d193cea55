/* SPDX-License-Identifier: Apache-2.0 */
/* The request ids of the portal's import of a register. Their prefix tells its entries from those
 * of clerks and families. This is a convention between clients, which grants no rights, and the
 * rules do not depend on it.
 *
 *   offset size field
 *        0    4 the text "kzr/"
 *        4   12 unpredictable bytes
 *
 * In an undo, the first four of those bytes are the text "undo". In a correction from a later file,
 * they are "corr". Earlier releases wrote neither.
 */
#ifndef KZ_RECORD_IMPORT_REQUEST_H
#define KZ_RECORD_IMPORT_REQUEST_H

#include "statemachine/record/record.h"

/* Returns true if REQUEST has the prefix of an import. */
bool kz_import_request_matches(const uint8_t request[static KZ_ID_SIZE]);

/* The change index stores these numbers. */
enum kz_import_purpose { KZ_IMPORT_UNSTATED, KZ_IMPORT_UNDO, KZ_IMPORT_CORRECTION };

enum kz_import_purpose kz_import_request_purpose(const uint8_t request[static KZ_ID_SIZE]);

#endif
