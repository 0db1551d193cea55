/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes a file by its first bytes, and a directory by the place of LMDB's file. */
#include "log/files/copy_kind.h"

#include "log/files/directory.h"
#include "log/ledger_file/format.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

static bool has_file(const char *directory, const char *name)
{
    char path[KZ_PATH_SIZE];
    struct stat info;
    return kz_path_join(directory, name, path, NULL) == KZ_OK && stat(path, &info) == 0;
}

enum kz_status kz_copy_kind_of(const char *path, enum kz_copy_kind *out_kind,
                               struct kz_error *error)
{
    struct stat info;
    char start[8];
    *out_kind = KZ_COPY_UNKNOWN;
    if (has_file(path, "ledger/ledger/data.mdb")) *out_kind = KZ_COPY_SERVICE;
    if (has_file(path, "ledger/data.mdb")) *out_kind = KZ_COPY_DIRECTORY;
    FILE *file = stat(path, &info) == 0 && S_ISREG(info.st_mode) ? fopen(path, "re") : NULL;
    if (file == NULL) return KZ_OK;
    bool is_read = fread(start, sizeof start, 1, file) == 1;
    enum kz_status status = ferror(file) ? kz_file_fail("read", path, error) : KZ_OK;
    (void)fclose(file);

    if (!is_read) return status;
    if (memcmp(start, KZ_LEDGER_FILE_MAGIC, sizeof start) == 0) *out_kind = KZ_COPY_LEDGER_FILE;
    if (memcmp(start, "{\"index\"", sizeof start) == 0) *out_kind = KZ_COPY_EXPORT;
    if (memcmp(start, "age-encr", sizeof start) == 0) *out_kind = KZ_COPY_ARCHIVE;
    return KZ_OK;
}

enum kz_status kz_copy_kind_check(const char *path, enum kz_copy_kind wanted,
                                  struct kz_error *error)
{
    enum kz_copy_kind kind = KZ_COPY_UNKNOWN;
    enum kz_status status = kz_copy_kind_of(path, &kind, error);
    if (status != KZ_OK) return status;
    switch (kind == wanted ? KZ_COPY_UNKNOWN : kind) {
    case KZ_COPY_UNKNOWN: break;
    case KZ_COPY_DIRECTORY:
        return kz_error_set(error, KZ_MALFORMED,
                            "%s is already a ledger's directory. To convert it to JSON Lines, run: "
                            "kezek-audit export --data %s",
                            path, path);
    case KZ_COPY_SERVICE:
        return kz_error_set(error, KZ_MALFORMED,
                            "%s is a service's directory: specify its mirror, %s/ledger", path,
                            path);
    case KZ_COPY_LEDGER_FILE:
        return kz_error_set(error, KZ_MALFORMED,
                            "%s is an auditor's ledger file. To convert it to a directory, run: "
                            "kezek-audit export --data %s --out best.jsonl && kezek-audit import "
                            "--from best.jsonl --data best",
                            path, path);
    case KZ_COPY_EXPORT:
        return kz_error_set(error, KZ_MALFORMED,
                            "%s is an export in JSON Lines. To convert it to a directory, run: "
                            "kezek-audit import --from %s --data best",
                            path, path);
    case KZ_COPY_ARCHIVE:
        return kz_error_set(error, KZ_MALFORMED,
                            "%s is a backup's archive, which has only secrets. The ledger is in "
                            "the same backup, /var/lib/kezek-backup",
                            path);
    }
    return KZ_OK;
}
