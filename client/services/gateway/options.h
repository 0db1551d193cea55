/* SPDX-License-Identifier: Apache-2.0 */
/* The options of the HTTP gateway, from the command line and the configuration file. */
#ifndef KZ_GATEWAY_OPTIONS_H
#define KZ_GATEWAY_OPTIONS_H

#include "client/common/crypto/verifier_key.h"
#include "client/common/process/addresses.h"
#include "client/services/gateway/http/ip_address.h"
#include "client/services/shared/options/service_options.h"

/* The values of --witness. */
struct kz_witness_options {
    struct kz_witness_keys keys;
    char urls[KZ_WITNESSES_MAX][KZ_OPTION_SIZE]; /* They have no trailing slash. */
    uint64_t intervals_s[KZ_WITNESSES_MAX];      /* 0 if none was given. */
};

/* The parsed options. The table in program/command.c describes each one. */
struct kz_gateway_options {
    struct kz_service_options common;
    struct kz_connection_options cluster;
    struct kz_address listen;
    struct kz_ip_networks trusted_proxies;
    uint64_t connections_per_address;
    char pages[KZ_OPTION_SIZE];
    char contacts[KZ_OPTION_SIZE];
    char pseudonyms[KZ_OPTION_SIZE]; /* The Unix socket of the pseudonym server. */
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
    char demo_key[KZ_OPTION_SIZE];
    char demo_clock_file[KZ_OPTION_SIZE];
    bool demo;
    bool open_entries;
};

#endif
