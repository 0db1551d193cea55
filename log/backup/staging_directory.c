/* SPDX-License-Identifier: Apache-2.0 */
/* Creates, installs and removes the draft DIR/ledger.draft, in which a new ledger is built. */
#include "log/backup/staging_directory.h"

#include "log/backup/move_aside.h"
#include "log/files/directory.h"
#include "log/files/identity_and_vote_file.h"
#include "log/files/wal_and_mark_io.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define DRAFT_NAME "ledger.draft"

/* Checks that PATH is free for a new ledger. It must not exist, or must hold only files that an
 * interrupted run can leave behind. If MAY_BE_NODE is true, a node's data directory is accepted
 * too, whatever else it contains. */
static enum kz_status check_free(const char *path, bool may_be_node, struct kz_error *error)
{
    DIR *directory = opendir(path);
    if (directory == NULL && errno == ENOENT) return KZ_OK;
    if (directory == NULL) {
        return kz_error_set(error, KZ_IO, "cannot open %s: %s", path, strerror(errno));
    }
    /* lost+found exists at the root of a file system, and `old` has a former node's data. */
    static const char *const allowed[] = {"lock", DRAFT_NAME, "lost+found", "old"};
    enum kz_status status = KZ_OK;
    enum kz_status listed = KZ_OK;
    bool is_node = false;
    const char *name = NULL;
    while (!is_node && (listed = kz_directory_next(directory, path, &name, error)) == KZ_OK &&
           name != NULL) {
        bool is_allowed = false;
        for (size_t i = 0; i < sizeof allowed / sizeof allowed[0]; i++) {
            if (strcmp(name, allowed[i]) == 0) is_allowed = true;
        }
        is_node = may_be_node && kz_move_aside_is_data_file(name);
        if (!is_allowed && status == KZ_OK) {
            status = kz_error_set(error, KZ_EXISTS,
                                  "%s is not empty: it contains %s. Specify a new directory", path,
                                  name);
        }
    }
    (void)closedir(directory);
    return is_node || listed != KZ_OK ? listed : status;
}

static void remove_draft(const struct kz_staging *directory)
{
    static const char *const parts[] = {"/ledger", "/ledger.new"};
    char name[KZ_STAGING_PATH_SIZE + 32];
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        (void)snprintf(name, sizeof name, "%s%s", directory->draft_path, parts[i]);
        if (access(name, F_OK) == 0 && kz_directory_make_empty(name, NULL) == KZ_OK) {
            (void)rmdir(name);
        }
    }
    (void)kz_high_water_mark_remove(directory->draft_path, NULL);
    (void)rmdir(directory->draft_path);
}

enum kz_status kz_staging_open(const char *path, bool may_be_node, struct kz_staging *out_directory,
                               struct kz_error *error)
{
    struct kz_staging directory = {.path = path, .lock = -1};
    int size = snprintf(directory.draft_path, sizeof directory.draft_path, "%s/" DRAFT_NAME, path);
    if (size < 0 || (size_t)size >= sizeof directory.draft_path) {
        return kz_error_set(error, KZ_IO, "the path %.64s… is too long", path);
    }
    /* The directory is checked before it is locked, and again under the lock. Without the first
     * check, a wrong PATH would leave a lock file in an unrelated directory. */
    enum kz_status status = check_free(path, may_be_node, error);
    if (status == KZ_OK) status = kz_directory_lock(path, true, &directory.lock, error);
    if (status != KZ_OK) return status;
    status = check_free(path, may_be_node, error);
    if (status == KZ_OK) {
        remove_draft(&directory);
        status = kz_directory_make_empty(directory.draft_path, error);
    }
    if (status != KZ_OK) {
        kz_directory_unlock(directory.lock);
        return status;
    }
    *out_directory = directory;
    return KZ_OK;
}

enum kz_status kz_staging_commit(const struct kz_staging *directory, struct kz_error *error)
{
    char from[KZ_STAGING_PATH_SIZE + 32];
    char to[KZ_STAGING_PATH_SIZE + 32];
    (void)snprintf(from, sizeof from, "%s/ledger", directory->draft_path);
    (void)snprintf(to, sizeof to, "%s/ledger", directory->path);
    const struct kz_identity identity = {.id = 0};
    const struct kz_vote vote = {.term = 0};
    enum kz_status status = kz_file_rename(directory->path, from, to, error);
    if (status != KZ_OK) return status;
    return kz_identity_write(directory->path, &identity, &vote, error);
}

void kz_staging_close(struct kz_staging *directory)
{
    char name[KZ_STAGING_PATH_SIZE + 32];
    remove_draft(directory);
    (void)snprintf(name, sizeof name, "%s/ledger", directory->path);
    if (access(name, F_OK) != 0 && errno == ENOENT) {
        (void)snprintf(name, sizeof name, "%s/lock", directory->path);
        (void)unlink(name);
    }
    kz_directory_unlock(directory->lock);
}
