/* SPDX-License-Identifier: Apache-2.0 */
/* One real core, whose disk, peers and clients are played by the test. The test decides which event
 * arrives next and when time passes, so it can stop on either side of any boundary. The simulator
 * cannot do that, because its nodes answer each other.
 *
 * Each function that sends something to the node also runs the node until it is idle. Unless the
 * test turns it off, the disk completes every operation at once, and the peers answer requests for
 * their clocks and store the node's entries. They never vote or confirm a leadership by themselves.
 *
 * A membership is spelled with one letter for each id, from 1: `v` is a voter, `s` a standby and
 * `-` no member. The node under test has the capital letter, as in "vVvs".
 */
#ifndef KZ_TEST_SCRIPT_H
#define KZ_TEST_SCRIPT_H

#include "node/core/raft/raft_messages.h"
#include "node/core/state.h"
#include "tests/statemachine/base/testing.h"

#define ELECTION_MS  1000
#define HEARTBEAT_MS 100
#define ID_MAX       (KZ_MEMBERS_MAX + 1)
#define TAG_MAX      511
#define WRITES_MAX   64

/* The ledger begins with a membership, a `version` entry and a checkpoint, which are applied. */
#define FIRST_INDEX 4 /* The index of the first entry after those. */

#define SCRIPTED(name) cmocka_unit_test_teardown(name, finish)

struct scripted_peer {
    kz_link dialed;    /* The link on which the node sends to this peer, or 0. */
    kz_link accepted;  /* The link on which this peer sends to the node, or 0. */
    uint64_t sequence; /* The number of the last message on `accepted`. */
    uint8_t key[KZ_PUBLIC_KEY_SIZE];
    /* The content of its next hello. */
    struct kz_peer_state state;
    uint64_t members_index;
    struct kz_membership_fields members;

    bool is_silent;    /* If true, it answers nothing. */
    bool holds_writes; /* If true, it answers the leader without storing its entries. */
    uint64_t match;    /* The last index that it has acknowledged. */

    /* What it has received: the number of messages of each type, and the last of each type. */
    unsigned counts[KZ_PEER_FETCHED + 1];
    struct kz_peer_pair pairs[KZ_PEER_READ_INDEX_ANSWER + 1];
    struct raft_request_vote_result vote;
    uint64_t acknowledged;  /* The last index that the node has acknowledged to this peer. */
    unsigned founder_count; /* The number of members in the last "first entry" message. */
};

/* The code of a reply that has not arrived. */
#define WAITING KZ_ANSWER_CODE_END

/* The reply to a command, a query, a change or a watch. */
struct scripted_reply {
    uint8_t code;
    uint8_t reason;
    uint8_t result;
    /* The entry of a command or a change, the applied index that a query saw, or the index at which
     * a watch has reached the end of the ledger. */
    uint64_t index;
};

struct script_options {
    const char *roles;
    uint64_t seed;
    /* The version of the rules in force, or 0 for the newest. Every member supports the newest, so
     * older rules last only while one is absent. */
    uint32_t rules;
    uint32_t pending_max; /* 0 selects the core's default. */
    uint64_t absent_id;   /* A member that does not connect, or 0. */
    uint64_t keyless_id;  /* A member whose key is not in the ledger, or 0. */
    bool holds_loads;     /* If true, the replay at startup waits for complete_load(). */

    /* What the disk holds at the start. */
    struct kz_vote vote; /* A term of 0 selects that of the last entry. */
    uint64_t last_term;  /* The term of the last entry, or 0 for term 1, which the others have. */
    int64_t last_time;   /* The timestamp of the last entry. The others have 0. */
    unsigned unapplied_count; /* The number of entries at the end that have no stored result. */
    bool is_empty; /* If true, no member has a ledger, and the start does not wait for Raft. */
    bool joins;
};

struct script {
    struct kz_core *core;
    uint64_t id;
    uint64_t now_ms;
    unsigned step_count;
    struct kz_update update;            /* The update of the last step. */
    struct kz_membership_fields dialed; /* The nodes that it has last asked to be connected to. */

    bool holds_writes; /* If true, writes wait for store(). */
    bool holds_vote;   /* If true, the vote and the identity wait for store_vote(). */
    bool holds_loads;
    enum kz_status write_status; /* The status with which writes complete. */
    /* The unfinished writes, oldest first. */
    struct kz_write_request writes[WRITES_MAX];
    unsigned write_count;
    struct kz_load_request load;     /* The last load. */
    struct kz_repair_request repair; /* The last repair. No repair ever finishes. */
    unsigned vote_write_count;
    struct kz_vote written_vote; /* The vote of the last write, which may be unfinished. */

    struct scripted_peer peers[ID_MAX + 1]; /* By id. */
    /* The peer that leads, or 0, with its term and its last and committed indexes. */
    uint64_t leader, term, last_index, commit_index;
    uint64_t shared_index; /* The last entry that it had when it took over. */

