/* SPDX-License-Identifier: Apache-2.0 */
/* Lets root act as the owner of a node's directory, so that the files that it creates there belong
 * to the node's user. */
#ifndef KZ_BACKUP_EFFECTIVE_USER_SWITCH_H
#define KZ_BACKUP_EFFECTIVE_USER_SWITCH_H

#include "statemachine/base/status.h"

/* Sets the effective user and group to those of DIRECTORY, if the process runs as root and the
 * directory exists. Until kz_effective_user_restore(), the process has only that owner's
 * permissions. Errors: KZ_IO. */
enum kz_status kz_effective_user_become_owner(const char *directory, struct kz_error *error);

/* Restores root's privileges, if the process was started as root. */
void kz_effective_user_restore(void);

#endif
