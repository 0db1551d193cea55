/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's invitations, in memory and in the file DATA/invitations.
 *
 * A request calls kz_invitation_store_load(), changes the invitations, and calls
 * kz_invitation_store_save() before it responds.
 *
 * Invariants:
 * 1. The file is replaced atomically, and is durable when a save succeeds.
 * 2. Between requests, the invitations in memory are those of the file. After a failed save they
 *    are read again.
 * 3. A file that cannot be read is never replaced, and never counts as empty.
 * 4. A hung disk blocks the caller once, for 5 seconds. Loading then fails until the disk answers.
 */
#ifndef KZ_INVITATIONS_STORE_H
#define KZ_INVITATIONS_STORE_H

#include "client/services/gateway/invitations/file_format.h"

struct kz_invitation_store;

/* DATA is the mirror's directory, whose lock excludes other writers. It must outlive the store. */
struct kz_invitation_store *kz_invitation_store_create(const char *data);
void kz_invitation_store_destroy(struct kz_invitation_store *store);

/* Returns the invitations, and reads the file first if necessary. Returns NULL if that fails. This
 * function and the next log the first of consecutive failures. */
struct kz_invitations *kz_invitation_store_load(struct kz_invitation_store *store);

/* Writes the file. Returns false if that fails, and the changes may then be lost. */
bool kz_invitation_store_save(struct kz_invitation_store *store);

/* These return NULL if there is no such invitation. The second takes linear time. */
struct kz_invitation *kz_invitations_find(struct kz_invitations *invitations,
                                          uint32_t kindergarten);
struct kz_invitation *kz_invitations_find_secret(struct kz_invitations *invitations,
                                                 const uint8_t secret_hash[static KZ_HASH_SIZE]);

/* Adds INVITATION, or replaces the one of its kindergarten. Returns false if there is no room. */
bool kz_invitations_put(struct kz_invitations *invitations, const struct kz_invitation *invitation);

/* Removes INVITATION, which must be one of INVITATIONS. */
void kz_invitations_remove(struct kz_invitations *invitations, struct kz_invitation *invitation);

/* Removes the invitations that are KZ_INVITATION_ENDED at the time NOW. */
void kz_invitations_remove_ended(struct kz_invitations *invitations,
                                 const struct kz_change_index *changes,
                                 const struct kz_machine *machine, int64_t now);

#endif
