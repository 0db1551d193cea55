/* SPDX-License-Identifier: Apache-2.0 */
/* The names of kindergartens in notifications, with the language of the place. */
#ifndef KZ_NOTIFIER_CONTENT_PLACE_NAME_H
#define KZ_NOTIFIER_CONTENT_PLACE_NAME_H

#include "client/common/i18n/catalogue.h"
#include "client/services/shared/views/view.h"

#define KZ_PLAIN_NAME_SIZE  128 /* A name in the ledger has at most 120 bytes. */
#define KZ_PLACE_TITLE_SIZE (2 * KZ_PLAIN_NAME_SIZE + 32)

struct kz_place_name {
    char title[KZ_PLACE_TITLE_SIZE]; /* For example, "Balapan (Kazakh groups)". */
    /* The name of the language, or its code if the name does not fit. It is empty, and the title
     * has none, unless every place of this kind in this kindergarten has that language. */
    char language[KZ_PLAIN_NAME_SIZE];
};

/* Copies NAME to OUT. A name in the ledger may contain control characters, which would let it pose
 * as further lines of a message, so they become spaces. */
void kz_plain_name_write(struct kz_text name, char out[static KZ_PLAIN_NAME_SIZE]);

/* Returns the name of a place of KIND in KINDERGARTEN, which is empty if that does not exist. VIEW
 * must have a directory and the language of CATALOGUE. Special groups belong to the kindergarten as
 * a whole, so their places have its name and no language. */
struct kz_place_name kz_place_name_of(const struct kz_view *view,
                                      const struct kz_catalogue *catalogue, uint32_t kindergarten,
                                      uint8_t kind);

#endif
