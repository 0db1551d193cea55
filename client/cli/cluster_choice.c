/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the user's trial node, and waits for it to start. */
#include "client/cli/cli.h"

#include <string.h>
#include <sys/file.h>
#include <unistd.h>

/* A script may run `kezek` directly after `kezekd --dev &`. The wait is short if no cluster is
 * named, because the user may only have forgotten to name one. */
#define NAMED_WAIT_MS   10000
#define UNNAMED_WAIT_MS 1000
#define POLL_MS         20

static bool is_running(struct kz_trial_directory *trial)
{
    if (kz_trial_directory_open(trial, false, NULL) != KZ_OK) return false;
    bool is_locked = flock(trial->descriptor, LOCK_SH | LOCK_NB) != 0;
    (void)close(trial->descriptor);
    return is_locked;
}

bool kz_cli_choose_cluster(const struct cli *cli, const char **cluster_file)
{
    static struct kz_trial_directory trial;
    bool is_ready = is_running(&trial);
    bool is_named = *cluster_file != NULL && strcmp(*cluster_file, trial.cluster_file) == 0;
    uint32_t wait_ms = cli->timeout_ms != 0 ? cli->timeout_ms : NAMED_WAIT_MS;

    if (!is_named) {
        if (!cli->is_cluster_implied || kz_configured_cluster() != NULL) return true;
        wait_ms = UNNAMED_WAIT_MS;
    }
    for (uint32_t waited_ms = 0; !is_ready && waited_ms < wait_ms; waited_ms += POLL_MS) {
        (void)usleep(POLL_MS * 1000);
        is_ready = is_running(&trial);
    }
    if (is_ready) *cluster_file = trial.cluster_file;
    if (is_ready || !is_named) return true;
    (void)kz_cli_fail(EXIT_USAGE,
                      "no trial node is running in %s; start it with `kezekd --dev`, and read its "
                      "log if it exits",
                      trial.path);
    return false;
}
