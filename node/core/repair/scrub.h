/* SPDX-License-Identifier: Apache-2.0 */
/* The scrub reads the whole ledger at a set pace, to find damage while the others have the entry.
 */
#ifndef KZ_REPAIR_SCRUB_H
#define KZ_REPAIR_SCRUB_H

#include "node/core/ledger/storage_requests.h"

struct kz_scrub {
    uint64_t next; /* the entry to read next; 0: the first pass has not begun */
    uint64_t due_ms;
    uint64_t ticket; /* of the load under way; 0: none */
};

void kz_scrub_run(struct kz_core *core);
void kz_scrub_on_loaded(struct kz_core *core, const struct kz_load_underway *load,
                        const struct kz_batch *batch);

#endif
