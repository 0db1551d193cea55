/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses between a configured cluster and the user's trial node, if no option names a cluster. */
#include "client/cli/cli.h"

#include <string.h>
#include <sys/file.h>
#include <unistd.h>

/* A script may run `kezek` directly after `kezekd --dev &`. */
#define START_WAIT_MS 1000
#define POLL_MS       20

static bool is_running(struct kz_trial_directory *trial)
{
    if (kz_trial_directory_open(trial, false, NULL) != KZ_OK) return false;
    bool is_locked = flock(trial->descriptor, LOCK_SH | LOCK_NB) != 0;
    (void)close(trial->descriptor);
    return is_locked;
}

bool kz_cli_choose_cluster(const char **cluster_file)
{
    static struct kz_trial_directory trial;
    static bool has_warned; /* Some commands open several connections. */
    const char *configured = kz_configured_cluster();

    for (int waited_ms = 0; !is_running(&trial); waited_ms += POLL_MS) {
        if (configured != NULL || waited_ms >= START_WAIT_MS) return true;
        (void)usleep(POLL_MS * 1000);
    }
    if (configured == NULL) {
        *cluster_file = trial.cluster_file;
        return true;
    }
    if (has_warned || (*cluster_file != NULL && strcmp(*cluster_file, trial.cluster_file) == 0))
        return true;

    /* A person who types the quickstart must not write to a real town, but that town's scheduled
     * scripts must keep working. */
    bool refuses = isatty(STDERR_FILENO);
    (void)kz_cli_fail(EXIT_OK, "%s the cluster in %s. For the trial node, add --cluster-file %s",
                      refuses
                          ? "nothing was sent; stop your trial node or use --cluster-file to reach"
                          : "a trial node is running, but this command uses",
                      configured, trial.cluster_file);
    has_warned = !refuses;
    return !refuses;
}
