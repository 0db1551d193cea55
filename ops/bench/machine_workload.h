/* SPDX-License-Identifier: Apache-2.0 */
/* A synthetic workload for benchmarking the state machine without a cluster. It generates a
 * realistic mix of entries, almost all of which get the result `ok`. Entries are generated one
 * chunk at a time, and the results of one chunk determine which entries the next one may contain.
 *
 * Each simulated day has 100,000 commands from families, kindergartens and clerks, followed by the
 * clock entries `publish`, `morning` and `grant`.
 *
 * Invariants:
 * 1. Each active application is in at most one of the groups `waiting`, `called` and `referred`. It
 *    is in no group while an entry of the current chunk refers to it.
 * 2. If application N is in `waiting`, then `slot_of[N]` is its array index in that group.
 */
#ifndef KZ_BENCH_MACHINE_WORKLOAD_H
#define KZ_BENCH_MACHINE_WORKLOAD_H

#include "statemachine/rules/machine.h"

#include <stdint.h>

#define CHUNK_ENTRIES_MAX    1024
#define CHUNK_ENTRY_SIZE_MAX 128 /* The maximum size of an encoded entry, in bytes. */

struct person {
    uint32_t number;
    uint16_t territory;
};

struct group {
    struct person *people;
    uint32_t count;
    uint32_t capacity;
};

/* A chunk of encoded entries, with the type of each entry and the application that it refers to. */
struct chunk {
    uint32_t count;
    uint32_t sizes[CHUNK_ENTRIES_MAX];
    uint8_t records[CHUNK_ENTRIES_MAX][CHUNK_ENTRY_SIZE_MAX];
    struct person people[CHUNK_ENTRIES_MAX];
    uint8_t types[CHUNK_ENTRIES_MAX];
};

enum workload_phase { WORKLOAD_DAYTIME, WORKLOAD_EVENING, WORKLOAD_MORNING };

struct workload {
    uint64_t random;
    uint64_t territories;
    uint64_t waiting_wanted;
    enum workload_phase phase;
    uint32_t entries_today;
    int64_t day;  /* The start of the current local day, in milliseconds since the Unix epoch. */
    int64_t time; /* The time of the latest entry, in milliseconds since the Unix epoch. */
    struct group waiting, called, referred;
    uint32_t *slot_of;
    uint64_t slot_count;
    uint64_t due_ns; /* The CPU time spent in kz_machine_due(). */
    struct kz_entry *due;
};

/* Initializes WORKLOAD. WAITING is the number of waiting applications that the workload tries to
 * maintain after the queues have been filled. */
void workload_init(struct workload *workload, uint64_t seed, uint64_t territories,
                   uint64_t waiting);
void workload_finish(struct workload *workload);

/* Generates the two entries that create territory NUMBER and its kindergarten. NUMBER starts at 1.
 * Returns false, and generates nothing, if NUMBER exceeds the number of territories. */
bool workload_create_territory(struct workload *workload, uint32_t number, struct chunk *out_chunk);

/* Generates a full chunk of new applications. */
void workload_fill(struct workload *workload, struct chunk *out_chunk);

/* Generates the next chunk of the daily mix. The chunk has at least one entry. */
void workload_generate(struct workload *workload, const struct kz_machine *machine,
                       struct chunk *out_chunk);

/* Updates the groups after entry I of CHUNK was applied at ledger index INDEX with RESULT. */
void workload_update(struct workload *workload, const struct chunk *chunk, uint32_t i,
                     uint64_t index, enum kz_result result);

#endif
