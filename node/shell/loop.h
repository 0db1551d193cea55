/* SPDX-License-Identifier: Apache-2.0 */
/* The node's event loop. It connects the core, which makes all decisions without I/O, to real
 * clocks, sockets and disks. Each *step* of the core takes events and returns an *update*, which
 * lists the I/O to perform.
 *
 * Invariants, which node/core/core.h requires of its caller:
 * 1. All events of one loop iteration go into one step of the core. The bytes that they point to
 *    remain valid until the step is complete.
 * 2. An update is executed in this order: the node's identity and its Raft vote are made durable
 *    (Raft thesis, section 3.8), and then the ledger and network operations are started.
 * 3. The loop thread waits for the disk only to make the identity and the vote durable.
 */
#ifndef KZ_SHELL_LOOP_H
#define KZ_SHELL_LOOP_H

#include "node/shell/disk/data_directory.h"
#include "node/shell/options/options.h"

/* Runs the node until it receives SIGTERM or SIGINT, or until it halts. The caller closes
 * DIRECTORY. Returns KZ_OK after a clean shutdown. Otherwise, the status and ERROR describe why the
 * node could not start or continue. */
enum kz_status kz_loop_run(const struct kz_node_options *options, struct kz_directory *directory,
                           struct kz_error *error);

#endif
