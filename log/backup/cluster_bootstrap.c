/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the id of a new cluster, and appends the entries that bootstrap it to an existing
 * ledger. */
#include "log/backup/cluster_bootstrap.h"

#include "log/files/identity_and_vote_file.h"
#include "log/merkle/hash.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/infallible_allocation.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/random.h>

#define DRAWN_SIZE (KZ_ID_SIZE / 2)

/* Refuses a directory that belongs to a node or has already been bootstrapped. */
static enum kz_status check_identity(const char *data, struct kz_error *error)
{
    static const uint8_t none[KZ_ID_SIZE];
    struct kz_identity identity;
    struct kz_vote vote;
    enum kz_status status = kz_identity_read(data, &identity, &vote, error);
    if (status == KZ_NOT_FOUND) return KZ_OK;
    if (status != KZ_OK) return status;
    if (identity.id != 0) {
        return kz_error_set(error, KZ_EXISTS,
                            "%s belongs to node %" PRIu64
                            " of a cluster; to create a new cluster from its ledger, run: kezek "
                            "snapshot restore %s",
                            data, identity.id, data);
    }
    if (memcmp(identity.cluster, none, KZ_ID_SIZE) != 0) {
        return kz_error_set(error, KZ_EXISTS, "%s has already been bootstrapped", data);
    }
    return KZ_OK;
}

/* Encodes the `membership` record of BOOTSTRAP, with the id CLUSTER, to OUT. Returns its size, or 0
 * if it does not fit. */
static uint32_t encode(const struct kz_cluster_bootstrap *bootstrap,
                       const uint8_t cluster[static KZ_ID_SIZE],
                       uint8_t out[static KZ_RECORD_SIZE_MAX])
{
    struct kz_entry entry = {
        .type = KZ_MEMBERSHIP, .time = bootstrap->time, .membership = bootstrap->members};
    memcpy(entry.membership.cluster, cluster, KZ_ID_SIZE);
    return (uint32_t)kz_record_encode(&entry, out, KZ_RECORD_SIZE_MAX);
}

static uint32_t entry_count(const struct kz_cluster_bootstrap *bootstrap)
{
    return 1 + (bootstrap->opening.entries != NULL ? bootstrap->opening.entries->count : 0);
}

/* Copies the record of entry INDEX of LOG to OUT.
 * Errors: KZ_NOT_FOUND (it is missing or corrupted), KZ_IO, KZ_NO_MEMORY. */
static enum kz_status read_record(struct kz_log *log, uint64_t index,
                                  uint8_t out[static KZ_RECORD_SIZE_MAX], uint32_t *out_size,
                                  struct kz_error *error)
{
    struct kz_batch *batch = NULL;
    if (index > kz_log_last_index(log)) return KZ_NOT_FOUND;
    enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, &batch, error);
    if (status != KZ_OK) return status == KZ_CORRUPT ? KZ_NOT_FOUND : status;
    const uint8_t *record = kz_batch_record(batch, 0, out_size);
    bool is_record = *out_size >= KZ_RECORD_HEADER_SIZE && *out_size <= KZ_RECORD_SIZE_MAX;
    if (is_record) memcpy(out, record, *out_size);
    kz_batch_release(batch);
    return is_record ? KZ_OK : KZ_NOT_FOUND;
}

/* Reads the cluster id in entry INDEX of LOG. Errors: those of read_record(), and KZ_NOT_FOUND if
 * the entry is no `membership`. */
static enum kz_status read_cluster_id(struct kz_log *log, uint64_t index,
                                      uint8_t out[static KZ_ID_SIZE], struct kz_error *error)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    uint32_t size = 0;
    struct kz_entry entry;
    enum kz_status status = read_record(log, index, record, &size, error);
    if (status != KZ_OK) return status;
    if (kz_record_decode(record, size, &entry) != KZ_OK || entry.type != KZ_MEMBERSHIP)
        return KZ_NOT_FOUND;
    memcpy(out, entry.membership.cluster, KZ_ID_SIZE);
    return KZ_OK;
}

