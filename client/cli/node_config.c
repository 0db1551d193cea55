/* SPDX-License-Identifier: Apache-2.0 */
#include "client/cli/node_config.h"

#include "log/files/atomic_file.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/ini_lines.h"

#include <errno.h>
#include <ini.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

struct reading {
    struct kz_ini_lines lines;
    struct kz_node_config *configuration;
};

/* Takes a key as kezekd does, behind [cluster] too. What else is wrong in the file is kezekd's to
 * say. */
static int take_key(void *context, const char *section, const char *name, const char *value)
{
    struct reading *reading = context;
    struct kz_node_config *configuration = reading->configuration;
    if (section[0] != '\0' && strcmp(section, "cluster") != 0) return 1;

    if (strcmp(name, "id") == 0) {
        configuration->id = strtoull(value, NULL, 10);
    } else if (strcmp(name, "data") == 0) {
        (void)snprintf(configuration->data, sizeof configuration->data, "%s", value);
    } else if (strcmp(name, "peer") == 0) {
        (void)snprintf(configuration->peer, sizeof configuration->peer, "%s", value);
    } else if (strcmp(name, "cluster-id") == 0) {
        (void)snprintf(configuration->cluster_id, sizeof configuration->cluster_id, "%s", value);
        configuration->cluster_id_line = reading->lines.line;
    }
    return 1;
}

enum kz_status kz_node_config_read(const char *path, struct kz_node_config *out,
                                   struct kz_error *error)
{
    *out = (struct kz_node_config){.path = path};
    struct reading reading = {.lines = {.file = fopen(path, "re")}, .configuration = out};
    if (reading.lines.file == NULL) return kz_file_fail("open", path, error);

    (void)ini_parse_stream(kz_ini_lines_next, &reading.lines, take_key, &reading);
    enum kz_status status =
        ferror(reading.lines.file) == 0 ? KZ_OK : kz_file_fail("read", path, error);
    (void)fclose(reading.lines.file);
    if (status != KZ_OK) return status;
    if (out->id != 0 && out->data[0] != '\0') return KZ_OK;
    return kz_error_set(error, KZ_USAGE, "%s does not say which node this is: it has no %s", path,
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
                        "have. Mend `id` there, or name all nodes: --cluster %" PRIu64 "=%s,…",
                        path, configuration->id, configuration->id, peer);
}

/* ---- The line of the number ---- */

/* Copies FROM to TO, with the new number in its line. Returns: false when that failed. */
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

/* Replaces the file at PATH with a copy that has the new number, and the same mode and owner. */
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

    char *path = realpath(configuration->path, NULL); /* a link stays one */
    if (path == NULL) return kz_file_fail("find", configuration->path, error);
    memcpy(configuration->cluster_id, number, sizeof number);
    enum kz_status status = replace(configuration, path, error);
    free(path);
    return status;
}
