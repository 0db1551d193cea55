/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a command still meets what its author saw (guarantee G33).
 *
 * The leader's state lacks the entries that it has appended but not yet applied. It therefore notes
 * the index of the last entry about each subject, and a command that states a revision waits for
 * that entry before it is compared. */
#ifndef KZ_CLIENTS_PRECONDITIONS_H
#define KZ_CLIENTS_PRECONDITIONS_H

#include "client/common/protocol/messages.h"

struct kz_core;

#define KZ_SUBJECT_SLOTS 65536

/* A hash table without keys. If two subjects share a slot, a command only waits longer. */
struct kz_subject_entries {
    uint32_t last_index[KZ_SUBJECT_SLOTS];
};

/* Notes that the leader appends ENTRY at INDEX. */
void kz_preconditions_note(struct kz_core *core, const struct kz_entry *entry, uint64_t index);

/* Forgets the entries after the index KEEP, which this node may never apply. */
void kz_preconditions_forget_after(struct kz_core *core, uint64_t keep);

/* Returns true if an entry in flight may change the revision that COMMAND states, or replaces the
 * family code that authorizes it. ENTRY is its decoded record. */
bool kz_preconditions_are_pending(const struct kz_core *core, const struct kz_command *command,
                                  const struct kz_entry *entry);

/* Returns true if COMMAND states no revision, or the present one of its subject. */
bool kz_preconditions_hold(const struct kz_core *core, const struct kz_command *command,
                           const struct kz_entry *entry);

#endif
