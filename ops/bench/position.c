/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmark `position`. It creates applications, and then queries the positions of randomly
 * chosen ones in a closed loop. */
#include "ops/bench/bench.h"
#include "ops/bench/cluster.h"
#include "ops/bench/generators.h"
#include "ops/bench/load.h"
#include "ops/bench/report.h"

#include <stdlib.h>

#define FILL_IN_FLIGHT_MAX 4096

struct position {
    uint64_t random;
    uint64_t *numbers;
    uint64_t count;
    uint32_t per_query;
    bool linearizable;
};

static void begin(void *data, struct load_slot *slot)
{
    struct position *position = data;
    uint64_t numbers[4096];
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_POSITIONS,
                                      .freshness =
                                          position->linearizable ? KEZEK_LINEARIZABLE : KEZEK_LOCAL,
                                      .numbers = numbers, .count = position->per_query};

    for (uint32_t i = 0; i < position->per_query; i++)
        numbers[i] = position->numbers[random_below(&position->random, position->count)];
    load_query(slot, &question);
}

static void on_created(void *data, const struct kezek_outcome *outcome)
{
    struct position *position = data;
    if (outcome->code == KEZEK_OK) position->numbers[position->count++] = outcome->index;
}

/* Creates the applications whose positions will be queried. Returns false if memory runs out or no
 * application was accepted. */
static bool fill(struct position *position, struct kezek_connection *connection,
                 const struct bench_options *options)
{
    position->numbers = malloc(options->fill * sizeof *position->numbers);
    if (position->numbers == NULL) return bench_fail("out of memory") == 0;

    for (uint64_t i = 0; i < options->fill; i++) {
        struct kz_entry entry;
        generate_application(&position->random, options->territories, &entry);
        cluster_submit(connection, &entry, on_created, position);
        if (i % FILL_IN_FLIGHT_MAX == FILL_IN_FLIGHT_MAX - 1)
            (void)kezek_connection_run(connection, FILL_IN_FLIGHT_MAX / 2, 0);
    }
    cluster_wait(connection);
    return position->count > 0 || bench_fail("no application was accepted") == 0;
}

int bench_position(const struct bench_options *options)
{
    static struct load_result result;
    struct position position = {.random = cluster_random(options->seed),
                                .per_query = (uint32_t)options->positions,
                                .linearizable = options->linearizable != 0};
    struct load_work work = {.data = &position,
                             .begin = begin,
                             .units = position.per_query,
                             .any_node = !position.linearizable};
    struct kezek_connection *connection = cluster_connect(options->endpoints, NULL);
    if (connection == NULL) return 1;

    cluster_create_territories(connection, options, &position.random);
    bool good = fill(&position, connection, options);
    json_t *report = report_create("position");
    good = good && cluster_agrees(options->endpoints, report);
    good = good && load_run(options, &work, report, &result);
    report_number(report, "reads_per_second", load_rate(&result));
    report_count(report, "reads", result.units);
    report_count(report, "positions_per_question", position.per_query);
    (void)json_object_set_new(report, "linearizable", json_boolean(position.linearizable));
    kezek_disconnect(connection);
    free(position.numbers);
    return report_print(report) == 0 && good ? 0 : 1;
}
