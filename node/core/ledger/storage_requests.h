/* SPDX-License-Identifier: Apache-2.0 */
/* Writes to the ledger and loads from it, as orders to the shell, and the results of applied
 * entries.
 *
 * Invariant: results are ordered to be written in order of index, and only for applied entries,
 * which are stored or stand in the same write or an earlier one. */
#ifndef KZ_LEDGER_STORAGE_REQUESTS_H
#define KZ_LEDGER_STORAGE_REQUESTS_H

#include "node/core/core.h"
#include "node/core/peers/peer_messages.h"

#define KZ_LOADS_MAX 64

struct kz_write_underway {
    uint64_t ticket;
    struct kz_batch *batch; /* NULL: results alone */
    uint64_t results_end;   /* results below it are durable with this write; 0: none */
};

enum kz_load_purpose {
    KZ_LOAD_DRIVER, /* for raft, which sends them to a follower */
    KZ_LOAD_WATCH,
    KZ_LOAD_REPLAY,
    KZ_LOAD_PEER,  /* for a peer whose copy is damaged */
    KZ_LOAD_SCRUB, /* to see that it can be read */
    KZ_LOAD_HASH,  /* to repair what a checkpoint needs */
};

struct kz_load_underway {
    struct kz_load_order order; /* ticket 0: an unused place */
    enum kz_load_purpose purpose;
    kz_link link;               /* WATCH */
    uint64_t peer;              /* PEER: its id */
    struct kz_peer_fetch fetch; /* PEER: what it asked for */
    uint64_t fault;             /* the entry that was found damaged last, 0: none … */
    uint32_t times;             /* … so often in a row */
    bool waits;                 /* for its repair */
};

struct kz_storage {
    uint64_t last_ticket; /* of the writes */
    uint64_t last_load;
    struct kz_write_underway *writes; /* in order of ticket */
    uint32_t write_count;
    uint32_t write_capacity;
    struct kz_load_underway loads[KZ_LOADS_MAX];
    struct kz_write_order *orders; /* of this step */
    uint32_t order_count;
    uint32_t order_capacity;
    struct kz_load_order load_orders[KZ_LOADS_MAX]; /* of this step */
    uint32_t load_order_count;
    uint64_t looked_ms; /* when a write last looked for room */
};

/* The results of the last applied entries: for the next write, and for watchers. */
struct kz_results {
    uint8_t *ring;    /* by index modulo its size */
    uint64_t ordered; /* results up to it are durable or ordered to be */
    uint64_t stored;  /* results up to it are durable */
    uint64_t waiting_since_ms;
};

/* APPLIED: results up to it are in the ledger. */
void kz_storage_init(struct kz_core *core, uint64_t applied);
void kz_storage_finish(struct kz_core *core);
void kz_storage_begin_step(struct kz_core *core);

/* Orders to drop the entries from DROP_FROM on (0: none), then to append BATCH (NULL: none). */
void kz_storage_write(struct kz_core *core, uint64_t drop_from, struct kz_batch *batch);
/* The writes up to EVENT's ticket are durable. Returns: the last batch among them, which the caller
 * releases; NULL when they were results alone. */
struct kz_batch *kz_storage_on_stored(struct kz_core *core, const struct kz_event *event);
void kz_storage_on_failed(struct kz_core *core, const struct kz_event *event);

/* Returns: a node whose full disk keeps the cluster from taking new entries, as far as this node
 * knows; 0: there is room. */
uint64_t kz_storage_full_node(struct kz_core *core);
/* Returns: whether the memory for the state is full here, or on so many other voters that no
 * majority can take new applications. */
bool kz_storage_lacks_memory(struct kz_core *core);
/* Returns: whether this node's state has also used up what is kept for all other commands: half as
 * much again. Each of them takes memory too, since its request id is remembered. */
bool kz_storage_lacks_reserve(const struct kz_core *core);
/* When the disk or the memory is full: hands leadership over once, to a node that may have room. On
 * a full disk: looks for room. */
void kz_storage_check(struct kz_core *core);

/* Keeps entry INDEX's RESULT. */
void kz_storage_result(struct kz_core *core, uint64_t index, enum kz_result result);
/* Returns: whether the result of entry INDEX is in memory; if so it is in OUT_RESULT. */
bool kz_storage_result_of(const struct kz_core *core, uint64_t index, uint8_t *out_result);
/* Orders to write the results that wait: with a write of this step, or when they waited long
 * enough. NOW: at once. */
void kz_storage_flush(struct kz_core *core, bool now);

/* Orders LOAD. Returns: its ticket; 0 when too many loads are under way. */
uint64_t kz_storage_load(struct kz_core *core, const struct kz_load_underway *load);
/* Orders LOAD again, which waited for a repair. */
void kz_storage_repeat_load(struct kz_core *core, struct kz_load_underway *load);
/* Returns: the load with that TICKET, which is under way. */
struct kz_load_underway *kz_storage_find_load(struct kz_core *core, uint64_t ticket);

#endif
