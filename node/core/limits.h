/* SPDX-License-Identifier: Apache-2.0 */
/* All limits and timeouts of the node. Each has a test in tests/node. The limits on frame sizes are
 * in client/common/protocol/frame.h, because clients observe them too: 64 KiB from a client, and
 * 1 MiB between nodes and to a client. The node parses no JSON, and accepts no bodies in HTTP
 * requests.
 *
 * A client that sends more data than a limit allows gets a GOODBYE and is disconnected. A client
 * that makes too many requests gets BUSY and a time to retry. A connection that does not respond is
 * closed.
 */
#ifndef KZ_CORE_LIMITS_H
#define KZ_CORE_LIMITS_H

#include "client/common/protocol/frame.h"

/* The limits on commands and reads in flight, in total and for one connection.
 *
 * The total is twice what a full benchmark keeps in flight (8 connections with 1,024 requests
 * each). It bounds the latency under overload, because no accepted request waits behind more
 * requests than this. Clients whose key is not registered may fill only a quarter of the total, so
 * that they cannot lock out registered clients.
 *
 * One connection may use half of the total, so that it cannot crowd out all others. Against this
 * limit, a query about N applications counts as N requests, because it costs N lookups.
 */
#define KZ_PENDING_MAX          16384
#define KZ_PENDING_PER_LINK_MAX 8192
/* The total size of the waiting queries, in bytes. */
#define KZ_PENDING_READS_SIZE (32u * 1024 * 1024)

/* The total size of the SUBMIT messages that wait for signature verification. This is about 16,000
 * commands, or two seconds of work for one CPU core. One connection may use half of it. */
#define KZ_CHECKS_SIZE (4u * 1024 * 1024)

/* The number of membership changes and leadership transfers that may wait for a response. */
#define KZ_CHANGES_MAX 16

/* The limits on node ids. Each new member needs a higher id than all earlier ones, so a huge id
 * would leave none for later members. A bootstrap accepts ids up to KZ_NODE_ID_MAX, and a
 * membership change accepts only one of the next KZ_IDS_AHEAD_MAX ids. */
#define KZ_IDS_AHEAD_MAX 16

/* The number of one actor's entries that the rules may refuse per minute. Beyond it, the actor's
 * commands get BUSY until the minute ends. This is the default of --refusals-per-minute. */
#define KZ_REFUSALS_PER_MINUTE 100000

/* The limit on response bytes that a client has not read yet. Above it, queries get BUSY, because a
 * query of 50 bytes can have a response of 1 MiB. */
#define KZ_ANSWERS_UNREAD_SIZE (4u * 1024 * 1024)

/* The limits on the work of one step, which keep a step within a few milliseconds. The next step
 * follows immediately and continues with the remaining work.
 *
 * - APPLIED counts committed entries. Responses are sent only when the step ends, and their clients
 *   then all send new commands at once. Large steps would therefore make the traffic bursty.
 * - LOOKUPS counts the applications, queue positions and kindergarten places that queries ask for.
 *   The query that exceeds the limit is still completed.
 * - ENTRIES counts the entries streamed to watching clients. Each client adds a fixed cost of 64
 *   entries.
 */
#define KZ_STEP_APPLIED_MAX 256
#define KZ_STEP_LOOKUPS_MAX 4096
#define KZ_STEP_ENTRIES_MAX 8192

/* The number of scheduled entries in one batch. A client's command waits until the batch before it
 * is applied, so batches should be small. But only one batch is in flight at a time, so a distant
 * quorum needs large ones. A batch therefore has PER_MS entries for each millisecond of the round
 * trip to the nearest quorum, within the two bounds. */
#define KZ_SCHEDULED_PER_MS    64
#define KZ_SCHEDULED_BATCH_MIN 512
#define KZ_SCHEDULED_BATCH_MAX 4096

/* A gateway's response waits until its mirror has applied all earlier entries, and nothing else
 * makes the leader wait for mirrors. For the first PACED_MS of a series of batches, the leader
 * therefore halves BATCH_MIN, and pauses after each batch for as long as the nodes worked on it.
 * It keeps at least a quarter of its speed, so pacing delays a series by at most five seconds. A
 * gateway allows for that when it holds claims until the morning's calls (place_claims.c). */
