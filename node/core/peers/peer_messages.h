/* SPDX-License-Identifier: Apache-2.0 */
/* The messages between nodes, except raft's, as bodies of frames. A node sends on the link that it
 * dialed, so an answer comes on the other link. Only "refused" goes back on the link of the message
 * that is refused. All fields are little-endian. Reserved bytes are zero, and checked.
 *
 *   TYPE 0x61 hello         OFFSET SIZE FIELD
 *                                0   16 cluster id
 *                               16    8 id of the speaker
 *                               24    8 id of the node that the speaker wanted to dial
 *                               32   16 the speaker's incarnation
 *                               48   16 hash of its --cluster list, zero without one
 *                               64   16 hash of the first entry that it would write, zero: none
 *                               80   16 the dialed node's incarnation as it is known, zero: none
 *                               96    8 index of the last membership that it applied, 0: none
 *                              104    8 its durable term
 *                              112    8 the node that it voted for in that term, 0: nobody
 *                              120    8 index of its last stored entry if it has that term, else 0
 *                              128    8 all bits set. Nodes of 0.1.0 took turns by this field: this
 *                                       value lets them pass
 *                              136    1 flags: bit 0 = its ledger is empty, bit 1 = its disk is
 *                                       full, bit 2 = its clock is synchronized,
 *                                       bit 3 = its memory is full, bit 4 = its disk has no room
 *                                       even for what the leader sends, bits 5 and 6 = it is to
 *                                       lead: 0 like any other, 1 whenever it can, 2 only when no
 *                                       other can, 3 not now; bit 7 = an operator moved the leader,
 *                                       which is to stay
 *                              137    1 newest version of the rules that it knows, > 0
 *                              138    1 size of its peer address, then that
 *                                …    1 size of its client address, then that
 *                                …    4 newest version of these messages that it knows
 *                                …    2 size of the record that follows
 *                                …    … the membership that it applied last, as a record
 *   TYPE 0x62 refused            0    1 why (enum kz_refusal)
 *                                1    1 reserved
 *                                2    2 size of the sentence, then that
 *   TYPE 0x63 clock              0    8 monotonic time of the asker
 *   TYPE 0x64 clock answer       0    8 that time again
 *                                8    8 the answerer's wall clock
 *   TYPE 0x65 confirm            0    8 term of the leader, 8 nonce
 *   TYPE 0x66 confirmed          0    8 current term of the answerer, 8 that nonce
 *   TYPE 0x67 read index         0    8 nonce
 *   TYPE 0x68 read index answer  0    8 that nonce, 8 index
 *   TYPE 0x69 first entry        0    … to an empty node: the record of entry 1 if the cluster was
 *                                       founded with that node, nothing if it was added later
 *   TYPE 0x6a digest report      0    8 index that the report is about
 *                                8    8 the same of the last checkpoint: results begin after it
 *                               16    4 version of the rules, 4 reserved. Below 3 a node of 0.1.0
 *                                       reports of what has no checkpoint: that is passed over
 *                               24   16 the state's digest after that index
 *                               40   32 SHA-256 of the results between the two
 *                               72   32 the ledger's Merkle root
 *                              104    4 number of queues whose positions are hashed, 4 reserved
 *                              112   32 root of the positions
 *                              144   64 the node's signature of all this, all zero: none yet
 *   TYPE 0x6c fetch              0    8 index of the entry, or of the first result
 *                                8    4 count: 1; of results at most 1,024
 *                               12    1 what: 0 the entry, 1 results
 *                               13    3 reserved
 *                               16    8 term of the entry, 0 of results
 *                               24    8 zero; of nodes of 0.1.0 anything
 *   TYPE 0x6d fetched            0   32 as in the fetch that it answers
 *                               32    1 state (enum kz_fetched_state)
 *                               33    7 reserved
 *                               40   24 zero: to nodes of 0.1.0, that no more is known; of them
 *                                       anything
 *                               64    … if it is here: the entry as in a batch (log/batch.h), or
 *                                       the results
 *
 * A hello comes again on a link when the speaker's state has changed. It can grow: what follows the
 * fields that a node knows is passed over, and so are flags that it does not know; a field that is
 * added one day is zero where an older node left it out. */
#ifndef KZ_PEERS_PEER_MESSAGES_H
#define KZ_PEERS_PEER_MESSAGES_H

#include "client/common/protocol/frame.h"
#include "log/batch.h"
#include "log/digests.h"
#include "node/core/core.h"
#include "node/core/peers/identity_pins.h"
#include "statemachine/base/bytes.h"
#include "statemachine/record/record.h"

#include <stdbool.h>

enum kz_peer_frame {
    KZ_PEER_HELLO = 0x61,
    KZ_PEER_REFUSED = 0x62,
    KZ_PEER_CLOCK = 0x63,
    KZ_PEER_CLOCK_ANSWER = 0x64,
    KZ_PEER_CONFIRM = 0x65,
    KZ_PEER_CONFIRMED = 0x66,
    KZ_PEER_READ_INDEX = 0x67,
    KZ_PEER_READ_INDEX_ANSWER = 0x68,
    KZ_PEER_FIRST_ENTRY = 0x69,
    KZ_PEER_DIGEST_REPORT = 0x6a,
    KZ_PEER_FETCH = 0x6c,
    KZ_PEER_FETCHED = 0x6d,
};

/* The newest version of these messages that this build knows; hellos tell it. */
#define KZ_PEER_VERSION            2
#define KZ_PEER_VERSION_WITH_NAMES 2 /* from it on a node can dial host names */

