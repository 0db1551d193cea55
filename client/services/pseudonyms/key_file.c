/* SPDX-License-Identifier: Apache-2.0 */
/* Creates and parses the file of pseudonym keys, and computes its fingerprint. */
#include "client/services/pseudonyms/key_file.h"

#include "log/files/atomic_file.h"
#include "log/files/directory.h"
#include "log/files/private_keys.h"
#include "statemachine/base/hex.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#define LINE_SIZE 80
/* The text whose MAC is a key's fingerprint. It cannot be an identity number. */
#define LABEL "kezek pseudonym key fingerprint"

/* ---- Generating ---- */

static enum kz_status write_keys(const char *path, const struct stat *owner, struct kz_error *error)
{
    char text[KZ_FINGERPRINT_YEARS * LINE_SIZE];
    uint8_t key[KZ_MAC_SIZE];
    char hex[2 * KZ_MAC_SIZE + 1];
    struct kz_atomic_file file = {.bytes = text, .mode = 0600, .owner = owner, .create_only = true};

    for (int year = 0; year < KZ_FINGERPRINT_YEARS; year++) {
        if (getrandom(key, sizeof key, 0) != sizeof key)
            return kz_file_fail("generate keys for", path, error);
        file.size += (size_t)snprintf(text + file.size, LINE_SIZE, "%02d %s\n", year,
                                      kz_hex_write(key, sizeof key, hex));
    }
    return kz_atomic_file_write(path, &file, error);
}

enum kz_status kz_key_file_generate(const char *path, struct kz_error *error)
{
    char copy[PATH_MAX];
    struct stat attributes;

    if (lstat(path, &attributes) == 0)
        return kz_error_set(error, KZ_EXISTS, "%s exists, and pseudonym keys are never overwritten",
                            path);
    if (errno != ENOENT) return kz_file_fail("create", path, error);
    (void)snprintf(copy, sizeof copy, "%s", path);
    const char *directory = dirname(copy);
    if (stat(directory, &attributes) != 0)
        return kz_file_fail("open the directory", directory, error);
    return write_keys(path, geteuid() == 0 ? &attributes : NULL, error);
}

/* ---- Reading ---- */

static enum kz_status read_line(const char *line, struct kz_key_file *file)
{
    bool has_year = line[0] >= '0' && line[0] <= '9' && line[1] >= '0' && line[1] <= '9';
    uint8_t mac[KZ_MAC_SIZE];

    if (!has_year || line[2] != ' ') return KZ_MALFORMED;
    unsigned year = (unsigned)((line[0] - '0') * 10 + line[1] - '0');
    if (kz_fingerprint_has_year(&file->fingerprint, year)) return KZ_EXISTS;
    if (!kz_hex_read(line + 3, file->keys[year], KZ_MAC_SIZE)) return KZ_MALFORMED;
    if (!kz_mac(file->keys[year], LABEL, sizeof LABEL - 1, mac)) return KZ_NO_MEMORY;
    mac[0] |= 0x80; /* Zero means that the year has no key. */
    memcpy(file->fingerprint.years[year], mac, KZ_FINGERPRINT_YEAR_SIZE);
    return KZ_OK;
}

static enum kz_status read_lines(FILE *stream, const char *path, struct kz_key_file *file,
                                 struct kz_error *error)
{
    char line[LINE_SIZE];
    enum kz_status status = KZ_OK;
    int number = 0;

    while (status == KZ_OK && fgets(line, sizeof line, stream) != NULL) {
        line[strcspn(line, "\n")] = '\0';
        status = read_line(line, file);
        number++;
    }
    if (ferror(stream) != 0) return kz_file_fail("read", path, error);
    if (status == KZ_OK) return KZ_OK;
    if (status == KZ_NO_MEMORY)
        return kz_error_set(error, status, "not enough memory to read %s", path);
    return kz_error_set(
        error, KZ_MALFORMED, "%s:%d: %s; restore the file from the backup", path, number,
        status == KZ_EXISTS ? "an earlier line has the same year"
                            : "a line of a key file must have two digits, a space and 64 hex "
                              "digits");
}

static enum kz_status fail_owner(const char *path, struct kz_error *error)
{
    const struct passwd *user = getpwuid(geteuid());

    return kz_error_set(error, KZ_USAGE,
                        "%s has the wrong owner or mode; run: chown %s %s && chmod 600 %s, or "
                        "mount it for root and that user's group with mode 0440",
                        path, user == NULL ? "USER" : user->pw_name, path, path);
}

static enum kz_status fail_open(const char *path, struct kz_error *error)
{
    int code = errno;
    struct stat attributes;

    if (code == ENOENT) return kz_error_set(error, KZ_NOT_FOUND, "%s is missing", path);
    if (code != EACCES)
        return kz_error_set(error, KZ_IO, "cannot open %s: %s", path, strerror(code));
    if (stat(path, &attributes) == 0) return fail_owner(path, error);
    return kz_error_set(error, KZ_USAGE,
                        "cannot open %s: %s; check the owner and mode of its directory", path,
                        strerror(code));
}

enum kz_status kz_key_file_read(const char *path, struct kz_key_file *out_file,
                                struct kz_error *error)
{
    memset(out_file, 0, sizeof *out_file);
    FILE *stream = fopen(path, "re");
    if (stream == NULL) return fail_open(path, error);

    enum kz_status status = read_lines(stream, path, out_file, error);
    /* Permissions are checked last, so that chmod is suggested only for a real key file. */
    if (status == KZ_OK) status = kz_private_keys_check_mode(path, error);
    (void)fclose(stream);
    if (status != KZ_OK) memset(out_file, 0, sizeof *out_file);
    return status;
}
