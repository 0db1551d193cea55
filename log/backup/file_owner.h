/* SPDX-License-Identifier: Apache-2.0 */
/* Whom the files belong to that root makes in the directory of a node, which is another user's. */
#ifndef KZ_BACKUP_FILE_OWNER_H
#define KZ_BACKUP_FILE_OWNER_H

#include "statemachine/base/status.h"

/* Makes new files belong to the owner of DIRECTORY, if root runs this program and the directory is
 * there. Only what the owner may do can be done meanwhile. Errors: KZ_IO. */
enum kz_status kz_file_owner_become(const char *directory, struct kz_error *error);

/* Is root again, if it was. */
void kz_file_owner_end(void);

#endif
