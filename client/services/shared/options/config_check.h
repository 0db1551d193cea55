/* SPDX-License-Identifier: Apache-2.0 */
/* The common steps of --check-config. They read the files that a service reads at its start, and
 * create or change nothing. A step that fails returns false, and sets the check's `error`. */
#ifndef KZ_OPTIONS_CONFIG_CHECK_H
#define KZ_OPTIONS_CONFIG_CHECK_H

#include "client/common/process/service_access.h"
#include "client/services/shared/options/service_options.h"

struct kz_config_check {
    struct kz_service_access service;
    struct kz_error *error;
};

/* Starts a check with the arguments of kz_service_access_init(). The process may become USER, so it
 * must exit afterwards. */
bool kz_config_check_begin(struct kz_config_check *check, const char *user, const char *config,
                           const char *state);

/* Returns true if STATUS is KZ_OK. Otherwise puts the option KEY before the error's message. */
bool kz_config_check_accept(const struct kz_config_check *check, const char *key,
                            enum kz_status status);

/* Checks PATH, the value of the option KEY, unless it is empty. READ_CONTENT may be NULL. */
bool kz_config_check_path(const struct kz_config_check *check, const char *key, const char *path,
                          enum kz_path_use use,
                          enum kz_status (*read_content)(const char *path, struct kz_error *error));

bool kz_config_check_mirror(const struct kz_config_check *check,
                            const struct kz_connection_options *options);

/* The values of READ_CONTENT for a private key and for the contacts file. */
enum kz_status kz_config_check_key(const char *path, struct kz_error *error);
enum kz_status kz_config_check_contacts(const char *path, struct kz_error *error);

#endif