static uint64_t term_at(const struct kz_log *log, uint64_t index)
{
    uint32_t count = 0;
    const struct kz_term_run *runs = kz_log_term_runs(log, &count);
    return kz_terms_find(runs, count, index);
}

/* ---- Planning ---- */

static void mix(uint8_t hash[static KZ_LEAF_HASH_SIZE], const void *bytes, size_t size)
{
    uint8_t leaf[KZ_LEAF_HASH_SIZE];
    kz_hash_leaf(bytes, size, leaf);
    kz_hash_node(hash, leaf, hash);
}

/* Derives the id of a cluster that is bootstrapped after the only entry of LAST. */
static enum kz_status derive_cluster_id(struct kz_cluster_bootstrap *bootstrap,
                                        const struct kz_batch *last, struct kz_error *error)
{
    const struct kz_batch *opening = bootstrap->opening.entries;
    uint8_t hash[KZ_LEAF_HASH_SIZE] = {};
    uint8_t membership[KZ_RECORD_SIZE_MAX];
    kz_put_u64(hash, bootstrap->index);
    mix(hash, last->bytes, last->size);
    mix(hash, membership, encode(bootstrap, bootstrap->given_id, membership));
    if (opening != NULL) mix(hash, opening->bytes, opening->size);
    if (bootstrap->label != NULL) mix(hash, bootstrap->label, strlen(bootstrap->label));
    memcpy(bootstrap->cluster, hash, KZ_ID_SIZE);
    if (bootstrap->label != NULL || getrandom(bootstrap->cluster, DRAWN_SIZE, 0) == DRAWN_SIZE)
        return KZ_OK;
    return kz_error_set(error, KZ_IO, "cannot draw a cluster id: %s", strerror(errno));
}

static enum kz_status plan(struct kz_cluster_bootstrap *bootstrap, struct kz_log *log,
                           uint64_t last, struct kz_error *error)
{
    uint32_t size = 0;
    uint8_t membership[KZ_RECORD_SIZE_MAX];
    struct kz_batch *batch = NULL;
    enum kz_status status = kz_log_read(log, last, 1, SIZE_MAX, &batch, error);
    if (status != KZ_OK) return status;

    bootstrap->index = last + 1;
    bootstrap->term = kz_batch_term(batch, 0) + 1;
    bootstrap->time = kz_record_time(kz_batch_record(batch, 0, &size));
    memcpy(bootstrap->cluster, bootstrap->given_id, KZ_ID_SIZE);
    status = kz_cluster_opening_plan(&bootstrap->opening, log, last, bootstrap->term,
                                     bootstrap->time, error);
    if (status == KZ_OK && !kz_has_request(bootstrap->given_id))
        status = derive_cluster_id(bootstrap, batch, error);
    kz_batch_release(batch);
    if (status == KZ_OK && encode(bootstrap, bootstrap->cluster, membership) == 0)
        return kz_error_set(error, KZ_USAGE, "--cluster is too long for one ledger entry");
    return status;
}

enum kz_status kz_cluster_bootstrap_plan(struct kz_cluster_bootstrap *bootstrap, struct kz_log *log,
                                         uint64_t last, struct kz_error *error)
{
    uint32_t count = 0;
    const uint64_t *memberships = kz_log_memberships(log, &count);
    enum kz_status status = plan(bootstrap, log, last, error);
    for (uint32_t i = 0; i < count && status == KZ_OK; i++) {
        uint8_t cluster[KZ_ID_SIZE] = {};
        status = read_cluster_id(log, memberships[i], cluster, error);
        if (status == KZ_NOT_FOUND) status = KZ_OK;
        if (memcmp(cluster, bootstrap->cluster, KZ_ID_SIZE) != 0) continue;
        return kz_error_set(error, KZ_USAGE, "%s",
                            bootstrap->label != NULL
                                ? "--label: an earlier restore of this ledger used this label. "
                                  "Give all nodes a new one"
                                : "--cluster-id: the ledger already belongs to the cluster with "
                                  "this id. The new cluster needs its own id; to generate one, "
                                  "run: openssl rand -hex 16");
    }
    return status;
}

