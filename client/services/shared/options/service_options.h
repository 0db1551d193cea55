/* SPDX-License-Identifier: Apache-2.0 */
/* What the subcommands of kezek-gateway have in common: their interface to main.c, the options that
 * several of them accept, and the configuration file. */
#ifndef KZ_OPTIONS_SERVICE_OPTIONS_H
#define KZ_OPTIONS_SERVICE_OPTIONS_H

#include "client/common/process/option_parser.h"
#include "client/replay/mirror/mirror.h"

#include <kezek/kezek.h>

#define KZ_OPTION_SIZE     1024 /* The size of a text option, including its terminating zero. */
#define KZ_OPTION_RATE_MAX 100000000

/* A part of each subcommand's options. A text option that was not given is an empty string. */
struct kz_service_options {
    char config[KZ_OPTION_SIZE];
    bool check_config;
    bool help;
    bool version;
    struct kz_option_parser parser; /* It knows the line of each option in the file. */
};

struct kz_config_check;

/* A subcommand, which keeps its own options in static storage. */
struct kz_subcommand {
    const char *name;
    /* Sets the options to their defaults, and returns their common part. */
    struct kz_service_options *(*init)(void);
    /* Errors: KZ_USAGE if the options contradict each other. It may be NULL. */
    enum kz_status (*check_consistency)(struct kz_error *error);
    bool (*check_files)(struct kz_config_check *check); /* It implements --check-config. */
    int (*run)(void);                                   /* Returns the exit code of the process. */
};

/* The options of a service that connects to the cluster and has a mirror. */
struct kz_connection_options {
    char cluster_file[KZ_OPTION_SIZE];
    char endpoints[KZ_OPTION_SIZE];
    char key[KZ_OPTION_SIZE];
    char data[KZ_OPTION_SIZE];
};

/* The initializers of struct kz_option for a text option that is stored in the array BUFFER. */
#define KZ_OPTION_TEXT(buffer) kz_option_text_copy, buffer, .max = sizeof(buffer)

/* clang-format off */
/* The rows for CLUSTER, a struct kz_connection_options. The service's key needs ROLE. */
#define KZ_CONNECTION_OPTION_ROWS(cluster, role)                                                 \
    {"--cluster-file", KZ_OPTION_TEXT((cluster).cluster_file), .value_name = "FILE",             \
     .help = "Addresses and keys of the nodes, from `kezek cluster describe`"},                  \
    {"--endpoints", KZ_OPTION_TEXT((cluster).endpoints), .value_name = "HOST:PORT,…",            \
     .help = "Addresses of the nodes, without their keys"},                                      \
    {"--key", KZ_OPTION_TEXT((cluster).key), .flags = KZ_OPTION_REQUIRED, .value_name = "FILE",  \
     .help = "Private key of an actor with the role `" role "`"},                                \
    {"--data", KZ_OPTION_TEXT((cluster).data), .flags = KZ_OPTION_REQUIRED, .value_name = "DIR", \
     .help = "Directory for this process's mirror of the ledger"}

/* The row for a BUFFER of KZ_OPTION_SIZE bytes. */
#define KZ_PROXY_OPTION_ROW(buffer)                                                         \
    {"--outbound-proxy", kz_option_proxy, buffer, .value_name = "URL",                      \
     .help = "HTTP proxy for witnesses and Web Push, as http://[NAME:PASSWORD@]HOST:PORT. " \
             "E-mail and your own programs do not use it"}
/* clang-format on */

kz_option_parse_fn kz_option_proxy;
kz_option_parse_fn kz_option_socket;     /* Copies the path of another process's Unix socket. */
kz_option_parse_fn kz_option_own_socket; /* Copies the path of a Unix socket to create. */

/* Removes a trailing slash from URL. Returns true if it is an HTTP or HTTPS URL that can be used in
 * a link without escaping. */
bool kz_option_normalize_url(char *url);

/* Returns the value of a text option, or NULL if the option was not given. */
const char *kz_option_or_null(const char *text);

/* These return the options of libkezek, and of a mirror without callbacks, which point into
 * OPTIONS. */
struct kezek_options kz_connection_client_options(const struct kz_connection_options *options);
struct kz_mirror_options kz_connection_mirror_options(const struct kz_connection_options *options);

/* Prepares the parser for the COUNT rows of TABLE, --help and --version, and sets the defaults.
 * HAS_CONFIG adds --config and --check-config. */
void kz_service_options_init(struct kz_service_options *options, const struct kz_option *table,
                             size_t count, bool has_config);

/* Reads the ARGC arguments after the subcommand's name, and the file that --config names.
 * Errors: KZ_USAGE if an option is wrong or missing; KZ_IO if the file cannot be read. */
enum kz_status kz_service_options_read(struct kz_service_options *options, int argc,
                                       char *const *argv, struct kz_error *error);

/* If the message in ERROR begins with the name of an option from the configuration file, puts
 * "FILE:LINE: " before it. The status in ERROR does not change. */
void kz_service_options_locate(const struct kz_service_options *options, struct kz_error *error);

#endif
