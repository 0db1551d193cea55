/* SPDX-License-Identifier: Apache-2.0 */
/* The wire format of Raft messages, which are the bodies of frames between peers. All fields are
 * little-endian. Reserved bytes must be zero, and the decoder checks them. Messages do not name
 * their sender, because the link identifies it.
 *
 *   TYPE                   OFFSET SIZE FIELD
 *   0x41 AppendEntries          0    8 term, > 0
 *                               8    8 index of the preceding entry, or 0 if there is none
 *                              16    8 term of the preceding entry, 0 only if there is none
 *                              24    8 the leader's commit index
 *                              32    4 number of entries
 *                              36    4 reserved
 *                              40    … the entries, in the layout of a batch (log/batch.h)
 *   0x42 AppendEntries result   0    8 term, > 0
 *                               8    8 the preceding index that was rejected, or 0 on success
 *                              16    8 last index; in a rejection, the index at which the leader
 *                                      should retry, which is below the rejected one
 *   0x43 RequestVote            0    8 term, > 0
 *                               8    8 index of the last entry
 *                              16    8 term of the last entry
 *                              24    1 flags: bit 0 = disrupt the leader, bit 1 = pre-vote
 *                              25    7 reserved
 *   0x44 RequestVote result     0    8 term, > 0
 *                               8    1 flags: bit 0 = granted, bit 1 = pre-vote
 *                               9    7 reserved
 *   0x45 TimeoutNow             0    8 term, > 0
 *                               8    8 index of the last entry
 *                              16    8 term of the last entry
 *
 * Invariants:
 * 1. The terms of the entries never decrease, and lie between the term of the preceding entry and
 *    the term of the message. libraft asserts this.
 * 2. A membership can only be the first entry of an AppendEntries, because libraft assigns it the
 *    index of the first entry.
 * 3. Indexes and terms fit into 63 bits, so that sums cannot overflow.
 */
#ifndef KZ_RAFT_RAFT_MESSAGES_H
#define KZ_RAFT_RAFT_MESSAGES_H

#include "client/common/protocol/frame.h"
#include "log/batch.h"

#include <raft.h>
#include <stddef.h>
#include <stdint.h>

enum kz_raft_frame {
    KZ_RAFT_APPEND = 0x41,
    KZ_RAFT_APPEND_RESULT = 0x42,
    KZ_RAFT_REQUEST_VOTE = 0x43,
    KZ_RAFT_VOTE_RESULT = 0x44,
    KZ_RAFT_TIMEOUT_NOW = 0x45,
};

/* The number of bytes before the entries of an AppendEntries, including the frame header. No other
 * Raft frame is longer than this. */
#define KZ_RAFT_APPEND_HEADER_SIZE (KZ_FRAME_HEADER_SIZE + 40)
#define KZ_RAFT_ENTRIES_SIZE_MAX   (KZ_PEER_FRAME_SIZE_MAX - KZ_RAFT_APPEND_HEADER_SIZE)

/* Encodes MESSAGE, which must not be an InstallSnapshot, as a complete frame in FRAME. For an
 * AppendEntries, the ENTRIES_SIZE bytes of its entries must already be at FRAME +
 * KZ_RAFT_APPEND_HEADER_SIZE. Returns the size of the frame. */
size_t kz_raft_message_encode(const struct raft_message *message, size_t entries_size,
                              uint8_t frame[static KZ_RAFT_APPEND_HEADER_SIZE]);

/* Decodes the body of FRAME as a message from PEER. For an AppendEntries, OUT_MESSAGE holds only
 * the number of entries, and the entries themselves are returned in OUT_BATCH. OUT_BATCH is set to
 * NULL if the message has no entries.
 *
 * Errors:
 *   KZ_MALFORMED  the body violates the format or its invariants
 *   KZ_NEWER      the message type or a record type is unknown
 */
enum kz_status kz_raft_message_decode(const struct kz_frame *frame, uint64_t peer,
                                      struct raft_message *out_message,
                                      struct kz_batch **out_batch);

#endif
