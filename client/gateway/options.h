/* SPDX-License-Identifier: Apache-2.0 */
/* What an operator says to kezek-gateway, by flags and in a configuration file. One table has every
 * option: its name is that of the flag (--name VALUE) and of the file's key (name = VALUE). */
#ifndef KZ_GATEWAY_OPTIONS_H
#define KZ_GATEWAY_OPTIONS_H

#include "statemachine/base/status.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/socket.h>

#define KZ_OPTION_SIZE 1024 /* of a value, its end included */

/* What the first word of the command line is. */
enum kz_gateway_command {
    KZ_COMMAND_SERVE,    /* no such word: the portal */
    KZ_COMMAND_KEYS,     /* `keys` */
    KZ_COMMAND_MESSAGES, /* `messages` */
    KZ_COMMAND_END,
};

/* Texts are empty when they are not given. */
struct kz_gateway_options {
    char listen[KZ_OPTION_SIZE];
    char cluster_file[KZ_OPTION_SIZE];
    char endpoints[KZ_OPTION_SIZE];
    char key[KZ_OPTION_SIZE];
    char data[KZ_OPTION_SIZE];
    char pages[KZ_OPTION_SIZE];
    char contacts[KZ_OPTION_SIZE];
    char pseudonyms[KZ_OPTION_SIZE]; /* the socket of the keys process */
    char pseudonym_keys[KZ_OPTION_SIZE];
    char pseudonym_rate[KZ_OPTION_SIZE];
    char pseudonyms_a_day[KZ_OPTION_SIZE];
    char applications_an_hour[KZ_OPTION_SIZE];
    char origins[KZ_OPTION_SIZE];
    char messages[KZ_OPTION_SIZE];  /* the socket of the messages process */
    char addresses[KZ_OPTION_SIZE]; /* from here to `push_test`: of that process */
    char portal[KZ_OPTION_SIZE];
    char program[KZ_OPTION_SIZE];
    char mail_server[KZ_OPTION_SIZE];
    char mail_from[KZ_OPTION_SIZE];
    char mail_login[KZ_OPTION_SIZE];
    char push_services[KZ_OPTION_SIZE];
    char push_test[KZ_OPTION_SIZE];
    char demo_key[KZ_OPTION_SIZE];
    char demo_clock_file[KZ_OPTION_SIZE];
    char config[KZ_OPTION_SIZE];
    bool demo;
    bool open_entries;
    bool check_config;
    bool help;
    bool version;
    struct sockaddr_storage address; /* of `listen` */
    uint32_t rate;                   /* of `pseudonym_rate` */
    uint32_t day;                    /* of `pseudonyms_a_day` */
    uint32_t hour;                   /* of `applications_an_hour` */
};

/* Reads COMMAND's flags and the file of --config; a flag wins over the file's key. Errors: KZ_USAGE
 * with what was wrong and what is allowed; KZ_IO if the file cannot be read. */
enum kz_status kz_gateway_options_read(int argc, char *const *argv, enum kz_gateway_command command,
                                       struct kz_gateway_options *out_options,
                                       struct kz_error *error);

void kz_gateway_options_print_help(FILE *out);

#endif
