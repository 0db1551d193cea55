/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the mail login from its file, or from systemd's copy of that file. */
#include "client/services/notifier/channels/mail_login.h"

#include "client/common/json/text_encoding.h"
#include "log/files/directory.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SPACES " \t"

/* Opens PATH. If only root may read it, opens the credential that systemd made of it instead; see
 * LoadCredential= in systemd.exec(5). Returns NULL, with errno set, on failure. */
static FILE *open_file(const char *path)
{
    const char *credentials = getenv("CREDENTIALS_DIRECTORY");
    char copy[KZ_PATH_SIZE];
    FILE *file = fopen(path, "re");

    if (file != NULL || errno != EACCES) return file;
    if (credentials == NULL || strcmp(path, KZ_MAIL_LOGIN_CREDENTIAL_PATH) != 0) return NULL;
    return kz_path_join(credentials, "mail-login", copy, NULL) == KZ_OK ? fopen(copy, "re") : NULL;
}

/* Copies the text from BEGIN to END, without the spaces around it. */
static void copy_trimmed(const char *begin, const char *end, char out[static KZ_MAIL_LOGIN_SIZE])
{
    begin += strspn(begin, SPACES);
    while (end > begin && strchr(SPACES, end[-1]) != NULL)
        end--;
    (void)snprintf(out, KZ_MAIL_LOGIN_SIZE, "%.*s", (int)(end - begin), begin);
}

/* Parses the SIZE bytes of TEXT, which are followed by a zero. Returns NULL, or what is wrong. */
static const char *parse(const char *text, size_t size, struct kz_mail_login *out_login)
{
    const char *line = text + kz_text_encoding_bom_size(text, size);

    line += strspn(line, SPACES "\r\n");
    const char *end = line + strcspn(line, "\r\n");
    const char *colon = memchr(line, ':', (size_t)(end - line));
    if (end == text + KZ_MAIL_LOGIN_SIZE) return "the line is too long; the limit is 511 bytes";
    if (colon == NULL || colon == line) {
        struct kz_text_location fault;
        return kz_text_encoding_check(text, size, &fault) ? "the first line must be NAME:PASSWORD"
                                                          : KZ_TEXT_ENCODING_FAULT;
    }
    copy_trimmed(line, colon, out_login->name);
    (void)snprintf(out_login->password, KZ_MAIL_LOGIN_SIZE, "%.*s", (int)(end - colon - 1),
                   colon + 1);
    return NULL;
}

enum kz_status kz_mail_login_read(const char *path, struct kz_mail_login *out_login,
                                  struct kz_error *error)
{
    char text[KZ_MAIL_LOGIN_SIZE + 1] = "";
    FILE *file = open_file(path);

    if (file == NULL && errno == ENOENT)
        return kz_error_set(error, KZ_NOT_FOUND,
                            "%s does not exist; create it with the line NAME:PASSWORD", path);
    if (file == NULL && errno == EACCES)
        return kz_error_set(error, KZ_IO,
                            "cannot read %s: Permission denied; make the service's user its owner. "
                            "Under systemd, " KZ_MAIL_LOGIN_CREDENTIAL_PATH " may belong to root",
                            path);
    if (file == NULL) return kz_file_fail("read", path, error);
    size_t size = fread(text, 1, KZ_MAIL_LOGIN_SIZE, file);
    enum kz_status status = ferror(file) == 0 ? KZ_OK : kz_file_fail("read", path, error);
    (void)fclose(file);
    const char *fault = status == KZ_OK ? parse(text, size, out_login) : NULL;
    explicit_bzero(text, sizeof text);
    return fault == NULL ? status : kz_error_set(error, KZ_USAGE, "%s:1: %s", path, fault);
}
