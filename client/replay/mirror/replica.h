/* SPDX-License-Identifier: Apache-2.0 */
/* A state machine that applies entries as they come. It compares each result with the one that came
 * beside it, and each checkpoint with its own values. */
#ifndef KZ_MIRROR_REPLICA_H
#define KZ_MIRROR_REPLICA_H

#include "client/replay/history/change_index.h"
#include "client/replay/history/state_at_entry.h"
#include "client/replay/history/state_images.h"
#include "client/replay/mirror/divergence_report.h"
#include "client/replay/mirror/mirror.h"
#include "client/replay/proof/checkpoint_verifier.h"
#include "log/tlog_tiles.h"
#include "statemachine/positions/waiting_list.h"

struct kz_replica {
    struct kz_history_state state;
    uint64_t seed;         /* of its tables */
    struct kz_steps steps; /* of the entry applied last */
    enum kz_result result; /* the same */
    struct kz_change_index *trail;
    struct kz_tiles *tiles; /* of the entries applied */
    struct kz_checkpoint_verifier *examiner;
    /* Who waits where after the last `barrier` whose checkpoint will have positions. Taken over by
     * whoever proves them. */
    bool copies_waiting; /* else there is none: a copy for each morning of years would cost more
                            than all entries */
    uint64_t waiting_at; /* 0: none */
    struct kz_waiting_copy waiting;
    void (*on_entry)(void *data, const struct kz_mirror_entry *entry); /* NULL: nobody cares */
    void *data;
};

/* Begins behind the newest image that DATA has beside its LOG, or before the first entry. TRAIL
 * gets the steps of the entries behind its end. Without memory it ends the process. An
 * image that cannot be read sets WARNING. */
void kz_replica_init(struct kz_replica *replica, const char *data, struct kz_log *log,
                     struct kz_change_index *trail, struct kz_error *warning);
void kz_replica_finish(struct kz_replica *replica);

/* Applies the entries of BATCH, which has the next ones, and compares with RESULTS, one for each.
 * LEAVES are their hashes; NULL: they are worked out.
 * OUT_TAKEN: how many were right, whatever is returned. Errors about the one after them:
 * KZ_MISMATCH (another result, a wrong checkpoint, or no entry that can follow), KZ_NEWER (records
 * or rules that this program does not know; the state is as before), KZ_NO_MEMORY, KZ_NO_SPACE (for
 * the trail). */
enum kz_status kz_replica_take(struct kz_replica *replica, const struct kz_batch *batch,
                               const uint8_t *results, const uint8_t (*leaves)[KZ_LEAF_HASH_SIZE],
                               uint32_t *out_taken, struct kz_error *error);

/* Tells how the entry INDEX, which was SENT and refused, would be right here. ROOM gets its record.
 */
struct kz_version kz_replica_own(const struct kz_replica *replica, uint64_t index,
                                 const struct kz_version *sent,
                                 uint8_t room[static KZ_RECORD_SIZE_MAX]);

/* Gives what an image of the state after the last entry of BATCH, which was taken, is made of. */
struct kz_history_image kz_replica_image(const struct kz_replica *replica,
                                         const struct kz_batch *batch);

#endif
