/* SPDX-License-Identifier: Apache-2.0 */
/* The members in a membership. Pure. */
#ifndef KZ_RAFT_MEMBER_H
#define KZ_RAFT_MEMBER_H

#include "statemachine/record/record.h"

#include <stdbool.h>

/* Returns: the member with that ID, or NULL. */
const struct kz_member *kz_member_find(const struct kz_membership_fields *members, uint64_t id);
bool kz_member_votes(const struct kz_membership_fields *members, uint64_t id);
unsigned kz_member_voters(const struct kz_membership_fields *members);

/* Returns: whether KEY is one: not all zero. */
bool kz_member_is_key(const uint8_t key[static KZ_PUBLIC_KEY_SIZE]);
/* Returns: whether ADDRESS, HOST:PORT, has a host name, which has to be looked up. "localhost" is
 * as good as 127.0.0.1. */
bool kz_member_has_name(struct kz_text address);
bool kz_member_same_text(struct kz_text a, struct kz_text b);
bool kz_member_equals(const struct kz_member *a, const struct kz_member *b);

#endif
