/* SPDX-License-Identifier: Apache-2.0 */
/* The complete state of a node's core, the half of the node that performs no I/O. Each part is
 * declared in the header of the module that owns it.
 *
 * Invariants:
 * 1. The Raft driver, `driver`, exists if and only if the phase is KZ_RUNNING.
 * 2. The state machine's applied index never exceeds Raft's commit index.
 * 3. If an applied entry's result is not yet durable, the result is in the buffer `results`.
 */
#ifndef KZ_CORE_STATE_H
#define KZ_CORE_STATE_H

#include "node/core/clients/authorization.h"
#include "node/core/clients/inflight.h"
#include "node/core/clients/intake.h"
#include "node/core/clients/membership_changes.h"
#include "node/core/clients/preconditions.h"
#include "node/core/clients/read_requests.h"
#include "node/core/core.h"
#include "node/core/diagnostics.h"
#include "node/core/ledger/checkpoints.h"
#include "node/core/ledger/confirmed_clock.h"
#include "node/core/ledger/digest_and_version_agreement.h"
#include "node/core/ledger/leader_preference.h"
#include "node/core/ledger/scheduled_entries.h"
#include "node/core/ledger/startup_replay.h"
#include "node/core/ledger/storage_requests.h"
#include "node/core/ledger/timestamps.h"
#include "node/core/peers/clock_skew.h"
#include "node/core/peers/connection_table.h"
#include "node/core/peers/disk_stall.h"
#include "node/core/peers/membership_view.h"
#include "node/core/peers/peers.h"
#include "node/core/raft/driver.h"
#include "node/core/repair/repair.h"
#include "node/core/repair/scrub.h"
#include "node/core/step/invariants.h"
#include "statemachine/base/xxh3_hash.h"

enum kz_phase {
    KZ_REPLAYING,     /* The node is replaying its ledger at startup. */
    KZ_BOOTSTRAPPING, /* The ledger is empty, and the node is contacting the other nodes. */
    KZ_STORING,       /* The first entry of a new cluster's ledger is being written to the disk. */
    KZ_RUNNING,
};

struct kz_core {
    /* ---- Configuration ---- */
    /* A copy of the options given at startup. The core does not own the data that their pointers
     * refer to. */
    struct kz_core_options options;

    /* ---- The current step ---- */
    uint64_t now_ms;
    int64_t wall_ms;
    struct kz_log_event log_events[KZ_LOG_EVENTS_MAX];
    uint32_t log_event_count;

    /* ---- Lifecycle ---- */
    enum kz_phase phase;
    bool stopping;
    /* True if this leader is stopping and has begun to transfer its leadership. */
    bool handing_over;
    bool stopped;
    bool halted;
    uint64_t stop_deadline_ms;
    /* The time at which the core reports its halt to the I/O shell. The report can be delayed, so
     * that messages that were already sent have time to reach the peers. The core sends nothing new
     * during the delay. */
    uint64_t halt_due_ms;
    struct kz_error halt;
    /* The metrics that are cumulative counters. kz_core_metrics() computes all other metrics on
     * demand. */
    struct kz_core_metrics metrics;
    struct kz_invariants previous;

    /* ---- Raft, and the leadership as of the last step ---- */
    struct kz_driver *driver;
    struct kz_vote vote;
    /* True if the identity, or the term and vote, changed since the I/O shell last received them.
     */
    bool identity_changed;
    bool vote_changed;
    bool is_storing_vote; /* True while the I/O shell writes them. */
    enum kz_driver_role role;
    uint64_t term;
    uint64_t leader;
    /* The last time at which a leader was known, or else the time at which Raft started. */
    uint64_t led_ms;
    bool is_leaderless; /* True if the current absence of a leader has been logged. */
    /* True if this leader has logged the warning `voter_far` since it was elected. The warning says
     * that an election would need the vote of a node with a high network latency. */
    bool is_far_voter_logged;

