/* SPDX-License-Identifier: Apache-2.0 */
/* Checks paths with access(2), and explains how to correct them. */
#include "client/common/process/service_access.h"

#include "client/common/process/logger.h"
#include "log/files/directory.h"

#include <errno.h>
#include <grp.h>
#include <libgen.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define CONFIG_DIRECTORY "/etc/kezek"

/* ---- Paths ---- */

/* Returns true if PATH is DIRECTORY or lies below it. */
static bool is_within(const char *path, const char *directory)
{
    size_t size = strlen(directory);
    return strncmp(path, directory, size) == 0 && (path[size] == '/' || path[size] == '\0');
}

static bool is_packaged_config(const char *config)
{
    char resolved[KZ_PATH_SIZE];
    return is_within(config, CONFIG_DIRECTORY) ||
           (realpath(config, resolved) != NULL && is_within(resolved, CONFIG_DIRECTORY));
}

/* Returns the rest of PATH after the unit's directory in ROOT, or NULL if PATH is elsewhere. */
static const char *within_unit_directory(const struct kz_service_access *service, const char *root,
                                         const char *path)
{
    char directory[KZ_PATH_SIZE];
    int size = snprintf(directory, sizeof directory, "%s/%s", root, service->user);
    return is_within(path, directory) ? path + size + strspn(path + size, "/") : NULL;
}

static bool is_created_by_systemd(const struct kz_service_access *service, const char *path)
{
    const char *rest = within_unit_directory(service, "/var/lib", path);

    if (rest == NULL) rest = within_unit_directory(service, "/run", path);
    return rest != NULL && *rest == '\0';
}

/* Returns the directory around PATH that ProtectHome= or PrivateTmp= hides, or NULL. */
static const char *hidden_directory(const char *path)
{
    static const char *const hidden[] = {"/home", "/root", "/run/user", "/tmp", "/var/tmp"};
    char resolved[KZ_PATH_SIZE];
    const char *target = realpath(path, resolved) == NULL ? path : resolved;

    for (size_t i = 0; i < sizeof hidden / sizeof hidden[0]; i++)
        if (is_within(path, hidden[i]) || is_within(target, hidden[i])) return hidden[i];
    return NULL;
}

/* ---- The user ---- */

void kz_service_access_init(struct kz_service_access *service, const char *user, const char *group,
                            const char *config, const char *state)
{
    *service = (struct kz_service_access){.user = user};
    if (!is_packaged_config(config) && within_unit_directory(service, "/var/lib", state) == NULL)
        return;

    const struct passwd *account = getpwnam(user);
    const struct group *members = getgrnam(group);
    if (account == NULL || members == NULL) return;
    service->is_packaged = true;
    service->user_id = account->pw_uid;
    service->group_id = members->gr_gid;

    char directory[KZ_PATH_SIZE];
    struct stat file;
    (void)snprintf(directory, sizeof directory, "/var/lib/%s", user);
    service->is_state_foreign = stat(directory, &file) == 0 && file.st_uid != service->user_id;
}

enum kz_status kz_service_access_switch_user(const struct kz_service_access *service,
                                             const char *config, struct kz_error *error)
{
    bool is_readable = false;

    if (!service->is_packaged || geteuid() != 0) return KZ_OK;
    bool is_read_by_unit = is_packaged_config(config);
    if (initgroups(service->user, service->group_id) != 0 || setgid(service->group_id) != 0 ||
        setuid(service->user_id) != 0)
        return kz_error_set(error, KZ_IO, "cannot switch to the user %s: %s", service->user,
                            strerror(errno));
    if (!is_read_by_unit) return KZ_OK;
    return kz_service_access_check(service, config, KZ_PATH_INPUT, &is_readable, error);
}

/* ---- Checking a path ---- */

/* Reports that access(2) failed with errno for PATH. VERB says what the service would do with it.
 * Returns KZ_OK if the path is merely hidden from an ordinary user. */
