/* SPDX-License-Identifier: Apache-2.0 */
/* The sentences that people read, in Kazakh, Russian and English: one catalogue for all programs.
 * They are in the JSON files of each language, as groups of named sentences. Each program carries
 * them, but those that only the portal's pages for families have. */
#ifndef KZ_I18N_CATALOGUE_H
#define KZ_I18N_CATALOGUE_H

#include <stddef.h>

struct kz_catalogue; /* of one language */

/* What stands for a name in braces. */
struct kz_filling {
    const char *name; /* without its braces */
    const char *text;
};

/* Returns: the catalogue of LANGUAGE ("kk", "ru" or "en"); NULL for another language, or without
 * memory. */
struct kz_catalogue *kz_catalogue_open(const char *language);
void kz_catalogue_close(struct kz_catalogue *catalogue); /* NULL is fine */

/* Returns: all sentences of GROUP, which is there, by their names. It is the catalogue's own. */
struct json_t *kz_catalogue_group(const struct kz_catalogue *catalogue, const char *group);

/* Writes the sentence NAME of GROUP, which is there, and a closing zero to OUT. Each {name} becomes
 * the text of one of the COUNT FILLINGS, which are enough for every brace; not all need to be used.
 * What does not fit is cut off between two characters. */
void kz_catalogue_say(const struct kz_catalogue *catalogue, const char *group, const char *name,
                      const struct kz_filling *fillings, size_t count, char *out, size_t capacity);

#endif
