/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the id of a new cluster, and appends the entries that bootstrap it to an existing
 * ledger. */
#include "log/backup/cluster_bootstrap.h"

#include "log/files/identity_and_vote_file.h"
#include "log/merkle/hash.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"

#include <inttypes.h>
#include <string.h>

#define ENTRY_SIZE_MAX (KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_SIZE_MAX)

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

/* Encodes the `membership` record of BOOTSTRAP to OUT. Returns its size, or 0 if it does not
 * fit. */
static size_t encode(const struct kz_cluster_bootstrap *bootstrap, int64_t time,
                     uint8_t out[static KZ_RECORD_SIZE_MAX])
{
    struct kz_entry entry = {.type = KZ_MEMBERSHIP, .time = time};
    entry.membership = bootstrap->members;
    memcpy(entry.membership.cluster, bootstrap->cluster, KZ_ID_SIZE);
    return kz_record_encode(&entry, out, KZ_RECORD_SIZE_MAX);
}

/* Reads entry INDEX of LOG. Errors: KZ_NOT_FOUND (it is missing or corrupted), KZ_IO,
 * KZ_NO_MEMORY. */
static enum kz_status read_entry(struct kz_log *log, uint64_t index, struct kz_batch **out_batch,
                                 struct kz_error *error)
{
    enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, out_batch, error);
    return status == KZ_CORRUPT ? KZ_NOT_FOUND : status;
}

/* Checks that entry INDEX of LOG is the `membership` entry that BOOTSTRAP would append. It must be
 * the first entry of a Raft term and have the same bytes.
 * Errors: the same as for kz_cluster_bootstrap_find(). */
static enum kz_status find_membership(const struct kz_cluster_bootstrap *bootstrap,
                                      struct kz_log *log, uint64_t index, struct kz_error *error)
{
    uint32_t run_count = 0;
    uint32_t size = 0;
    struct kz_batch *batch = NULL;
    uint8_t expected[KZ_RECORD_SIZE_MAX];
    const struct kz_term_run *runs = kz_log_term_runs(log, &run_count);
    uint64_t term = kz_terms_find(runs, run_count, index);
    if (index < 2 || index > kz_log_last_index(log)) return KZ_NOT_FOUND;
    if (kz_terms_find(runs, run_count, index - 1) == term) return KZ_NOT_FOUND;
    enum kz_status status = read_entry(log, index, &batch, error);
    if (status != KZ_OK) return status;

    const uint8_t *record = kz_batch_record(batch, 0, &size);
    bool is_same = size == encode(bootstrap, kz_record_time(record), expected) &&
                   memcmp(record, expected, size) == 0;
    kz_batch_release(batch);
    return is_same ? KZ_OK : KZ_NOT_FOUND;
}

static struct kz_entry administrator_of(const struct kz_cluster_bootstrap *bootstrap, int64_t time)
{
    struct kz_entry entry = {.type = KZ_ACTOR, .time = time};
    entry.actor_entry.number = bootstrap->actor;
    entry.actor_entry.role = KZ_ADMINISTRATOR;
    memcpy(entry.actor_entry.key_hash, bootstrap->administrator, KZ_HASH_SIZE);
    return entry;
}

/* Returns the number of entries that BOOTSTRAP appends after its `membership` entry. */
static uint64_t extra_entry_count(const struct kz_cluster_bootstrap *bootstrap)
{
    return bootstrap->administrator != NULL ? 1 : 0;
}

enum kz_status kz_cluster_bootstrap_find(const struct kz_cluster_bootstrap *bootstrap,
                                         struct kz_log *log, struct kz_error *error)
{
    uint32_t size = 0;
    struct kz_batch *batch = NULL;
    struct kz_entry entry;
    enum kz_status status = find_membership(bootstrap, log, bootstrap->index, error);
    if (status != KZ_OK || bootstrap->administrator == NULL) return status;
    status = read_entry(log, bootstrap->index + 1, &batch, error);
    if (status != KZ_OK) return status;

    const uint8_t *record = kz_batch_record(batch, 0, &size);
    bool is_same = kz_record_decode(record, size, &entry) == KZ_OK && entry.type == KZ_ACTOR &&
                   entry.actor == 0 &&
                   memcmp(entry.actor_entry.key_hash, bootstrap->administrator, KZ_HASH_SIZE) == 0;
    kz_batch_release(batch);
    return is_same ? KZ_OK : KZ_NOT_FOUND;
}

/* Derives the id of a cluster that is bootstrapped after entry INDEX of LOG. The id is a hash of
 * that entry, its index and term, the new cluster's nodes and the new administrator's key. */
static enum kz_status derive_cluster_id(struct kz_cluster_bootstrap *bootstrap, struct kz_log *log,
                                        uint64_t index, struct kz_error *error)
{
    uint32_t size = 0;
    uint8_t index_and_term[16];
    uint8_t membership[KZ_RECORD_SIZE_MAX];
    uint8_t hashes[3][KZ_LEAF_HASH_SIZE];
    struct kz_batch *last = NULL;
    enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, &last, error);
    if (status != KZ_OK) return status;

    memset(bootstrap->cluster, 0, KZ_ID_SIZE);
    kz_put_u64(index_and_term, index);
    kz_put_u64(index_and_term + 8, kz_batch_term(last, 0));
    const uint8_t *record = kz_batch_record(last, 0, &size);
    kz_hash_leaf(record, size, hashes[0]);
    kz_batch_release(last);
    kz_hash_leaf(index_and_term, sizeof index_and_term, hashes[1]);
    kz_hash_leaf(membership, encode(bootstrap, 0, membership), hashes[2]);
    kz_hash_node(hashes[0], hashes[1], hashes[0]);
    kz_hash_node(hashes[0], hashes[2], hashes[0]);
    if (bootstrap->administrator != NULL)
        kz_hash_node(hashes[0], bootstrap->administrator, hashes[0]);
    memcpy(bootstrap->cluster, hashes[0], KZ_ID_SIZE);
    return KZ_OK;
}

