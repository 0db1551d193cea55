/* SPDX-License-Identifier: Apache-2.0 */
/* Parallel verification of the signatures on a ledger's entries. Verifying one signature takes as
 * long as applying a hundred entries, so signatures are collected in batches of a few thousand and
 * verified on all cores. */
#ifndef KZ_AUDIT_VERIFICATION_SIGNATURE_VERIFICATION_H
#define KZ_AUDIT_VERIFICATION_SIGNATURE_VERIFICATION_H

#include "statemachine/record/record.h"

struct kz_signatures;

/* Returns an empty batch, or NULL if there is not enough memory. */
struct kz_signatures *kz_signatures_create(void);
/* Accepts NULL. kz_signatures_find_bad() must have followed the last addition. */
void kz_signatures_destroy(struct kz_signatures *signatures);

/* Adds the signature of entry INDEX, and waits for the whole batch if it is full. ENTRY must have
 * been decoded from a record. CLUSTER is the cluster id that was in effect at that entry.
 * Errors: KZ_CORRUPT if that batch has an invalid signature. */
enum kz_status kz_signatures_add(struct kz_signatures *signatures, uint64_t index,
                                 const struct kz_entry *entry,
                                 const uint8_t cluster[static KZ_ID_SIZE], struct kz_error *error);

/* Verifies all pending signatures. Returns the first entry of any batch whose signature is invalid,
 * and describes it in ERROR. Returns 0 if there is none. */
uint64_t kz_signatures_find_bad(struct kz_signatures *signatures, struct kz_error *error);

#endif
