/* SPDX-License-Identifier: Apache-2.0 */
/* The fingerprint of the pseudonym keys that the ledger records: that of an administrator's last
 * fingerprint entry or, if there is none, that of the first fingerprint entry. The rules refuse
 * these entries, so the state machine does not know them. */
#ifndef KZ_PSEUDONYMS_RECORDED_FINGERPRINT_H
#define KZ_PSEUDONYMS_RECORDED_FINGERPRINT_H

#include "log/log.h"
#include "statemachine/record/key_fingerprint.h"

/* A zeroed struct is the state of a ledger without a fingerprint entry. */
struct kz_recorded_fingerprint {
    uint64_t index; /* The index of the entry that is in effect, or 0 if there is none. */
    bool is_replacement;
    struct kz_fingerprint fingerprint;
};

/* Takes the entry INDEX into account. Entries may be passed in any order, and more than once.
 * Returns true if RECORDED has changed. */
bool kz_recorded_fingerprint_take(struct kz_recorded_fingerprint *recorded, uint64_t index,
                                  const struct kz_entry *entry, enum kz_result result);

/* Takes the entries from 1 to LAST of LOG into account. It reads the results, which have one byte
 * each, and then only the entries with the result `not_allowed` or `invalid`.
 * Errors: those of kz_log_read(). */
enum kz_status kz_recorded_fingerprint_scan(struct kz_recorded_fingerprint *recorded,
                                            struct kz_log *log, uint64_t last,
                                            struct kz_error *error);

#endif
