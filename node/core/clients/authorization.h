/* SPDX-License-Identifier: Apache-2.0 */
/* Who asks. A client is known by the key of its connection, and may do what any actor with this key
 * may do (docs/reference/protocol.md, "Who asks"). Before the first actor, who is on this machine
 * may do all. */
#ifndef KZ_CLIENTS_AUTHORIZATION_H
#define KZ_CLIENTS_AUTHORIZATION_H

#include "node/core/core.h"

struct kz_principal;
struct kz_link_state;
struct kz_submitted;

/* What a role may do, besides commands, which are R30's. STATUS is for everybody. */
enum kz_right {
    KZ_MAY_ASK = 1, /* all questions */
    KZ_MAY_SEE_MEMBERS = 2,
    KZ_MAY_WATCH = 4,
    KZ_MAY_CHANGE = 8,
    KZ_MAY_ACCEPT_CLOCKS = 16,
};

/* Returns: who is at the other end of the client's LINK; valid until the next entry is applied. */
const struct kz_principal *kz_authorization_principal(const struct kz_core *core,
                                                      struct kz_link_state *link);

/* Returns: why LINK lacks RIGHT, which is counted as a refusal; NONE: it has it; STARTING: the node
 * does not know yet. */
enum kz_reason kz_authorization_demand(struct kz_core *core, struct kz_link_state *link,
                                       enum kz_right right);

/* Returns: how much of a BOUND that all clients share LINK may fill: all of it, or a quarter if
 * nobody knows the client: it is no actor, or before the first one not on this machine. So
 * strangers keep nobody else out. */
uint32_t kz_authorization_share(const struct kz_core *core, struct kz_link_state *link,
                                uint32_t bound);

struct kz_objection {
    enum kz_reason reason; /* NONE: see `result` */
    enum kz_result result; /* OK: there is no objection */
    bool is_of_state;      /* another leader may know better */
};

/* Returns: why LINK may not ask for the command ASKED, which is ENTRY. The rules judge it besides.
 */
struct kz_objection kz_authorization_deny(const struct kz_core *core, struct kz_link_state *link,
                                          const struct kz_submitted *asked,
                                          const struct kz_entry *entry);

/* What the journal was not told yet, so that nobody fills it. */
struct kz_refused_askers {
    uint64_t untold;
    uint64_t tell_ms;
};

/* Counts a refusal of who asks, and tells it in the journal. ACTOR: who the client says to be. */
void kz_authorization_refused(struct kz_core *core, const struct kz_link_state *link,
                              uint32_t actor, enum kz_reason reason);

/* ---- Quotas ---- */

/* Counts the refused entries of each actor in the present minute, so that nobody fills the ledger
 * with refusals. The minute is one of the ledger's time: all nodes count the same, and an actor has
 * no more left with the next leader.
 *
 * Actors whose numbers differ by a multiple of KZ_QUOTA_COUNTERS − 1 share a counter, which keeps
 * the memory bounded. Actor 0 has one of its own. */
#define KZ_QUOTA_COUNTERS 65536

struct kz_quota {
    uint32_t per_minute;
    int64_t minute; /* since 1970 */
    uint32_t refused[KZ_QUOTA_COUNTERS];
};

/* PER_MINUTE > 0. */
void kz_quota_init(struct kz_quota *quota, uint32_t per_minute);

/* Counts an entry of ACTOR that was refused. Its TIME is not before the last one's. */
void kz_quota_count(struct kz_quota *quota, uint32_t actor, int64_t time);

/* Returns: 0 when ACTOR may append at TIME, else the milliseconds until it may again. */
uint32_t kz_quota_wait_ms(const struct kz_quota *quota, uint32_t actor, int64_t time);

/* Returns: whose quota a refusal of ENTRY counts for. Actors that do not exist share that
 * of actor 0: else each made-up number would bring a quota of its own. */
uint32_t kz_quota_actor(const struct kz_core *core, const struct kz_entry *entry);

#endif
