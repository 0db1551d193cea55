/* SPDX-License-Identifier: Apache-2.0 */
/* The trial node of `kezekd --dev`: a new cluster of one node, which is deleted when it stops. */
#ifndef KZ_SHELL_TRIAL_NODE_H
#define KZ_SHELL_TRIAL_NODE_H

#include "client/common/process/trial_directory.h"
#include "node/shell/options/options.h"

struct kz_trial_node {
    struct kz_trial_directory directory;
    int lock;
};

/* Prepares an empty directory, completes OPTIONS, and writes the cluster file.
 * Errors: KZ_LOCKED if this user already runs a trial node, KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_trial_node_open(struct kz_trial_node *trial, struct kz_node_options *options,
                                  struct kz_error *error);

/* Prints that the node is ready, and which command to run next. */
void kz_trial_node_announce(const struct kz_node_options *options);

/* Deletes the directory. */
void kz_trial_node_close(const struct kz_trial_node *trial);

#endif
