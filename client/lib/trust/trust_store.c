/* SPDX-License-Identifier: Apache-2.0 */
#include "client/lib/trust/trust_store.h"

#include "log/files/directory.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NAME_SIZE       80 /* of a file in the directory, with a closing zero */
#define CLUSTER_ID_TEXT (2 * KZ_ID_SIZE + 1)
#define KEY_TEXT        (2 * KZ_KEY_SIZE + 1)
#define ADVICE_SIZE     (KZ_TRUSTED_PATH_SIZE + 96)

static_assert(KZ_ADDRESS_SIZE_MAX < NAME_SIZE, "an address is a file's name");

static const uint8_t no_key[KZ_KEY_SIZE];

enum kz_status kz_trust_store_make_directory(const char *path, struct kz_error *error)
{
    char part[KZ_TRUSTED_PATH_SIZE] = "";
    size_t size = strlen(path);

    for (size_t i = 1; i <= size && size < sizeof part; i++) {
        if (path[i] != '/' && path[i] != '\0') continue;
        memcpy(part, path, i);
        part[i] = '\0';
        enum kz_status status = kz_directory_make(part, error);
        if (status != KZ_OK) return status;
    }
    return KZ_OK;
}

/* ---- The directory ---- */

static void name_cluster(const uint8_t cluster[static KZ_ID_SIZE], char out_name[static NAME_SIZE])
{
    char id[CLUSTER_ID_TEXT];
    (void)snprintf(out_name, NAME_SIZE, "%s.kezek", kz_hex_write(cluster, KZ_ID_SIZE, id));
}

static void path_of(const struct kz_trust_store *known, const char *name,
                    char out_path[static KZ_TRUSTED_PATH_SIZE])
{
    int size = snprintf(out_path, KZ_TRUSTED_PATH_SIZE, "%s/%s", known->directory, name);
    KZ_ASSERT(size < KZ_TRUSTED_PATH_SIZE);
}

/* Takes the cluster that NAME, a file or a link of the directory, is about. Without it nothing
 * changes. */
static enum kz_status recall(struct kz_trust_store *known, const char *name, struct kz_error *error)
{
    char path[KZ_TRUSTED_PATH_SIZE];
    char file[NAME_SIZE];

    path_of(known, name, path);
    enum kz_status status = kz_cluster_file_read(path, &known->cluster, error);
    if (status == KZ_NOT_FOUND) return KZ_OK;
    if (status != KZ_OK) return status;
    name_cluster(known->cluster.id, file);
    path_of(known, file, known->path);
    return KZ_OK;
}

/* Notes that ADDRESS is of the known cluster. If that fails, its next use is a first one again. */
static void link_address(const struct kz_trust_store *known, const char *address)
{
    char path[KZ_TRUSTED_PATH_SIZE];
    char file[NAME_SIZE];
    char present[NAME_SIZE] = "";

    if (known->directory[0] == '\0') return;
    name_cluster(known->cluster.id, file);
    path_of(known, address, path);
    if (readlink(path, present, sizeof present - 1) > 0 && strcmp(present, file) == 0) return;
    (void)unlink(path);
    if (symlink(file, path) == 0) (void)kz_directory_sync(known->directory, NULL);
}

/* ---- The nodes of the cluster ---- */

static struct kz_trusted_node *find_key(struct kz_trusted_cluster *cluster,
                                        const uint8_t key[static KZ_KEY_SIZE])
{
    for (unsigned i = 0; i < cluster->count; i++) {
        if (memcmp(cluster->nodes[i].key, key, KZ_KEY_SIZE) == 0) return &cluster->nodes[i];
    }
    return NULL;
}

/* Returns: room for one more node: the place of the one that was retired first when all are taken;
 * NULL when all are present. */
static struct kz_trusted_node *find_room(struct kz_trusted_cluster *cluster)
{
    struct kz_trusted_node *first = NULL;

    if (cluster->count < KZ_TRUSTED_NODES_MAX) return &cluster->nodes[cluster->count++];
    for (unsigned i = 0; i < cluster->count; i++) {
        struct kz_trusted_node *node = &cluster->nodes[i];
        if (node->until > 0 && (first == NULL || node->until < first->until)) first = node;
    }
    return first;
}

static bool is_equal(const struct kz_trusted_node *a, const struct kz_trusted_node *b)
{
    return a->id == b->id && a->until == b->until && strcmp(a->client, b->client) == 0 &&
           memcmp(a->key, b->key, KZ_KEY_SIZE) == 0;
}

/* Returns: whether NODE was news. A retired key only comes back with a new node, whose id is
 * greater (ids are never given twice): who says otherwise has old news. */
static bool take_node(struct kz_trusted_cluster *cluster, const struct kz_trusted_node *node)
{
    if (memcmp(node->key, no_key, KZ_KEY_SIZE) == 0) return false;

    struct kz_trusted_node *place = find_key(cluster, node->key);
    if (place != NULL && (is_equal(place, node) || (place->until > 0 && node->id <= place->id)))
        return false;
    if (place == NULL) place = find_room(cluster);
    if (place == NULL) return false;
    *place = *node;
    return true;
}

