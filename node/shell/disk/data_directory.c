/* SPDX-License-Identifier: Apache-2.0 */
/* Opens a node's data directory, and checks that its identity and its ledger match the options. */
#include "node/shell/disk/data_directory.h"

#include "client/common/process/logger.h"
#include "client/common/process/service_access.h"
#include "log/files/copy_kind.h"
#include "log/files/file_io.h"
#include "log/files/image_files.h"
#include "node/core/limits.h"
#include "node/core/peers/replacement_hint.h"
#include "node/shell/disk/corruption_probe.h"
#include "node/shell/disk/failure_marker.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define HEX_SIZE          (2 * KZ_ID_SIZE + 1)
#define KEY_NAME          "key"
#define CLUSTER_FILE_NAME "cluster.kezek"

static void generate_incarnation(struct kz_identity *identity)
{
    int failed = getentropy(identity->incarnation, KZ_ID_SIZE);
    KZ_ASSERT(failed == 0);
}

/* Creates the identity of a new node, for a directory that has no ledger. */
static enum kz_status make_identity(const struct kz_node_options *options,
                                    struct kz_directory *directory, struct kz_error *error)
{
    if (options->id == 0 || !kz_has_request(options->cluster_id)) {
        return kz_error_set(
            error, KZ_USAGE,
            "%s: %s has no ledger yet: the first start requires --id and --cluster-id",
            options->id == 0 ? "id" : "cluster-id", options->data);
    }
    directory->identity = (struct kz_identity){.id = options->id};
    directory->vote = (struct kz_vote){.term = 0, .voted_for = 0};
    memcpy(directory->identity.cluster, options->cluster_id, KZ_ID_SIZE);
    generate_incarnation(&directory->identity);
    return KZ_OK;
}

/* Sets the node id in IDENTITY to the value of --id. This is needed at the first start on a ledger
 * that a tool has prepared for a new cluster, because such a ledger belongs to no node yet.
 * `kezek-audit bootstrap` and a restore from a backup both produce such ledgers. */
static enum kz_status assign_id(const struct kz_node_options *options, struct kz_identity *identity,
                                struct kz_error *error)
{
    if (!kz_has_request(identity->cluster)) {
        return kz_error_set(error, KZ_MISMATCH,
                            "%s holds an imported ledger that belongs to no cluster: bootstrap a "
                            "cluster with kezek-audit bootstrap --data %s --cluster-id … "
                            "--cluster …, using the same options on each copy",
                            options->data, options->data);
    }
    if (options->id == 0) {
        return kz_error_set(error, KZ_USAGE,
                            "id: %s holds a bootstrapped ledger that no node has opened yet: "
                            "specify this node's id with --id",
                            options->data);
    }
    identity->id = options->id;
    generate_incarnation(identity);
    return KZ_OK;
}

static enum kz_status check_cluster(const struct kz_node_options *options, bool has_ledger,
                                    const struct kz_identity *identity, struct kz_error *error)
{
    char stored[HEX_SIZE];
    char given[HEX_SIZE];

    if (!kz_has_request(options->cluster_id)) return KZ_OK;
    if (memcmp(options->cluster_id, identity->cluster, KZ_ID_SIZE) == 0) return KZ_OK;
    kz_hex_write(identity->cluster, KZ_ID_SIZE, stored);
    kz_hex_write(options->cluster_id, KZ_ID_SIZE, given);
    if (!has_ledger) {
        return kz_error_set(error, KZ_MISMATCH,
                            "%s was first started for the cluster %s, but --cluster-id is %s. It "
                            "has no ledger yet: if %s is right, delete %s/identity and start again",
                            options->data, stored, given, given, options->data);
    }
    return kz_error_set(error, KZ_MISMATCH,
                        "%s holds a ledger of the cluster %s, but --cluster-id is %s: correct the "
                        "directory or the cluster id. For a new node, first move the old data "
                        "aside (see membership.md)",
                        options->data, stored, given);
}

/* Writes to OUT the advice for a directory that this node cannot use. It suggests a new node id
 * that is one more than the highest known id. The current node id and the cluster id come from
 * IDENTITY, or from OPTIONS if IDENTITY lacks them. */