    /* ---- Peers ---- */
    struct kz_identity identity;
    /* The state that this node reports in its hello messages. Some fields are not kept here,
     * because peer_admission.c computes them each time that it builds a hello. */
    struct kz_peer_state own;
    struct kz_links links;
    struct kz_peer peers[KZ_PEERS_MAX];
    uint32_t peer_count;
    struct kz_members members; /* The last applied membership. */
    /* The ledger index of the last applied `membership` entry, or 0 if there is none. */
    uint64_t members_index;
    uint64_t id_max;          /* The highest node id in any membership that was ever applied. */
    struct kz_members dialed; /* The nodes to stay connected to (see membership_view.h). */
    /* The index of the newest membership that a peer has reported, or 0. */
    uint64_t reported_members_index;
    /* The id of a node that an operator wants to add, or 0. The leader dials it to learn its
     * key. */
    uint64_t candidate;
    uint64_t candidate_until_ms; /* The time until which `candidate` is dialed. */
    struct kz_clock clock;
    struct kz_confirmed_clock confirmed_clock;
    /* The time since which peers have reported that this node was removed, or 0 if they have
     * not. */
    uint64_t removed_since_ms;
    /* The error with which this node halts because its data directory was rolled back to an older
     * copy. Its status is KZ_OK until a peer reports such a rollback. */
    struct kz_error rollback_report;
    bool dial_changed;
    /* The last time at which this node's hello messages were checked for changes. Setting it to 0
     * forces a check. */
    uint64_t hellos_checked_ms;

    /* ---- The ledger ---- */
    struct kz_machine *machine;
    uint64_t applied;
    uint64_t applied_term;
    struct kz_progress progress;
    struct kz_hash128 applied_record; /* The hash that ties a state image to that entry. */
    uint64_t used_bytes;
    struct kz_storage storage;
    struct kz_disk_timing disk_timing; /* The latest report of the I/O shell. */
    struct kz_disk_slowness disk_slowness;
    struct kz_results results;
    struct kz_startup_replay replay;
    uint64_t machine_seed; /* The seed of the state machine's hash tables. */
    /* The size in bytes of the state image that was loaded at startup, or 0 if none was. The state
     * machine keeps using the image's memory, so this counts towards the size of the state. */
    uint64_t image_size;
    struct kz_agreement comparison;
    struct kz_checkpoints checkpoints;
    struct kz_scheduled_entries scheduled;
    int64_t stamped; /* The timestamp of the last entry in this leader's log. */
    /* The time since which this leader's clock has been untrusted, or 0 if the clock is trusted or
     * the node is not the leader. */
    uint64_t untrusted_since_ms;
    struct kz_leader_preference leader_preference;
    /* Tracks how long the ledger's time has been ahead of the voters' clocks. */
    struct kz_persistent_condition ledger_ahead;
    /* Tracks how long this node's clock has differed from those of a quorum. */
    struct kz_persistent_condition clock_off;
    /* The reason why the leader's clock is not trusted to timestamp entries, or KZ_REASON_NONE if
     * it is trusted. */
    enum kz_reason clock_trouble;
    bool waits_after_boot; /* True if that trouble is only the leader's wait after a boot. */
    bool is_ledger_size_logged;
    bool is_join_logged;

    /* ---- Repair ---- */
    struct kz_repair repairing;
    struct kz_scrub scrub;

    /* ---- Clients ---- */
    struct kz_refusal_log refusal_log;
    uint64_t actors_index; /* The index of the last applied `actor` entry. */
    /* The value of `actors_index` when the connected clients' rights were last checked. If the two
     * differ, a user account has changed since, and the affected clients must be notified. */
    uint64_t notified_actors_index;
    /* The value of `members_index` when clients were last notified of a membership change. */
    uint64_t notified_members_index;
    /* True if clients were notified that this node lags far behind the leader. */
    bool notified_behind;
    struct kz_inflight inflight;
    struct kz_subject_entries subjects;
    struct kz_quota quota;
    struct kz_intake_cache intakes;
    struct kz_reads reads;
    struct kz_changes changes;
    /* The events of the SUBMIT frames that arrived in this step. */
    const struct kz_event **submits;
    uint32_t submit_count;
    uint32_t submit_capacity;
    /* The number of commands in this step that got BUSY because too many were in flight. */
    uint32_t busy_count;
    bool has_more; /* True if this step left work that the next step can do immediately. */
};

/* Returns true if the identity, the term and the vote in CORE are those on the disk. */
static inline bool kz_core_is_vote_durable(const struct kz_core *core)
{
    return !core->identity_changed && !core->vote_changed && !core->is_storing_vote;
}

#endif
