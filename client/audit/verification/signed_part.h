/* SPDX-License-Identifier: Apache-2.0 */
/* Decides where the signed part of a ledger ends. Anybody could have written the entries after it,
 * which are called the tail. */
#ifndef KZ_AUDIT_VERIFICATION_SIGNED_PART_H
#define KZ_AUDIT_VERIFICATION_SIGNED_PART_H

#include "log/log.h"

/* What the last checkpoint of a ledger says. Without a checkpoint, all members are 0. */
struct kz_signed_part {
    uint64_t last; /* The last entry that it covers. */
    int64_t time;  /* The time of that entry. */
    uint8_t root[KZ_HASH_SIZE];
    uint64_t checkpoint_index;
};

/* Reads LOG backwards to its last checkpoint. It checks no signature, but a ledger passes
 * kz_verification_run() only if this very checkpoint is trusted.
 * Errors: those of kz_log_read(). */
enum kz_status kz_signed_part_find(struct kz_log *log, struct kz_signed_part *out_part,
                                   struct kz_error *error);

/* Checks that the tail of a replayed LOG spans at most a day.
 * Errors: KZ_CORRUPT if it spans more, and those of kz_log_read(). */
enum kz_status kz_signed_part_check_tail(const struct kz_signed_part *part, struct kz_log *log,
                                         struct kz_error *error);

#endif
