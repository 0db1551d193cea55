/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the actors of a head's key with the sections of its kindergarten (sections.h).
 *
 * A key needs one actor for each section, and each is a separate entry. A key that lacks a section
 * is therefore in the middle of an approval or of a removal, which the state cannot distinguish: a
 * removed actor names no kindergarten. The queue change index has a row for each `actor` entry, in
 * separate lists like those of wish_and_place_rows.h.
 *
 * The lookups answer as of the last entry that MACHINE applied, which CHANGES must include. */
#ifndef KZ_HISTORY_HEAD_RIGHTS_H
#define KZ_HISTORY_HEAD_RIGHTS_H

#include "client/replay/history/change_index.h"

#define KZ_KEY_PREFIX_SIZE 16 /* The bytes of a key's hash that a row has. */

/* Appends the row of ENTRY, if it has one, to ROWS. ENTRY is the last entry that MACHINE applied.
 * Returns false if memory runs out. */
bool kz_head_rights_add_row(struct kz_steps *rows, const struct kz_machine *machine,
                            const struct kz_entry *entry);

/* Returns the lowest actor with which the key is a head of exactly KINDERGARTEN, or 0. */
uint32_t kz_head_rights_actor(const struct kz_machine *machine,
                              const uint8_t key_hash[static KZ_HASH_SIZE], uint32_t kindergarten);

/* Iterates in ascending order over the key's actors that are heads of any section of the
 * kindergarten that KINDERGARTEN belongs to. The `number` of ACTOR must start at 0. */
bool kz_head_rights_next(const struct kz_change_index *changes, const struct kz_machine *machine,
                         const uint8_t key_hash[static KZ_HASH_SIZE], uint32_t kindergarten,
                         struct kz_actor_fields *actor);

/* Returns true if the key has lost a section of the kindergarten that KINDERGARTEN belongs to, and
 * has not been approved again since. An approval begins with the actor for the parent's number.
 * The cost is quadratic in the number of the key's `actor` entries. */
bool kz_head_rights_were_revoked(const struct kz_change_index *changes,
                                 const struct kz_machine *machine,
                                 const uint8_t key_hash[static KZ_HASH_SIZE],
                                 uint32_t kindergarten);

/* Returns the kindergarten of which the removed ACTOR was last a head with its present key, or 0.
 */
uint32_t kz_head_rights_former_kindergarten(const struct kz_change_index *changes,
                                            const struct kz_actor_fields *actor);

/* Returns the index of the last `actor` entry about the actor NUMBER that precedes the entry
 * BEFORE, or 0. OUT_KEY receives the beginning of the key hash that the actor had after it. If the
 * actor was defined again since, the cost is linear in the number of all queues and actors. */
uint32_t kz_head_rights_definition(const struct kz_change_index *changes,
                                   const struct kz_machine *machine, uint32_t number,
                                   uint64_t before, uint8_t out_key[static KZ_KEY_PREFIX_SIZE]);

#endif
