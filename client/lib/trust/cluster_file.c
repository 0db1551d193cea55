/* SPDX-License-Identifier: Apache-2.0 */
/* Parses, validates and formats cluster files with jansson. */
#include "client/lib/trust/cluster_file.h"

#include "client/common/json/value_parse.h"
#include "log/files/atomic_file.h"
#include "log/files/private_keys.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/utf8.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FILE_MODE       0644 /* The file contains no secrets. */
#define HISTORY         "cluster nodes"
#define PERIOD_SIZE_MAX 224 /* The length of the longest line of the history. */

static_assert(KZ_TRUSTED_NODES_MAX * (2 * KZ_KEY_SIZE + KZ_ADDRESS_SIZE_MAX + 88) +
                      KZ_WITNESS_POLICY_TEXT_SIZE + 96 <
                  KZ_CLUSTER_FILE_SIZE_MAX,
              "the maximum file size must fit all nodes and all witnesses");

bool kz_cluster_file_is_address(const char *text, size_t size)
{
    size_t colon = size;
    while (colon > 0 && text[colon - 1] != ':')
        colon--;
    if (colon < 2 || colon == size || size - colon > 5 || size > KZ_ADDRESS_SIZE_MAX) return false;
    if (!kz_utf8_is_printable(text, size)) return false;
    for (size_t i = 0; i < colon; i++) {
        if (strchr(" /\"\\", text[i]) != NULL) return false;
    }

    unsigned port = 0;
    for (size_t i = colon; i < size; i++) {
        if (text[i] < '0' || text[i] > '9') return false;
        port = port * 10 + (unsigned)(text[i] - '0');
    }
    return port >= 1 && port <= 65535;
}

struct kz_voter_history kz_cluster_file_voters(const struct kz_trusted_cluster *cluster)
{
    struct kz_voter_history history = {.last = KZ_VOTERS_ONLY};
    for (unsigned i = 0; i < cluster->count; i++) {
        const struct kz_trusted_node *node = &cluster->nodes[i];
        if (node->until > 0 || node->is_standby) continue;
        struct kz_voter_period *period = &history.periods[history.count++];
        *period = (struct kz_voter_period){
            .id = node->id, .from = KZ_VOTERS_ONLY, .until = KZ_VOTERS_ONLY};
        memcpy(period->cluster, cluster->id, KZ_ID_SIZE);
        memcpy(period->key, node->key, KZ_KEY_SIZE);
    }
    return history;
}

bool kz_cluster_file_has_standby(const struct kz_trusted_cluster *cluster)
{
    for (unsigned i = 0; i < cluster->count; i++) {
        if (cluster->nodes[i].until == 0 && cluster->nodes[i].is_standby) return true;
    }
    return false;
}

uint64_t kz_cluster_file_kept(const struct kz_trusted_cluster *file,
                              const uint8_t cluster[static KZ_ID_SIZE])
{
    return kz_voter_history_kept(&file->history, cluster, file->id);
}

/* ---- From JSON ---- */

static enum kz_status read_address(const json_t *value,
                                   char out_address[static KZ_ADDRESS_SIZE_MAX + 1],
                                   struct kz_error *error)
{
    if (!json_is_string(value) ||
        !kz_cluster_file_is_address(json_string_value(value), json_string_length(value)))
        return kz_value_fail("client", value, "HOST:PORT", error);
    memcpy(out_address, json_string_value(value), json_string_length(value) + 1);
    return KZ_OK;
}

static enum kz_status read_node(json_t *json, struct kz_trusted_node *out, struct kz_error *error)
{
    static const char *const needed[] = {"id", "client", "key"};
    int64_t id = 0;
    int64_t until = 0;

