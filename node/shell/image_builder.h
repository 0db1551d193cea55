/* SPDX-License-Identifier: Apache-2.0 */
/* The image builder: a child process that saves a state image while its node runs. It opens the
 * previous image, replays the later entries from LMDB, saves the new image and exits.
 *
 * It is a new execution of kezekd, and shares no state with the node. After a plain fork, the node
 * would have to copy each page that it modifies, which delays its clients.
 *
 * Invariants:
 * 1. The builder is killed when its node exits, and is the out-of-memory killer's first victim.
 * 2. It never modifies the ledger, and holds a read transaction for only one batch of entries.
 */
#ifndef KZ_SHELL_IMAGE_BUILDER_H
#define KZ_SHELL_IMAGE_BUILDER_H

#include <stdbool.h>
#include <sys/types.h>

/* Starts a builder for the node's DIRECTORY. Returns 0 or an errno. */
int kz_image_builder_spawn(const char *directory, pid_t *out_process);

/* Returns true if these are the arguments that kz_image_builder_spawn() gives to a builder. */
bool kz_image_builder_is_invoked(int argc, char **argv);

/* The builder's main function. Returns false after it has logged a failure. */
bool kz_image_builder_run(char **argv);

#endif
