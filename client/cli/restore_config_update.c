/* SPDX-License-Identifier: Apache-2.0 */
/* Reads kezekd.conf for a restore, and replaces the cluster ID in it. */
#include "client/cli/restore_config_update.h"

#include "client/common/process/config_file.h"
#include "log/files/atomic_file.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* Stores one setting of the file. Like kezekd, it accepts settings both at the top level and in the
 * [cluster] section. */
static enum kz_status on_setting(void *context, const struct kz_config_setting *setting,
                                 struct kz_error *error)
{
    struct kz_node_config *configuration = context;
    const char *value = setting->value;

    if (setting->section[0] != '\0' && strcmp(setting->section, "cluster") != 0) return KZ_OK;
    if (strcmp(setting->key, "id") == 0) {
        configuration->id = strtoull(value, NULL, 10);
    } else if (strcmp(setting->key, "data") == 0) {
        if (kz_config_setting_check(setting, error) != KZ_OK) return KZ_USAGE;
        (void)snprintf(configuration->data, sizeof configuration->data, "%s", value);
    } else if (strcmp(setting->key, "peer") == 0) {
        (void)snprintf(configuration->peer, sizeof configuration->peer, "%s", value);
    } else if (strcmp(setting->key, "cluster-id") == 0) {
        (void)snprintf(configuration->cluster_id, sizeof configuration->cluster_id, "%s", value);
        configuration->cluster_id_line = setting->line;
    }
    return KZ_OK;
}

enum kz_status kz_node_config_read(const char *path, struct kz_node_config *out,
                                   struct kz_error *error)
{
    *out = (struct kz_node_config){.path = path};
    FILE *file = fopen(path, "re");
    if (file == NULL) return kz_file_fail("open", path, error);

    /* A malformed line must not prevent a restore. kezekd reports it when it starts. */
    enum kz_status status = kz_config_file_parse(file, path, on_setting, out, error);
    bool has_failed = ferror(file) != 0;
    (void)fclose(file);
    if (!has_failed && out->id != 0 && out->data[0] != '\0') return KZ_OK;
    if (status != KZ_OK) return status;
    return kz_error_set(error, KZ_USAGE, "%s does not identify this node: it has no %s", path,
                        out->id == 0 ? "id" : "data");
}

enum kz_status kz_node_config_check(const struct kz_node_config *configuration,
                                    const struct kz_membership_fields *members,
                                    struct kz_error *error)
{
    const char *path = configuration->path;
    const char *peer = configuration->peer;
    for (uint8_t i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        if (member->id != configuration->id) continue;
        if (peer[0] == '\0' || (strlen(peer) == member->peer.size &&
                                memcmp(peer, member->peer.bytes, member->peer.size) == 0))
            return KZ_OK;
        return kz_error_set(error, KZ_USAGE,
                            "%s says that node %" PRIu64
                            " is at %s, and the new cluster would have "
                            "it at %.*s. Name all nodes with their addresses: --cluster "
                            "%" PRIu64 "=%s,…",
                            path, configuration->id, peer, (int)member->peer.size,
                            member->peer.bytes, configuration->id, peer);
    }
    return kz_error_set(error, KZ_USAGE,
                        "%s says that this is node %" PRIu64 ", which the new cluster would not "
                        "have. Correct `id` there, or name all nodes: --cluster %" PRIu64 "=%s,…",
                        path, configuration->id, configuration->id, peer);
}

/* ---- Replacing the cluster ID ---- */

/* Copies FROM to TO, and replaces the line of the cluster ID. Returns false after an I/O error. */
static bool copy_lines(const struct kz_node_config *configuration, FILE *from, FILE *to)
{
    char *line = NULL;
    size_t capacity = 0;
    unsigned number = 0;
    for (ssize_t size; (size = getline(&line, &capacity, from)) >= 0;) {
        if (++number == configuration->cluster_id_line) {
            (void)fprintf(to, "cluster-id = %s\n", configuration->cluster_id);
        } else {
            (void)fwrite(line, 1, (size_t)size, to);
        }
    }
    free(line);
    return feof(from) != 0 && ferror(from) == 0 && ferror(to) == 0;
}

/* Replaces the file at PATH with a copy that has the new cluster ID, and the same mode and
 * owner. */
static enum kz_status replace(const struct kz_node_config *configuration, const char *path,
                              struct kz_error *error)
{
    struct stat before;
    char *text = NULL;
    size_t size = 0;
    FILE *from = fopen(path, "re");
    if (from == NULL) return kz_file_fail("open", path, error);

    FILE *to = open_memstream(&text, &size);
    bool is_read = to != NULL && fstat(fileno(from), &before) == 0 &&
                   copy_lines(configuration, from, to) && fflush(to) == 0;
    enum kz_status status = KZ_OK;
    if (is_read) {
        const struct kz_atomic_file file = {
            .bytes = text, .size = size, .mode = before.st_mode & 0777, .owner = &before};
        status = kz_atomic_file_write(path, &file, error);
    } else {
        status = kz_file_fail("read", path, error);
    }
    if (to != NULL) (void)fclose(to);
    (void)fclose(from);
    free(text);
    return status;
}

enum kz_status kz_node_config_set_cluster(struct kz_node_config *configuration,
                                          const uint8_t cluster[static KZ_ID_SIZE],
                                          struct kz_error *error)
{
    char number[2 * KZ_ID_SIZE + 1];
    (void)kz_hex_write(cluster, KZ_ID_SIZE, number);
    if (configuration->cluster_id_line == 0) return KZ_OK;
    if (strcasecmp(configuration->cluster_id, number) == 0) return KZ_OK;

    /* Replace a symlink's target, not the link. */
    char *path = realpath(configuration->path, NULL);
    if (path == NULL) return kz_file_fail("find", configuration->path, error);
    memcpy(configuration->cluster_id, number, sizeof number);
    enum kz_status status = replace(configuration, path, error);
    free(path);
    return status;
}
