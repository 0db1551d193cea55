/* SPDX-License-Identifier: Apache-2.0 */
/* An invitation of a kindergarten's head, and its state. An invitation grants no right: it only
 * tells an administrator which device has used the kindergarten's link.
 *
 * The state is never stored. It is derived from the invitation and the ledger, so an approval or a
 * removal through another gateway or the command line has the same effect as one through this
 * gateway. These functions perform no I/O.
 *
 * An invitation is for a whole kindergarten, whichever of its sections it names. */
#ifndef KZ_INVITATIONS_INVITATION_H
#define KZ_INVITATIONS_INVITATION_H

#include "client/replay/history/change_index.h"
#include "statemachine/rules/machine.h"

#define KZ_INVITATION_SECRET_SIZE 16
/* A link works until the end of this many days after the day on which it was created. */
#define KZ_INVITATION_VALID_DAYS 14
/* A device can be approved for this long after its link has expired. The invitation is then
 * forgotten. This must be shorter than the ledger remembers request ids (R29). */
#define KZ_INVITATION_RETENTION_MS (INT64_C(90) * 24 * 60 * 60 * 1000)

/* Times are those of the cluster, in milliseconds since 1970 UTC. */
struct kz_invitation {
    uint32_t kindergarten;
    uint32_t issuer; /* The actor of the administrator who created the link. */
    uint8_t issuer_key_hash[KZ_HASH_SIZE];
    uint8_t secret_hash[KZ_HASH_SIZE];
    int64_t expires_at;
    /* The remaining members are zero until a device uses the link. */
    int64_t used_at;
    uint8_t key_hash[KZ_HASH_SIZE];
    int64_t tried_again_at; /* When another device first opened the used link, or 0. */
    /* The number of other links with which the device has waited at the same time. It is stored,
     * so that rejecting one of them does not make the others look harmless. */
    uint32_t other_link_count;
    uint32_t removed_count; /* The number of removed actors that the device had at `used_at`. */
    uint32_t actor;         /* The actor number that is reserved for the approval, or 0. */
};

enum kz_invitation_state {
    KZ_INVITATION_VALID,    /* The link can be used. */
    KZ_INVITATION_EXPIRED,  /* The link was not used in time. */
    KZ_INVITATION_WAITING,  /* A device has used the link and is not approved yet. */
    KZ_INVITATION_APPROVED, /* That device is a head of at least one section. */
    KZ_INVITATION_ENDED,    /* The issuer or the device was removed, or the retention is over. */
};

/* What the ledger says about a device's key. */
struct kz_invited_device {
    bool is_head; /* True if it is a head of any section of the kindergarten in question. */
    uint32_t other_role_count; /* The number of its remaining actors that have a role. */
    uint32_t removed_count;    /* The number of its actors that have none. */
};

struct kz_invited_device kz_invitation_device(const struct kz_change_index *changes,
                                              const struct kz_machine *machine,
                                              const uint8_t key_hash[static KZ_HASH_SIZE],
                                              uint32_t kindergarten);

/* Returns the state at the cluster's time NOW. It does not depend on whether the kindergarten is
 * open. */
enum kz_invitation_state kz_invitation_state(const struct kz_invitation *invitation,
                                             const struct kz_change_index *changes,
                                             const struct kz_machine *machine, int64_t now);

/* Returns the name of STATE in the HTTP API. */
const char *kz_invitation_state_name(enum kz_invitation_state state);

#endif
