/* SPDX-License-Identifier: Apache-2.0 */
/* Paces the scrub, the background check for corruption, which reads the applied part of the ledger
 * one chunk at a time. */
#include "node/core/repair/scrub.h"

#include "node/core/state.h"
#include "statemachine/base/assert.h"

#define CHUNK_COUNT 1024
#define CHUNK_SIZE  (256u * 1024)
#define RETRY_MS    1000 /* The delay before a chunk that could not be read is tried again. */

/* Returns the delay in milliseconds that the scrub (the background check for corruption) adds after
 * it has read COUNT entries with a total of SIZE bytes. The delay is short enough to meet both the
 * target duration of a full pass and the minimum read speed. */
static uint64_t chunk_delay_ms(const struct kz_core *core, uint64_t count, uint64_t size)
{
    uint64_t wait = UINT64_MAX;
    if (core->options.scrub_pass_ms > 0)
        wait = core->options.scrub_pass_ms / (core->results.stored / count + 1);
    if (core->options.scrub_bytes_per_s == 0) return wait;
    uint64_t at_rate = size * 1000 / core->options.scrub_bytes_per_s;
    return at_rate < wait ? at_rate : wait;
}

void kz_scrub_run(struct kz_core *core)
{
    struct kz_scrub *scrub = &core->scrub;
    bool is_on = core->options.scrub_pass_ms > 0 || core->options.scrub_bytes_per_s > 0;
    if (!is_on || core->phase != KZ_RUNNING || core->results.stored == 0) return;
    if (scrub->ticket != 0 || core->now_ms < scrub->due_ms) return;

    if (scrub->next == 0 || scrub->next > core->results.stored) scrub->next = 1;
    uint64_t left = core->results.stored + 1 - scrub->next;
    const struct kz_pending_load load = {
        .purpose = KZ_LOAD_SCRUB,
        .request = {.first = scrub->next,
                    .count_max = left < CHUNK_COUNT ? (uint32_t)left : CHUNK_COUNT,
                    .size_max = CHUNK_SIZE,
                    .with_results = true}};
    scrub->ticket = kz_storage_load(core, &load);
    if (scrub->ticket == 0) scrub->due_ms = core->now_ms + RETRY_MS;
}

void kz_scrub_on_loaded(struct kz_core *core, const struct kz_pending_load *load,
                        const struct kz_batch *batch)
{
    struct kz_scrub *scrub = &core->scrub;
    KZ_ASSERT(scrub->ticket == load->request.ticket);
    scrub->ticket = 0;
    if (batch == NULL) {
        scrub->due_ms = core->now_ms + RETRY_MS;
        return;
    }
    scrub->next = kz_batch_end(batch);
    if (core->now_ms > scrub->due_ms + RETRY_MS) scrub->due_ms = core->now_ms;
    scrub->due_ms += chunk_delay_ms(core, batch->count, batch->size);
    if (scrub->next <= core->results.stored) return;
    core->metrics.scrub_passes++;
    core->metrics.scrub_last_ms = core->wall_ms;
}
