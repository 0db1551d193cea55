/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a divergence report, with each version of the entry as one line of JSON. */
#include "client/replay/mirror/divergence_report.h"

#include "client/common/json/json_lines.h"
#include "log/files/directory.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#define TIME_SIZE 32

static bool write_version(int file, const char *name, uint64_t index,
                          const struct kz_divergence_side *version)
{
    struct kz_entry entry;
    char line[KZ_LINE_SIZE_MAX] = "not a record that this program knows";
    if (version->record == NULL) return dprintf(file, "%s: nothing\n", name) > 0;
    if (kz_record_decode(version->record, version->size, &entry) == KZ_OK)
        (void)kz_line_format(index, version->term, &entry, version->result, line);
    return dprintf(file, "%s: %s\n", name, line) > 0;
}

/* Writes the record in hexadecimal, because the JSON line cannot represent a record that this
 * program cannot decode. */
static bool write_bytes(int file, const struct kz_divergence_side *version)
{
    bool is_written = dprintf(file, "sent, byte by byte: ") > 0;
    for (uint32_t i = 0; i < version->size; i++)
        is_written = is_written && dprintf(file, "%02x", version->record[i]) > 0;
    return is_written && dprintf(file, "\n\n") > 0;
}

enum kz_status kz_divergence_report_save(const char *data,
                                         const struct kz_divergence_report *difference,
                                         struct kz_error *error)
{
    char name[TIME_SIZE];
    char path[KZ_PATH_SIZE];
    char now[TIME_SIZE];
    struct tm parts;
    time_t seconds = time(NULL);
    (void)snprintf(name, sizeof name, "difference-%" PRIu64 ".txt", difference->index);
    (void)strftime(now, sizeof now, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&seconds, &parts));
    enum kz_status status = kz_path_join(data, name, path, error);
    if (status != KZ_OK) return status;
    int file = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (file < 0) return kz_file_fail("write", path, error);

    bool is_written = dprintf(file, "%s\nfound: %s, from the node at %s\n", difference->text, now,
                              difference->node) > 0 &&
                      write_version(file, "sent", difference->index, &difference->sent) &&
                      write_version(file, "here", difference->index, &difference->own) &&
                      write_bytes(file, &difference->sent) && fsync(file) == 0;
    if (!is_written) status = kz_file_fail("write", path, error);
    (void)close(file);
    return status == KZ_OK ? kz_directory_sync(data, error) : status;
}
