/* SPDX-License-Identifier: Apache-2.0 */
/* Dates as people say them. */
#ifndef KZ_VIEWS_DATE_TEXT_H
#define KZ_VIEWS_DATE_TEXT_H

#include "client/common/i18n/catalogue.h"

#include <stdint.h>

#define KZ_LONG_DATE_SIZE 96

/* Writes "24 November 2026" in the catalogue's language; nothing for 0. */
void kz_long_date_text(const struct kz_catalogue *catalogue, int32_t date,
                       char out[static KZ_LONG_DATE_SIZE]);

#endif
