/* SPDX-License-Identifier: Apache-2.0 */
/* A fixture with one driver, node 3. The test plays its peers and its disk, and the fixture records
 * what the driver requests. It also checks every frame: a peer can decode it, and its term and vote
 * were persisted before it was sent. */
#ifndef KZ_TEST_ALONE_H
#define KZ_TEST_ALONE_H

#include "node/core/raft/driver.h"
#include "node/core/raft/raft_messages.h"
#include "tests/node/core/raft/records.h"

#include <stdint.h>

#define KZ_ALONE_ID           3
#define KZ_ALONE_ELECTION_MS  300
#define KZ_ALONE_HEARTBEAT_MS 50
#define KZ_ALONE_CACHE_BYTES  (64u << 20) /* A cache that no test fills. */
#define KZ_ALONE_WRITES_MAX   64
#define KZ_ALONE_PEERS_MAX    (KZ_TEST_ID_MAX + 1)
/* The initial value of `limits.time_max`. */
#define KZ_ALONE_TIME_MAX (KZ_TEST_TIME + 2 * KZ_TIME_GAP_MS_MAX)

/* Declares a cmocka test that uses this fixture. */
#define KZ_ALONE_TEST(function) cmocka_unit_test_teardown(function, kz_alone_stop)

/* What the driver has sent to one peer. */
struct kz_alone_frame {
    uint8_t *bytes; /* The last frame. */
    size_t size;
    struct raft_message message; /* The last frame, decoded. */
    unsigned count;              /* The number of frames. */
    uint64_t entry_count;        /* The number of entries in all frames. */
};

struct kz_alone {
    struct kz_driver *driver;
    uint64_t now;
    uint64_t cache_bytes;
    struct kz_entry_limits limits;
    struct kz_vote vote;
    struct kz_vote vote_at_send; /* The persisted vote at the time of the last frame. */
    struct kz_batch *first_entry;
    struct kz_batch *writes[KZ_ALONE_WRITES_MAX];
    uint64_t drops[KZ_ALONE_WRITES_MAX]; /* The argument `drop_from` of each write. */
    unsigned write_count;
    struct kz_alone_frame to[KZ_ALONE_PEERS_MAX]; /* Indexed by the peer's id. */
    unsigned load_count;
    uint64_t load_first;     /* The first index of the last load. */
    uint32_t load_count_max; /* The number of entries that the last load requested. */
};

extern struct kz_alone kz_alone;

/* ---- Starts and time ---- */

/* Discards the previous driver, and creates one that is not started. */
void kz_alone_create(void);

/* Discards the previous driver, and starts one in term 1. Its only entry is the membership that
 * ROLES spells (see records.h). */
void kz_alone_start(const char *roles, uint64_t cache_bytes);

/* Restarts the driver with its persisted vote and all writes that it has requested. The entries up
 * to APPLIED count as applied. */
void kz_alone_restart(uint64_t applied);

/* The cmocka teardown. */
int kz_alone_stop(void **state);

/* Advances the time to the driver's next deadline. */
void kz_alone_tick(void);

/* Advances the time by MS, with a tick at each deadline. */
void kz_alone_pass(uint64_t ms);

/* ---- Messages from peers ---- */

enum kz_status kz_alone_receive(uint64_t peer, uint8_t *bytes, size_t size);
enum kz_status kz_alone_message(uint64_t peer, const struct raft_message *message);

/* Delivers an AppendEntries with the entries of BATCH, and releases BATCH. */
enum kz_status kz_alone_append_batch(uint64_t peer, uint64_t term, uint64_t previous_term,
                                     uint64_t commit, struct kz_batch *batch);

/* Delivers an AppendEntries with COUNT applications of ENTRY_TERM, which follow the entry PREVIOUS
 * of PREVIOUS_TERM. */
enum kz_status kz_alone_append(uint64_t peer, uint64_t term, uint64_t previous,
                               uint64_t previous_term, uint64_t commit, uint32_t count,
                               uint64_t entry_term);

/* Delivers an AppendEntries with ENTRY, which follows the entry PREVIOUS of the same term. */
enum kz_status kz_alone_append_entry(uint64_t peer, uint64_t term, uint64_t previous,
                                     uint64_t commit, const struct kz_entry *entry);

/* Delivers an AppendEntries with one membership, and with a commit index of 0. */
enum kz_status kz_alone_append_membership(uint64_t peer, uint64_t term, uint64_t previous,
                                          uint64_t previous_term, const char *roles);

/* Delivers PEER's response to an AppendEntries, in the driver's term. */
void kz_alone_answer(uint64_t peer, uint64_t rejected, uint64_t last_index);

/* Delivers REQUEST, and returns true if the driver grants the vote. The driver must respond. */
bool kz_alone_request_vote(uint64_t peer, struct raft_request_vote request);

/* Delivers PEER's response to a RequestVote. */
void kz_alone_vote(uint64_t peer, uint64_t term, bool pre_vote, bool is_granted);

/* Delivers a TimeoutNow that names the driver's own term and last entry. */
void kz_alone_timeout_now(uint64_t peer);

/* ---- Leadership and the disk ---- */

/* Advances the time until the driver begins a pre-vote. */
void kz_alone_campaign(void);

/* Makes the driver the leader of the next term, with the votes of all members. */
void kz_alone_lead(void);

/* Submits COUNT applications, which the driver must accept. */
void kz_alone_submit(uint32_t count);

/* Submits the membership that ROLES spells, and returns true if the driver accepts it. */
bool kz_alone_change(const char *roles);

/* Reports that the write number WRITE, counted from 0, and all earlier ones are durable. */
void kz_alone_stored(unsigned write);
void kz_alone_stored_all(void);

/* ---- Frames to peers ---- */

/* Returns field I, of eight bytes, of the last frame to PEER. */
uint64_t kz_alone_field(uint64_t peer, unsigned i);

/* Returns the last message to PEER, which must have the given TYPE. */
const struct raft_message *kz_alone_sent(uint64_t peer, enum raft_message_type type);

/* Returns the number of entries in the last frame to PEER, which must be an AppendEntries. */
uint32_t kz_alone_entries(uint64_t peer);

#endif