/* ---- Recognising an earlier run ---- */

uint64_t kz_cluster_bootstrap_last_index(const struct kz_log *log)
{
    uint32_t count = 0;
    const uint64_t *memberships = kz_log_memberships(log, &count);
    /* A leader begins its term with a barrier, so only a bootstrap begins one with a membership. */
    while (count-- > 0) {
        uint64_t index = memberships[count];
        if (index > 1 && term_at(log, index - 1) != term_at(log, index)) return index;
    }
    return 0;
}

static enum kz_status find_record(struct kz_log *log, uint64_t index, const uint8_t *expected,
                                  uint32_t expected_size, struct kz_error *error)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    uint32_t size = 0;
    enum kz_status status = read_record(log, index, record, &size, error);
    if (status != KZ_OK) return status;
    return size == expected_size && memcmp(record, expected, size) == 0 ? KZ_OK : KZ_NOT_FOUND;
}

/* Returns KZ_NOT_FOUND unless the identity file in DIRECTORY names CLUSTER. */
static enum kz_status find_identity(const char *directory, const uint8_t cluster[static KZ_ID_SIZE],
                                    struct kz_error *error)
{
    struct kz_identity identity;
    struct kz_vote vote;
    enum kz_status status = kz_identity_read_or_blank(directory, &identity, &vote, error);
    if (status != KZ_OK) return status;
    return memcmp(identity.cluster, cluster, KZ_ID_SIZE) == 0 ? KZ_OK : KZ_NOT_FOUND;
}

/* Returns KZ_NOT_FOUND if LOG has a command or a clock entry from entry FIRST on. */
static enum kz_status check_idle(struct kz_log *log, uint64_t first, struct kz_error *error)
{
    for (uint64_t index = first; index <= kz_log_last_index(log); index++) {
        uint8_t record[KZ_RECORD_SIZE_MAX];
        uint32_t size = 0;
        enum kz_status status = read_record(log, index, record, &size, error);
        if (status != KZ_OK) return status;
        if (kz_has_request(kz_record_request(record)) ||
            !kz_type_is_cluster(kz_record_type(record)))
            return KZ_NOT_FOUND;
    }
    return KZ_OK;
}

enum kz_status kz_cluster_bootstrap_find(struct kz_cluster_bootstrap *bootstrap, struct kz_log *log,
                                         const char *directory, struct kz_error *error)
{
    uint8_t cluster[KZ_ID_SIZE];
    uint8_t membership[KZ_RECORD_SIZE_MAX];
    uint64_t index = bootstrap->index;
    uint64_t end = index + entry_count(bootstrap);
    size_t drawn = kz_cluster_bootstrap_draws_id(bootstrap) ? DRAWN_SIZE : 0;
    if (kz_cluster_bootstrap_last_index(log) != index) return KZ_NOT_FOUND;
    enum kz_status status = read_cluster_id(log, index, cluster, error);
    if (status != KZ_OK) return status;
    if (memcmp(cluster + drawn, bootstrap->cluster + drawn, KZ_ID_SIZE - drawn) != 0)
        return KZ_NOT_FOUND;
    if (end <= kz_log_last_index(log))
        status = directory != NULL ? find_identity(directory, cluster, error) : KZ_NOT_FOUND;
    if (status != KZ_OK) return status;

    status = find_record(log, index, membership, encode(bootstrap, cluster, membership), error);
    for (uint32_t i = 1; i < entry_count(bootstrap) && status == KZ_OK; i++) {
        uint32_t size = 0;
        const uint8_t *record = kz_batch_record(bootstrap->opening.entries, i - 1, &size);
        status = find_record(log, index + i, record, size, error);
    }
    if (status == KZ_OK) status = check_idle(log, end, error);
    if (status == KZ_OK) memcpy(bootstrap->cluster, cluster, KZ_ID_SIZE);
    return status;
}

