/* SPDX-License-Identifier: Apache-2.0 */
/* Saves the checkpoint verifier in a state image, and restores it. */
#include "client/replay/proof/checkpoint_verifier_internal.h"

#include <string.h>

#define TAG_VERIFIER 0x33415845U /* The ASCII characters "EXA3". */

/* The verifier's state as it is stored in a state image. The struct is written without encoding,
 * because only the program version that wrote an image reads it. */
struct saved {
    /* The ledger indexes of the recent `barrier` entries, up to which a later checkpoint may sign
     * the ledger. */
    uint64_t barriers[KZ_BARRIERS_KEPT];
    uint8_t roots[KZ_BARRIERS_KEPT][KZ_HASH_SIZE];
    uint64_t next_barrier;
    struct kz_signing_members members;
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_verified_checkpoint last;
    struct kz_verified_checkpoint trusted;
    struct kz_verified_checkpoint with_positions;
};

void kz_checkpoint_verifier_save(const struct kz_checkpoint_verifier *verifier,
                                 struct kz_image_writer *writer)
{
    struct saved saved;
    memset(&saved, 0, sizeof saved);
    for (unsigned i = 0; i < KZ_BARRIERS_KEPT; i++) {
        saved.barriers[i] = verifier->barriers[i].at;
        memcpy(saved.roots[i], verifier->barriers[i].root, KZ_HASH_SIZE);
    }
    saved.next_barrier = verifier->next_barrier;
    saved.members = verifier->members;
    memcpy(saved.cluster, verifier->cluster, KZ_ID_SIZE);
    saved.last = verifier->last;
    saved.trusted = verifier->trusted;
    saved.with_positions = verifier->with_positions;
    kz_image_write(writer, TAG_VERIFIER, &saved, sizeof saved);
    kz_digests_save(verifier->digests, TAG_VERIFIER, writer);
}

bool kz_checkpoint_verifier_restore(struct kz_checkpoint_verifier *verifier,
                                    struct kz_image_reader *reader)
{
    const struct saved *saved = kz_image_read(reader, TAG_VERIFIER, sizeof *saved);
    if (saved == NULL || saved->members.count > KZ_MEMBERS_MAX ||
        saved->next_barrier >= KZ_BARRIERS_KEPT)
        return false;
    for (unsigned i = 0; i < KZ_BARRIERS_KEPT; i++) {
        verifier->barriers[i] = (struct kz_barrier_info){.at = saved->barriers[i]};
        memcpy(verifier->barriers[i].root, saved->roots[i], KZ_HASH_SIZE);
    }
    verifier->next_barrier = (unsigned)saved->next_barrier;
    verifier->members = saved->members;
    memcpy(verifier->cluster, saved->cluster, KZ_ID_SIZE);
    verifier->last = saved->last;
    verifier->trusted = saved->trusted;
    verifier->with_positions = saved->with_positions;
    if (!kz_digests_open(verifier->digests, TAG_VERIFIER, reader)) return false;
    verifier->preview.membership_index = kz_digests_recorded_index(verifier->digests);
    return true;
}