static void make_hint(const struct kz_node_options *options, const struct kz_identity *identity,
                      char out[static KZ_REPLACEMENT_HINT_SIZE])
{
    const uint8_t *cluster =
        kz_has_request(identity->cluster) ? identity->cluster : options->cluster_id;
    uint64_t id_max = options->id > identity->id ? options->id : identity->id;

    for (unsigned i = 0; i < identity->peer_count; i++)
        if (identity->peers[i].id > id_max) id_max = identity->peers[i].id;
    for (uint8_t i = 0; i < options->cluster.count; i++)
        if (options->cluster.members[i].id > id_max) id_max = options->cluster.members[i].id;
    kz_replacement_hint(KZ_KEEP_ADVICE, cluster, identity->id != 0 ? identity->id : options->id,
                        id_max + 1, kz_address_text(&options->peer),
                        kz_address_text(&options->client), out);
}

/* Refuses to start a node whose identity file is unusable. The vote was stored in that file, so the
 * node could vote twice in one term (Raft thesis, section 3.8). PROBLEM is "missing" or
 * "damaged". */
static enum kz_status refuse_lost_identity(const struct kz_node_options *options,
                                           const char *problem, struct kz_error *error)
{
    char hint[KZ_REPLACEMENT_HINT_SIZE];
    const struct kz_identity none = {.id = 0};
    make_hint(options, &none, hint);
    return kz_error_set(error, KZ_MISMATCH,
                        "%s holds a ledger, but its identity file, which stores the node's vote, "
                        "is %s: the node must not vote again under its old id; %s",
                        options->data, problem, hint);
}

static enum kz_status open_identity(const struct kz_node_options *options, bool has_ledger,
                                    struct kz_directory *directory, struct kz_error *error)
{
    struct kz_identity *identity = &directory->identity;
    enum kz_status status = kz_identity_read(options->data, identity, &directory->vote, error);

    if (status == KZ_NOT_FOUND && !has_ledger) return make_identity(options, directory, error);
    if (status == KZ_NOT_FOUND) return refuse_lost_identity(options, "missing", error);
    if (status == KZ_CORRUPT && has_ledger) return refuse_lost_identity(options, "damaged", error);
    if (status != KZ_OK) return status;
    if (identity->id == 0) status = assign_id(options, identity, error);
    if (status == KZ_OK) status = check_cluster(options, has_ledger, identity, error);
    if (status != KZ_OK) return status;

    if (options->id == 0 || options->id == identity->id) return KZ_OK;
    if (has_ledger) {
        kz_logger_write(KZ_LEVEL_WARNING,
                        "id_ignored given=%llu reason=\"the directory belongs to node %llu\"",
                        (unsigned long long)options->id, (unsigned long long)identity->id);
        return KZ_OK;
    }
    if (options->join) return make_identity(options, directory, error);
    return kz_error_set(error, KZ_MISMATCH,
                        "%s was first started as node %llu, but --id is %llu. It has no ledger "
                        "yet: if %llu is right, delete %s/identity and start again",
                        options->data, (unsigned long long)identity->id,
                        (unsigned long long)options->id, (unsigned long long)options->id,
                        options->data);
}

/* Appends recovery instructions to ERROR, which explains why the ledger cannot be opened. */
static enum kz_status refuse_corrupted_ledger(const struct kz_node_options *options,
                                              struct kz_error *error)
{
    char hint[KZ_REPLACEMENT_HINT_SIZE] = KZ_LOST_LEDGER_ADVICE;
    struct kz_error reason = *error;
    struct kz_identity identity = {0};
    struct kz_vote vote;
    (void)kz_identity_read(options->data, &identity, &vote, NULL);
    if (identity.peer_count > 1 || options->cluster.count > 1 || options->join)
        make_hint(options, &identity, hint);
    return kz_error_set(error, reason.status, "%.*s; %s",
                        (int)(sizeof reason.text - strlen(hint) - 3), reason.text, hint);
}

/* Returns false only if DATA/NAME certainly does not exist. */
static bool may_exist(const char *data, const char *name)
{
    char path[KZ_PATH_SIZE];
    struct stat file;
    return kz_path_join(data, name, path, NULL) != KZ_OK || lstat(path, &file) == 0 ||
           errno != ENOENT;
}

/* Returns true if the beginning of the text file at PATH contains the id CLUSTER. */
static bool names_cluster(const char *path, const uint8_t cluster[static KZ_ID_SIZE])
{
    char id[HEX_SIZE];
    char text[4096];
    size_t size = 0;
    int file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (file < 0) return false;
    enum kz_status status = kz_file_read_at(file, path, 0, sizeof text - 1, text, &size, NULL);
    close(file);
    if (status != KZ_OK) return false;
    text[size] = '\0';
    kz_hex_write(cluster, KZ_ID_SIZE, id);
    return strstr(text, id) != NULL;
}