    if (!json_is_object(json)) return kz_value_fail("nodes", json, "an object", error);
    enum kz_status status = kz_value_check_names(json, "id client key until", error);
    for (unsigned i = 0; i < 3 && status == KZ_OK; i++) {
        if (json_object_get(json, needed[i]) == NULL)
            status = kz_value_fail_missing(needed[i], error);
    }
    if (status == KZ_OK)
        status = kz_value_number("id", json_object_get(json, "id"), 1, INT64_MAX, &id, error);
    if (status == KZ_OK) status = read_address(json_object_get(json, "client"), out->client, error);
    if (status == KZ_OK)
        status = kz_value_hex("key", json_object_get(json, "key"), KZ_KEY_SIZE, out->key, error);
    const json_t *last = json_object_get(json, "until");
    if (status == KZ_OK && last != NULL)
        status = kz_value_number("until", last, 1, INT64_MAX, &until, error);
    if (status != KZ_OK) return status;

    out->id = (uint64_t)id;
    out->until = (uint64_t)until;
    memcpy(out->own, out->client, sizeof out->own);
    return KZ_OK;
}

static enum kz_status read_period(json_t *json, struct kz_voter_period *out, struct kz_error *error)
{
    static const char *const needed[] = {"cluster", "id", "key", "from", "until"};
    int64_t id = 0;
    int64_t from = 0;
    int64_t until = 0;

    if (!json_is_object(json)) return kz_value_fail(HISTORY, json, "an object", error);
    for (unsigned i = 0; i < sizeof needed / sizeof needed[0]; i++) {
        if (json_object_get(json, needed[i]) == NULL)
            return kz_value_fail_missing(needed[i], error);
    }
    enum kz_status status =
        kz_value_hex("cluster", json_object_get(json, "cluster"), KZ_ID_SIZE, out->cluster, error);
    if (status == KZ_OK)
        status = kz_value_number("id", json_object_get(json, "id"), 1, INT64_MAX, &id, error);
    if (status == KZ_OK)
        status = kz_value_hex("key", json_object_get(json, "key"), KZ_KEY_SIZE, out->key, error);
    if (status == KZ_OK)
        status = kz_value_number("from", json_object_get(json, "from"), 1, INT64_MAX, &from, error);
    if (status == KZ_OK)
        status = kz_value_number("until", json_object_get(json, "until"), from, INT64_MAX, &until,
                                 error);
    if (status != KZ_OK) return status;

    out->id = (uint64_t)id;
    out->from = (uint64_t)from;
    out->until = (uint64_t)until;
    return KZ_OK;
}

/* Reads the history from JSON, which is NULL if the file has none. */
static enum kz_status read_history(const json_t *json, struct kz_voter_history *out,
                                   struct kz_error *error)
{
    if (json == NULL) return KZ_OK;
    if (!json_is_array(json) || json_array_size(json) > KZ_VOTER_PERIODS_MAX)
        return kz_error_set(error, KZ_MALFORMED,
                            "\"" HISTORY "\" must be a list of at most %d nodes",
                            KZ_VOTER_PERIODS_MAX);
    for (; out->count < json_array_size(json); out->count++) {
        struct kz_error inner;
        struct kz_voter_period *period = &out->periods[out->count];
        enum kz_status status = read_period(json_array_get(json, out->count), period, &inner);
        if (status != KZ_OK)
            return kz_error_set(error, status, "node %u of \"" HISTORY "\": %.400s", out->count + 1,
                                inner.text);
        if (period->until > out->last) out->last = period->until;
        out->is_outdated |=
            json_is_true(json_object_get(json_array_get(json, out->count), "outdated"));
    }
    return KZ_OK;
}

/* Reads the witness policy from JSON, which is NULL if the file has none. */
static enum kz_status read_witnesses(json_t *json, struct kz_witness_policy *out,
                                     struct kz_error *error)
{
    struct kz_error inner;
    if (json == NULL || kz_witness_policy_read(json, out, &inner) == KZ_OK) return KZ_OK;
    return kz_error_set(error, KZ_MALFORMED, "\"witnesses\": %.440s", inner.text);
}

static enum kz_status read_cluster(json_t *json, struct kz_trusted_cluster *out,
                                   struct kz_error *error)
{
    const json_t *id = json_object_get(json, "cluster");
    const json_t *nodes = json_object_get(json, "nodes");