/* Takes in what the file at PATH has beyond CLUSTER. A missing or malformed file has nothing to
 * add. Errors: KZ_MISMATCH (the file is about another cluster), KZ_IO. */
static enum kz_status take_file(struct kz_trusted_cluster *cluster, const char *path,
                                struct kz_error *error)
{
    struct kz_trusted_cluster present = {.count = 0};

    if (kz_cluster_file_read(path, &present, error) == KZ_IO) return KZ_IO;
    if (present.count > 0 && memcmp(present.id, cluster->id, KZ_ID_SIZE) != 0) return KZ_MISMATCH;
    for (unsigned i = 0; i < present.count; i++) {
        const struct kz_trusted_node *node = &present.nodes[i];
        struct kz_trusted_node *ours = find_key(cluster, node->key);
        if (ours != NULL && (node->until == 0 || node->id < ours->id)) continue;
        if (ours == NULL) ours = find_room(cluster);
        if (ours != NULL) *ours = *node;
    }
    return KZ_OK;
}

/* Writes the file at PATH, with what other programs have written meanwhile. One that is about
 * another cluster by now stays as it is. */
static enum kz_status save(struct kz_trust_store *known, const char *path, struct kz_error *error)
{
    enum kz_status status = take_file(&known->cluster, path, error);
    if (status == KZ_MISMATCH) return KZ_OK;
    return status == KZ_OK ? kz_cluster_file_write(path, &known->cluster, error) : status;
}

/* Writes the news, where the given file can not be written. */
static void save_news(struct kz_trust_store *known)
{
    char folder[KZ_TRUSTED_PATH_SIZE];

    if (known->news[0] == '\0') return;
    (void)snprintf(folder, sizeof folder, "%.*s", (int)(strrchr(known->news, '/') - known->news),
                   known->news);
    if (kz_trust_store_make_directory(folder, NULL) == KZ_OK) (void)save(known, known->news, NULL);
}

/* Keeps news of COUNT NODES, if there is a file. */
static void keep(struct kz_trust_store *known, const struct kz_trusted_node *nodes, unsigned count)
{
    if (known->path[0] == '\0') return;
    if (save(known, known->path, NULL) != KZ_OK) save_news(known);
    for (unsigned i = 0; i < count; i++)
        link_address(known, nodes[i].client);
}

void kz_trust_store_add(struct kz_trust_store *known, const struct kz_trusted_node *node)
{
    if (take_node(&known->cluster, node)) keep(known, node, 1);
}

/* Returns: whether NODE is none of the COUNT PRESENT ones. One of those without a key may be it. */
static bool is_gone(const struct kz_trusted_node *node, const struct kz_trusted_node *present,
                    unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        bool has_key = memcmp(present[i].key, no_key, KZ_KEY_SIZE) != 0;
        if (has_key ? memcmp(present[i].key, node->key, KZ_KEY_SIZE) == 0
                    : present[i].id == node->id)
            return false;
    }
    return true;
}

void kz_trust_store_refresh(struct kz_trust_store *known, const struct kz_trusted_node *nodes,
                            unsigned count, uint64_t last_index)
{
    struct kz_trusted_cluster *cluster = &known->cluster;
    bool is_changed = false;

    for (unsigned i = 0; i < cluster->count; i++) {
        struct kz_trusted_node *node = &cluster->nodes[i];
        if (node->until > 0 || !is_gone(node, nodes, count)) continue;
        node->until = last_index;
        is_changed = true;
    }
    for (unsigned i = 0; i < count; i++)
        is_changed |= take_node(cluster, &nodes[i]);
    if (is_changed) keep(known, nodes, count);
}

/* ---- Beginning ---- */

enum kz_status kz_trust_store_init(struct kz_trust_store *known, const char *path,
                                   const char *directory, struct kz_error *error)
{
    const char *text = path != NULL ? path : directory != NULL ? directory : "";
    char id[CLUSTER_ID_TEXT];

    memset(known, 0, sizeof *known);
    if (strlen(text) + NAME_SIZE >= KZ_TRUSTED_PATH_SIZE)
        return kz_error_set(error, KZ_USAGE, "the path %.64s… is too long", text);
    memcpy(path != NULL ? known->path : known->directory, text, strlen(text) + 1);
    known->is_given = path != NULL;
    if (path == NULL) return KZ_OK;

    enum kz_status status = kz_cluster_file_read(path, &known->cluster, error);
    bool has_place = directory != NULL && directory[0] != '\0' &&
                     strlen(directory) + NAME_SIZE < KZ_TRUSTED_PATH_SIZE;
    if (status != KZ_OK || !has_place) return status;
    /* This user cannot have saved a news file in a directory that it has no access to. */
    if (access(directory, X_OK) != 0 && (errno == EACCES || errno == ENOTDIR)) return KZ_OK;
    (void)snprintf(known->news, sizeof known->news, "%s/%s.news", directory,
                   kz_hex_write(known->cluster.id, KZ_ID_SIZE, id));
    /* The news may retire a key that the given file still lists, so a failed read is an error. */
    return take_file(&known->cluster, known->news, error) == KZ_IO ? KZ_IO : KZ_OK;
}

