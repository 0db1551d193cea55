/* SPDX-License-Identifier: Apache-2.0 */
/* The core's requests to write to the ledger and to read from it, and a buffer of the results of
 * applied entries. The I/O shell performs the requests. A disk read is called a *load*, and a
 * request's serial number is called its *ticket*.
 *
 * Invariant: results are written in the order of their indexes, and only for applied entries. Such
 * an entry is already stored, or is part of the same write or an earlier one.
 */
#ifndef KZ_LEDGER_STORAGE_REQUESTS_H
#define KZ_LEDGER_STORAGE_REQUESTS_H

#include "node/core/core.h"
#include "node/core/peers/peer_messages.h"

#define KZ_LOADS_MAX 64

struct kz_pending_write {
    uint64_t ticket;
    struct kz_batch *batch; /* The entries being written, or NULL if the write has none. */
    /* One more than the index of the last entry whose result this write stores, or 0 if the write
     * stores no results. */
    uint64_t results_end;
};

enum kz_load_purpose {
    KZ_LOAD_DRIVER, /* Raft needs the entries to send them to a follower. */
    KZ_LOAD_WATCH,
    KZ_LOAD_REPLAY,
    KZ_LOAD_PEER,  /* A peer needs the entries to repair its corrupted copy. */
    KZ_LOAD_SCRUB, /* The background check for corruption verifies that the entries can be read. */
    /* The entries could not be hashed for a checkpoint. They are read again, so that any corruption
     * is located and repaired. */
    KZ_LOAD_HASH,
};

struct kz_pending_load {
    /* The request for the disk read. Its serial number, `ticket`, is 0 if this slot is unused. */
    struct kz_load_request request;
    enum kz_load_purpose purpose;
    kz_link link;               /* For KZ_LOAD_WATCH, the watcher's connection. */
    uint64_t peer;              /* For KZ_LOAD_PEER, the peer's id. */
    struct kz_peer_fetch fetch; /* For KZ_LOAD_PEER, the peer's request. */
    /* The index of the corrupted entry at which this disk read last failed, or 0 if the read has
     * not met any corruption. */
    uint64_t corrupted_index;
    /* The number of times in a row that this disk read has failed at the same corrupted entry. */
    uint32_t failure_count;
    bool waits; /* True while this disk read waits for a corrupted entry to be repaired. */
};

struct kz_storage {
    uint64_t last_ticket; /* The serial number of the most recent write request. */
    uint64_t last_load;
    struct kz_pending_write *writes; /* The writes in progress, oldest first. */
    uint32_t write_count;
    uint32_t write_capacity;
    struct kz_pending_load loads[KZ_LOADS_MAX];
    struct kz_write_request *write_requests; /* The requests for the next update. */
    uint32_t write_request_count;
    uint32_t write_request_capacity;
    /* The disk reads requested in the current step. */
    struct kz_load_request load_requests[KZ_LOADS_MAX];
    uint32_t load_request_count;
    /* The time at which an empty write last probed the full disk for free space. */
    uint64_t probed_ms;
    /* The last time at which this node did not lead, or no full disk blocked its writes. */
    uint64_t writable_ms;
};

/* The results (accepted, or a reason for refusal) of the most recently applied entries. They are
 * kept until they are written to the disk, and for clients that watch the ledger. */
struct kz_results {
    /* A ring buffer of results, indexed by the entry's index modulo the buffer's size. */
    uint8_t *ring;
    /* The last index whose result is durable or has been passed to the I/O shell for writing. */
    uint64_t requested;
    uint64_t stored; /* The last index whose result is durable. */
    uint64_t waiting_since_ms;
};

/* Initializes the buffer of results. APPLIED is the last index whose result is in the ledger. */
void kz_storage_init(struct kz_core *core, uint64_t applied);
void kz_storage_finish(struct kz_core *core);
void kz_storage_begin_step(struct kz_core *core);

/* Requests a write with two optional steps. If DROP_FROM is not 0, the write first removes the
 * entries from that index on. If BATCH is not NULL, the write then appends it. */
void kz_storage_write(struct kz_core *core, uint64_t drop_from, struct kz_batch *batch);
/* Completes the writes up to EVENT's ticket, which are now durable. Returns the last batch among
 * them, which the caller must release, or NULL if none of them had entries. */
struct kz_batch *kz_storage_on_stored(struct kz_core *core, const struct kz_event *event);
void kz_storage_on_failed(struct kz_core *core, const struct kz_event *event);

/* Returns the id of a node whose full disk prevents the cluster from accepting new entries, as far
 * as this node knows, or 0 if there is enough space. */
uint64_t kz_storage_full_node(struct kz_core *core);
/* Returns true if this node reaches a quorum of voters that can store entries. */
bool kz_storage_reaches_quorum(struct kz_core *core);
/* Returns true if new applications for a kindergarten place must be refused for lack of memory.
 * That is the case if this node has reached its memory limit, or if so many voters have reached
 * theirs that the remaining voters are not a quorum. */
bool kz_storage_lacks_memory(struct kz_core *core);
/* Returns true if this node's state has reached 1.5 times its memory limit. At the limit itself,
 * only new applications are refused. Other commands still use memory, because their request ids are
 * remembered. At 1.5 times the limit, all commands are therefore refused. */
bool kz_storage_lacks_reserve(const struct kz_core *core);
/* Checks the memory limit. If the disk or the memory is full and this node leads, it tries to
 * transfer the leadership. So does a leader that other full disks block, if a successor is ready.
 * While the disk is full, it periodically probes for free space. */
void kz_storage_check(struct kz_core *core);

/* Buffers the RESULT of entry INDEX. */
void kz_storage_result(struct kz_core *core, uint64_t index, enum kz_result result);
/* Returns true if the result of entry INDEX is in the buffer, and copies it to OUT_RESULT. */
bool kz_storage_result_of(const struct kz_core *core, uint64_t index, uint8_t *out_result);
/* Requests that the buffered results of applied entries be written to the disk. If this step
 * already has a write, the results are added to it. If not, they get a separate write: at once if
 * IMMEDIATELY is true, or else after they have waited for 200 ms. */
void kz_storage_flush(struct kz_core *core, bool immediately);

/* Requests the disk read that LOAD describes. Returns its serial number (ticket), or 0 if too many
 * reads are in progress. */
uint64_t kz_storage_load(struct kz_core *core, const struct kz_pending_load *load);
/* Requests the disk read LOAD again, after it has waited for a corrupted entry to be repaired. */
void kz_storage_repeat_load(struct kz_core *core, struct kz_pending_load *load);
/* Returns the disk read with the serial number TICKET, which must be in progress. */
struct kz_pending_load *kz_storage_find_load(struct kz_core *core, uint64_t ticket);

#endif
