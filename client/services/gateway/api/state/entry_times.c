/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the times of entries from the mirror's ledger. */
#include "client/services/gateway/api/state/entry_times.h"

/* The last result is cached, because nearly all calls ask for the same entry: the last one that the
 * latest checkpoint covers. */
int64_t kz_entry_time(struct kz_gateway *gateway, uint64_t index)
{
    struct kz_batch *batch = NULL;
    struct kz_error error;
    uint32_t size = 0;

    if (index == 0) return 0; /* No checkpoint has been signed yet. */
    if (gateway->cached_entry_index == index) return gateway->cached_entry_time;
    enum kz_status status = kz_mirror_read_entry(gateway->mirror, index, &batch, &error);
    if (status != KZ_OK) {
        /* KZ_NOT_FOUND only means that the entry has not arrived yet, so it is not a disk error. */
        if (status != KZ_NOT_FOUND) kz_mirror_note_disk_error(gateway->mirror, &error);
        return 0;
    }
    gateway->cached_entry_time = kz_record_time(kz_batch_record(batch, 0, &size));
    gateway->cached_entry_index = index;
    kz_batch_release(batch);
    return gateway->cached_entry_time;
}

uint64_t kz_entry_last_proved(struct kz_gateway *gateway, const struct kz_application_view *view,
                              int64_t *out_time)
{
    const struct kz_verified_checkpoint *verified =
        view->state == KZ_WAITING ? kz_mirror_positions_checkpoint(gateway->mirror)
                                  : kz_mirror_checkpoint(gateway->mirror);
    uint64_t at = verified->checkpoint.at;

    if (verified->entry == 0 || at < view->number || at > kz_mirror_stored(gateway->mirror))
        return 0;
    *out_time = kz_entry_time(gateway, at);
    return *out_time == 0 ? 0 : at;
}
