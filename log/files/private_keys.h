/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that keep a private key from being replaced, or read by other users. */
#ifndef KZ_FILES_PRIVATE_KEYS_H
#define KZ_FILES_PRIVATE_KEYS_H

#include "statemachine/base/status.h"

/* Checks that PATH is not a file with a private key: a PEM key, the pseudonym keys, or an age
 * identity such as a recovery file. Call it before you truncate, replace or remove a file whose
 * name comes from a user. A pipe or a device is not opened, and passes.
 * Errors: KZ_USAGE if the file has a key, or cannot be read; KZ_IO. */
enum kz_status kz_private_keys_protect(const char *path, struct kz_error *error);

/* Checks that only its owner can access the key at PATH. If that is root, its group may also read
 * it, as with a mounted secret. Errors: KZ_USAGE, KZ_IO. */
enum kz_status kz_private_keys_check_mode(const char *path, struct kz_error *error);

#endif
