/* SPDX-License-Identifier: Apache-2.0 */
/* The owner of the files that root creates in another user's directory. An operator runs commands
 * with sudo on a service's directory, and the service must be able to open what they leave there.
 */
#ifndef KZ_FILES_OWNERSHIP_H
#define KZ_FILES_OWNERSHIP_H

/* Gives a new file the user and group of the directory that contains it. DESCRIPTOR is
 * the open file, and PATH is its path. Nothing changes unless this process runs as root, and the
 * directory belongs to another user and is not shared like /tmp. A failure is ignored, because root
 * may not change owners on some network file systems and in some containers. */
void kz_ownership_inherit(int descriptor, const char *path);

/* Like kz_ownership_inherit(), for the new directory at PATH. */
void kz_ownership_inherit_directory(const char *path);

#endif
