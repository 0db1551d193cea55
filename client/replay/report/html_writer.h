/* SPDX-License-Identifier: Apache-2.0 */
/* What a page is written on: a file, and the words of one language. All text is escaped. */
#ifndef KZ_REPORT_HTML_WRITER_H
#define KZ_REPORT_HTML_WRITER_H

#include "client/common/i18n/catalogue.h"

#include <stdint.h>
#include <stdio.h>

#define KZ_SENTENCE_SIZE 1024
#define KZ_PHRASE_SIZE   64 /* of a number, a date or a share */

struct kz_html {
    FILE *out;
    const struct kz_catalogue *catalogue;
};

/* Write to OUT, as the language has it: 1234 as "1,234", a date as "24 November 2026", and PART of
 * WHOLE, which is not 0, as "12%". */
void kz_html_number(const struct kz_html *paper, uint64_t number, char out[static KZ_PHRASE_SIZE]);
void kz_html_date(const struct kz_html *paper, int32_t date, char out[static KZ_PHRASE_SIZE]);
void kz_html_share(const struct kz_html *paper, uint64_t part, uint64_t whole,
                   char out[static KZ_PHRASE_SIZE]);

/* Writes SIZE bytes of text. */
void kz_html_text(const struct kz_html *paper, const char *text, size_t size);

/* Writes the element TAG, which may have attributes, with the sentence NAME of the group "report".
 * The second puts NUMBER for {n}, the third has fillings. */
void kz_html_say(const struct kz_html *paper, const char *tag, const char *name);
void kz_html_count(const struct kz_html *paper, const char *tag, const char *name, uint64_t number);
void kz_html_fill(const struct kz_html *paper, const char *tag, const char *name,
                  const struct kz_filling *fillings, size_t count);

/* Writes the element TAG with TEXT, or with NUMBER. */
void kz_html_put(const struct kz_html *paper, const char *tag, const char *text);
void kz_html_figure(const struct kz_html *paper, const char *tag, uint64_t number);

#endif
