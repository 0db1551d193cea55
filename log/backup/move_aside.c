/* SPDX-License-Identifier: Apache-2.0 */
/* Moves a directory's ledger files to DIR/before-restore-N. The node's identity file is first
 * replaced by a blank one, so that no node can start on a partly moved directory. */
#include "log/backup/move_aside.h"

#include "log/files/identity_and_vote_file.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FOLDERS_MAX 1000
#define PREFIX      "before-restore-"

/* The files and folders that are moved in addition to `identity`: the LMDB ledger, the write-ahead
 * log, the high-water mark, the state images and the queue change index. */
static const char *const parts[] = {"ledger", "journal", "reached", "state", "trail"};

#define PART_COUNT (sizeof parts / sizeof parts[0])

bool kz_move_aside_is_data_file(const char *name)
{
    return strcmp(name, "identity") == 0 || strcmp(name, "ledger") == 0 || strcmp(name, "key") == 0;
}

static enum kz_status make_folder(const char *directory, char out_path[static KZ_PATH_SIZE],
                                  struct kz_error *error)
{
    char name[32];
    for (int number = 1; number <= FOLDERS_MAX; number++) {
        (void)snprintf(name, sizeof name, PREFIX "%d", number);
        enum kz_status status = kz_path_join(directory, name, out_path, error);
        if (status != KZ_OK) return status;
        if (mkdir(out_path, 0700) == 0) return KZ_OK;
        if (errno != EEXIST) return kz_file_fail("create", out_path, error);
    }
    return kz_error_set(error, KZ_IO,
                        "%s already has %d folders named before-restore-…: remove the old ones",
                        directory, FOLDERS_MAX);
}

/* Moves the file NAME, if it exists, from DIRECTORY into FOLDER. If FOLDER is an empty string, a
 * new folder is created first and its path is stored there. */
static enum kz_status move(const char *directory, const char *name,
                           char folder[static KZ_PATH_SIZE], struct kz_error *error)
{
    char from[KZ_PATH_SIZE];
    char to[KZ_PATH_SIZE];
    struct stat file;
    enum kz_status status = kz_path_join(directory, name, from, error);
    if (status != KZ_OK) return status;
    if (lstat(from, &file) != 0) return errno == ENOENT ? KZ_OK : kz_file_fail("read", from, error);

    if (folder[0] == '\0') status = make_folder(directory, folder, error);
    if (status == KZ_OK) status = kz_path_join(folder, name, to, error);
    if (status == KZ_OK) status = kz_file_rename(directory, from, to, error);
    return status == KZ_OK ? kz_directory_sync(folder, error) : status;
}

/* Returns true if DIRECTORY has a blank identity, with neither a node id nor a cluster id. kezekd
 * refuses to start in such a directory. */
static bool has_blank_identity(const char *directory)
{
    struct kz_identity identity;
    struct kz_vote vote;
    return kz_identity_read(directory, &identity, &vote, NULL) == KZ_OK && identity.id == 0 &&
           !kz_has_request(identity.cluster);
}

enum kz_status kz_move_aside(const char *directory, char out_path[static KZ_PATH_SIZE],
                             struct kz_error *error)
{
    const struct kz_identity blank = {.id = 0};
    const struct kz_vote no_vote = {.term = 0};
    enum kz_status status = KZ_OK;

    out_path[0] = '\0';
    if (!has_blank_identity(directory)) {
        status = move(directory, "identity", out_path, error);
        if (status == KZ_OK) status = kz_identity_write(directory, &blank, &no_vote, error);
    }
    for (size_t i = 0; i < PART_COUNT && status == KZ_OK; i++)
        status = move(directory, parts[i], out_path, error);
    return status;
}

static enum kz_status find_run(const char *directory, const uint8_t cluster[static KZ_ID_SIZE],
                               bool *out_has_run, struct kz_error *error)
{
    struct kz_identity identity;
    struct kz_vote vote;
    enum kz_status status = kz_identity_read_or_blank(directory, &identity, &vote, error);
    *out_has_run =
        status == KZ_OK && identity.id != 0 && memcmp(identity.cluster, cluster, KZ_ID_SIZE) == 0;
    return status;
}

enum kz_status kz_move_aside_find_cluster(const char *directory,
                                          const uint8_t cluster[static KZ_ID_SIZE],
                                          bool *out_has_run, struct kz_error *error)
{
    const char *name = NULL;
    char path[KZ_PATH_SIZE];
    char file[KZ_PATH_SIZE];
    DIR *listing = opendir(directory);
    if (listing == NULL) return kz_file_fail("open", directory, error);

    enum kz_status status = find_run(directory, cluster, out_has_run, error);
    while (status == KZ_OK && !*out_has_run) {
        status = kz_directory_next(listing, directory, &name, error);
        if (status != KZ_OK || name == NULL) break;
        if (strncmp(name, PREFIX, strlen(PREFIX)) != 0) continue;
        status = kz_path_join(directory, name, path, error);
        if (status == KZ_OK) status = kz_path_join(path, "identity", file, error);
        /* An operator may have packed such a folder, or given it another owner. */
        if (status == KZ_OK && (eaccess(file, R_OK) == 0 || kz_file_classify(errno) == KZ_IO))
            status = find_run(path, cluster, out_has_run, error);
    }
    (void)closedir(listing);
    return status;
}
