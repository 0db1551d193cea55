/* SPDX-License-Identifier: Apache-2.0 */
/* The languages of pages, responses and notifications. */
#ifndef KZ_SERVICES_LANGUAGE_H
#define KZ_SERVICES_LANGUAGE_H

enum kz_language { KZ_KAZAKH, KZ_RUSSIAN, KZ_ENGLISH, KZ_LANGUAGE_END };

/* The language codes: "kk", "ru" and "en". */
extern const char *const kz_languages[KZ_LANGUAGE_END];

#endif
