/* SPDX-License-Identifier: Apache-2.0 */
/* All steps of a ledger's queues (client/replay/explain/queue_steps.h), in the file DIR/trail
 * beside it. So why a position changed is told without a replay, at a cost that follows the queue's
 * history alone.
 *
 * The file is rows of 48 bytes, which only come in addition:
 *
 *   header | step | step | … | seal | step | … | seal
 *
 *   HEADER: OFFSET SIZE FIELD                 SEAL: OFFSET SIZE FIELD
 *                0    8 "trail 2", a zero              0    8 XXH3-64 of the rows since the last
 *                8    8 device                                seal, with its checksum as seed
 *               16    8 inode                          8    8 term of the entry below
 *               24   16 time of birth: s, ns          16    4 the last entry whose steps are there
 *               40    8 zero                          20    8 zero: no step has territory 0
 *                                                     28    4 zero
 *                                                     32   16 XXH3-128 of that entry's record
 *
 * The file is a cache of this machine, not a part of the ledger, and believed only beside the file
 * that its header names (ledger_binding.h). A seal counts if its entry stands in the ledger with
 * that term and record. (Equal index and term: raft makes all entries before equal too.)
 *
 * Invariants:
 * 1. Steps are in the order of their entries. Rows behind the last good seal are dropped when the
 *    file is opened: whoever replays the ledger adds them again.
 * 2. Room is allocated on the disk before it is written to, so a full disk is a status. */
#ifndef KZ_HISTORY_CHANGE_INDEX_H
#define KZ_HISTORY_CHANGE_INDEX_H

#include "client/replay/explain/queue_steps.h"
#include "client/replay/history/change_index_rows.h"
#include "client/replay/history/ledger_binding.h"
#include "log/log.h"

struct kz_change_index {
    int file;
    struct kz_ledger_binding ledger;
    struct kz_step *rows; /* mapped; the first is the header */
    uint32_t count;
    uint32_t capacity;
    uint32_t sealed;   /* rows up to the last seal */
    uint64_t checksum; /* of that seal */
    uint64_t end;      /* the last entry whose steps are sealed; 0: none */
    struct kz_change_rows lists;
};

/* Opens the trail of DATA, whose ledger is LOG, or begins one. Where no file can be written, or a
 * running follower writes it, this one is kept in memory. O(steps): 0.1 s for two million. Errors:
 * KZ_IO, KZ_NO_SPACE, KZ_NO_MEMORY. */
enum kz_status kz_change_index_open(const char *data, struct kz_log *log,
                                    struct kz_change_index *out_trail, struct kz_error *error);

/* Returns: whether another process has the trail of DATA open, a running follower, say. */
bool kz_change_index_is_open(const char *data);

/* Gives back the room that is not used. Rows without a seal are lost. */
void kz_change_index_close(struct kz_change_index *trail);

/* Adds COUNT steps of the next entry. Errors: KZ_NO_SPACE, KZ_IO; nothing was added. */
enum kz_status kz_change_index_add(struct kz_change_index *trail, const struct kz_step *steps,
                                   uint32_t count, struct kz_error *error);

/* Makes room for COUNT more steps. Errors: as above. */
enum kz_status kz_change_index_reserve(struct kz_change_index *trail, uint32_t count,
                                       struct kz_error *error);

/* Notes that all steps up to the last entry of BATCH are there. Errors: as above. */
enum kz_status kz_change_index_seal(struct kz_change_index *trail, const struct kz_batch *batch,
                                    struct kz_error *error);

/* Finds the step with which APPLICATION came. Returns: NULL if the ledger has no such application,
 * or refused it. O(log steps). */
const struct kz_step *kz_change_index_find(const struct kz_change_index *trail,
                                           uint64_t application);

#endif