/* ---- Deciding ---- */

/* Writes what to do when FILE is out of date. */
static void advise(const struct kz_trust_store *known, char out[static ADVICE_SIZE])
{
    const char *advice = "type: rm ";

    if (known->is_given)
        advice = "ask its operator for a new cluster file, which `kezek cluster describe` prints";
    if (known->path[0] == '\0') advice = "begin anew";
    (void)snprintf(out, ADVICE_SIZE, "%s%s", advice, known->is_given ? "" : known->path);
}

static enum kz_status refuse_cluster(const struct kz_trust_store *known,
                                     const struct kz_met_node *node, struct kz_error *error)
{
    char theirs[CLUSTER_ID_TEXT];
    char ours[CLUSTER_ID_TEXT];
    char advice[ADVICE_SIZE];

    advise(known, advice);
    return kz_error_set(error, KZ_MISMATCH,
                        "it says that it is of cluster %s, and %s is known here. Check the "
                        "address; if the cluster was set up anew, %s",
                        kz_hex_write(node->cluster, KZ_ID_SIZE, theirs),
                        kz_hex_write(known->cluster.id, KZ_ID_SIZE, ours), advice);
}

/* Returns: the key that NODE should have, by its id; NULL when it is new. */
static const uint8_t *find_expected(const struct kz_trusted_cluster *cluster,
                                    const struct kz_met_node *node)
{
    for (unsigned i = 0; i < cluster->count; i++) {
        if (cluster->nodes[i].id == node->id && cluster->nodes[i].until == 0)
            return cluster->nodes[i].key;
    }
    return NULL;
}

static enum kz_status refuse_key(const struct kz_trust_store *known, const struct kz_met_node *node,
                                 struct kz_error *error)
{
    char theirs[KEY_TEXT];
    char ours[KEY_TEXT] = "not known here";
    char advice[ADVICE_SIZE];
    const uint8_t *expected = find_expected(&known->cluster, node);

    if (expected != NULL) (void)kz_hex_write(expected, KZ_KEY_SIZE, ours);
    advise(known, advice);
    return kz_error_set(error, KZ_MISMATCH,
                        "perhaps it is somebody else: it shows the key %s, and the key of node "
                        "%" PRIu64 " is %s. If the node has a new key, %s",
                        kz_hex_write(node->key, KZ_KEY_SIZE, theirs), node->id, ours, advice);
}

/* Accepts NODE, whose key is not known, if neither its id nor its address is known either. */
static enum kz_status check_stranger(const struct kz_trust_store *known,
                                     const struct kz_met_node *node, struct kz_error *error)
{
    char path[KZ_TRUSTED_PATH_SIZE];
    struct stat link;

    if (find_expected(&known->cluster, node) != NULL) return refuse_key(known, node, error);
    if (known->directory[0] == '\0') return KZ_OK;
    path_of(known, node->address, path);
    if (lstat(path, &link) == 0) return refuse_key(known, node, error);
    return errno == ENOENT ? KZ_OK : kz_file_fail("read", path, error);
}

/* The first connection with a cluster. */
static enum kz_status remember(struct kz_trust_store *known, const struct kz_met_node *node,
                               struct kz_error *error)
{
    struct kz_trusted_node first = {.id = node->id};
    char file[NAME_SIZE];

    memcpy(first.key, node->key, KZ_KEY_SIZE);
    (void)snprintf(first.client, sizeof first.client, "%s", node->address);
    memcpy(known->cluster.id, node->cluster, KZ_ID_SIZE);
    (void)take_node(&known->cluster, &first);
    if (known->directory[0] == '\0') return KZ_OK;

    name_cluster(node->cluster, file);
    path_of(known, file, known->path);
    enum kz_status status = kz_trust_store_make_directory(known->directory, error);
    if (status == KZ_OK) status = save(known, known->path, error);
    if (status != KZ_OK) known->cluster.count = 0;
    return status;
}

enum kz_status kz_trust_store_check(struct kz_trust_store *known, const struct kz_met_node *node,
                                    struct kz_error *error)
{
    char file[NAME_SIZE];
    enum kz_status status = KZ_OK;

    name_cluster(node->cluster, file);
    if (known->directory[0] != '\0' && known->cluster.count == 0)
        status = recall(known, node->address, error);
    if (known->directory[0] != '\0' && known->cluster.count == 0 && status == KZ_OK)
        status = recall(known, file, error);
    if (known->cluster.count == 0 && status == KZ_OK) status = remember(known, node, error);
    if (status != KZ_OK) return status;

    if (memcmp(known->cluster.id, node->cluster, KZ_ID_SIZE) != 0)
        return refuse_cluster(known, node, error);
    const struct kz_trusted_node *found = find_key(&known->cluster, node->key);
    /* A node that is to join is remembered when the others name it. Until then it would look like
     * one that was removed. */
    if (found == NULL && !known->is_given) return check_stranger(known, node, error);
    if (found == NULL || found->until > 0) return refuse_key(known, node, error);
    link_address(known, node->address);
    return KZ_OK;
}
