/* SPDX-License-Identifier: Apache-2.0 */
/* The table of kezek-bench's options. */
#include "ops/bench/options.h"

#include "client/common/process/option_parser.h"
#include "statemachine/record/record.h"

/* Sets OPTIONS to the defaults of COMMAND, and prepares PARSER to store parsed values in
 * OPTIONS. */
static void init_parser(struct kz_option_parser *parser, enum bench_command command,
                        struct bench_options *options)
{
    const struct kz_option table[] = {
        {"--endpoints", kz_option_text, &options->endpoints, .flags = KZ_OPTION_REQUIRED,
         .commands = BENCH_LOADS | BENCH_PROBE | BENCH_RUSH, .value_name = "HOST:PORT,…",
         .help = "Client addresses of the nodes"},
        {"--admin", kz_option_text, &options->admin, .commands = BENCH_LOADS | BENCH_RUSH,
         .value_name = "HOST:PORT,…",
         .help = "Admin addresses of the nodes, to report their CPU time and disk syncs"},
        {"--port", kz_option_number, &options->port, .min = 1, .max = UINT16_MAX,
         .flags = KZ_OPTION_REQUIRED, .commands = BENCH_PEERS, .value_name = "N",
         .help = "Port of the server on 127.0.0.1"},
        {"--connections", kz_option_number, &options->connections, .min = 1, .max = 1000,
         .commands = BENCH_LOADS | BENCH_PEERS, .default_value = "1", .value_name = "N",
         .help = "Number of client connections that send requests"},
        {"--outstanding", kz_option_number, &options->outstanding, .min = 1, .max = 100000,
         .commands = BENCH_LOADS | BENCH_PEERS, .default_value = "1", .value_name = "N",
         .help = "Number of requests in flight on each connection"},
        {"--seconds", kz_option_number, &options->seconds, .min = 1, .max = 86400,
         .commands = BENCH_LOADS | BENCH_PEERS | BENCH_PROBE, .default_value = "10",
         .value_name = "N", .help = "Duration of the measurement, in seconds"},
        {"--warmup-ms", kz_option_number, &options->warmup_ms, .min = 0, .max = 600000,
         .commands = BENCH_LOADS | BENCH_PEERS | BENCH_PROBE, .default_value = "1000",
         .value_name = "N", .help = "Duration of the load before the measurement, in milliseconds"},
        {"--wait-first", kz_option_number, &options->wait_first, .min = 0, .max = 1,
         .commands = BENCH_VALKEY, .default_value = "1", .value_name = "N",
         .help =
             "Whether WAIT precedes each WAITAOF (1) or not (0). Few connections stall without it"},
        {"--batch", kz_option_number, &options->batch, .min = 1, .max = 512,
         .commands = BENCH_LOADS, .default_value = "1", .value_name = "N",
         .help = "Number of responses that a connection collects before it sends more requests"},
        {"--territories", kz_option_number, &options->territories, .min = 1, .max = 1000,
         .commands = BENCH_LOADS | BENCH_MACHINE | BENCH_PROBE, .default_value = "16",
         .value_name = "N",
         .help =
             "Number of territories over which applications are spread. Missing ones are created"},
        {"--fill", kz_option_number, &options->fill, .min = 1, .max = 10000000,
         .commands = BENCH_POSITION, .default_value = "100000", .value_name = "N",
         .help = "Number of applications to create before the queries begin"},
        {"--positions", kz_option_number, &options->positions, .min = 1, .max = 4096,
         .commands = BENCH_POSITION, .default_value = "1", .value_name = "N",
         .help = "Number of applications in one query"},
        {"--linearizable", kz_option_number, &options->linearizable, .min = 0, .max = 1,
         .commands = BENCH_POSITION, .default_value = "0", .value_name = "N",
         .help = "Whether the queries are linearizable (1) or local (0)"},
        {"--places", kz_option_number, &options->places, .min = 0, .max = 100000,
         .commands = BENCH_MIX, .default_value = "0", .value_name = "N",
         .help =
             "Number of places that are reported at the start for each territory and birth year"},
        {"--open-wait", kz_option_number, &options->open_wait, .min = 0, .max = 86400,
         .commands = BENCH_MIX, .default_value = "0", .value_name = "N",
         .help = "Seconds to wait until those places are open to all"},
        {"--families", kz_option_number, &options->families, .min = 1, .max = 10000000,
         .commands = BENCH_RUSH, .default_value = "200000", .value_name = "N",
         .help = "Number of families, each of which claims at up to 3 kindergartens"},
        {"--places", kz_option_number, &options->places, .min = 1, .max = 10000000,
         .commands = BENCH_RUSH, .default_value = "13000", .value_name = "N",
         .help = "Number of places that are open to all"},
        {"--kindergartens", kz_option_number, &options->kindergartens, .min = 1, .max = 1000,
         .commands = BENCH_RUSH, .default_value = "420", .value_name = "N",
         .help = "Number of kindergartens that have those places"},
        {"--outstanding", kz_option_number, &options->outstanding, .min = 1, .max = 8192,
         .commands = BENCH_RUSH, .default_value = "1024", .value_name = "N",
         .help = "Number of claims that are in flight at once"},
        {"--rate", kz_option_number, &options->rate, .min = 1, .max = 10000,
         .commands = BENCH_PROBE, .default_value = "200", .value_name = "N",
         .help = "Number of commands and queries that are sent per second"},
        {"--data", kz_option_text, &options->data, .flags = KZ_OPTION_REQUIRED,
         .commands = BENCH_REPLAY, .value_name = "DIR", .help = "Data directory of a stopped node"},
        {"--threads", kz_option_number, &options->threads, .min = 1, .max = 2,
         .commands = BENCH_REPLAY, .default_value = "1", .value_name = "N",
         .help = "Number of threads. With 2, one thread reads and hashes while another replays"},
        {"--waiting", kz_option_number, &options->waiting, .min = 1000, .max = 100000000,
         .commands = BENCH_MACHINE, .default_value = "100000", .value_name = "N",
         .help = "Number of applications that are waiting during the measurement"},
        {"--entries", kz_option_number, &options->entries, .min = 1000, .max = 1000000000,
         .commands = BENCH_MACHINE, .default_value = "5000000", .value_name = "N",
         .help = "Number of entries that are applied during the measurement"},
        {"--kindergartens", kz_option_number, &options->kindergartens, .min = KZ_WISHES_MAX,
         .max = 4000, .commands = BENCH_MORNING, .default_value = "420", .value_name = "N",
         .help = "Number of kindergartens in the city"},
        {"--kindergartens", kz_option_number, &options->kindergartens, .min = KZ_WISHES_MAX + 1,
         .max = 4000, .commands = BENCH_TRANSFERS, .default_value = "420", .value_name = "N",
         .help = "Number of kindergartens in the city"},
        {"--movers", kz_option_number, &options->movers, .min = 1, .max = 1000000,
         .commands = BENCH_TRANSFERS, .default_value = "10000", .value_name = "N",
         .help = "Number of children in one queue that wish for another kindergarten"},
        {"--towns", kz_option_number, &options->towns, .min = 1, .max = 10000,
         .commands = BENCH_YEAR, .default_value = "20", .value_name = "N",
         .help = "Number of simulated territories whose results are averaged"},
        {"--wishes", kz_option_number, &options->wishes, .min = 1, .max = KZ_WISHES_MAX,
         .commands = BENCH_YEAR, .default_value = "5", .value_name = "N",
         .help = "Number of kindergartens that each family wishes for"},
        {"--seed", kz_option_number, &options->seed, .min = 1, .max = INT64_MAX,
         .commands = BENCH_LOADS | BENCH_MACHINE | BENCH_MORNING | BENCH_PROBE | BENCH_RUSH |
                     BENCH_TRANSFERS | BENCH_YEAR,
         .default_value = "1", .value_name = "N",
         .help = "Random seed. Benchmarks that use a cluster also mix in the current time"},
    };

    *options = (struct bench_options){0};
    kz_option_parser_init(parser, "kezek-bench --help", table, sizeof table / sizeof table[0],
                          command);
}

bool bench_options_read(struct bench_options *options, enum bench_command command, int count,
                        char **arguments)
{
    struct kz_option_parser parser;
    struct kz_error error;

    init_parser(&parser, command, options);
    if (kz_option_parser_read_arguments(&parser, count, arguments, &error) == KZ_OK &&
        kz_option_parser_check_required(&parser, &error) == KZ_OK)
        return true;
    (void)fprintf(stderr, "kezek-bench: %s\n", error.text);
    return false;
}

void bench_options_print(enum bench_command command, FILE *out)
{
    struct kz_option_parser parser;
    struct bench_options defaults;

    init_parser(&parser, command, &defaults);
    kz_option_parser_print_help(&parser, out);
}
