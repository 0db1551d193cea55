/* SPDX-License-Identifier: Apache-2.0 */
/* Builds a row of the search index from a territory's details. */
#include "client/services/gateway/details/territory_row.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdlib.h>
#include <string.h>

#define INITIALS_MIN 3

static const char *const area_keys[KZ_ADDRESS_END] = {[KZ_ADDRESS_DISTRICT] = "district",
                                                      [KZ_ADDRESS_REGION] = "region",
                                                      [KZ_ADDRESS_OKRUG] = "okrug"};

/* Appends the folded WORDS to the allocated text *ALL, which may be NULL, unless it has them. */
static void add_words(char **all, const char *words)
{
    size_t used = *all == NULL ? 0 : strlen(*all);
    size_t size = strlen(words);
    const char *found = *all == NULL ? NULL : strstr(*all, words);

    if (found != NULL && (found[size] == ' ' || found[size] == '\0')) return;
    char *longer = kz_allocator_system.allocate(NULL, used + size + 1);
    if (used > 0) memcpy(longer, *all, used + 1);
    memcpy(longer + used, words, size + 1);
    free(*all);
    *all = longer;
}

/* Adds a spelling to NAME, and returns its hash. */
static uint64_t add_spelling(struct kz_search_name *name, const char *text, size_t text_size)
{
    char words[KZ_PHRASE_FOLDED_SIZE];
    char joined[KZ_PHRASE_FOLDED_SIZE];
    size_t size = kz_search_fold(text, text_size, words, sizeof words);
    size_t used = 0;

    for (size_t i = 0; i <= size; i++)
        if (i == 0 || words[i] != ' ') joined[used++] = words[i];
    add_words(&name->words, words);
    add_words(&name->joined, joined);
    return kz_hash64(words, size, 0);
}

/* People abbreviate the long names of regions: "Восточно-Казахстанская область" is "ВКО". */
static void add_initials(char **area, const char *words)
{
    char initials[KZ_PHRASE_FOLDED_SIZE] = " ";
    size_t count = 0;

    for (struct kz_search_span word = {words, 0}; kz_search_next_word(&word); count++) {
        if (strspn(word.bytes, "0123456789") > 0) return;
        memcpy(initials + 1 + count * KZ_SEARCH_LETTER_SIZE, word.bytes, KZ_SEARCH_LETTER_SIZE);
    }
    if (count >= INITIALS_MIN) add_words(area, initials);
}

/* Adds the area at LEVEL of the localized DETAILS to ROW. Returns HASH, extended by its words. */
static uint64_t add_area(struct kz_territory_row *row, const json_t *details,
                         enum kz_address_level level, uint64_t hash)
{
    char words[KZ_PHRASE_FOLDED_SIZE];
    const json_t *text = json_object_get(details, area_keys[level]);
    size_t size =
        kz_search_fold(json_string_value(text), json_string_length(text), words, sizeof words);

    add_words(&row->areas[level], words);
    if (level == KZ_ADDRESS_REGION) add_initials(&row->areas[level], words);
    return size == 0 ? hash : kz_hash64(words, size, hash);
}

/* A city's districts are parts of its addresses, but not of its label. */
static void add_city_districts(struct kz_territory_row *row, const json_t *details)
{
    char words[KZ_PHRASE_FOLDED_SIZE];
    const json_t *text = json_object_get(details, "city_districts");

    (void)kz_search_fold(json_string_value(text), json_string_length(text), words, sizeof words);
    add_words(&row->areas[KZ_ADDRESS_DISTRICT], words);
}

/* Reads the keys of the localized DETAILS that are the same in all languages. */
static void add_common_keys(struct kz_territory_row *row, const json_t *details)
{
    const json_t *former = json_object_get(details, "former_names");

    row->status = kz_details_territory_status(details);
    row->type = kz_details_territory_type(json_object_get(details, "type"));
    row->name_count = 1 + json_array_size(former);
    row->names = kz_allocator_system.allocate(NULL, row->name_count * sizeof *row->names);
    for (size_t i = 1; i < row->name_count; i++) {
        const json_t *text = json_array_get(former, i - 1);
        (void)add_spelling(&row->names[i], json_string_value(text), json_string_length(text));
    }
}

static void add_language(struct kz_territory_row *row, const json_t *details, size_t language,
                         uint64_t default_name_hash)
{
    const json_t *name = json_object_get(details, "name");
    uint64_t *labels = row->label_hashes[language];

    row->name_hashes[language] =
        json_is_string(name)
            ? add_spelling(&row->names[0], json_string_value(name), json_string_length(name))
            : default_name_hash;
    uint64_t district_hash = add_area(row, details, KZ_ADDRESS_DISTRICT, 0);
    labels[KZ_LABEL_SHORT] = add_area(row, details, KZ_ADDRESS_REGION, district_hash);
    labels[KZ_LABEL_FULL] =
        add_area(row, details, KZ_ADDRESS_OKRUG, labels[KZ_LABEL_SHORT] + row->type);
    add_city_districts(row, details);
}

/* Returns the KEYS of CONTENT, up to a NULL, in LANGUAGE. Validating the others would be most of
 * the cost of a row. */
static json_t *localize_keys(const json_t *content, const char *const *keys, size_t language,
                             bool is_from_file)
{
    json_t *used = json_object();

    for (; *keys != NULL; keys++)
        (void)json_object_set(used, *keys, json_object_get(content, *keys));
    json_t *details =
        kz_details_localize(used, KZ_DETAILS_OF_TERRITORY, kz_languages[language], is_from_file);
    json_decref(used);
    return details;
}

bool kz_territory_row_update(struct kz_territory_row *row, const struct kz_machine *machine,
                             const struct kz_details_directory *directory,
                             const struct kz_territory_fields *territory)
{
    static const char *const common_keys[] = {"closed", "type", "former_names", NULL};
    static const char *const text_keys[] = {"name",  "district",       "region",
                                            "okrug", "city_districts", NULL};
    uint64_t stamp = kz_directory_stamp(directory, machine, territory);
    bool is_from_file = false;

    if (row->name_count > 0 && row->stamp == stamp) return false;
    kz_territory_row_finish(row);
    *row = (struct kz_territory_row){.stamp = stamp, .territory = territory->territory};
    json_t *content = kz_directory_parse(directory, machine, row->territory, 0, &is_from_file);
    json_t *common = localize_keys(content, common_keys, 0, is_from_file);
    add_common_keys(row, common);
    json_decref(common);
    uint64_t name_hash = add_spelling(&row->names[0], territory->name.bytes, territory->name.size);
    for (size_t language = 0; language < KZ_LANGUAGE_END; language++) {
        json_t *texts = localize_keys(content, text_keys, language, is_from_file);
        add_language(row, texts, language, name_hash);
        json_decref(texts);
    }
    json_decref(content);
    return true;
}

void kz_territory_row_finish(struct kz_territory_row *row)
{
    for (size_t i = 0; i < row->name_count; i++) {
        free(row->names[i].words);
        free(row->names[i].joined);
    }
    free(row->names);
    for (size_t level = 0; level < KZ_ADDRESS_END; level++)
        free(row->areas[level]);
}