#define KZ_SCHEDULED_PACED_MS     6500
#define KZ_SCHEDULED_PAUSE_MS_MAX 20

/* The maximum number of entries in a ledger. libraft's index wraps at 2^32, and the limit leaves a
 * margin for entries in flight. */
#define KZ_ENTRIES_MAX ((UINT64_C(1) << 32) - (UINT64_C(1) << 20))

/* The limits on connections. The first two are the defaults of --connections and
 * --connections-per-address. */
#define KZ_CONNECTIONS_MAX             10000
#define KZ_CONNECTIONS_PER_ADDRESS_MAX 256
/* The largest value that --connections accepts. */
#define KZ_CONNECTIONS_LIMIT 60000
/* The limit on clients that have not sent HELLO yet. It is more than twice the default limit on
 * connections per IP address, so clients at two addresses cannot lock out all others. */
#define KZ_HANDSHAKES_MAX 1024
/* The limit on connections that are being closed. Above it, new connections have to wait. */
#define KZ_ENDING_CONNECTIONS_MAX 1024
/* The limit on connections accepted at the peer port. */
#define KZ_PEER_CONNECTIONS_MAX 64
/* The backlog of the listening sockets. */
#define KZ_LISTEN_BACKLOG 1024

/* The number of file descriptors reserved for peers, the admin port and files. If the process's
 * limit on descriptors is too low, the node admits fewer clients in order to keep this reserve.
 * Otherwise clients could use up all descriptors. The node would then fail to open the file that
 * stores its vote, and would exit. */
#define KZ_DESCRIPTORS_RESERVED 256

/* Timeouts. The client protocol has no ping, and a client that watches the ledger may send nothing
 * for hours. A client therefore counts as idle only if no data went in either direction. The
 * shorter idle timeout applies only while connections are scarce, which means that 90% of them are
 * in use. */

/* The time from accept() to the first complete frame. */
#define KZ_HANDSHAKE_MS 3000
/* The time from a frame's first byte to its last, unless the node has paused reading. */
#define KZ_FRAME_MS 10000
/* The idle timeout while at least 90% of the allowed connections are in use. */
#define KZ_IDLE_SCARCE_MS 30000
/* The normal idle timeout. */
#define KZ_IDLE_MS 600000
/* The time in which a full send queue must shrink below its low-water mark. Otherwise the
 * connection is closed. */
#define KZ_STALLED_MS 30000
/* How long the node waits, after sending its last byte, for the remote side to close. */
#define KZ_LINGER_MS 1000
/* How long data sent to a peer may remain unacknowledged by TCP. */
#define KZ_PEER_UNACKNOWLEDGED_MS 1000
/* The largest difference between a command's signing time and the node's real clock. */
#define KZ_SIGNED_MS 300000
/* How long the leader waits after a client's entry before it begins a checkpoint that covers the
 * entry. */
#define KZ_CHECKPOINT_DELAY_MS 5000
/* How long the leader waits for the signatures of all voters on a checkpoint, counted from when it
 * applied the checkpoint's `barrier` entry. After this time, a majority is enough. */
#define KZ_SIGNATURES_MS 1000
/* The time after which an incomplete checkpoint is abandoned. */
#define KZ_CHECKPOINT_TIMEOUT_MS 60000
/* The number of entries that are read and hashed at a time for a checkpoint. */
#define KZ_HASHED_AT_ONCE 4096
/* The timeout for connecting to a peer. */
#define KZ_DIAL_MS 500
/* The first delay after a failed connection attempt. It doubles with each failure. */
#define KZ_DIAL_AGAIN_MS 20
/* The longest delay between connection attempts if nothing listens at the peer's address. */
#define KZ_DIAL_REFUSED_MS 500
/* The longest delay between connection attempts if the peer accepts a connection but closes it at
 * once. It does so, for example, if it belongs to another cluster. */
