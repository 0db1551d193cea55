/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the name of a place from the public facts of its kindergarten. */
#include "client/services/notifier/content/place_name.h"

#include "client/replay/history/sections.h"
#include "client/services/shared/details/directory.h"
#include "statemachine/base/assert.h"

void kz_plain_name_write(struct kz_text name, char out[static KZ_PLAIN_NAME_SIZE])
{
    KZ_ASSERT(name.size < KZ_PLAIN_NAME_SIZE);
    for (size_t i = 0; i < name.size; i++)
        out[i] = (unsigned char)name.bytes[i] < ' ' ? (char)' ' : name.bytes[i];
    out[name.size] = '\0';
}

/* Writes the language of KINDERGARTEN to OUT, if it has exactly one. */
static void write_language(const struct kz_view *view, uint32_t kindergarten,
                           char out[static KZ_PLAIN_NAME_SIZE])
{
    const json_t *facts = kz_directory_facts(view->directory, view->machine, view->changes,
                                             kindergarten, view->language);
    const json_t *languages = json_object_get(facts, "taught_in");
    const json_t *name = json_object_get(json_array_get(languages, 0), "name");

    if (json_string_length(name) >= KZ_PLAIN_NAME_SIZE)
        name = json_object_get(json_array_get(languages, 0), "language");
    size_t size = json_string_length(name);
    /* The operator's contacts file is not validated, so even a code can be too long. */
    if (json_array_size(languages) == 1 && size < KZ_PLAIN_NAME_SIZE)
        kz_plain_name_write((struct kz_text){json_string_value(name), (uint32_t)size}, out);
}

struct kz_place_name kz_place_name_of(const struct kz_view *view,
                                      const struct kz_catalogue *catalogue, uint32_t kindergarten,
                                      uint8_t kind)
{
    uint32_t parent = kz_sections_parent(view->changes, view->machine, kindergarten);
    struct kz_place_name place = {.title = ""};
    struct kz_kindergarten_fields whole;
    char name[KZ_PLAIN_NAME_SIZE];

    if (!kz_machine_kindergarten(view->machine, parent, &whole)) return place;
    if (kind == KZ_ORDINARY) write_language(view, kindergarten, place.language);
    kz_plain_name_write(whole.name, place.language[0] == '\0' ? place.title : name);
    const struct kz_placeholder values[] = {{"name", name}, {"language", place.language}};
    if (place.language[0] != '\0')
        kz_catalogue_format(catalogue, "section", "title", values, 2, place.title,
                            sizeof place.title);
    return place;
}
