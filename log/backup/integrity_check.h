/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a whole ledger and checks what can be checked without the rules: every checksum, term and
 * record. */
#ifndef KZ_BACKUP_INTEGRITY_CHECK_H
#define KZ_BACKUP_INTEGRITY_CHECK_H

#include "log/backup/ledger_copy.h"

/* A ledger's last entry; all zero: it has none. */
struct kz_ledger_end {
    uint64_t index;
    uint64_t term;
    int64_t time;
    uint32_t rules; /* the highest version that an entry names; 0: none */
    uint32_t actor; /* the highest number of an actor; 0: there is none */
};

/* Reads LOG to its end. The entries go to COPY too, unless it is NULL. VERB tells on a terminal
 * what is done with them: "checked". Errors: KZ_CORRUPT and KZ_NEWER (ERROR names the index),
 * KZ_IO, KZ_NO_MEMORY, those of kz_ledger_copy_add(). */
enum kz_status kz_integrity_check_run(struct kz_log *log, const char *verb,
                                      struct kz_ledger_copy *copy, struct kz_ledger_end *out_end,
                                      struct kz_error *error);

#endif