static enum kz_status refuse(const struct kz_service_access *service, const char *verb,
                             const char *path, struct kz_error *error)
{
    int code = errno;

    if (code == EACCES && service->is_packaged && geteuid() != service->user_id) {
        kz_logger_write(KZ_LEVEL_WARNING, "not_checked path=%s help=run this command with sudo",
                        path);
        return KZ_OK;
    }
    if (code == EACCES && service->is_packaged)
        return kz_error_set(error, KZ_USAGE,
                            "the service's user %s cannot %s %s; make %s its owner with chown, and "
                            "check its mode and the directories above it",
                            service->user, verb, path, service->user);
    enum kz_status status = code == EROFS ? KZ_USAGE : kz_file_classify(code);
    const char *advice = code == EACCES    ? "check its owner and mode"
                         : code == ENOENT  ? "create it, or correct the path"
                         : status == KZ_IO ? "check the disk"
                                           : "correct the path";
    return kz_error_set(error, status, "cannot %s %s: %s; %s", verb, path, strerror(code), advice);
}

/* Checks that the service can create PATH in its parent directory. */
static enum kz_status check_parent(const struct kz_service_access *service, const char *path,
                                   struct kz_error *error)
{
    char copy[KZ_PATH_SIZE];

    if (is_created_by_systemd(service, path)) return KZ_OK;
    (void)snprintf(copy, sizeof copy, "%s", path);
    const char *parent = dirname(copy);
    bool may_be_missing = is_created_by_systemd(service, parent);
    if (access(parent, W_OK | X_OK) == 0 || (errno == ENOENT && may_be_missing)) return KZ_OK;
    return refuse(service, "write in the directory", parent, error);
}

enum kz_status kz_service_access_check(const struct kz_service_access *service, const char *path,
                                       enum kz_path_use use, bool *out_is_readable,
                                       struct kz_error *error)
{
    static const struct {
        int mode;
        const char *verb;
    } needs[] = {
        [KZ_PATH_INPUT] = {R_OK, "read"},
        [KZ_PATH_PROGRAM] = {X_OK, "run"},
        [KZ_PATH_KEY] = {R_OK, "read"},
        [KZ_PATH_DIRECTORY] = {R_OK | W_OK | X_OK, "write in the directory"},
    };
    const char *hidden = service->is_packaged ? hidden_directory(path) : NULL;
    struct stat file;

    *out_is_readable = false;
    if (hidden != NULL)
        return kz_error_set(error, KZ_USAGE,
                            "the systemd unit hides %s from the service; move %s elsewhere, for "
                            "example to " CONFIG_DIRECTORY,
                            hidden, path);
    if (service->is_state_foreign && within_unit_directory(service, "/var/lib", path) != NULL) {
        kz_logger_write(KZ_LEVEL_WARNING,
                        "not_checked path=%s help=systemd gives it to %s at the next start", path,
                        service->user);
        return KZ_OK;
    }
    if (use == KZ_PATH_SOCKET) return check_parent(service, path, error);
    if (use == KZ_PATH_DIRECTORY && stat(path, &file) == 0 && !S_ISDIR(file.st_mode))
        return kz_error_set(error, KZ_USAGE, "%s is not a directory; correct the path", path);
    if (use == KZ_PATH_PROGRAM && stat(path, &file) == 0 && S_ISDIR(file.st_mode))
        return kz_error_set(error, KZ_USAGE, "%s is a directory; name the program's file", path);
    *out_is_readable = access(path, needs[use].mode) == 0;
    if (*out_is_readable) return KZ_OK;
    if (errno == ENOENT && (use == KZ_PATH_KEY || use == KZ_PATH_DIRECTORY))
        return check_parent(service, path, error);
    return refuse(service, needs[use].verb, path, error);
}

enum kz_status kz_service_access_check_data(const struct kz_service_access *service,
                                            const char *directory, bool *out_is_readable,
                                            struct kz_error *error)
{
    /* Other files, such as an operator's copies, do not affect the start. */
    static const char *const names[] = {"lock",   "identity",        "reached",         "journal",
                                        "ledger", "ledger/data.mdb", "ledger/lock.mdb", "trail"};
    char path[KZ_PATH_SIZE];
    enum kz_status status =
        kz_service_access_check(service, directory, KZ_PATH_DIRECTORY, out_is_readable, error);

    for (size_t i = 0; *out_is_readable && i < sizeof names / sizeof names[0]; i++) {
        status = kz_path_join(directory, names[i], path, error);
        if (status == KZ_OK && (access(path, R_OK | W_OK) == 0 || errno == ENOENT)) continue;
        *out_is_readable = false;
        if (status == KZ_OK) status = refuse(service, "read and write", path, error);
    }
    return status;
}
