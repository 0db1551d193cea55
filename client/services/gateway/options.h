/* SPDX-License-Identifier: Apache-2.0 */
/* The options of kezek-gateway and its subcommands, from the command line and the configuration
 * file. */
#ifndef KZ_GATEWAY_OPTIONS_H
#define KZ_GATEWAY_OPTIONS_H

#include "client/common/crypto/verifier_key.h"
#include "client/common/process/addresses.h"
#include "client/common/process/option_parser.h"
#include "client/replay/mirror/mirror.h"
#include "client/services/gateway/http/ip_address.h"

#include <kezek/kezek.h>
#include <stdint.h>
#include <stdio.h>

#define KZ_OPTION_SIZE 1024 /* The size of a text option, including its terminating zero. */

/* The mode of kezek-gateway, which the first command-line argument selects. */
enum kz_gateway_command {
    KZ_COMMAND_SERVE,    /* The HTTP server, which has no subcommand name. */
    KZ_COMMAND_KEYS,     /* `keys`, the pseudonym server. */
    KZ_COMMAND_MESSAGES, /* `messages`, the notifier, which sends families' notifications. */
    KZ_COMMAND_MAIL,     /* `mail`, which sends one e-mail. */
    KZ_COMMAND_END,
};

/* The values of --witness. */
struct kz_witness_options {
    struct kz_witness_keys keys;
    char urls[KZ_WITNESSES_MAX][KZ_OPTION_SIZE]; /* They have no trailing slash. */
    uint64_t intervals_s[KZ_WITNESSES_MAX];      /* 0 if none was given. */
};

/* The parsed options. A text option that was not given is an empty string. The table in options.c
 * describes each option. */
struct kz_gateway_options {
    struct kz_address listen;
    struct kz_ip_networks trusted_proxies;
    uint64_t connections_per_address;
    char cluster_file[KZ_OPTION_SIZE];
    char endpoints[KZ_OPTION_SIZE];
    char key[KZ_OPTION_SIZE];
    char data[KZ_OPTION_SIZE];
    char pages[KZ_OPTION_SIZE];
    char contacts[KZ_OPTION_SIZE];
    char pseudonyms[KZ_OPTION_SIZE]; /* The Unix socket of the pseudonym server. */
    char pseudonym_keys[KZ_OPTION_SIZE];
    uint64_t pseudonym_rate;
    uint64_t pseudonyms_a_day;
    uint64_t applications_an_hour;
    char population_program[KZ_OPTION_SIZE];
    bool population_parent;
    uint64_t population_timeout_ms;
    uint64_t population_refusals_an_hour;
    char origins[KZ_OPTION_SIZE];
    char log_key[KZ_OPTION_SIZE];
    char log_origin[KZ_OPTION_SIZE];
    struct kz_witness_options witnesses;
    char outbound_proxy[KZ_OPTION_SIZE]; /* It may contain a password, so never log it. */
    char messages[KZ_OPTION_SIZE];       /* The Unix socket of the notifier process. */
    char addresses[KZ_OPTION_SIZE];
    char portal[KZ_OPTION_SIZE];
    char program[KZ_OPTION_SIZE];
    char mail_server[KZ_OPTION_SIZE];
    char mail_from[KZ_OPTION_SIZE];
    char mail_login[KZ_OPTION_SIZE];
    char mail_helo[KZ_OPTION_SIZE];
    uint64_t mail_per_minute;
    uint64_t mail_per_day;
    uint64_t program_per_minute;
    uint64_t program_per_day;
    char to[KZ_OPTION_SIZE];
    char subject[KZ_OPTION_SIZE];
    char push_services[KZ_OPTION_SIZE];
    char push_test[KZ_OPTION_SIZE];
    char demo_key[KZ_OPTION_SIZE];
    char demo_clock_file[KZ_OPTION_SIZE];
    char config[KZ_OPTION_SIZE];
    bool generate;
    bool fingerprint;
    bool demo;
    bool open_entries;
    bool check_config;
    bool help;
    bool version;
    struct kz_option_parser parser; /* It knows the line of each option in the file. */
};

/* Reads the ARGC arguments of COMMAND and the file that --config names, and checks that the options
 * are consistent. Errors: KZ_USAGE if an option is wrong; KZ_IO if the file cannot be read. */
enum kz_status kz_gateway_options_read(int argc, char *const *argv, enum kz_gateway_command command,
                                       struct kz_gateway_options *out_options,
                                       struct kz_error *error);

/* If the message in ERROR begins with the name of an option from the configuration file, puts
 * "FILE:LINE: " before it. Returns the status in ERROR, which does not change. */
enum kz_status kz_gateway_options_locate(const struct kz_gateway_options *options,
                                         struct kz_error *error);

void kz_gateway_options_print_help(FILE *out);

/* Returns the value of a text option, or NULL if the option was not given. */
const char *kz_option_or_null(const char *text);

/* Returns the options of the process's libkezek client. They point into OPTIONS. */
struct kezek_options kz_gateway_client_options(const struct kz_gateway_options *options);

/* Returns the options of the process's mirror, without callbacks. They point into OPTIONS. */
struct kz_mirror_options kz_gateway_mirror_options(const struct kz_gateway_options *options);

#endif
