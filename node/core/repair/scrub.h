/* SPDX-License-Identifier: Apache-2.0 */
/* The scrub, a background pass that reads the whole ledger at a configured pace. It finds
 * corruption early, while the other nodes still have intact copies. */
#ifndef KZ_REPAIR_SCRUB_H
#define KZ_REPAIR_SCRUB_H

#include "node/core/ledger/storage_requests.h"

struct kz_scrub {
    uint64_t next; /* The index of the next entry to read, or 0 if the first pass has not begun. */
    uint64_t due_ms;
    uint64_t ticket; /* The serial number of the disk read in progress, or 0 if there is none. */
};

void kz_scrub_run(struct kz_core *core);
void kz_scrub_on_loaded(struct kz_core *core, const struct kz_pending_load *load,
                        const struct kz_batch *batch);

#endif
