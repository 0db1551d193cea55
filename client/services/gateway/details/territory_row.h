/* SPDX-License-Identifier: Apache-2.0 */
/* One territory in the search index: its folded names and areas, in all languages. */
#ifndef KZ_DETAILS_TERRITORY_ROW_H
#define KZ_DETAILS_TERRITORY_ROW_H

#include "client/common/json/details_content.h"
#include "client/services/gateway/details/search_score.h"
#include "client/services/shared/details/directory.h"
#include "client/services/shared/language.h"

/* What a page shows beside a territory's name. */
enum kz_territory_label {
    KZ_LABEL_SHORT, /* The district and the region. */
    KZ_LABEL_FULL,  /* Also the okrug and the type. */
    KZ_LABEL_END,
};

struct kz_territory_row {
    uint64_t stamp;
    uint32_t territory;
    enum kz_territory_status status;
    enum kz_territory_type type;
    struct kz_search_name *names; /* The present name, and then each former one. */
    size_t name_count;
    char *areas[KZ_ADDRESS_END];
    /* The hashes of what is shown in each language. An empty label has the hash 0. */
    uint64_t name_hashes[KZ_LANGUAGE_END];
    uint64_t label_hashes[KZ_LANGUAGE_END][KZ_LABEL_END];
};

/* Builds ROW for TERRITORY, unless it is up to date. A new row must be zeroed. Returns true if it
 * was built. */
bool kz_territory_row_update(struct kz_territory_row *row, const struct kz_machine *machine,
                             const struct kz_details_directory *directory,
                             const struct kz_territory_fields *territory);
void kz_territory_row_finish(struct kz_territory_row *row);

#endif
