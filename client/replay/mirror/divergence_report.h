/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps what a node sent beside what is right here, in DIR/difference-N.txt for the entry N.
 * Whoever has to prove a difference later needs both, and the node may be gone then. */
#ifndef KZ_MIRROR_DIVERGENCE_REPORT_H
#define KZ_MIRROR_DIVERGENCE_REPORT_H

#include "statemachine/record/record.h"

/* An entry as one side has it. */
struct kz_version {
    uint64_t term;
    const uint8_t *record; /* NULL: it has none */
    uint32_t size;
    enum kz_result result;
};

struct kz_divergence_report {
    uint64_t index;
    const char *text; /* what differs */
    const char *node; /* the address of the one that sent it */
    struct kz_version sent;
    struct kz_version own;
};

/* Adds DIFFERENCE to its file in the directory DATA, durably. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_divergence_report_save(const char *data,
                                         const struct kz_divergence_report *difference,
                                         struct kz_error *error);

#endif
