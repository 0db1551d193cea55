/* SPDX-License-Identifier: Apache-2.0 */
/* The options of `kezek-gateway messages` and `kezek-gateway mail`. The tables in command.c
 * describe each one. */
#ifndef KZ_NOTIFIER_OPTIONS_H
#define KZ_NOTIFIER_OPTIONS_H

#include "client/services/shared/options/service_options.h"

struct kz_notifier_options {
    struct kz_service_options common;
    struct kz_connection_options cluster;
    char contacts[KZ_OPTION_SIZE];
    char outbound_proxy[KZ_OPTION_SIZE]; /* It may contain a password, so never log it. */
    char messages[KZ_OPTION_SIZE];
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
};

#endif