    kz_link next_link;
    kz_link client; /* The link on which requests are sent. */
    uint64_t last_tag;
    unsigned welcome_count;
    uint64_t welcome_leader;                      /* The leader that the last WELCOME named. */
    struct scripted_reply replies[TAG_MAX + 1];   /* By tag. */
    char message[KZ_CHANGE_MESSAGE_SIZE_MAX + 1]; /* The message in the last CHANGED. */
    struct kz_answer answers[4];                  /* The content of the last RESULTS message. */
};

extern struct script script;

/* ---- The node and its disk (script.c) ---- */

/* These start the node in term 1, without a leader. They first finish an earlier node, if there is
 * one. All other members and a client on the node's machine are connected. */
void start_with(const struct script_options *options);
void start(const char *roles);
int finish(void **state);

struct kz_entry membership_of(const char *roles);
struct kz_text address_of(char kind, uint64_t id); /* KIND is 'p' for peers, or 'c' for clients. */
int64_t wall_ms(void);
struct kz_core_metrics metrics(void);

/* Passes EVENT to the node. A frame's body is copied. */
void deliver(struct kz_event event);
/* Passes the frame in WRITER to the node, with TAG. */
void deliver_frame(kz_link link, const struct kz_writer *writer, uint64_t tag);
/* Keeps the following events until step() or run(), so that they arrive in one step. */
void gather(void);
void step(void);
/* Runs steps until the node has no event and asks for no further step at this time. */
void run(void);
/* Lets time pass. The node runs whenever it has asked to, and at the end. */
void pass(uint64_t duration_ms);

/* Completes the COUNT oldest writes with one event. */
void store(unsigned count);
void store_vote(void);
void complete_load(void);
/* Returns the entries from FIRST to LAST of the ledger with which the node has started. */
struct kz_batch *stored_entries(uint64_t first, uint64_t last);

/* ---- Peers (script_peers.c) ---- */

/* These open and close both links between the node and peer ID. */
void connect_peer(uint64_t id);
void disconnect_peer(uint64_t id);
void send_frame(uint64_t id, const struct kz_writer *writer);
void send_hello(uint64_t id);
void send_pair(uint64_t id, enum kz_peer_frame type, uint64_t first, uint64_t second);
void send_raft(uint64_t id, struct raft_message message);

void grant_vote(uint64_t id, uint64_t term, bool is_pre_vote);
/* Peer ID asks for the node's vote in TERM, as the chosen successor of a leader does. */
void request_vote(uint64_t id, uint64_t term);
/* Lets the node's election timeout pass, and elects it. */
void elect(void);
/* Starts the node and elects it. It has applied and stored the first entry of its term. */
void lead(const char *roles);
/* Sets `holds_writes` of all peers. */
void hold_peers(bool holds_writes);
void acknowledge(uint64_t id, uint64_t index);
/* Peer ID confirms the node's leadership in the last round that it has received. */
void confirm(uint64_t id);

/* Peer ID becomes the leader of the next term. Its log ends with the node's committed entries. */
void take_over(uint64_t id);
/* The leader appends COUNT copies of ENTRY and sends them. Returns the index of the last one. */
uint64_t replicate(struct kz_entry entry, uint32_t count);
/* The leader announces that its entries up to INDEX are committed. */
void commit(uint64_t index);

/* ---- Clients (script_clients.c). A function that sends a request returns its tag. ---- */

/* Connects another client, which sends the following requests. */
void connect_client(bool is_local);
/* Sends the frame in WRITER, with the next tag. */
uint64_t send_request(const struct kz_writer *writer);
/* Submits COUNT commands in one frame. The reply is that to the first, and `answers` has all. */
uint64_t submit_all(const struct kz_entry *entries, unsigned count, bool are_independent);
/* Does the same with the flags in OPTIONS, after the SUBMIT with the tag FOLLOWS, or 0. */
uint64_t submit_as(uint64_t follows, const struct kz_entry *entries,
                   const struct kz_command *options, unsigned count);
uint64_t submit(struct kz_entry entry);
/* Submits ENTRY as a command that does not depend on earlier ones. */
uint64_t submit_independent(struct kz_entry entry);
uint64_t send_query(struct kz_query query);
uint64_t query(void); /* A linearizable query. */
uint64_t send_change(struct kz_change change);
uint64_t change(enum kz_change_what what, uint64_t id);
/* Watches from index FIRST, as a client that already has the entry before it. */
uint64_t watch(uint64_t first);

/* Returns the command that creates territory 1. REQUEST is its request id, or 0 for none. */
struct kz_entry territory(uint8_t request);
/* Returns an application in territory 1, which the rules refuse until that exists. */
struct kz_entry application(uint8_t request);

#define assert_reply(tag, expected) assert_int_equal(script.replies[tag].code, expected)
#define assert_waiting(tag)         assert_reply(tag, WAITING)
#define assert_reason(tag, expected, why)                   \
    do {                                                    \
        const uint64_t tag_ = (tag);                        \
        assert_reply(tag_, expected);                       \
        assert_int_equal(script.replies[tag_].reason, why); \
    } while (0)

/* ---- Between the files of the script ---- */

void script_peer_receive(uint64_t id, const struct kz_frame *frame);
void script_client_receive(const struct kz_frame *frame);

#endif
