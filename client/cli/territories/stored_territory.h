/* SPDX-License-Identifier: Apache-2.0 */
/* Queries what the ledger has about territories. Each query reports any error, and returns an
 * exit code. */
#ifndef KZ_CLI_TERRITORIES_STORED_TERRITORY_H
#define KZ_CLI_TERRITORIES_STORED_TERRITORY_H

#include "client/cli/cli.h"

struct kz_stored_territory {
    uint32_t number;
    bool exists;
    struct kezek_territory state; /* Valid only if the territory exists. */
    bool has_details;
    uint32_t details_revision;
    json_t *details; /* NULL unless they are a JSON object. The owner releases the reference. */
};

/* The maximum number of territories that are read or written at once. */
#define KZ_TERRITORY_BATCH 32

/* Returns the details in ANSWER as a new JSON object, or NULL if it has no such object. */
json_t *kz_stored_territory_parse(const struct kezek_answer *answer);

/* Returns the revision of the details in ANSWER, or 0 if the query failed. */
uint32_t kz_stored_territory_details_revision(const struct kezek_answer *answer);

/* Reads the current values of COUNT territories, at most a batch, whose `number` is set. */
int kz_stored_territory_fetch(struct kezek_connection *connection,
                              struct kz_stored_territory *const *territories, size_t count);

/* Counts the kindergartens of a territory that are open. */
int kz_stored_territory_count_kindergartens(struct kezek_connection *connection, uint32_t number,
                                            uint32_t *out_count);

/* Finds out whether a territory has an open kindergarten or a child in a queue. */
int kz_stored_territory_is_in_use(struct kezek_connection *connection, uint32_t number,
                                  bool *out_is_in_use);

#define KZ_TERRITORY_QUEUES ((KZ_BIRTH_YEAR_MAX - KZ_BIRTH_YEAR_MIN + 1) * KZ_KIND_END)

/* Fetches the counts of every possible queue, ordered by birth year and kind, because no query
 * lists a territory's queues. Reports any error, and returns an exit code. */
int kz_stored_territory_fetch_queues(struct kezek_connection *connection, uint32_t number,
                                     enum kezek_freshness freshness,
                                     struct kezek_queue out_queues[static KZ_TERRITORY_QUEUES]);

#endif
