/* SPDX-License-Identifier: Apache-2.0 */
/* Looks up public details in the ledger and in the contacts file, and caches the results. */
#include "client/gateway/details/directory.h"

#include "client/common/json/details_content.h"
#include "client/common/json/value_parse.h"
#include "client/common/process/logger.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct kz_details_directory {
    json_t *file; /* The contacts file, or NULL if there is none. */
    /* Maps "TERRITORY/KINDERGARTEN/LANGUAGE" to an array of the entry's index, which is 0 for the
     * file, and the localized details. */
    json_t *cache;
    uint64_t load_count; /* How often the file has been read. */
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

json_t *kz_directory_read_stored(const struct kz_details_directory *directory,
                                 const struct kz_machine *machine, uint32_t territory,
                                 uint32_t kindergarten)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE] = "";
    struct kz_text text;
    uint64_t entry = kz_machine_details(machine, territory, kindergarten, &text);
    json_t *content = entry == 0 ? kz_details_find_in_file(directory->file, territory, kindergarten)
                                 : kz_details_parse(text, problem);
    const char *source = entry != 0 ? "ledger" : content != NULL ? "file" : "none";

    if (content == NULL) content = json_object();
    (void)kz_details_check(content, kz_details_subject_of(kindergarten), problem);
    return json_pack("{sI sI ss sI so ss?}", "territory", (json_int_t)territory, "kindergarten",
                     (json_int_t)kindergarten, "source", source, "entry", (json_int_t)entry,
                     "content", content, "problem", problem[0] == '\0' ? NULL : problem);
}