    if (!json_is_object(json)) return kz_value_fail("cluster file", json, "an object", error);
    enum kz_status status = kz_value_check_names(json, "cluster nodes witnesses", error);
    if (status != KZ_OK) return status;
    if (id == NULL) return kz_value_fail_missing("cluster", error);
    if (nodes == NULL) return kz_value_fail_missing("nodes", error);
    status = kz_value_hex("cluster", id, KZ_ID_SIZE, out->id, error);
    if (status != KZ_OK) return status;

    size_t count = json_array_size(nodes);
    if (count < 1 || count > KZ_TRUSTED_NODES_MAX)
        return kz_error_set(error, KZ_MALFORMED, "\"nodes\" must be a list of 1 to %d nodes",
                            KZ_TRUSTED_NODES_MAX);
    for (; out->count < count; out->count++) {
        struct kz_error inner;
        status = read_node(json_array_get(nodes, out->count), &out->nodes[out->count], &inner);
        if (status != KZ_OK)
            return kz_error_set(error, status, "node %u of the list: %.400s", out->count + 1,
                                inner.text);
    }
    status = read_witnesses(json_object_get(json, "witnesses"), &out->witnesses, error);
    if (status != KZ_OK) return status;
    return read_history(json_object_get(json, HISTORY), &out->history, error);
}

enum kz_status kz_cluster_file_parse(const char *text, size_t size, const char *name,
                                     struct kz_trusted_cluster *out_cluster, struct kz_error *error)
{
    struct kz_trusted_cluster cluster = {.count = 0};
    struct kz_error inner;
    json_error_t reason;

    json_t *json = kz_value_load(text, size, &reason);
    if (json == NULL)
        return kz_error_set(error, KZ_MALFORMED,
                            "%s, line %d: %s. Create a cluster file with `kezek cluster describe`",
                            name, reason.line, reason.text);
    enum kz_status status = read_cluster(json, &cluster, &inner);
    json_decref(json);
    if (status != KZ_OK) return kz_error_set(error, status, "%s: %s", name, inner.text);
    *out_cluster = cluster;
    return KZ_OK;
}

/* ---- To JSON ---- */

static json_t *to_json(const struct kz_trusted_node *node)
{
    char key[2 * KZ_KEY_SIZE + 1];
    json_t *json = json_pack("{s:I, s:s, s:s}", "id", (json_int_t)node->id, "client", node->client,
                             "key", kz_hex_write(node->key, KZ_KEY_SIZE, key));

    if (node->until > 0)
        (void)json_object_set_new(json, "until", json_integer((json_int_t)node->until));
    return json;
}

static int compare(const void *a, const void *b)
{
    const struct kz_trusted_node *first = a;
    const struct kz_trusted_node *second = b;
    if (first->id != second->id) return first->id < second->id ? -1 : 1;
    if (first->until != second->until) return first->until < second->until ? -1 : 1;
    return memcmp(first->key, second->key, KZ_KEY_SIZE);
}

/* Appends as much of HISTORY as fits to the SIZE bytes in TEXT, and returns the new size. */
static size_t format_history(struct kz_voter_history *history,
                             char text[static KZ_CLUSTER_FILE_SIZE_MAX], size_t size)
{
    static const char head[] = ",\n \"" HISTORY "\": [";
    static const char mark[] = ", \"outdated\": true";

    while (history->count > 0 && size + sizeof head + sizeof mark +
                                         (size_t)history->count * PERIOD_SIZE_MAX + sizeof "]}\n" >
                                     KZ_CLUSTER_FILE_SIZE_MAX)
        kz_voter_history_forget_oldest(history);
    for (unsigned i = 0; i < history->count; i++) {
        const struct kz_voter_period *period = &history->periods[i];
        char cluster[2 * KZ_ID_SIZE + 1];
        char key[2 * KZ_KEY_SIZE + 1];
        size += (size_t)sprintf(
            text + size,
            "%s\n  {\"cluster\": \"%s\", \"id\": %" PRIu64 ", \"key\": \"%s\", \"from\": %" PRIu64
            ", \"until\": %" PRIu64 "%s}",
            i == 0 ? head : ",", kz_hex_write(period->cluster, KZ_ID_SIZE, cluster), period->id,
            kz_hex_write(period->key, KZ_KEY_SIZE, key), period->from, period->until,
            history->is_outdated && i + 1 == history->count ? mark : "");
    }
    if (history->count > 0) text[size++] = ']';
    return size;
}

