/* SPDX-License-Identifier: Apache-2.0 */
/* Evidence of a divergence. For the entry N, the file DIR/difference-N.txt stores the version that
 * a node sent and the mirror's own version. Both are needed to prove the divergence later, when the
 * node may no longer exist. */
#ifndef KZ_MIRROR_DIVERGENCE_REPORT_H
#define KZ_MIRROR_DIVERGENCE_REPORT_H

#include "statemachine/record/record.h"

/* An entry as one of the two sides, the node or the mirror, has it. */
struct kz_divergence_side {
    uint64_t term;
    const uint8_t *record; /* The record, or NULL if this side has none. */
    uint32_t size;
    enum kz_result result;
};

struct kz_divergence_report {
    uint64_t index;
    const char *text; /* A description of the difference. */
    const char *node; /* The address of the node that sent the entry. */
    struct kz_divergence_side sent;
    struct kz_divergence_side own;
};

/* Appends DIFFERENCE to its file in the directory DATA, and syncs the file.
 * Errors: KZ_IO or KZ_NO_SPACE if the file cannot be written. */
enum kz_status kz_divergence_report_save(const char *data,
                                         const struct kz_divergence_report *difference,
                                         struct kz_error *error);

#endif
