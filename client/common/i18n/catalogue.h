/* SPDX-License-Identifier: Apache-2.0 */
/* The catalogue of user-facing messages in Kazakh, Russian and English, which all programs share.
 * The messages are stored in JSON files for each language, as groups of named messages. Each
 * program embeds all of them, except those that only the portal's pages for families use. */
#ifndef KZ_I18N_CATALOGUE_H
#define KZ_I18N_CATALOGUE_H

#include <stddef.h>

struct kz_catalogue; /* The messages of one language. */

/* The value for a placeholder such as {name} in a message. */
struct kz_placeholder {
    const char *name; /* The placeholder's name, without the braces. */
    const char *text;
};

/* Returns the catalogue for LANGUAGE ("kk", "ru" or "en"). Returns NULL for any other language, or
 * if memory runs out. */
struct kz_catalogue *kz_catalogue_open(const char *language);
void kz_catalogue_close(struct kz_catalogue *catalogue); /* CATALOGUE may be NULL. */

/* Returns a JSON object with all messages of GROUP, keyed by name. GROUP must exist. The object
 * belongs to the catalogue. */
struct json_t *kz_catalogue_group(const struct kz_catalogue *catalogue, const char *group);

/* Formats the message NAME of GROUP into OUT, as a NUL-terminated string. The message must exist.
 * PLACEHOLDERS is an array of COUNT named values, and each {name} in the message is replaced by the
 * value with that name. Every {name} must have a value, but unused values are allowed. Output that
 * does not fit is truncated at a character boundary. */
void kz_catalogue_format(const struct kz_catalogue *catalogue, const char *group, const char *name,
                         const struct kz_placeholder *placeholders, size_t count, char *out,
                         size_t capacity);

#endif
