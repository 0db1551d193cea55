/* SPDX-License-Identifier: Apache-2.0 */
/* Looks up public details in the ledger and in the contacts file, and caches the results. */
#include "client/services/shared/details/directory.h"

#include "client/common/json/details_content.h"
#include "client/common/json/value_parse.h"
#include "client/common/process/logger.h"
#include "client/services/shared/details/kindergarten_facts.h"
#include "client/services/shared/language.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct kz_details_directory {
    json_t *file; /* The contacts file, or NULL if there is none. */
    /* Maps "TERRITORY/KINDERGARTEN/LANGUAGE" to an array of the entry's index, which is 0 for the
     * file, and the localized details. It also maps "KINDERGARTEN/LANGUAGE" to an array of a hash
     * of the sources and the facts. */
    json_t *cache;
    struct kz_catalogue *catalogues[KZ_LANGUAGE_END]; /* Each is opened when it is first needed. */
    uint64_t load_count;                              /* How often the file has been read. */
};

struct kz_details_directory *kz_directory_create(void)
{
    struct kz_details_directory *directory = kz_allocator_system.allocate(NULL, sizeof *directory);

    directory->cache = json_object();
    KZ_ASSERT(directory->cache != NULL);
    return directory;
}

void kz_directory_destroy(struct kz_details_directory *directory)
{
    if (directory == NULL) return;
    json_decref(directory->file);
    json_decref(directory->cache);
    for (size_t i = 0; i < KZ_LANGUAGE_END; i++)
        kz_catalogue_close(directory->catalogues[i]);
    free(directory);
}

bool kz_directory_load_file(struct kz_details_directory *directory, const char *path)
{
    json_error_t error;

    if (path[0] == '\0') return true;
    json_t *file = kz_value_load_file(path, &error);
    if (!json_is_object(file)) {
        kz_logger_write(KZ_LEVEL_ERROR, "contacts_failed file=%s line=%d reason=%s", path,
                        error.line,
                        file == NULL ? error.text : "the file does not contain a JSON object");
        json_decref(file);
        return false;
    }
    json_decref(directory->file);
    directory->file = file;
    directory->load_count++;
    (void)json_object_clear(directory->cache);
    return true;
}

json_t *kz_directory_parse(const struct kz_details_directory *directory,
                           const struct kz_machine *machine, uint32_t territory,
                           uint32_t kindergarten, bool *out_is_from_file)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    struct kz_text text;

    *out_is_from_file = kz_machine_details(machine, territory, kindergarten, &text) == 0;
    return *out_is_from_file ? kz_details_find_in_file(directory->file, territory, kindergarten)
                             : kz_details_parse(text, problem);
}

uint64_t kz_directory_stamp(const struct kz_details_directory *directory,
                            const struct kz_machine *machine,
                            const struct kz_territory_fields *territory)
{
    struct kz_text text;
    uint64_t entry = kz_machine_details(machine, territory->territory, 0, &text);
    const uint64_t source[] = {territory->territory, entry, entry == 0 ? directory->load_count : 0};

    return kz_hash64(territory->name.bytes, territory->name.size,
                     kz_hash64(source, sizeof source, 0));
}

json_t *kz_directory_find(struct kz_details_directory *directory, const struct kz_machine *machine,
                          uint32_t territory, uint32_t kindergarten, const char *language)
{
    char key[32];
    bool is_from_file = false;
    struct kz_text text;
    json_int_t entry = (json_int_t)kz_machine_details(machine, territory, kindergarten, &text);

    (void)snprintf(key, sizeof key, "%" PRIu32 "/%" PRIu32 "/%s", territory, kindergarten,
                   language);
    json_t *cached = json_object_get(directory->cache, key);
    if (cached != NULL && json_integer_value(json_array_get(cached, 0)) == entry)
        return json_array_get(cached, 1);

    json_t *content =
        kz_directory_parse(directory, machine, territory, kindergarten, &is_from_file);
    json_t *details =
        kz_details_localize(content, kz_details_subject_of(kindergarten), language, is_from_file);
    json_decref(content);
    int failed = json_object_set_new(directory->cache, key, json_pack("[Io]", entry, details));
    KZ_ASSERT(failed == 0);
    return details;
}

