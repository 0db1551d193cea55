/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a kindergarten's details into what people read: it names the languages, and gives a section
 * its share of its parent's details. */
#ifndef KZ_DETAILS_KINDERGARTEN_FACTS_H
#define KZ_DETAILS_KINDERGARTEN_FACTS_H

#include "client/common/i18n/catalogue.h"
#include "client/replay/history/sections.h"

struct kz_facts_source {
    /* A result of kz_details_localize() for the kindergarten or, if it is a section, its parent. */
    json_t *details;
    bool is_from_file;
    struct kz_text name; /* The name of the kindergarten that has these details. */
    uint32_t kindergarten;
    const struct kz_section *section; /* NULL if the kindergarten is not a section. */
    const struct kz_catalogue *catalogue;
};

/* Returns a new object with the optional members of the schema Kindergarten of openapi.json. */
json_t *kz_kindergarten_facts(const struct kz_facts_source *source);

#endif