enum kz_status kz_cluster_bootstrap_resume(struct kz_cluster_bootstrap *bootstrap,
                                           struct kz_log *log, const char *directory,
                                           struct kz_error *error)
{
    uint64_t last = kz_log_last_index(log);
    uint64_t earlier = kz_cluster_bootstrap_last_index(log);
    if (last == 0) return kz_error_set(error, KZ_NOT_FOUND, "the ledger is empty");
    /* A drawn id belongs to one directory, so a copy of its ledger must not take it over. */
    if (earlier != 0 && (directory != NULL || !kz_cluster_bootstrap_draws_id(bootstrap))) {
        enum kz_status status = plan(bootstrap, log, earlier - 1, error);
        if (status == KZ_OK) status = kz_cluster_bootstrap_find(bootstrap, log, directory, error);
        if (status != KZ_NOT_FOUND && status != KZ_USAGE) return status;
    }
    return kz_cluster_bootstrap_plan(bootstrap, log, last, error);
}

/* ---- Writing ---- */

enum kz_status kz_cluster_bootstrap_append(const struct kz_cluster_bootstrap *bootstrap,
                                           struct kz_log *log, struct kz_error *error)
{
    if (bootstrap->index <= kz_log_last_index(log)) return KZ_OK;
    uint8_t record[KZ_RECORD_SIZE_MAX];
    uint32_t size = encode(bootstrap, bootstrap->cluster, record);
    uint32_t count = entry_count(bootstrap);
    struct kz_batch *first = kz_batch_create(bootstrap->index, 1, KZ_ENTRY_PREFIX_SIZE + size);
    kz_batch_put(first, bootstrap->term, record, size);

    const struct kz_batch *batches[] = {first, bootstrap->opening.entries};
    uint8_t *results = memset(kz_alloc_resize(NULL, count), KZ_RESULT_OK, count);
    struct kz_log_write write = {.batches = batches, .batch_count = count > 1 ? 2 : 1};
    /* A node answers queries from its applied entries before it has a leader. */
    if (kz_withdrawn_rights_exist(&bootstrap->opening.withdrawn) &&
        kz_log_applied_index(log) + 1 == bootstrap->index) {
        write.result_first = bootstrap->index;
        write.results = results;
        write.result_count = count;
    }
    enum kz_status status = kz_log_append(log, &write, error);
    free(results);
    kz_batch_release(first);
    return status;
}

enum kz_status kz_cluster_bootstrap_write_identity(const struct kz_cluster_bootstrap *bootstrap,
                                                   const char *directory, struct kz_error *error)
{
    struct kz_vote vote = {.term = bootstrap->term, .voted_for = 0};
    struct kz_identity identity = {.id = 0};
    enum kz_status status = find_identity(directory, bootstrap->cluster, error);
    if (status != KZ_NOT_FOUND) return status;
    memcpy(identity.cluster, bootstrap->cluster, KZ_ID_SIZE);
    return kz_identity_write(directory, &identity, &vote, error);
}

enum kz_status kz_cluster_bootstrap_run(struct kz_cluster_bootstrap *bootstrap,
                                        const char *directory, struct kz_log *log,
                                        struct kz_error *error)
{
    enum kz_status status = check_identity(directory, error);
    if (status == KZ_OK) status = kz_cluster_bootstrap_resume(bootstrap, log, directory, error);
    if (status == KZ_OK) status = kz_cluster_bootstrap_append(bootstrap, log, error);
    if (status != KZ_OK) return status;
    return kz_cluster_bootstrap_write_identity(bootstrap, directory, error);
}