/* Refuses to bootstrap in an emptied directory. A cluster file beside the configuration lists the
 * nodes' keys, so a node of that cluster that has no key has lost it. */
static enum kz_status check_cluster_file(const struct kz_node_options *options,
                                         struct kz_error *error)
{
    char path[KZ_PATH_SIZE + sizeof CLUSTER_FILE_NAME];
    if (options->config[0] == '\0' || options->join || may_exist(options->data, KEY_NAME))
        return KZ_OK;
    const char *slash = strrchr(options->config, '/');
    int directory_size = slash == NULL ? 0 : (int)(slash + 1 - options->config);
    snprintf(path, sizeof path, "%.*s" CLUSTER_FILE_NAME, directory_size, options->config);
    if (!names_cluster(path, options->cluster_id)) return KZ_OK;

    char hint[KZ_REPLACEMENT_HINT_SIZE] = KZ_LOST_LEDGER_ADVICE;
    if (options->cluster.count > 1) make_hint(options, &(struct kz_identity){.id = 0}, hint);
    return kz_error_set(error, KZ_MISMATCH,
                        "%s has no ledger, but %s shows that this cluster already exists. Put the "
                        "files back or mount their disk. If they are lost, %s",
                        options->data, path, hint);
}

/* Refuses a directory that has lost its ledger. A first start creates the ledger before any of the
 * traces and before its first vote, so an interrupted first start is not refused. */
static enum kz_status check_traces(const struct kz_node_options *options, struct kz_error *error)
{
    static const char *const traces[] = {"rescued-1", "journal", "reached"};
    const char *trace = NULL;
    uint64_t images[KZ_IMAGE_FILES_MAX];
    struct kz_identity identity;
    struct kz_vote vote;
    if (may_exist(options->data, "ledger")) return KZ_OK;

    for (size_t i = 0; i < sizeof traces / sizeof traces[0] && trace == NULL; i++)
        if (may_exist(options->data, traces[i])) trace = traces[i];
    if (trace == NULL && kz_image_files_list(options->data, images, NULL) > 0) trace = "state";
    enum kz_status status = kz_identity_read(options->data, &identity, &vote, error);
    if (status == KZ_IO && trace == NULL) return status;
    if (status == KZ_OK) {
        bool is_replacement = options->join && options->id != 0 && options->id != identity.id;
        if (is_replacement) return KZ_OK;
        if (trace == NULL && vote.term > 0) trace = "identity";
    }
    if (trace == NULL) return check_cluster_file(options, error);
    return kz_error_set(error, KZ_MISMATCH,
                        "%s has no ledger, but `%s` shows that it had one. Put the files back or "
                        "mount their disk; a folder rescued-N holds what the node could save. If "
                        "they are lost, " KZ_LOST_LEDGER_ADVICE,
                        options->data, trace);
}

/* Opens the ledger and the node's identity file. An existing ledger is opened before the identity
 * file. If there is no ledger, it is created only after all checks have passed. */
static enum kz_status open_ledger_and_identity(const struct kz_node_options *options,
                                               struct kz_directory *directory,
                                               struct kz_error *error)
{
    enum kz_status status = kz_probe_ledger(options->data, options->map_size, error);
    if (status == KZ_OK)
        status =
            kz_log_open(options->data, KZ_LOG_EXISTING, options->map_size, &directory->log, error);
    bool is_new = status == KZ_NOT_FOUND;
    if (status == KZ_CORRUPT || status == KZ_MISMATCH || status == KZ_MALFORMED)
        return refuse_corrupted_ledger(options, error);
    if (status != KZ_OK && !is_new) return status;

    bool has_ledger = !is_new && kz_log_last_index(directory->log) > 0;
    status = has_ledger ? KZ_OK : kz_node_options_check_cluster(options, error);
    if (status == KZ_OK) status = open_identity(options, has_ledger, directory, error);
    /* The identity file is rewritten at every start. This allocates its space before the disk can
     * fill up. It also repairs the file if one of the two copies that it holds is corrupted. */
    if (status == KZ_OK) {
        status = kz_identity_write(options->data, &directory->identity, &directory->vote, error);
        if (status != KZ_OK) kz_failure_marker_create(options->data);
    }
    if (status == KZ_OK && is_new) {
        status =
            kz_log_open(options->data, KZ_LOG_CREATE, options->map_size, &directory->log, error);
    }
    if (status != KZ_OK) return status;
    kz_log_set_reserve(directory->log, KZ_DISK_RESERVE_SIZE);
    struct kz_error reason;
    if (kz_log_enable_wal(directory->log, options->data, &reason) != KZ_OK) {
        kz_logger_write(KZ_LEVEL_WARNING,
                        "journal_unused reason=\"%s\" hint=\"no data is lost, but writes are "
                        "slower without the write-ahead log\"",
                        reason.text);
    }
    return KZ_OK;
}

