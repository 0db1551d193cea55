/* SPDX-License-Identifier: Apache-2.0 */
/* The format of the file of invitations. Integers are little-endian.
 *
 *   OFFSET     SIZE FIELD
 *        0        8 "kezekinv"
 *        8        4 format version (1)
 *       12        4 the number n of invitations
 *       16    140 n the invitations, in ascending order of their kindergartens
 *   16+140 n      8 XXH3-64 of all earlier bytes
 *
 * An invitation has the members of struct kz_invitation:
 *
 *   OFFSET SIZE FIELD
 *        0    4 kindergarten
 *        4    4 issuer
 *        8   32 issuer_key_hash
 *       40   32 secret_hash
 *       72    8 expires_at
 *       80    8 used_at
 *       88   32 key_hash
 *      120    8 tried_again_at
 *      128    4 other_link_count
 *      132    4 removed_count
 *      136    4 actor
 */
#ifndef KZ_INVITATIONS_FILE_FORMAT_H
#define KZ_INVITATIONS_FILE_FORMAT_H

#include "client/services/gateway/invitations/invitation.h"

#define KZ_INVITATIONS_MAX 20000

/* The size of a file with COUNT invitations. */
#define KZ_INVITATION_FILE_SIZE(count) (24 + 140 * (size_t)(count))

/* The invitations of a gateway, with at most one for each kindergarten. */
struct kz_invitations {
    uint32_t count;
    struct kz_invitation items[KZ_INVITATIONS_MAX]; /* Sorted by kindergarten. */
};

/* Writes the KZ_INVITATION_FILE_SIZE(INVITATIONS->count) bytes of the file to OUT. */
void kz_invitation_file_encode(const struct kz_invitations *invitations, uint8_t *out);

/* Decodes a file of SIZE bytes. After an error, OUT_INVITATIONS is empty.
 * Errors: KZ_CORRUPT, KZ_NEWER. */
enum kz_status kz_invitation_file_decode(const uint8_t *bytes, size_t size,
                                         struct kz_invitations *out_invitations);

#endif