struct kz_catalogue *kz_directory_catalogue(struct kz_details_directory *directory,
                                            const char *language)
{
    size_t i = 0;

    while (i + 1 < KZ_LANGUAGE_END && strcmp(kz_languages[i], language) != 0)
        i++;
    if (directory->catalogues[i] == NULL) directory->catalogues[i] = kz_catalogue_open(language);
    KZ_ASSERT(directory->catalogues[i] != NULL);
    return directory->catalogues[i];
}

json_t *kz_directory_facts(struct kz_details_directory *directory, const struct kz_machine *machine,
                           const struct kz_change_index *changes, uint32_t kindergarten,
                           const char *language)
{
    struct kz_section section = {.parent = kindergarten};
    struct kz_kindergarten_fields whole;
    struct kz_text text;
    char key[32];
    bool is_section = kz_sections_find(changes, machine, kindergarten, &section);
    bool exists = kz_machine_kindergarten(machine, section.parent, &whole);

    KZ_ASSERT(exists);
    uint64_t entry = kz_machine_details(machine, whole.territory, section.parent, &text);
    const uint64_t sources[] = {entry, section.since};
    json_int_t stamp = (json_int_t)kz_hash64(whole.name.bytes, whole.name.size,
                                             kz_hash64(sources, sizeof sources, 0));
    (void)snprintf(key, sizeof key, "%" PRIu32 "/%s", kindergarten, language);
    json_t *cached = json_object_get(directory->cache, key);
    if (cached != NULL && json_integer_value(json_array_get(cached, 0)) == stamp)
        return json_array_get(cached, 1);

    json_t *facts = kz_kindergarten_facts(&(struct kz_facts_source){
        .details = kz_directory_find(directory, machine, whole.territory, section.parent, language),
        .is_from_file = entry == 0,
        .name = whole.name,
        .kindergarten = kindergarten,
        .section = is_section ? &section : NULL,
        .catalogue = kz_directory_catalogue(directory, language),
    });
    int failed = json_object_set_new(directory->cache, key, json_pack("[Io]", stamp, facts));
    KZ_ASSERT(failed == 0);
    return facts;
}

/* Returns a copy of CONTENT, which it releases, with the `section` that counts. */
static json_t *with_section(json_t *content, const struct kz_machine *machine,
                            const struct kz_change_index *changes, uint32_t kindergarten)
{
    json_t *copy = json_copy(content);
    struct kz_section section;

    json_decref(content);
    if (kz_sections_find(changes, machine, kindergarten, &section)) {
        (void)json_object_set_new(copy, "section",
                                  json_pack("{sI ss}", "parent", (json_int_t)section.parent,
                                            "language", section.language));
    } else {
        (void)json_object_del(copy, "section");
    }
    return copy;
}

json_t *kz_directory_read_stored(const struct kz_details_directory *directory,
                                 const struct kz_machine *machine,
                                 const struct kz_change_index *changes, uint32_t territory,
                                 uint32_t kindergarten)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE] = "";
    struct kz_text text;
    uint64_t entry = kz_machine_details(machine, territory, kindergarten, &text);
    json_t *content = entry == 0 ? kz_details_find_in_file(directory->file, territory, kindergarten)
                                 : kz_details_parse(text, problem);
    const char *source = entry != 0 ? "ledger" : content != NULL ? "file" : "none";

    if (content == NULL) content = json_object();
    if (kindergarten != 0) content = with_section(content, machine, changes, kindergarten);
    (void)kz_details_check(content, kz_details_subject_of(kindergarten), problem);
    return json_pack("{sI sI ss sI so ss?}", "territory", (json_int_t)territory, "kindergarten",
                     (json_int_t)kindergarten, "source", source, "entry", (json_int_t)entry,
                     "content", content, "problem", problem[0] == '\0' ? NULL : problem);
}