static enum kz_status append(struct kz_log *log, const struct kz_cluster_bootstrap *bootstrap,
                             int64_t time, struct kz_error *error)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t size = encode(bootstrap, time, record);
    if (size == 0)
        return kz_error_set(error, KZ_USAGE, "--cluster is too long for one ledger entry");

    struct kz_batch *batch = kz_batch_create(bootstrap->index, 2, 2 * ENTRY_SIZE_MAX);
    memcpy(kz_batch_add(batch, bootstrap->term, (uint32_t)size), record, size);
    if (bootstrap->administrator != NULL) {
        const struct kz_entry entry = administrator_of(bootstrap, time);
        size = kz_record_encode(&entry, record, sizeof record);
        memcpy(kz_batch_add(batch, bootstrap->term, (uint32_t)size), record, size);
    }
    const struct kz_batch *batches[] = {batch};
    struct kz_log_write write = {.batches = batches, .batch_count = 1};
    enum kz_status status = kz_log_append(log, &write, error);
    kz_batch_release(batch);
    return status;
}

static enum kz_status check_cluster_id(const struct kz_cluster_bootstrap *bootstrap,
                                       struct kz_log *log, struct kz_error *error)
{
    struct kz_membership_fields members;
    uint64_t index = 0;
    struct kz_batch *batch = NULL;
    enum kz_status status = kz_log_read_members(log, &members, &index, &batch, error);
    if (status != KZ_OK) return status;
    bool is_same = batch != NULL && memcmp(members.cluster, bootstrap->cluster, KZ_ID_SIZE) == 0;

    kz_batch_release(batch);
    if (!is_same) return KZ_OK;
    return kz_error_set(error, KZ_USAGE,
                        "--cluster-id: the ledger already belongs to the cluster with this id. The "
                        "new cluster needs its own id; to generate one, run: openssl rand -hex 16");
}

enum kz_status kz_cluster_bootstrap_prepare(struct kz_cluster_bootstrap *bootstrap,
                                            struct kz_log *log, struct kz_error *error)
{
    uint64_t last = kz_log_last_index(log);
    bool has_id = kz_has_request(bootstrap->cluster);
    enum kz_status status = KZ_OK;
    if (last == 0) return kz_error_set(error, KZ_NOT_FOUND, "the ledger is empty");

    uint64_t extra_count = extra_entry_count(bootstrap);
    bootstrap->index = last > extra_count ? last - extra_count : last;
    bootstrap->term = kz_log_last_term(log);
    if (!has_id && bootstrap->index > 1)
        status = derive_cluster_id(bootstrap, log, bootstrap->index - 1, error);
    if (status != KZ_OK) return status;
    status = kz_cluster_bootstrap_find(bootstrap, log, error);
    if (status != KZ_NOT_FOUND) return status;

    bootstrap->index = last + 1;
    bootstrap->term++;
    return has_id ? check_cluster_id(bootstrap, log, error)
                  : derive_cluster_id(bootstrap, log, last, error);
}

enum kz_status kz_cluster_bootstrap_prepare_after(struct kz_cluster_bootstrap *bootstrap,
                                                  struct kz_log *log, uint64_t last,
                                                  struct kz_error *error)
{
    uint32_t run_count = 0;
    enum kz_status status = KZ_OK;
    const struct kz_term_run *runs = kz_log_term_runs(log, &run_count);
    KZ_ASSERT(last >= 1 && last <= kz_log_last_index(log));

    bootstrap->index = last + 1;
    bootstrap->term = kz_terms_find(runs, run_count, last) + 1;
    if (!kz_has_request(bootstrap->cluster))
        status = derive_cluster_id(bootstrap, log, last, error);
    /* A derived id is in use too if LOG comes from an earlier restore to the same entry. */
    return status == KZ_OK ? check_cluster_id(bootstrap, log, error) : status;
}

enum kz_status kz_cluster_bootstrap_append(struct kz_cluster_bootstrap *bootstrap,
                                           struct kz_log *log, struct kz_error *error)
{
    struct kz_batch *last = NULL;
    uint32_t size = 0;
    enum kz_status status = kz_cluster_bootstrap_prepare(bootstrap, log, error);
    if (status != KZ_OK || bootstrap->index <= kz_log_last_index(log)) return status;

    status = kz_log_read(log, bootstrap->index - 1, 1, SIZE_MAX, &last, error);
    if (status != KZ_OK) return status;
    status = append(log, bootstrap, kz_record_time(kz_batch_record(last, 0, &size)), error);
    kz_batch_release(last);
    return status;
}

enum kz_status kz_cluster_bootstrap_write_identity(const struct kz_cluster_bootstrap *bootstrap,
                                                   const char *directory, struct kz_error *error)
{
    struct kz_vote vote = {.term = bootstrap->term, .voted_for = 0};
    struct kz_identity identity = {.id = 0};
    memcpy(identity.cluster, bootstrap->cluster, KZ_ID_SIZE);
    return kz_identity_write(directory, &identity, &vote, error);
}

enum kz_status kz_cluster_bootstrap_run(struct kz_cluster_bootstrap *bootstrap,
                                        const char *directory, struct kz_log *log,
                                        struct kz_error *error)
{
    enum kz_status status = check_identity(directory, error);
    if (status == KZ_OK) status = kz_cluster_bootstrap_append(bootstrap, log, error);
    if (status != KZ_OK) return status;
    return kz_cluster_bootstrap_write_identity(bootstrap, directory, error);
}
