/* SPDX-License-Identifier: Apache-2.0 */
/* The state after an earlier entry: the newest image before it, and a short replay. */
#ifndef KZ_HISTORY_STATE_AT_ENTRY_H
#define KZ_HISTORY_STATE_AT_ENTRY_H

#include "log/log.h"
#include "statemachine/base/arena.h"
#include "statemachine/rules/machine.h"

#include <stdbool.h>

struct kz_history_state {
    struct kz_arena *arena; /* of the machine */
    struct kz_machine *machine;
};

/* Gives the state after the entry AT of LOG, whose directory is DATA. Any thread. Half a second per
 * million entries behind the image, or from the beginning when there is none. Errors: KZ_NOT_FOUND
 * (LOG ends before), KZ_CORRUPT (ERROR names the entry), KZ_NEWER, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_history_state_open(const char *data, struct kz_log *log, uint64_t at,
                                     struct kz_history_state *out_state, struct kz_error *error);

/* Opens the newest image up to AT alone. Returns: false when there is none. */
bool kz_history_state_near(const char *data, struct kz_log *log, uint64_t at,
                           struct kz_history_state *out_state);

/* Is told each entry once it is applied. Returns: KZ_OK; anything else ends the walk. */
typedef enum kz_status (*kz_past_visit)(void *context, const struct kz_machine *machine,
                                        const struct kz_entry *entry, struct kz_error *error);

/* Applies the entries of LOG behind STATE, up to TO. VISIT may be NULL. Errors: those of
 * kz_history_state_open(), and of VISIT. */
enum kz_status kz_history_state_advance(struct kz_history_state *state, struct kz_log *log,
                                        uint64_t to, kz_past_visit visit, void *context,
                                        struct kz_error *error);

void kz_history_state_close(struct kz_history_state *state);

#endif
