/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the trial node's identity, ports and clock, and publishes its cluster file. */
#include "node/shell/trial_node.h"

#include "log/files/atomic_file.h"
#include "node/shell/base/clocks_and_memory.h"
#include "node/shell/disk/data_directory.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <arpa/inet.h>
#include <ftw.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

static int remove_entry(const char *path, const struct stat *file, int type, struct FTW *position)
{
    (void)file, (void)type, (void)position;
    return remove(path);
}

static void remove_tree(const char *path)
{
    (void)nftw(path, remove_entry, 8, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
}

/* Chooses a free loopback port. Its socket stays bound until the process exits, so that the kernel
 * offers the port to nobody else. SO_REUSEADDR lets the node listen on it nevertheless. */
static enum kz_status reserve_port(struct kz_address *out_address, struct kz_error *error)
{
    struct sockaddr_in bound = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof bound;
    char text[sizeof out_address->text];
    int holder = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

    if (holder < 0 || bind(holder, (struct sockaddr *)&bound, size) != 0 ||
        setsockopt(holder, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) != 0 ||
        getsockname(holder, (struct sockaddr *)&bound, &size) != 0)
        return kz_file_fail("reserve a port on", "127.0.0.1", error);
    (void)snprintf(text, sizeof text, "127.0.0.1:%d", ntohs(bound.sin_port));
    return kz_address_parse(text, strlen(text), out_address, error);
}

static enum kz_status complete_options(const struct kz_trial_directory *directory,
                                       struct kz_node_options *options, struct kz_error *error)
{
    int64_t now_ms = kz_system_real_us() / 1000;
    int failed = getentropy(options->cluster_id, KZ_ID_SIZE);
    KZ_ASSERT(failed == 0);

    enum kz_status status = kz_path_join(directory->path, "data", options->data, error);
    if (status == KZ_OK) status = reserve_port(&options->client, error);
    if (status == KZ_OK) status = reserve_port(&options->peer, error);
    if (status == KZ_OK) status = reserve_port(&options->admin, error);
    options->id = 1;
    options->cluster = (struct kz_roster){1, {{.id = 1, .peer = options->peer}}};
    options->clock = (struct kz_demo_clock){true, now_ms, (uint32_t)options->speed, now_ms};
    options->connections = options->connections_per_address; /* All clients are local. */
    options->image_every = 0;                                /* The node never restarts. */
    options->trial_cluster_file = directory->cluster_file;
    return status;
}

static enum kz_status write_cluster_file(const struct kz_node_options *options,
                                         struct kz_error *error)
{
    char id[2 * KZ_ID_SIZE + 1];
    char public_key[2 * KZ_KEY_SIZE + 1];
    char text[256];
    struct kz_key *key;
    enum kz_status status = kz_directory_find_key(options->data, &key, error);

    if (status != KZ_OK) return status;
    (void)snprintf(
        text, sizeof text,
        "{\"cluster\": \"%s\", \"nodes\": [{\"id\": 1, \"client\": \"%s\", \"key\": \"%s\"}]}\n",
        kz_hex_write(options->cluster_id, KZ_ID_SIZE, id), options->client.text,
        kz_hex_write(kz_key_public(key), KZ_KEY_SIZE, public_key));
    kz_key_destroy(key);
    const struct kz_atomic_file file = {text, strlen(text), .mode = 0600};
    return kz_atomic_file_write(options->trial_cluster_file, &file, error);
}

enum kz_status kz_trial_node_open(struct kz_trial_node *trial, struct kz_node_options *options,
                                  struct kz_error *error)
{
    struct kz_trial_directory *directory = &trial->directory;
    enum kz_status status = kz_trial_directory_open(directory, true, error);

    if (status != KZ_OK) return status;
    status = kz_directory_lock(directory->path, true, &trial->lock, error);
    if (status != KZ_OK) {
        const struct kz_error cause = *error;
        (void)close(directory->descriptor);
        if (status != KZ_LOCKED) return status;
        return kz_error_set(error, status, "a trial node is already running; %s by setting TMPDIR",
                            cause.text);
    }
    /* A node that was killed has left its cluster file and its ledger. */
    remove_tree(directory->cluster_file);
    if (flock(directory->descriptor, LOCK_EX) != 0)
        status = kz_file_fail("lock", directory->path, error);
    if (status == KZ_OK) status = complete_options(directory, options, error);
    if (status == KZ_OK) {
        remove_tree(options->data);
        status = write_cluster_file(options, error);
    }
    if (status != KZ_OK) kz_trial_node_close(trial);
    return status;
}

void kz_trial_node_announce(const struct kz_node_options *options)
{
    printf("\nThe trial node is ready at %s. Stopping it deletes its data.\n"
           "`kezek --dev` and `kezek-audit --dev` use it. Other programs need its cluster file:\n"
           "%s\n\nNext, create a territory:\n\n"
           "  kezek --dev territory set 1 --name Алматы --utc-offset-minutes 300\n\n",
           options->client.text, options->trial_cluster_file);
    (void)fflush(stdout);
}

void kz_trial_node_close(const struct kz_trial_node *trial)
{
    (void)close(trial->directory.descriptor);
    remove_tree(trial->directory.path);
    kz_directory_unlock(trial->lock);
}
