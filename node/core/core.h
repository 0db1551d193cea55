/* SPDX-License-Identifier: Apache-2.0 */
/* The node without I/O. A step takes the events of one loop turn, and gives back an update. Whoever
 * calls it is the runner: the shell of kezekd, or the simulator with a whole cluster.
 *
 * Invariants:
 * 1. The core uses no clock, disk, socket, thread or random source. Time, seeds and what was read
 *    are arguments. Equal arguments give equal updates.
 * 2. The runner carries out an update in this order: identity and vote, which are durable before it
 *    goes on; writes, given to the writer in order; sends; loads; closes. If `halted` is set, only
 *    the identity is carried out.
 * 3. No answer tells what is not durable on a majority and applied here. */
#ifndef KZ_CORE_CORE_H
#define KZ_CORE_CORE_H

#include "client/common/process/logger_level.h"
#include "client/common/protocol/messages.h"
#include "client/common/protocol/result_fields.h"
#include "log/batch.h"
#include "log/files/node_files.h"
#include "log/log.h"
#include "statemachine/positions/waiting_list.h"
#include "statemachine/rules/machine.h"

#include <stdbool.h>
#include <stdint.h>

struct kz_core;

/* The number of a connection. The runner gives it, and never uses it again. */
typedef uint64_t kz_link;

enum kz_event_type {
    KZ_EVENT_PEER_DIALED = 1, /* our connection to PEER is open: we speak on it */
    KZ_EVENT_PEER_ACCEPTED,   /* a peer connected to our peer port: it speaks */
    KZ_EVENT_CLIENT_ACCEPTED,
    KZ_EVENT_FRAME,     /* a frame came on LINK; its checksum is right. Signatures in a SUBMIT are
                           checked before, for whom kz_core_checks_for() */
    KZ_EVENT_BAD_FRAME, /* LINK sent something else (STATUS says what); the core closes it */
    KZ_EVENT_DRAINED,   /* what was queued for LINK, a kz_outgoing with `tell_drained` among it, is
                           below the low-water mark */
    KZ_EVENT_CLOSED,    /* LINK is gone */
    KZ_EVENT_STORED,    /* all writes up to TICKET are durable. STATUS KZ_NO_SPACE: they took the
                           room that is kept for a full disk, so take nothing new */
    KZ_EVENT_STORE_FAILED, /* the write TICKET failed with STATUS (KZ_NO_SPACE: it is tried again;
                              else halt) */
    KZ_EVENT_LOADED, /* the load TICKET gave BATCH (and RESULTS where asked), or failed with STATUS;
                        KZ_CORRUPT: FAULT says what is damaged */
    KZ_EVENT_REPAIRED, /* the repair TICKET is durable, or was refused with STATUS */
    KZ_EVENT_HASHED,   /* the hashes that were ordered last gave HASHES */
    KZ_EVENT_CLOCK,    /* whether the kernel says that this machine's clock is synchronized. Until
                          this event comes it is not */
    KZ_EVENT_STOP,     /* SIGTERM: hand leadership over, drain for some seconds, then `stopped` */
};

/* What the check of a record's signature found. It depends on the record, the cluster and the clock
 * alone: whose key signed, the core compares when it judges the command. */
enum kz_check {
    KZ_CHECK_RIGHT = 0,
    KZ_CHECK_WRONG, /* no signature, or not that of this record, key and cluster */
    KZ_CHECK_STALE, /* it is right, and was not made within KZ_SIGNED_MS of the real clock */
    KZ_CHECK_END,
};

struct kz_event {
    enum kz_event_type type;
    kz_link link;
    uint64_t peer; /* PEER_DIALED: the raft id dialed */
    /* PEER_DIALED, PEER_ACCEPTED, CLIENT_ACCEPTED: the other side's public key, KZ_PUBLIC_KEY_SIZE
     * bytes, which stays as long as the link; and whether the other side is on this machine. The
     * runner may use them for FRAME too. */
    const uint8_t *key;
    bool is_local;
    struct kz_frame frame;
    uint64_t ticket;
    enum kz_status status;  /* FRAME: KZ_OK; KZ_UNAVAILABLE: a SUBMIT that can not be checked, since
                               too many are; it is told to come back */
    struct kz_batch *batch; /* LOADED: the core takes the reference over */
    const uint8_t *results; /* LOADED with results: one byte for each entry of the batch */
    struct kz_fault fault;  /* LOADED with KZ_CORRUPT */
    uint64_t used_bytes;    /* STORED: size of the ledger's file; 0: unknown */
    const uint8_t *verdicts;        /* FRAME, a SUBMIT: an enum kz_check for each of its commands,
                                       signed or not; NULL: none is checked */
    const struct kz_hashes *hashes; /* HASHED */
    bool synchronized;              /* CLOCK */
};

struct kz_outgoing {
    kz_link link;
    uint8_t *bytes; /* whole frames; malloc'ed; the runner takes it over and frees it */
    size_t size;
    bool tell_drained; /* answer with KZ_EVENT_DRAINED as soon as what is queued for LINK is below
                          the low-water mark */
};

