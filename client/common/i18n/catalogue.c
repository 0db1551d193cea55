/* SPDX-License-Identifier: Apache-2.0 */
#include "client/common/i18n/catalogue.h"

#include "client/common/i18n/languages.h" /* made by CMake: kk, ru and en, the bytes of the JSON files */
#include "statemachine/base/assert.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

static const struct {
    const char *name;
    const unsigned char *bytes;
    size_t size;
} languages[] = {{"kk", kk, sizeof kk}, {"ru", ru, sizeof ru}, {"en", en, sizeof en}};

struct kz_catalogue {
    json_t *groups;
};

/* Reads all documents of SIZE BYTES, which stand one behind the other, as one. */
static json_t *read_groups(const char *bytes, size_t size)
{
    json_t *groups = json_object();
    json_error_t end = {.position = 0};
    for (size_t at = 0; at < size && groups != NULL; at += (size_t)end.position) {
        json_t *more = json_loadb(bytes + at, size - at, JSON_DISABLE_EOF_CHECK, &end);
        if (more == NULL) break; /* the last newline */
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
    json_t *sentences = json_object_get(catalogue->groups, group);
    KZ_ASSERT(sentences != NULL);
    return sentences;
}

/* Text that grows up to a capacity. */
struct output {
    char *bytes;
    size_t size;
    size_t capacity; /* without the closing zero */
};

static void append(struct output *output, const char *text, size_t size)
{
    size_t room = output->capacity - output->size;
    if (size > room) {
        size = room;
        while (size > 0 && ((unsigned char)text[size] & 0xc0) == 0x80) /* inside a character */
            size--;
        output->capacity = output->size + size; /* nothing follows what was cut */
    }
    memcpy(output->bytes + output->size, text, size);
    output->size += size;
}

static const char *find(const struct kz_filling *fillings, size_t count, const char *name,
                        size_t size)
{
    for (size_t i = 0; i < count; i++) {
        if (strlen(fillings[i].name) == size && memcmp(fillings[i].name, name, size) == 0)
            return fillings[i].text;
    }
    return NULL;
}

void kz_catalogue_say(const struct kz_catalogue *catalogue, const char *group, const char *name,
                      const struct kz_filling *fillings, size_t count, char *out, size_t capacity)
{
    const char *text =
        json_string_value(json_object_get(json_object_get(catalogue->groups, group), name));
    KZ_ASSERT(text != NULL && capacity > 0);

    struct output output = {out, 0, capacity - 1};
    const char *brace = NULL;
    while ((brace = strchr(text, '{')) != NULL) {
        append(&output, text, (size_t)(brace - text));
        size_t size = strcspn(brace + 1, "}");
        const char *filling = find(fillings, count, brace + 1, size);
        KZ_ASSERT(filling != NULL);
        append(&output, filling, strlen(filling));
        text = brace + 1 + size + 1;
    }
    append(&output, text, strlen(text));
    out[output.size] = 0;
}
