/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the embedded message files with jansson, and substitutes placeholders in messages. */
#include "client/common/i18n/catalogue.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/utf8.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* Each language has its JSON files, concatenated, so that the programs need no data files. */
static const unsigned char kk[] = {
#embed "kk.json" suffix(, )
#embed "staff/kk.json" suffix(, )
#embed "auditors/kk.json" suffix(, )
#embed "findings/kk.json" suffix(, )
#embed "report/kk.json" suffix(, )
#embed "statement/kk.json" suffix(, )
#embed "notifications/kk.json" suffix(, )
};
static const unsigned char ru[] = {
#embed "ru.json" suffix(, )
#embed "staff/ru.json" suffix(, )
#embed "auditors/ru.json" suffix(, )
#embed "findings/ru.json" suffix(, )
#embed "report/ru.json" suffix(, )
#embed "statement/ru.json" suffix(, )
#embed "notifications/ru.json" suffix(, )
};
static const unsigned char en[] = {
#embed "en.json" suffix(, )
#embed "staff/en.json" suffix(, )
#embed "auditors/en.json" suffix(, )
#embed "findings/en.json" suffix(, )
#embed "report/en.json" suffix(, )
#embed "statement/en.json" suffix(, )
#embed "notifications/en.json" suffix(, )
};

static const struct {
    const char *name;
    const unsigned char *bytes;
    size_t size;
} languages[] = {{"kk", kk, sizeof kk}, {"ru", ru, sizeof ru}, {"en", en, sizeof en}};

struct kz_catalogue {
    json_t *groups;
};

/* Parses the concatenated JSON documents in the SIZE bytes at BYTES, and merges them into one
 * object. */
static json_t *read_groups(const char *bytes, size_t size)
{
    json_t *groups = json_object();
    json_error_t end = {.position = 0};
    for (size_t at = 0; at < size && groups != NULL; at += (size_t)end.position) {
        json_t *more = json_loadb(bytes + at, size - at, JSON_DISABLE_EOF_CHECK, &end);
        if (more == NULL) break; /* Only the final newline is left. */
        (void)json_object_update(groups, more);
        json_decref(more);
    }
    return groups;
}

struct kz_catalogue *kz_catalogue_open(const char *language)
{
    struct kz_catalogue *catalogue = calloc(1, sizeof *catalogue);
    for (size_t i = 0; i < sizeof languages / sizeof languages[0] && catalogue != NULL; i++) {
        if (strcmp(languages[i].name, language) == 0)
            catalogue->groups = read_groups((const char *)languages[i].bytes, languages[i].size);
    }
    if (catalogue != NULL && catalogue->groups != NULL) return catalogue;
    free(catalogue);
    return NULL;
}

void kz_catalogue_close(struct kz_catalogue *catalogue)
{
    if (catalogue == NULL) return;
    json_decref(catalogue->groups);
    free(catalogue);
}

json_t *kz_catalogue_group(const struct kz_catalogue *catalogue, const char *group)
{
    json_t *messages = json_object_get(catalogue->groups, group);
    KZ_ASSERT(messages != NULL);
    return messages;
}

/* An output buffer that truncates what does not fit. */
struct text_output {
    char *bytes;
    size_t size;
    size_t capacity; /* The capacity, excluding the NUL. */
};

static void append(struct text_output *output, const char *text, size_t size)
{
    size_t space = output->capacity - output->size;
    if (size > space) {
        size = kz_utf8_cut(text, size, space);
        output->capacity = output->size + size; /* Append nothing after a truncation. */
    }
    memcpy(output->bytes + output->size, text, size);
    output->size += size;
}

static const char *find(const struct kz_placeholder *placeholders, size_t count, const char *name,
                        size_t size)
{
    for (size_t i = 0; i < count; i++) {
        if (strlen(placeholders[i].name) == size && memcmp(placeholders[i].name, name, size) == 0)
            return placeholders[i].text;
    }
    return NULL;
}

void kz_catalogue_format(const struct kz_catalogue *catalogue, const char *group, const char *name,
                         const struct kz_placeholder *placeholders, size_t count, char *out,
                         size_t capacity)
{
    const char *text =
        json_string_value(json_object_get(json_object_get(catalogue->groups, group), name));
    KZ_ASSERT(text != NULL && capacity > 0);

    struct text_output output = {out, 0, capacity - 1};
    const char *brace = NULL;
    while ((brace = strchr(text, '{')) != NULL) {
        append(&output, text, (size_t)(brace - text));
        size_t size = strcspn(brace + 1, "}");
        const char *filling = find(placeholders, count, brace + 1, size);
        KZ_ASSERT(filling != NULL);
        append(&output, filling, strlen(filling));
        text = brace + 1 + size + 1;
    }
    append(&output, text, strlen(text));
    out[output.size] = 0;
}