struct kz_write_order {
    uint64_t ticket; /* grows by one with each write */
    uint64_t drop_from;
    struct kz_batch *batch; /* NULL: results alone. Stays as it is until STORED */
    uint64_t result_first;
    uint8_t *results; /* malloc'ed; the runner takes it over and frees it; NULL: none */
    uint32_t result_count;
};

/* To be carried out in order with the writes. What it points to stays as it is until REPAIRED. */
struct kz_repair_order {
    uint64_t ticket;
    struct kz_log_repair repair;
};

struct kz_load_order {
    uint64_t ticket;
    uint64_t first;
    uint32_t count_max;
    size_t size_max;
    bool with_results;
    bool is_quiet; /* no line in the journal when it fails: it is asked for again and again */
};

/* The hashes that a checkpoint of entry AT needs: the Merkle root of the ledger up to it, and that
 * of the positions of those who WAITED then. Answered by KZ_EVENT_HASHED. */
struct kz_hash_order {
    uint64_t at;                    /* 0: nothing is ordered */
    struct kz_waiting_copy waiting; /* of kz_allocator_system; the runner takes it over */
};

struct kz_hashes {
    uint64_t at;
    uint64_t unread; /* 0; or the ledger can not be read from this entry on: nothing is hashed */
    uint8_t root[KZ_HASH_SIZE];
    uint32_t queues; /* 0: no positions, and their root is all zero */
    uint8_t positions[KZ_HASH_SIZE];
};

/* A line for the log: an event's name and `key=value` pairs. */
struct kz_log_event {
    enum kz_logger_level level;
    char text[512];
};

/* Arrays and what they point to belong to the core, and stay until the next step. Exceptions say
 * that the runner takes them over. */
struct kz_update {
    const struct kz_identity *identity; /* NULL: unchanged */
    const struct kz_vote *vote;         /* NULL: unchanged */
    const struct kz_write_order *writes;
    uint32_t write_count;
    const struct kz_outgoing *outgoing; /* at most one for each link */
    uint32_t outgoing_count;
    const struct kz_load_order *loads;
    uint32_t load_count;
    const struct kz_repair_order *repairs;
    uint32_t repair_count;
    struct kz_hash_order hash;
    const kz_link *closes; /* to be closed after what is queued for them was sent */
    uint32_t close_count;
    const struct kz_log_event *notices;
    uint32_t notice_count;
    const struct kz_membership_fields
        *dial;        /* peers to keep a connection to (self among them); NULL: unchanged */
    uint64_t wake_ms; /* step again at this monotonic time, if not before */
    bool stopped;     /* after STOP: the process may end */
    bool halted;      /* the node can not go on: HALT says what, where, what to do */
    struct kz_error halt;
};

/* What the runner found in the ledger, by kz_log_last_index() and the like. */
struct kz_core_ledger {
    uint64_t last_index;            /* 0: empty */
    uint64_t applied;               /* kz_log_applied_index() */
    const struct kz_term_run *runs; /* the ledger's own, until something is appended */
    uint32_t run_count;
    uint64_t used_bytes;
    struct kz_membership_fields members; /* the last membership that can be read; count 0: none */
};

struct kz_core_image;

/* Whether a node is to lead, in order: a leader hands over to a node that comes later here. */
enum kz_lead {
    KZ_LEAD_NOT_NOW = -2, /* it is not ready */
    KZ_LEAD_NEVER = -1,   /* only when no other node can */
    KZ_LEAD_ANY = 0,      /* like any other */
    KZ_LEAD_PREFER = 1,   /* whenever it can */
};

struct kz_core_options {
    uint64_t id;
    /* The texts of these two stay as long as the core. */
    struct kz_member self;             /* own addresses */
    struct kz_membership_fields first; /* --cluster, for the first start; with a ledger, its keys
                                          count. Count 0 with JOIN */
    bool join;                   /* an empty node waits to be added to a cluster, and founds none */
    struct kz_identity identity; /* as read from or made for the directory */
    struct kz_vote vote;
    struct kz_core_ledger ledger;
    const struct kz_allocator *allocator;
    uint64_t seed; /* a random number of this process */
    enum kz_lead lead;
    uint32_t election_timeout_ms;
    uint32_t heartbeat_ms;
    uint32_t refusals_per_minute; /* refused entries that an actor may have; 0: limits.h's */
    uint32_t pending_max;         /* commands in flight in all; 0: limits.h's */
    uint32_t digest_interval;     /* entries, KZ_DIGEST_INTERVAL; 0 for that; equal on all nodes */
    uint64_t entries_max;         /* that the ledger takes; 0: limits.h's */
    uint64_t state_bytes_max;     /* of the state in memory: new applications are refused from there
                                     on; 0: no bound */
    struct kz_core_image *image;  /* to start from, of this ledger (state_image.h); taken over by a
                                     core  that is created; NULL: replay from the first entry */
    uint64_t scrub_pass_ms;       /* the whole ledger is read once in so long; 0: not for that */
    uint64_t scrub_bytes_per_s;   /* and at least so many bytes a second; 0: not for that */
    /* Signs TEXT with this node's key, and tells whether SIGNATURE is that of a public KEY. Both
     * are pure: a text has one signature. */
    bool (*sign)(const void *sign_key, const void *text, size_t size,
                 uint8_t out_signature[static KZ_SIGNATURE_SIZE]);
    bool (*is_signed)(const uint8_t key[static KZ_PUBLIC_KEY_SIZE], const void *text, size_t size,
                      const uint8_t signature[static KZ_SIGNATURE_SIZE]);
    const void *sign_key;
    bool demo_clock; /* the stamping clock is a demonstration's: it runs at a rate, so the
                        wall-against-monotonic guard is scaled by RATE */
    uint32_t demo_rate;
};

