/* SPDX-License-Identifier: Apache-2.0 */
/* What an operator says to kezekd, by flags and in a configuration file. One table has every
 * option. Its name is that of the flag (--name VALUE) and of the file's key. The file is INI;
 * the nodes of the cluster may stand one a line in a section of their own:
 *
 *   id = 1
 *   [cluster]
 *   1 = 127.0.0.1:7001 */
#ifndef KZ_OPTIONS_OPTIONS_H
#define KZ_OPTIONS_OPTIONS_H

#include "log/files/directory.h"
#include "node/core/core.h"
#include "node/shell/base/addresses.h"

#include <stdio.h>

#define KZ_OPTIONS_MAX   32 /* in the table */
#define KZ_DEMO_RATE_MAX 100000

/* The stamping clock showed INSTANT_MS at the real instant ANCHOR_MS, and runs RATE times as fast.
 * So all nodes with the same three values agree, also after a restart. */
struct kz_demo_clock {
    bool demo; /* false: the machine's own wall clock */
    int64_t instant_ms;
    uint32_t rate;
    int64_t anchor_ms;
};

struct kz_options {
    uint64_t id;             /* 0: not given */
    char data[KZ_PATH_SIZE]; /* empty: not given */
    struct kz_address client;
    struct kz_address peer;
    struct kz_address admin;
    uint8_t cluster_id[KZ_ID_SIZE]; /* zero: not given */
    struct kz_roster cluster;       /* empty: not given */
    struct kz_demo_clock clock;
    enum kz_lead lead;
    uint64_t election_timeout_ms;
    uint64_t heartbeat_ms;
    uint64_t map_size;
    uint64_t connections;
    uint64_t connections_per_address;
    uint64_t refusals_per_minute;
    uint64_t scrub_days;
    uint64_t scrub_rate;   /* MiB a second */
    uint64_t image_every;  /* 0: the state is not saved */
    uint64_t state_memory; /* percent */
    char config[KZ_PATH_SIZE];
    bool key; /* only print the node's key */
    bool join;
    bool check_config;
    bool help;
    bool version;
    unsigned lines[KZ_OPTIONS_MAX]; /* for each option the file's line that gave it; 0: not given */
};

/* Reads the flags and the file of --config (a flag wins over the file's key), and checks that all
 * of it fits together. The cluster's nodes are checked with --check-config alone, since only a
 * first start needs them. With --help or --version nothing is checked. Errors: KZ_USAGE with file
 * and line or flag, what was wrong and what is allowed; KZ_IO if the file cannot be read. */
enum kz_status kz_options_read(int argc, char *const *argv, struct kz_options *out_options,
                               struct kz_error *error);

/* Adds what FILE says to OPTIONS. Errors: KZ_USAGE with "PATH:LINE: key: what, allowed"
 * (no INI, unknown section or key, wrong value, line too long); KZ_IO if a read fails. */
enum kz_status kz_options_parse_file(FILE *file, const char *path, struct kz_options *options,
                                     struct kz_error *error);

/* Checks that the cluster's nodes, where they are given, fit this one. Errors: KZ_USAGE, with file
 * and line where the file gave the option. */
enum kz_status kz_options_check_cluster(const struct kz_options *options, struct kz_error *error);

void kz_options_print_help(FILE *out);

/* validation.c: all but the cluster's nodes; and those. Errors: KZ_USAGE, "option: what is wrong".
 */
enum kz_status kz_checks_all(const struct kz_options *options, struct kz_error *error);
enum kz_status kz_checks_cluster(const struct kz_options *options, struct kz_error *error);

/* Reads "INSTANT,RATE,ANCHOR", both instants from 2000 to 2199, the rate from 1 to
 * KZ_DEMO_RATE_MAX. Returns: whether TEXT is that. */
bool kz_demo_clock_parse(const char *text, struct kz_demo_clock *out_clock);

/* Returns: what CLOCK shows at the real instant REAL_US (microseconds since 1970 UTC), in
 * milliseconds. Pure. */
int64_t kz_demo_clock_at(const struct kz_demo_clock *clock, int64_t real_us);

#endif
