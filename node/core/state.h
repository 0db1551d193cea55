/* SPDX-License-Identifier: Apache-2.0 */
/* The whole state of a core. Each part is declared in the header of the file that owns it.
 *
 * Invariants:
 * 1. `driver` is there from the phase RUNNING on, and only then.
 * 2. The machine's applied index is never above the driver's committed index.
 * 3. Results above `results.stored` are in memory. */
#ifndef KZ_CORE_STATE_H
#define KZ_CORE_STATE_H

#include "node/core/clients/authorization.h"
#include "node/core/clients/inflight.h"
#include "node/core/clients/membership_changes.h"
#include "node/core/clients/read_requests.h"
#include "node/core/core.h"
#include "node/core/ledger/checkpoints.h"
#include "node/core/ledger/leader_preference.h"
#include "node/core/ledger/scheduled_entries.h"
#include "node/core/ledger/startup_replay.h"
#include "node/core/ledger/state_comparison.h"
#include "node/core/ledger/storage_requests.h"
#include "node/core/ledger/timestamps.h"
#include "node/core/log_events.h"
#include "node/core/peers/clock_skew.h"
#include "node/core/peers/links.h"
#include "node/core/peers/members.h"
#include "node/core/peers/peers.h"
#include "node/core/raft/driver.h"
#include "node/core/repair/repair.h"
#include "node/core/repair/scrub.h"

enum kz_phase {
    KZ_REPLAYING,     /* reading the ledger */
    KZ_BOOTSTRAPPING, /* empty: meeting the other nodes */
    KZ_STORING,       /* the first entry is being stored */
    KZ_RUNNING,
};

struct kz_core {
    /* As given at the start. */
    struct kz_core_options options; /* what its pointers lead to is not ours */

    /* This step. */
    uint64_t now_ms;
    int64_t wall_ms;
    struct kz_log_event notices[KZ_LOG_EVENTS_MAX];
    uint32_t notice_count;
    bool identity_changed; /* has to be made durable */
    bool vote_changed;     /* likewise */

    /* Where the node is in its life. */
    enum kz_phase phase;
    bool stopping;
    bool handing_over; /* a stopping leader asked a successor to take over */
    bool stopped;
    bool halted;
    uint64_t stop_deadline_ms;
    uint64_t halt_due_ms; /* a halted core stays silent until then */
    struct kz_error halt;
    struct kz_core_figures figures; /* the counters among them */

    /* Raft, and the leadership as the last step left it. */
    struct kz_driver *driver;
    struct kz_vote vote;
    enum kz_driver_role role;
    uint64_t term;
    uint64_t leader;
    uint64_t led_ms;    /* when a leader was known last, or this node began to run */
    bool is_leaderless; /* the journal says so */
    bool is_far_told;   /* this leader's journal names a far voter */

    /* Peers. */
    struct kz_identity identity;
    struct kz_peer_state
        own; /* as hellos tell it. What follows from other fields, peer_admission.c adds */
    struct kz_links links;
    struct kz_peer peers[KZ_PEERS_MAX];
    uint32_t peer_count;
    struct kz_members members; /* the last applied membership */
    uint64_t members_index;    /* its entry, 0: none */
    uint64_t id_max;           /* of all members ever applied */
    struct kz_members dialed;  /* the nodes to keep a connection to (members.h) */
    uint64_t told_index;       /* of the newest membership that a peer has told of, 0: none */
    uint64_t candidate;        /* a node that an operator wants to add, 0: none. It is dialed … */
    uint64_t candidate_until_ms; /* … for so long, to learn its key */
    struct kz_clock clock;
    uint64_t removed_since_ms; /* since then peers say that this node was removed; 0: they do not */
    struct kz_error older;     /* the first peer's word that this directory is an older copy */
    bool dial_changed;
    uint64_t greeted_ms; /* when our hellos were last looked at; 0: they have changed */

    /* The ledger. */
    struct kz_machine *machine;
    uint64_t applied;
    uint64_t applied_term;
    uint64_t used_bytes;
    struct kz_storage storing;
    struct kz_results results;
    struct kz_startup_replay replay;
    uint64_t machine_seed; /* of the machine's hash tables */
    uint64_t image_size;   /* of the image that the machine lies in, 0: in none */
    struct kz_state_comparison agreement;
    struct kz_checkpoints checkpoints;
    struct kz_scheduled_entries clockwork;
    int64_t stamped;             /* time of the last entry in this leader's log */
    uint64_t untrusted_since_ms; /* 0: the clock is trusted, or we do not lead */
    struct kz_leader_preference succession;
    struct kz_lasting ledger_ahead; /* of the clocks */
    struct kz_lasting clock_off;    /* this node's */
    enum kz_reason clock_trouble;   /* why the leader's clock may not stamp; NONE: it may */
    bool ledger_noticed;
    bool join_noticed;

    /* Repair. */
    struct kz_repair repairing;
    struct kz_scrub scrub;

    /* Clients. */
    struct kz_refused_askers refused_askers;
    uint64_t actors_index; /* the last `actor` entry that was applied */
    uint64_t actors_told;  /* clients were told who they are as of that one */
    uint64_t members_told; /* clients were told that the members are those of this entry */
    bool behind_told;      /* clients were told that this node lacks much */
    struct kz_inflight inflight;
    struct kz_quota quota;
    struct kz_reads reads;
    struct kz_changes changes;
    const struct kz_event **submits; /* the frames of this step's SUBMITs */
    uint32_t submit_count;
    uint32_t submit_capacity;
    uint32_t turned_away; /* commands of this step that were told to come back */
    bool has_more;        /* this step left work that the next one can do at once */
};

#endif
