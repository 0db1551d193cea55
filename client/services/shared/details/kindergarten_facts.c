/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the public facts of one kindergarten or section. */
#include "client/services/shared/details/kindergarten_facts.h"

#include "client/services/shared/language.h"

#include <stdio.h>
#include <string.h>

#define TITLE_SIZE 1536 /* It holds the longest names of a kindergarten and of a language. */

/* Released programs know only these codes in `languages` and in a group's `language`. */
static bool is_released(const char *code)
{
    for (size_t i = 0; i < KZ_LANGUAGE_END; i++)
        if (strcmp(code, kz_languages[i]) == 0) return true;
    return false;
}

/* Returns the name of the language CODE. The details cannot rename one that the catalogue knows. */
static const char *language_name(const struct kz_facts_source *source, const char *code)
{
    const json_t *own = json_object_get(source->details, "language_names");
    const json_t *name = json_object_get(kz_catalogue_group(source->catalogue, "speech"), code);

    for (size_t i = 0; name == NULL && i < json_array_size(own); i++) {
        const json_t *item = json_array_get(own, i);
        if (strcmp(json_string_value(json_object_get(item, "language")), code) == 0)
            name = json_object_get(item, "name");
    }
    return name == NULL ? code : json_string_value(name);
}

static json_t *named_language(const struct kz_facts_source *source, const char *code)
{
    return json_pack("{ss ss}", "language", code, "name", language_name(source, code));
}

static void set_languages(json_t *facts, const struct kz_facts_source *source, const json_t *codes)
{
    json_t *released = json_array();
    json_t *named = json_array();

    for (size_t i = 0; i < json_array_size(codes); i++) {
        const char *code = json_string_value(json_array_get(codes, i));
        if (code == NULL) continue; /* The contacts file is not validated. */
        if (is_released(code)) (void)json_array_append_new(released, json_string(code));
        (void)json_array_append_new(named, named_language(source, code));
    }
    if (!source->is_from_file || source->section != NULL)
        (void)json_object_set(facts, "languages", released);
    (void)json_object_set_new(facts, "taught_in", named);
    json_decref(released);
}

/* Special groups stay with the parent's number, and so do groups that name no language. */
static bool has_group(const struct kz_facts_source *source, size_t index, const char *code)
{
    struct kz_details_group group;

    if (source->section == NULL) return true;
    (void)kz_details_group_at(source->details, index, &group);
    if (group.kind != KZ_ORDINARY || code == NULL)
        return source->section->parent == source->kindergarten;
    return strcmp(code, source->section->language) == 0;
}

static json_t *own_groups(const struct kz_facts_source *source, const json_t *groups)
{
    json_t *list = json_array();

    for (size_t i = 0; i < json_array_size(groups); i++) {
        json_t *stored = json_array_get(groups, i);
        const char *code = json_string_value(json_object_get(stored, "language"));
        if (!has_group(source, i, code)) continue;
        json_t *group = json_copy(stored);
        if (code != NULL) {
            (void)json_object_set_new(group, "taught_in", named_language(source, code));
            if (!is_released(code)) (void)json_object_del(group, "language");
        }
        (void)json_array_append_new(list, group);
    }
    return list;
}

static json_t *describe_section(const struct kz_facts_source *source)
{
    const struct kz_section *section = source->section;
    char name[KZ_NAME_SIZE_MAX + 1];
    char title[TITLE_SIZE];

    (void)snprintf(name, sizeof name, "%.*s", (int)source->name.size, source->name.bytes);
    const struct kz_placeholder values[] = {
        {"name", name},
        {"language", language_name(source, section->language)},
    };
    kz_catalogue_format(source->catalogue, "section", "title", values, 2, title, sizeof title);
    return json_pack("{sI ss ss ss sI}", "parent", (json_int_t)section->parent, "language",
                     section->language, "name", name, "title", title, "since",
                     (json_int_t)section->since);
}

json_t *kz_kindergarten_facts(const struct kz_facts_source *source)
{
    json_t *facts = json_copy(source->details);
    const json_t *languages = json_object_get(source->details, "languages");
    const json_t *groups = json_object_get(source->details, "groups");

    (void)json_object_del(facts, "language_names");
    (void)json_object_del(facts, "section"); /* The content may be a head's. */
    if (groups != NULL) (void)json_object_set_new(facts, "groups", own_groups(source, groups));
    if (source->section == NULL) {
        if (languages != NULL) set_languages(facts, source, languages);
        return facts;
    }
    json_t *only = json_pack("[s]", source->section->language);
    set_languages(facts, source, only);
    json_decref(only);
    if (source->section->parent != source->kindergarten) (void)json_object_del(facts, "replaces");
    (void)json_object_set_new(facts, "section", describe_section(source));
    return facts;
}
