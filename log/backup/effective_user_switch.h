/* SPDX-License-Identifier: Apache-2.0 */
/* Lets root act as the owner of a node's directory, so that the files that it creates there belong
 * to the node's user. */
#ifndef KZ_BACKUP_EFFECTIVE_USER_SWITCH_H
#define KZ_BACKUP_EFFECTIVE_USER_SWITCH_H

#include "statemachine/base/status.h"

/* Sets the effective user and group to those of DIRECTORY, if the process runs as root and the
 * directory exists. Until kz_file_owner_end(), the process has only that owner's permissions.
 * Errors: KZ_IO. */
enum kz_status kz_file_owner_become(const char *directory, struct kz_error *error);

/* Restores root's privileges, if the process was started as root. */
void kz_file_owner_end(void);

#endif
