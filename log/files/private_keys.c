/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes private keys by their content, because a key file can have any name. */
#include "log/files/private_keys.h"

#include "log/files/directory.h"
#include "log/files/file_io.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define HEAD_SIZE 16384 /* Enough for a key that follows a chain of certificates. */

static bool begins_key(const char *line)
{
    if (strstr(line, "-----BEGIN ") == line) return strstr(line, "PRIVATE KEY") != NULL;
    return strcasestr(line, "AGE-SECRET-KEY-1") == line ||
           (strspn(line, "0123456789") == 2 && line[2] == ' ' &&
            strspn(line + 3, "0123456789abcdefABCDEF") == 64);
}

/* Only ASCII is kept, because an editor may have added a byte order mark, or saved UTF-16. */
static bool has_key(char *text, size_t size)
{
    size_t kept = 0;

    for (size_t i = 0; i < size; i++)
        if ((signed char)text[i] > 0) text[kept++] = text[i];
    text[kept] = '\0';
    for (char *line; (line = strsep(&text, "\r\n")) != NULL;)
        if (begins_key(line + strspn(line, " \t"))) return true;
    return false;
}

enum kz_status kz_private_keys_protect(const char *path, struct kz_error *error)
{
    char head[HEAD_SIZE + 1];
    size_t size = 0;
    struct stat info;

    if (stat(path, &info) != 0 || !S_ISREG(info.st_mode) || info.st_size == 0) return KZ_OK;
    int file = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file < 0)
        return kz_error_set(error, kz_file_classify(errno),
                            "cannot check whether %s is a private key: %s; choose another name",
                            path, strerror(errno));
    enum kz_status status = kz_file_read_at(file, path, 0, HEAD_SIZE, head, &size, error);
    (void)close(file);
    if (status == KZ_OK && has_key(head, size))
        status =
            kz_error_set(error, KZ_USAGE,
                         "%s has a private key, and was not replaced; choose another name", path);
    explicit_bzero(head, sizeof head);
    return status;
}

enum kz_status kz_private_keys_check_mode(const char *path, struct kz_error *error)
{
    struct stat file;
    struct statvfs mount;

    if (stat(path, &file) != 0) return kz_file_fail("read", path, error);
    if ((file.st_mode & (file.st_uid == 0 ? 037 : 077)) == 0) return KZ_OK;
    bool is_read_only = statvfs(path, &mount) == 0 && (mount.f_flag & ST_RDONLY) != 0;
    bool can_chmod = !is_read_only && (geteuid() == 0 || geteuid() == file.st_uid);
    return kz_error_set(
        error, KZ_USAGE, "other users can read the key %s (mode %04o). If nobody has read it, %s%s",
        path, file.st_mode & 07777,
        can_chmod ? "run: chmod 600 " : "give it to root and this program's group with mode 0440",
        can_chmod ? path : " (in Kubernetes, set fsGroup and defaultMode)");
}
