/* SPDX-License-Identifier: Apache-2.0 */
/* Blocking helpers that prepare a cluster for a benchmark and check it afterwards. They create the
 * missing territories, and verify that all nodes reach the same state. */
#ifndef KZ_BENCH_CLUSTER_H
#define KZ_BENCH_CLUSTER_H

#include "ops/bench/options.h"
#include "statemachine/record/record.h"

#include <jansson.h>
#include <kezek/kezek_client.h>

/* Returns the initial state of a run's random number generator. It mixes SEED with the current
 * time, because otherwise a run would repeat the children and request ids of an earlier run on the
 * same ledger. */
uint64_t cluster_random(uint64_t seed);

/* Connects to the leader. KEY_FILE has the same meaning as in `struct kezek_options`. On failure,
 * prints an error message and returns NULL. */
struct kezek_connection *cluster_connect(const char *endpoints, const char *key_file);

/* Submits ENTRY without waiting for its result. If CALLBACK is NULL, the program exits unless the
 * result is `ok`. */
void cluster_submit(struct kezek_connection *connection, const struct kz_entry *entry,
                    kezek_outcome_callback callback, void *data);

/* Waits until all pending requests on CONNECTION have completed. */
void cluster_wait(struct kezek_connection *connection);

/* Sends a query and returns its answer, whose code is KEZEK_OK or KEZEK_NOT_FOUND. The program
 * exits on any other code. */
const struct kezek_answer *cluster_query(struct kezek_connection *connection,
                                         const struct kezek_question *question);

/* Creates those of the territories 1 to `options->territories` that do not exist yet, each with one
 * kindergarten that has the territory's number. */
void cluster_create_territories(struct kezek_connection *connection,
                                const struct bench_options *options, uint64_t *random);

/* Returns the number of waiting applications. */
uint64_t cluster_waiting(struct kezek_connection *connection);

/* Waits up to 20 seconds until all reachable nodes have applied the same entries, and adds
 * `applied`, `nodes_reached` and `digests_agree` to REPORT. Returns true if those nodes have the
 * same applied index and the same state digest. */
bool cluster_agrees(const char *endpoints, json_t *report);

#endif
