/* SPDX-License-Identifier: Apache-2.0 */
/* The operator's list of push services, and the check of endpoints against it. Endpoints come from
 * untrusted clients. This module performs no I/O. */
#ifndef KZ_NOTIFIER_CHANNELS_PUSH_SERVICES_H
#define KZ_NOTIFIER_CHANNELS_PUSH_SERVICES_H

#include "statemachine/base/status.h"

#include <sys/socket.h>

#define KZ_PUSH_SERVICES_MAX 20
#define KZ_PUSH_HOST_SIZE    256

struct kz_push_services {
    /* HOST or *.DOMAIN. The services for tests come last, as HOST:PORT. */
    char names[KZ_PUSH_SERVICES_MAX][KZ_PUSH_HOST_SIZE];
    unsigned count;
    char test_certificate[1024]; /* The path of the certificate of the services for tests. */
};

struct kz_push_target {
    unsigned service;                    /* The position of the endpoint's service in the list. */
    char origin[KZ_PUSH_HOST_SIZE + 16]; /* https://HOST[:PORT], in lower case. */
    bool is_test;
};

/* Parses the options `services` and `test` of struct kz_push_options into a zeroed OUT_SERVICES.
 * Errors: KZ_USAGE. */
enum kz_status kz_push_services_parse(const char *list, const char *test,
                                      struct kz_push_services *out_services,
                                      struct kz_error *error);

/* Returns true if ENDPOINT is an HTTPS URL of a service on the list. */
bool kz_push_services_find(const struct kz_push_services *services, const char *endpoint,
                           struct kz_push_target *out_target);

/* Returns true if ADDRESS is a public Internet address, and not one of this machine or of a private
 * network. */
bool kz_push_services_is_public(const struct sockaddr *address);

#endif
