/* SPDX-License-Identifier: Apache-2.0 */
/* Parses configuration files with the inih library. */
#include "client/common/process/config_file.h"

#include "client/common/process/ini_lines.h"
#include "log/files/directory.h"

#include <errno.h>
#include <ini.h>
#include <string.h>
#include <unistd.h>

struct parse {
    struct kz_ini_lines lines;
    kz_config_setting_fn *on_setting;
    void *context;
    unsigned rejected_line; /* The line that the callback rejected, or 0. */
    struct kz_error *error;
};

static int on_key(void *context, const char *section, const char *key, const char *value)
{
    struct parse *parse = context;
    const struct kz_config_setting setting = {section, key, value, parse->lines.line};

    if (parse->rejected_line != 0) return 0;
    if (parse->on_setting(parse->context, &setting, parse->error) == KZ_OK) return 1;
    parse->rejected_line = setting.line;
    return 0;
}

/* Reports in ERROR that the operation VERB failed on PATH, with the reason from errno. Returns
 * KZ_USAGE if the path or its permissions are wrong, which the operator must correct. Returns KZ_IO
 * for any other failure, which may be temporary. */
static enum kz_status fail_to_read(const char *verb, const char *path, struct kz_error *error)
{
    int code = errno;
    return kz_error_set(error, kz_file_classify(code), "config: cannot %s %s: %s", verb, path,
                        strerror(code));
}

/* Returns true if the path VALUE exists up to the end of the name that contains MARK. */
static bool is_in_existing_name(const char *value, const char *mark)
{
    char path[KZ_PATH_SIZE];

    (void)snprintf(path, sizeof path, "%.*s", (int)(strchrnul(mark, '/') - value), value);
    return access(path, F_OK) == 0;
}

/* Returns the remedy if a stray mark begins at TEXT, or NULL. Comments and quotations begin only
 * with a word, so HOST:PORT#KEY and o'neil@example.kz have none. */
static const char *find_remedy(const char *text, bool begins_word)
{
    static const char *const quotes[] = {"\"", "'", "«", "“", "„", "‘"};

    if (strncmp(text, "\u00a0", 2) == 0) return "remove the no-break space";
    if (!begins_word) return NULL;
    for (size_t i = 0; i < sizeof quotes / sizeof quotes[0]; i++)
        if (strncmp(text, quotes[i], strlen(quotes[i])) == 0) return "remove the quotation marks";
    return *text == '#' ? "put the comment on a line of its own" : NULL;
}

/* The error does not repeat the value, which may contain a password. */
enum kz_status kz_config_setting_check(const struct kz_config_setting *setting,
                                       struct kz_error *error)
{
    const char *value = setting->value;

    for (const char *c = value; *c != '\0'; c++) {
        const char *remedy = find_remedy(c, c == value || strchr(" \t,", c[-1]) != NULL);
        if (remedy != NULL && !is_in_existing_name(value, c))
            return kz_error_set(error, KZ_USAGE, "%s: everything after \"=\" is the value; %s",
                                setting->key, remedy);
    }
    return KZ_OK;
}

enum kz_status kz_config_file_locate(const char *path, unsigned line, struct kz_error *error)
{
    const struct kz_error cause = *error;
    return kz_error_set(error, KZ_USAGE, "%s:%u: %s", path, line, cause.text);
}

enum kz_status kz_config_file_parse(FILE *file, const char *path, kz_config_setting_fn *on_setting,
                                    void *context, struct kz_error *error)
{
    struct parse parse = {
        .lines = {.file = file}, .on_setting = on_setting, .context = context, .error = error};
    int line = ini_parse_stream(kz_ini_lines_next, &parse.lines, on_key, &parse);

    /* A read error is reported before a syntax error, because it can leave an incomplete line that
     * looks malformed. */
    if (ferror(file) != 0 || line < 0) return fail_to_read("read", path, error);
    if (line != 0 && (parse.rejected_line == 0 || (unsigned)line < parse.rejected_line)) {
        return kz_error_set(error, KZ_USAGE,
                            "%s:%d: expected key = value, a [section] or a comment", path, line);
    }
    if (parse.rejected_line != 0) return kz_config_file_locate(path, parse.rejected_line, error);
    if (parse.lines.is_utf16)
        return kz_error_set(error, KZ_USAGE,
                            "%s:1: the file is saved as UTF-16; save it again as UTF-8", path);
    if (!parse.lines.too_long) return KZ_OK;
    return kz_error_set(error, KZ_USAGE,
                        "%s:%u: the line is longer than the limit of 198 bytes; write one line "
                        "for each node or origin, and give a witness's Ed25519 key",
                        path, parse.lines.line);
}

enum kz_status kz_config_file_read(const char *path, kz_config_setting_fn *on_setting,
                                   void *context, struct kz_error *error)
{
    FILE *file = fopen(path, "re");
    if (file == NULL) return fail_to_read("open", path, error);

    enum kz_status status = kz_config_file_parse(file, path, on_setting, context, error);
    (void)fclose(file);
    return status;
}