/* Holds any of these frames except a hello, a first entry and FETCHED. */
#define KZ_PEER_SMALL_SIZE_MAX 1024
#define KZ_PEER_HELLO_SIZE_MAX (KZ_PEER_SMALL_SIZE_MAX + KZ_RECORD_SIZE_MAX)

/* Why a node refuses a peer's hello. */
enum kz_refusal {
    KZ_REFUSED_MISMATCH = 1,   /* the two are not set up as nodes of one cluster */
    KZ_REFUSED_LOST = 2,       /* its id is known with another incarnation, or it is a voter with an
                                  empty disk: it must not vote with this id again */
    KZ_REFUSED_NOT_MEMBER = 3, /* nobody has added it yet */
    KZ_REFUSED_STARTING = 4,   /* this node still reads its ledger: the peer tries again */
    KZ_REFUSED_MALFORMED = 5,  /* it sent something malformed */
    KZ_REFUSED_REMOVED = 6,    /* it is no member any more */
    KZ_REFUSED_OLDER = 7,      /* its directory is an older copy of itself: the same */
    KZ_REFUSAL_END,
};

/* How a node is, by its own word. */
struct kz_peer_state {
    struct kz_durable durable; /* all zero: nothing was heard yet */
    uint8_t first[KZ_ID_SIZE]; /* hash of the first entry that it would write */
    bool empty;                /* it has no ledger yet */
    bool disk_full;            /* what is kept of the disk is being used, or used up */
    bool disk_stands;          /* it is used up: what the leader sends waits for room */
    bool memory_full;          /* the state has reached `state_bytes_max` */
    bool synchronized;         /* the wall clock, by the kernel's word */
    bool keeps_leader;         /* an operator moved the leader, which is to stay */
    enum kz_lead lead;         /* as it can and is to lead now */
    uint8_t rules;             /* the newest version that it knows */
    uint32_t version;          /* the same of these messages, 0: not heard yet. The encoder writes
                                  KZ_PEER_VERSION */
};

struct kz_peer_hello {
    uint8_t cluster[KZ_ID_SIZE];
    uint64_t id;
    uint64_t to;
    uint8_t incarnation[KZ_ID_SIZE];
    uint8_t list[KZ_ID_SIZE];
    uint8_t known[KZ_ID_SIZE];
    struct kz_peer_state state;
    struct kz_text peer;
    struct kz_text client;
    uint64_t members_index;
    struct kz_membership_fields members; /* of entry `members_index`; count 0: none */
};

/* The body of the small messages: one number or two. */
struct kz_peer_pair {
    uint64_t first;
    uint64_t second; /* 0 in messages that carry one */
};

#define KZ_FETCH_RESULTS_MAX 1024
/* Holds any FETCHED. */
#define KZ_PEER_FETCHED_SIZE_MAX \
    (KZ_FRAME_HEADER_SIZE + 64 + KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_SIZE_MAX)

/* What a node asks for when its own copy is damaged. */
struct kz_peer_fetch {
    uint64_t index;
    uint32_t count;
    bool results;
    uint64_t term; /* of the entry; 0: results */
};

enum kz_fetched_state {
    KZ_FETCHED_HERE = 0,
    KZ_FETCHED_ABSENT = 1,  /* that entry, or its result, is not stored here */
    KZ_FETCHED_DAMAGED = 2, /* this node's copy is damaged too */
    KZ_FETCHED_END,
};

struct kz_peer_fetched {
    struct kz_peer_fetch fetch;
    enum kz_fetched_state state;
    const uint8_t *content; /* HERE: in the frame */
    size_t size;
};

/* Each of these appends one whole frame. */
void kz_peer_hello_encode(struct kz_writer *writer, const struct kz_peer_hello *hello);
void kz_peer_refused_encode(struct kz_writer *writer, enum kz_refusal why, const char *sentence);
void kz_peer_pair_encode(struct kz_writer *writer, enum kz_peer_frame type,
                         struct kz_peer_pair pair);
void kz_peer_first_entry_encode(struct kz_writer *writer, const uint8_t *record, size_t size);
void kz_peer_digest_report_encode(struct kz_writer *writer, const struct kz_digest_value *value,
                                  const uint8_t signature[static KZ_SIGNATURE_SIZE]);

void kz_peer_fetch_encode(struct kz_writer *writer, const struct kz_peer_fetch *fetch);
void kz_peer_fetched_encode(struct kz_writer *writer, const struct kz_peer_fetched *fetched);

/* Each of these returns KZ_MALFORMED unless the frame is exactly one message of its type. Texts
 * point into the frame. */
enum kz_status kz_peer_hello_decode(const struct kz_frame *frame, struct kz_peer_hello *out_hello);
enum kz_status kz_peer_refused_decode(const struct kz_frame *frame, enum kz_refusal *out_why,
                                      struct kz_text *out_sentence);
enum kz_status kz_peer_pair_decode(const struct kz_frame *frame, struct kz_peer_pair *out_pair);
/* OUT_MEMBERS has a count of 0 when the message is empty. */
enum kz_status kz_peer_first_entry_decode(const struct kz_frame *frame,
                                          struct kz_membership_fields *out_members);
/* OUT_VALUE is at 0 when the report is passed over. */
enum kz_status kz_peer_digest_report_decode(const struct kz_frame *frame,
                                            struct kz_digest_value *out_value,
                                            uint8_t out_signature[static KZ_SIGNATURE_SIZE]);

enum kz_status kz_peer_fetch_decode(const struct kz_frame *frame, struct kz_peer_fetch *out_fetch);
/* Does not check the content of an entry: kz_batch_parse() does. */
enum kz_status kz_peer_fetched_decode(const struct kz_frame *frame,
                                      struct kz_peer_fetched *out_fetched);

#endif