#define KZ_DIAL_DISMISSED_MS 4000
/* The interval at which connections are checked for timeouts. */
#define KZ_SWEEP_MS 250
/* The interval at which a small synced write shows that the disk responds. */
#define KZ_DISK_PROBE_MS 1000
/* The interval at which the core learns how quickly the disk responds. */
#define KZ_DISK_TIMING_MS 100
/* A disk is stalled if an operation takes FACTOR times as long as on a quorum of the other voters,
 * within the two bounds. Each bound is at least two election timeouts. */
#define KZ_DISK_STALL_FACTOR 4
#define KZ_DISK_STALL_MS_MIN 2000
#define KZ_DISK_STALL_MS_MAX 15000
/* A disk is slow if its writes take this much longer than KZ_DISK_STALL_FACTOR times those of a
 * quorum of the other voters, and that has been so for LASTING_MS longer than it has not. */
#define KZ_DISK_SLOW_MS         100
#define KZ_DISK_SLOW_LASTING_MS 15000
/* A member that lacks entries and has not advanced for this long is reported. A disk that takes as
 * long is already stalled. */
#define KZ_STUCK_MS 20000
/* After this much shorter time, no change of the members or the leader relies on such a member. A
 * mistake costs little here, because the client repeats its request. */
#define KZ_KEEPS_UP_MS 2000
/* The interval at which a write is retried while the disk is full. */
#define KZ_SPACE_RETRY_MS 1000

/* Buffer sizes in bytes. When a connection's send queue exceeds HIGH, the node stops reading from
 * the connection until the queue is below LOW. Above LIMIT, it closes the connection. */
#define KZ_CLIENT_QUEUE_HIGH  (256u * 1024)
#define KZ_CLIENT_QUEUE_LOW   (64u * 1024)
#define KZ_CLIENT_QUEUE_LIMIT (8u * 1024 * 1024)
/* The limit on the total size of all clients' send queues. If a write takes the total above this
 * limit, the connection of that write is closed. */
#define KZ_CLIENT_QUEUES_SIZE (256u * 1024 * 1024)

#define KZ_PEER_QUEUE_HIGH  (16u * 1024 * 1024)
#define KZ_PEER_QUEUE_LOW   (4u * 1024 * 1024)
#define KZ_PEER_QUEUE_LIMIT (64u * 1024 * 1024)

/* The size of the buffer for reading from a socket. */
#define KZ_READ_SIZE (256u * 1024)
/* The amount of input, from all connections together, after which the node runs a step. */
#define KZ_TURN_SIZE (64u * 1024)
/* The approximate limit on the size of the entries in one write transaction. */
#define KZ_WRITE_GROUP_SIZE (512u * 1024)

/* The disk space that the ledger reserves for writes that must continue when the disk is full:
 * 65,536 commands in flight (about 190 bytes each), the empty entry with which each new leader
 * begins its term, and the results of applied entries. */
#define KZ_DISK_RESERVE_SIZE (16u * 1024 * 1024)

/* The interval of the check for other processes that hold long read transactions on the ledger.
 * Such transactions make its file grow. */
#define KZ_READERS_CHECK_MS 5000
/* If another process's read transaction keeps at least this many bytes of the ledger's LMDB pages
 * from being reused, the node logs the id of that process. */
#define KZ_HELD_PAGES_SIZE (16u * 1024 * 1024)
/* The interval at which the node repeats its warning about a process that keeps LMDB pages from
 * being reused. */
#define KZ_HELD_PAGES_AGAIN_MS 600000

/* The minimum interval between two log messages about unauthorized requests. */
#define KZ_REFUSED_AGAIN_MS 1000
/* The minimum interval between two log messages about slow disk syncs. */
#define KZ_SLOW_SYNC_AGAIN_MS 60000

/* The limits and timeouts of the admin port. */
#define KZ_ADMIN_CONNECTIONS_MAX 64
#define KZ_ADMIN_HEADER_SIZE_MAX (8u * 1024)
#define KZ_ADMIN_PATH_SIZE_MAX   128
#define KZ_ADMIN_HEADER_MS       5000
#define KZ_ADMIN_ANSWER_MS       10000

#endif
