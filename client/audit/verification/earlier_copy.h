/* SPDX-License-Identifier: Apache-2.0 */
/* Proves that a ledger continues the signed part of an earlier copy. The earlier copy is only
 * hashed: if the ledger begins with the same entries, its own verification covers them. If it does
 * not, the entries are compared, so that a restore explains only the loss of the later ones. */
#ifndef KZ_AUDIT_VERIFICATION_EARLIER_COPY_H
#define KZ_AUDIT_VERIFICATION_EARLIER_COPY_H

#include "client/audit/verification/signed_part.h"

struct kz_earlier_copy {
    const char *path; /* NULL if none was given. */
    struct kz_signed_part part;
    uint8_t cluster[KZ_ID_SIZE];
};

/* Reads the copy at `path`, if there is one.
 * Errors: those of opening and reading it, and KZ_CORRUPT if it has no intact signed part. */
enum kz_status kz_earlier_copy_read(struct kz_earlier_copy *copy, struct kz_error *error);

/* Checks that LOG, which is signed up to SIGNED_UP_TO, continues COPY. HAS_SAME_ROOT says whether
 * the replay of LOG reached the root of the copy's signed part. OUT_CHANGED is set only if an entry
 * differs that no restore lost, and receives the first one.
 * Errors: KZ_CORRUPT if it does not continue it, and those of kz_ledger_voters_read(). */
enum kz_status kz_earlier_copy_check(const struct kz_earlier_copy *copy, struct kz_log *log,
                                     uint64_t signed_up_to, bool has_same_root,
                                     uint64_t *out_changed, struct kz_error *error);

#endif
