/* SPDX-License-Identifier: Apache-2.0 */
/* Creates and parses the file of pseudonym keys. */
#include "client/gateway/pseudonyms/key_file.h"

#include "log/files/atomic_file.h"
#include "log/files/directory.h"
#include "statemachine/base/hex.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>

#define LINE_SIZE 80

/* Creates the file with new keys, unless another process has already created it. */
static enum kz_status make(const char *path, struct kz_error *error)
{
    char text[KZ_KEY_FILE_YEARS * LINE_SIZE];
    uint8_t key[KZ_MAC_SIZE];
    char hex[2 * KZ_MAC_SIZE + 1];
    struct kz_atomic_file file = {.bytes = text, .mode = 0600, .create_only = true};

    for (int year = 0; year < KZ_KEY_FILE_YEARS; year++) {
        if (getrandom(key, sizeof key, 0) != sizeof key)
            return kz_file_fail("generate keys for", path, error);
        file.size += (size_t)snprintf(text + file.size, LINE_SIZE, "%02d %s\n", year,
                                      kz_hex_write(key, sizeof key, hex));
    }
    return kz_atomic_file_write(path, &file, error);
}

static bool read_line(const char *line, struct kz_key_file *file)
{
    bool has_year = line[0] >= '0' && line[0] <= '9' && line[1] >= '0' && line[1] <= '9';

    if (!has_year || line[2] != ' ') return false;
    int year = (line[0] - '0') * 10 + line[1] - '0';
    if (file->has[year] || !kz_hex_read(line + 3, file->keys[year], KZ_MAC_SIZE)) return false;
    file->has[year] = true;
    return true;
}

enum kz_status kz_key_file_open(const char *path, struct kz_key_file *out_file,
                                struct kz_error *error)
{
    char line[LINE_SIZE];
    struct stat attributes = {.st_mode = 0};
    enum kz_status status = KZ_OK;
    FILE *file = fopen(path, "re");

    if (file == NULL && errno == ENOENT) {
        status = make(path, error);
        if (status != KZ_OK) return status;
        file = fopen(path, "re");
    }
    if (file == NULL || fstat(fileno(file), &attributes) != 0)
        status = kz_error_set(error, KZ_IO, "cannot open %s: %s", path, strerror(errno));
    memset(out_file, 0, sizeof *out_file);
    for (int number = 1; status == KZ_OK && fgets(line, sizeof line, file) != NULL; number++) {
        line[strcspn(line, "\n")] = '\0';
        if (!read_line(line, out_file))
            status = kz_error_set(
                error, KZ_MALFORMED,
                "%s:%d: a line of a key file must have two digits, a space and 64 hex digits", path,
                number);
    }
    if (file != NULL && ferror(file) != 0) status = kz_file_fail("read", path, error);
    if (file != NULL) (void)fclose(file);
    /* Permissions are checked last, so that chmod is suggested only for a real key file. */
    if (status == KZ_OK && (attributes.st_mode & 077) != 0)
        return kz_error_set(error, KZ_USAGE, "other users can read %s; run: chmod 600 %s", path,
                            path);
    return status;
}
