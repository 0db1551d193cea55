/* SPDX-License-Identifier: Apache-2.0 */
/* The state machine's state as of an earlier ledger entry, for point-in-time queries. It is rebuilt
 * by loading the newest saved state (state image) at or before that entry and replaying the
 * remaining entries. */
#ifndef KZ_HISTORY_STATE_AT_ENTRY_H
#define KZ_HISTORY_STATE_AT_ENTRY_H

#include "log/log.h"
#include "statemachine/base/arena.h"
#include "statemachine/rules/machine.h"

struct kz_history_state {
    struct kz_arena *arena; /* The memory of the state machine. */
    struct kz_machine *machine;
};

/* Rebuilds the state after the entry AT of LOG, whose directory is DATA. Any thread may call this.
 * It takes about 0.5 s per million entries after the nearest image, or after the beginning if there
 * is no image or DATA is NULL.
 *
 * Errors:
 * - KZ_NOT_FOUND if LOG ends before AT.
 * - KZ_CORRUPT if an entry is corrupted. ERROR names the entry.
 * - KZ_NEWER if the ledger requires a newer version of this program.
 * - KZ_IO or KZ_NO_MEMORY if the ledger cannot be read.
 */
enum kz_status kz_history_state_open(const char *data, struct kz_log *log, uint64_t at,
                                     struct kz_history_state *out_state, struct kz_error *error);

/* Loads the newest saved state (state image) of the ledger LOG at or before the entry AT. DATA is
 * the ledger's data directory. No entries are replayed, so OUT_STATE may be older than AT. Returns
 * false if there is no such image, or if DATA is NULL. */
bool kz_history_state_near(const char *data, struct kz_log *log, uint64_t at,
                           struct kz_history_state *out_state);

/* The callback that receives each entry after it was applied. Any result other than KZ_OK stops the
 * replay. */
typedef enum kz_status (*kz_history_state_visit)(void *context, const struct kz_machine *machine,
                                                 const struct kz_entry *entry,
                                                 struct kz_error *error);

/* Advances STATE by applying the next entries of LOG, up to and including the index TO. Calls VISIT
 * after each entry, unless VISIT is NULL.
 * Errors: KZ_NOT_FOUND if LOG ends before TO, KZ_CORRUPT, KZ_NEWER, KZ_IO or KZ_NO_MEMORY if an
 * entry cannot be read or applied, and any error that VISIT returns. */
enum kz_status kz_history_state_advance(struct kz_history_state *state, struct kz_log *log,
                                        uint64_t to, kz_history_state_visit visit, void *context,
                                        struct kz_error *error);

void kz_history_state_close(struct kz_history_state *state);

#endif