/* Errors: KZ_MISMATCH, KZ_CORRUPT, KZ_NO_MEMORY, with a sentence. */
enum kz_status kz_core_create(const struct kz_core_options *options, struct kz_core **out_core,
                              struct kz_error *error);
void kz_core_destroy(struct kz_core *core);

/* Saves the state as an image (state_image.h). ENTRY: the last entry that was applied, as read from
 * the ledger. WRITE takes the image's bytes one after the other, and fails with a status of its
 * own. O(state). */
enum kz_status kz_core_save(const struct kz_core *core, const struct kz_batch *entry, void *context,
                            enum kz_status (*write)(void *context, const void *bytes, size_t size));

/* Makes one step with COUNT events (0: only time passed) at the monotonic time NOW_MS. WALL_MS is
 * the time that new entries carry, in milliseconds since 1970 UTC. After `halted` it must not be
 * called again. */
void kz_core_step(struct kz_core *core, uint64_t now_ms, int64_t wall_ms,
                  const struct kz_event *events, uint32_t count, struct kz_update *out_update);

/* Returns: whether the runner checks the signatures of commands from a client with KEY. Only a
 * leader needs that, and only from who may ask for commands at all: whom nobody knows costs no
 * check. */
bool kz_core_checks_for(const struct kz_core *core, const uint8_t key[static KZ_PUBLIC_KEY_SIZE],
                        bool is_local);

/* The usual round trip to another member (peers/round_trip.h). */
struct kz_trip {
    uint64_t node;
    uint32_t ms;
};

/* For /livez, /readyz, /metrics and tests. */
struct kz_core_figures {
    uint8_t role; /* as kz_status_view.role */
    uint64_t term, leader, last_index, stored_index, commit_index, applied_index;
    uint64_t elections, proposals, answers, reads, confirm_rounds, refused_without_entry,
        over_quota;
    uint64_t clients, watchers, pending_commands, pending_reads;
    uint64_t voters, standbys; /* of the membership as this node knows it */
    int64_t ledger_time;
    int64_t ledger_ahead_ms; /* of the clocks; 0: it is not (timestamps.h) */
    int64_t clock_off_ms;    /* this node's, from those of most voters; 0: it is right */
    bool serves;             /* linearizable reads, and knows a leader */
    uint8_t clock_trouble;   /* enum kz_reason: why the leader's clock may not stamp; 0: it may */
    bool disk_full;          /* commands are refused until there is room */
    bool memory_full;        /* applications are refused: the state has `state_bytes_max` */
    bool is_due;             /* the clock has made an entry due that is not here yet */
    bool ledger_large;       /* half of the entries that a ledger can hold are used */
    uint64_t damaged_index;  /* an entry that is damaged here and not repaired yet; 0: none known */
    uint64_t damaged, repaired; /* ever found damaged, and repaired, by this process */
    uint64_t scrubbed_index;    /* of the pass that is under way */
    uint64_t scrub_passes;
    int64_t scrub_last_ms;                  /* wall time at the end of the last pass, 0: none yet */
    uint64_t refused_askers[KZ_REASON_END]; /* commands, questions and changes, by the reason */
    uint64_t replay_target;                 /* while starting: the index to reach */
    uint64_t digest_at;                     /* the last index whose digest is an entry; 0: none */
    uint32_t digests_due;                   /* indexes that may have one, behind that */
    uint32_t digest_differs; /* voters whose last report about the last or next one differs */
    uint32_t rules;          /* the version that holds */
    uint32_t rules_known;    /* the newest that this build knows */
    struct kz_trip trips[KZ_MEMBERS_MAX];
    uint32_t trip_count;
    struct kz_machine_figures machine;
};

void kz_core_figures(const struct kz_core *core, struct kz_core_figures *out_figures);

#define KZ_HEALTH_SIZE_MAX KZ_STATUS_HEALTH_SIZE_MAX

/* Whether this node stores what the leader sends, and its cluster takes writes. */
struct kz_health {
    bool ready;
    uint64_t behind; /* entries that the leader told of and that are not applied here */
    char text[KZ_HEALTH_SIZE_MAX]; /* a line for people: how it is, and if not ready, why */
};

/* The one answer for /readyz, systemd, `kezek endpoint health` and the metric `kezek_ready`. */
void kz_core_health(struct kz_core *core, struct kz_health *out_health);

#endif