size_t kz_cluster_file_format(const struct kz_trusted_cluster *cluster,
                              char out_text[static KZ_CLUSTER_FILE_SIZE_MAX])
{
    char id[2 * KZ_ID_SIZE + 1];
    size_t size = (size_t)sprintf(out_text, "{\"cluster\": \"%s\", \"nodes\": [",
                                  kz_hex_write(cluster->id, KZ_ID_SIZE, id));

    struct kz_trusted_cluster sorted = *cluster;
    qsort(sorted.nodes, sorted.count, sizeof sorted.nodes[0], compare);
    for (unsigned i = 0; i < sorted.count; i++) {
        json_t *node = to_json(&sorted.nodes[i]);
        size += (size_t)sprintf(out_text + size, "%s\n  ", i == 0 ? "" : ",");
        size += json_dumpb(node, out_text + size, KZ_CLUSTER_FILE_SIZE_MAX - size, 0);
        json_decref(node);
        KZ_ASSERT(size < KZ_CLUSTER_FILE_SIZE_MAX - sizeof "]}\n");
    }
    out_text[size++] = ']';
    if (kz_witness_policy_is_pinned(&cluster->witnesses)) {
        size += (size_t)sprintf(out_text + size, ",\n \"witnesses\": ");
        KZ_ASSERT(size + KZ_WITNESS_POLICY_TEXT_SIZE + sizeof "}\n" <= KZ_CLUSTER_FILE_SIZE_MAX);
        size += kz_witness_policy_format(&cluster->witnesses, out_text + size);
    }
    size = format_history(&sorted.history, out_text, size);
    return size + (size_t)sprintf(out_text + size, "}\n");
}

/* ---- On disk ---- */

static enum kz_status fail_to_read(const char *path, int code, struct kz_error *error)
{
    const char *advice =
        code == ENOENT ? ". Correct the path, or ask the cluster's operator for the file" : "";
    enum kz_status status =
        kz_error_set(error, code == ENOENT ? KZ_NOT_FOUND : KZ_IO,
                     "cannot read the cluster file %s: %s%s", path, strerror(code), advice);
    errno = code;
    return status;
}

enum kz_status kz_cluster_file_read(const char *path, struct kz_trusted_cluster *out_cluster,
                                    struct kz_error *error)
{
    char text[KZ_CLUSTER_FILE_SIZE_MAX + 1];
    FILE *file = fopen(path, "re");
    if (file == NULL) return fail_to_read(path, errno, error);
    size_t size = fread(text, 1, sizeof text, file);
    bool has_failed = ferror(file) != 0;
    int code = errno;
    (void)fclose(file);
    if (has_failed) return fail_to_read(path, code, error);
    if (size == 0)
        return kz_error_set(
            error, KZ_MALFORMED,
            "the cluster file %s is empty. To create it again, run: kezek --endpoints "
            "HOST:PORT cluster describe > new.cluster && mv new.cluster %s",
            path, path);
    if (size == sizeof text)
        return kz_error_set(error, KZ_MALFORMED,
                            "%s is not a cluster file: it is larger than %d bytes", path,
                            KZ_CLUSTER_FILE_SIZE_MAX);
    return kz_cluster_file_parse(text, size, path, out_cluster, error);
}

enum kz_status kz_cluster_file_write(const char *path, const struct kz_trusted_cluster *cluster,
                                     struct kz_error *error)
{
    char text[KZ_CLUSTER_FILE_SIZE_MAX];
    size_t size = kz_cluster_file_format(cluster, text);
    const struct kz_atomic_file file = {
        .bytes = text, .size = size, .mode = FILE_MODE, .inherits_owner = true};

    enum kz_status status = kz_private_keys_protect(path, error);
    return status == KZ_OK ? kz_atomic_file_write(path, &file, error) : status;
}
