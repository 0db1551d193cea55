/* SPDX-License-Identifier: Apache-2.0 */
/* Applies the rules again to a whole ledger, and compares each result with the stored one. */
#ifndef KZ_AUDIT_REPLAY_H
#define KZ_AUDIT_REPLAY_H

#include "client/audit/when_option.h"
#include "log/log.h"
#include "statemachine/rules/machine.h"

#include <stdbool.h>

/* What a caller sees of each applied entry. */
struct kz_replay_step {
    uint64_t index;
    const struct kz_entry *entry;
    enum kz_result result;
    const struct kz_machine *machine;
    const struct kz_actor_fields *writer; /* its actor as it was before the entry; NULL: none */
    const uint8_t *root; /* of a `barrier` and of the last entry, when `hash` is set; else NULL */
};

struct kz_replay {
    struct kz_log *log;
    uint64_t to;
    bool hash;        /* as KZ_FEED_HASHED does */
    const char *verb; /* of its progress */
    enum kz_status (*on_step)(void *context, const struct kz_replay_step *step,
                              struct kz_error *error); /* NULL: none */
    void *context;
    uint64_t *done; /* NULL, or where the last good index is kept up to date */
};

/* Applies the entries 1 … replay->to to a new machine.
 * Errors: KZ_CORRUPT (ERROR names the first bad index), KZ_NEWER, KZ_IO, KZ_NO_MEMORY, or
 * on_step's. */
enum kz_status kz_replay_run(const struct kz_replay *replay, struct kz_machine **out_machine,
                             struct kz_error *error);

typedef enum kz_status (*kz_replay_visit)(void *context, const struct kz_replay_step *step,
                                          struct kz_error *error);

/* Gives the state that the ledger of the directory DATA had at POINT, which is found as
 * kz_point_find_last() does. ON_STEP is as above. Returns: an exit code; what is wrong was
 * reported.
 */
int kz_replay_to(const char *data, const struct kz_point *point, uint32_t territory,
                 kz_replay_visit on_step, void *context, struct kz_machine **out_machine);

/* Returns: a new machine, with a random seed. */
struct kz_machine *kz_replay_machine(void);

#endif
