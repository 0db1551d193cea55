/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the user's trial node for `kezek` and `kezek-audit`, and waits for it to start. */
#include "client/cli/cli.h"

#include <string.h>
#include <unistd.h>

/* A command may directly follow `kezekd --dev &`. That process locks its directory almost at once,
 * and then needs several syncs to write its cluster file. */
#define LAUNCH_WAIT_MS 2000
#define START_WAIT_MS  10000
#define POLL_MS        20
/* The wait is short if no cluster is named, because the user may only have forgotten to name one.
 */
#define UNNAMED_WAIT_MS 1000

static struct kz_trial_directory trial;

/* Waits for the trial node: up to LAUNCH_MS for the first sign of it, and up to START_MS in all.
 * Returns false if it does not run by then. */
static bool wait_for_node(uint32_t launch_ms, uint32_t start_ms, struct kz_error *error)
{
    for (uint32_t waited_ms = 0;; waited_ms += POLL_MS) {
        enum kz_status status = kz_trial_directory_probe(&trial, error);
        if (status == KZ_OK) return true;
        if (status == KZ_IO || waited_ms >= (status == KZ_NOT_FOUND ? launch_ms : start_ms))
            return false;
        (void)usleep(POLL_MS * 1000);
    }
}

/* Like wait_for_node(), but reports the error. */
static bool require_node(uint32_t launch_ms, uint32_t start_ms)
{
    struct kz_error error;

    if (wait_for_node(launch_ms, start_ms, &error)) return true;
    (void)kz_cli_fail(EXIT_USAGE, "%s", error.text);
    return false;
}

const struct kz_trial_directory *kz_cli_find_trial_node(uint32_t timeout_ms)
{
    bool is_running = timeout_ms != 0 ? require_node(timeout_ms, timeout_ms)
                                      : require_node(LAUNCH_WAIT_MS, START_WAIT_MS);
    return is_running ? &trial : NULL;
}

bool kz_cli_refuse_with_dev(const char *option)
{
    (void)kz_cli_fail(EXIT_USAGE,
                      "%s cannot be combined with --dev, which uses only the trial node; omit one "
                      "of them",
                      option);
    return false;
}

bool kz_cli_choose_cluster(const struct cli *cli, const char **out_cluster_file,
                           const char **out_key_file)
{
    const char *cluster_file = cli->cluster_file;
    const char *key_file = cli->key_file;

    if (cli->dev) {
        if (kz_cli_find_trial_node(cli->timeout_ms) == NULL) return false;
        cluster_file = trial.cluster_file;
        if (key_file == NULL) key_file = trial.client_key;
    } else if (cluster_file != NULL) {
        bool is_trial = kz_trial_directory_locate(&trial, NULL) == KZ_OK &&
                        strcmp(cluster_file, trial.cluster_file) == 0;
        uint32_t wait_ms = cli->timeout_ms != 0 ? cli->timeout_ms : START_WAIT_MS;
        if (is_trial && !require_node(wait_ms, wait_ms)) return false;
    } else if (cli->is_cluster_implied && kz_configured_cluster() == NULL &&
               wait_for_node(UNNAMED_WAIT_MS, UNNAMED_WAIT_MS, NULL)) {
        cluster_file = trial.cluster_file;
    }
    *out_cluster_file = cluster_file;
    *out_key_file = key_file;
    return true;
}
