/* SPDX-License-Identifier: Apache-2.0 */
/* Localized dates in long form. */
#ifndef KZ_VIEWS_DATE_TEXT_H
#define KZ_VIEWS_DATE_TEXT_H

#include "client/common/i18n/catalogue.h"

#include <stdint.h>

#define KZ_LONG_DATE_SIZE 96

/* Writes DATE in CATALOGUE's language, for example "24 November 2026". Writes "" if DATE is 0. */
void kz_long_date_text(const struct kz_catalogue *catalogue, int32_t date,
                       char out[static KZ_LONG_DATE_SIZE]);

#endif