enum kz_status kz_directory_find_key(const char *data, struct kz_key **out_key,
                                     struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    int lock;
    enum kz_status status = kz_path_join(data, KEY_NAME, path, error);

    if (status == KZ_OK) status = kz_key_read(path, out_key, error);
    if (status != KZ_NOT_FOUND) return status;
    status = kz_directory_lock(data, true, &lock, error);
    if (status != KZ_OK) return status;
    status = kz_key_open(path, out_key, error);
    kz_directory_unlock(lock);
    return status;
}

enum kz_status kz_directory_open(const struct kz_node_options *options,
                                 struct kz_directory *out_directory, struct kz_error *error)
{
    struct kz_directory directory = {0};
    char path[KZ_PATH_SIZE];
    enum kz_status status = kz_path_join(options->data, KEY_NAME, path, error);

    if (status == KZ_OK) status = kz_copy_kind_check(options->data, KZ_COPY_DIRECTORY, error);
    if (status == KZ_OK) status = kz_directory_lock(options->data, true, &directory.lock, error);
    if (status != KZ_OK) return status;
    status = check_traces(options, error);
    if (status == KZ_OK) status = kz_key_open(path, &directory.key, error);
    if (status == KZ_OK) status = open_ledger_and_identity(options, &directory, error);
    if (status == KZ_OK) status = kz_log_watch(directory.log, KZ_WATCHED_IDENTITY, error);
    if (status == KZ_OK) status = kz_log_watch(directory.log, KZ_WATCHED_KEY, error);
    if (status == KZ_OK) status = kz_log_watch(directory.log, KZ_WATCHED_LOCK, error);
    if (status != KZ_OK) {
        kz_directory_close(&directory);
        return status;
    }
    *out_directory = directory;
    return KZ_OK;
}

/* Reads the key and the identity in a directory that exists, as a start does. */
static enum kz_status check_files(const struct kz_node_options *options,
                                  const struct kz_service_access *service, struct kz_error *error)
{
    struct kz_directory directory = {0};
    char path[KZ_PATH_SIZE];
    bool has_key = false;
    enum kz_status status = kz_path_join(options->data, KEY_NAME, path, error);

    if (status == KZ_OK) status = kz_copy_kind_check(options->data, KZ_COPY_DIRECTORY, error);
    if (status == KZ_OK)
        status = kz_service_access_check(service, path, KZ_PATH_KEY, &has_key, error);
    if (has_key) status = kz_key_read(path, &directory.key, error);
    kz_key_destroy(directory.key);
    if (status == KZ_OK) status = check_traces(options, error);
    if (status == KZ_OK) status = kz_path_join(options->data, "ledger", path, error);
    if (status != KZ_OK) return status;
    return open_identity(options, access(path, F_OK) == 0, &directory, error);
}

enum kz_status kz_directory_check(const struct kz_node_options *options, struct kz_error *error)
{
    struct kz_service_access service;
    struct kz_directory directory = {0};
    bool is_readable = false;

    kz_service_access_init(&service, "kezek", "kezek", options->config, options->data);
    enum kz_status status = kz_service_access_switch_user(&service, options->config, error);
    if (status != KZ_OK) return status;
    status = kz_service_access_check_data(&service, options->data, &is_readable, error);
    if (status == KZ_USAGE) return kz_node_options_locate_data(options, error);
    if (is_readable) return check_files(options, &service, error);
    bool is_new = status == KZ_OK && access(options->data, F_OK) != 0 && errno == ENOENT;
    if (is_new) status = check_cluster_file(options, error);
    return is_new && status == KZ_OK ? make_identity(options, &directory, error) : status;
}

void kz_directory_close(struct kz_directory *directory)
{
    kz_log_close(directory->log);
    kz_key_destroy(directory->key);
    kz_directory_unlock(directory->lock);
}
