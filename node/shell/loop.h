/* SPDX-License-Identifier: Apache-2.0 */
/* The loop: runs the core with real clocks, sockets and disk.
 *
 * Invariants (what node/core/core.h asks of its runner):
 * 1. All events of a turn go into one step. The bytes that they point to stay until it is over.
 * 2. An update is carried out in this order: identity and vote are made durable; then come writes,
 *    sends, loads and closes.
 * 3. The loop's thread waits for the disk only to make identity and vote durable. */
#ifndef KZ_SHELL_LOOP_H
#define KZ_SHELL_LOOP_H

#include "node/shell/disk/data_directory.h"
#include "node/shell/options/options.h"

/* Runs the node until it is told to stop (SIGTERM, SIGINT) or halts. The caller closes DIRECTORY.
 * Returns: KZ_OK after a stop in order; else why it could not start or go on, with a sentence. */
enum kz_status kz_loop_run(const struct kz_options *options, struct kz_directory *directory,
                           struct kz_error *error);

#endif
