/* SPDX-License-Identifier: Apache-2.0 */
/* Tells a document's hash from the marks that programs store in the field `evidence`. The rules
 * ignore the marks, which docs/reference/ledger-format.md lists. */
#ifndef KZ_RECORD_EVIDENCE_H
#define KZ_RECORD_EVIDENCE_H

#include "statemachine/record/schema.h"

#include <string.h>

/* Returns false if EVIDENCE is empty or a mark. */
static inline bool kz_evidence_is_document(const uint8_t evidence[static KZ_ID_SIZE])
{
    static const uint8_t none[KZ_ID_SIZE];
    return memcmp(evidence, none, KZ_ID_SIZE) != 0 &&
           memcmp(evidence, "kezek/", strlen("kezek/")) != 0 &&
           memcmp(evidence, "population check", KZ_ID_SIZE) != 0;
}

#endif
