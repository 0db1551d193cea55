/* SPDX-License-Identifier: Apache-2.0 */
/* The part of --check-config that verifies that a service can access its files. It creates and
 * changes nothing.
 *
 * Options that belong to one of the package's systemd units are checked as that unit will run them:
 * as its user, and without the directories that its sandbox hides. Any other options are checked as
 * the current user.
 *
 * An ordinary user cannot see a packaged service's private files. Each such file is reported with
 * the warning `not_checked`, and is no error.
 */
#ifndef KZ_PROCESS_SERVICE_ACCESS_H
#define KZ_PROCESS_SERVICE_ACCESS_H

#include "statemachine/base/status.h"

#include <sys/types.h>

struct kz_service_access {
    /* The unit's user. systemd creates /var/lib/USER and /run/USER before the start. */
    const char *user;
    bool is_packaged; /* True if the options belong to the unit, and its user exists. */
    /* True if /var/lib/USER has another owner, as a newly mounted disk has. systemd then gives the
     * directory and all its files to the user at the start. */
    bool is_state_foreign;
    uid_t user_id;
    gid_t group_id;
};

/* What a service does with a path at its start. */
enum kz_path_use {
    KZ_PATH_INPUT,     /* It reads a file or a directory, which must exist. */
    KZ_PATH_PROGRAM,   /* It runs a program. */
    KZ_PATH_KEY,       /* It reads a file, which it generates if it is missing. */
    KZ_PATH_DIRECTORY, /* It writes in a directory, which it creates if it is missing. */
    KZ_PATH_SOCKET,    /* It creates a Unix socket. */
};

/* Prepares a check for the unit that runs as USER and GROUP. The options belong to that unit if the
 * configuration file CONFIG is in /etc/kezek, or if the path STATE is in /var/lib/USER. */
void kz_service_access_init(struct kz_service_access *service, const char *user, const char *group,
                            const char *config, const char *state);

/* If this process is root and the options belong to the unit, switches to the unit's user for good,
 * and checks that this user can read CONFIG. Errors: KZ_USAGE, KZ_IO. */
enum kz_status kz_service_access_switch_user(const struct kz_service_access *service,
                                             const char *config, struct kz_error *error);

/* Checks that PATH permits USE. OUT_IS_READABLE is set to true if the caller can go on to check its
 * content, and to false if it does not exist yet or cannot be checked.
 * Errors: KZ_USAGE if the path or its permissions are wrong; KZ_IO. */
enum kz_status kz_service_access_check(const struct kz_service_access *service, const char *path,
                                       enum kz_path_use use, bool *out_is_readable,
                                       struct kz_error *error);

/* Like kz_service_access_check(), for the data directory of a node or a mirror and the files of the
 * ledger in it. The ledger is not opened, because a running process may be using it. */
enum kz_status kz_service_access_check_data(const struct kz_service_access *service,
                                            const char *directory, bool *out_is_readable,
                                            struct kz_error *error);

#endif
