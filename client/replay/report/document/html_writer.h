/* SPDX-License-Identifier: Apache-2.0 */
/* The HTML writer, which combines an output file with the message catalogue of one language. It
 * escapes all text. */
#ifndef KZ_REPORT_HTML_WRITER_H
#define KZ_REPORT_HTML_WRITER_H

#include "client/common/i18n/catalogue.h"

#include <stdint.h>
#include <stdio.h>

#define KZ_HTML_MESSAGE_SIZE 1024
#define KZ_PHRASE_SIZE       64 /* The buffer size for a formatted number, date or percentage. */

/* The icons of the list of audit checks, as SVG paths. */
#define KZ_ICON_CHECK_MARK "<path d=\"M3 13l6 6L21 6\"/>"
#define KZ_ICON_DASH       "<path d=\"M4 12h16\"/>"
#define KZ_ICON_CROSS      "<path d=\"M5 5l14 14M19 5L5 19\"/>"

struct kz_html {
    FILE *out;
    const struct kz_catalogue *catalogue;
};

/* These three functions format a value into OUT in the catalogue's language: a number as "1,234", a
 * date as "24 November 2026", and PART of WHOLE as "12%". WHOLE must not be 0. */
void kz_html_number(const struct kz_html *html, uint64_t number, char out[static KZ_PHRASE_SIZE]);
void kz_html_date(const struct kz_html *html, int32_t date, char out[static KZ_PHRASE_SIZE]);
void kz_html_share(const struct kz_html *html, uint64_t part, uint64_t whole,
                   char out[static KZ_PHRASE_SIZE]);

/* Writes SIZE bytes of TEXT, escaped for HTML. */
void kz_html_text(const struct kz_html *html, const char *text, size_t size);

/* These three functions write an HTML element whose text is the message NAME from the catalogue's
 * group "report". TAG is the element's name, and may include attributes. kz_html_count()
 * substitutes NUMBER for the placeholder {n}. kz_html_fill() substitutes each of the COUNT FILLINGS
 * for its placeholder. */
void kz_html_message(const struct kz_html *html, const char *tag, const char *name);
void kz_html_count(const struct kz_html *html, const char *tag, const char *name, uint64_t number);
void kz_html_fill(const struct kz_html *html, const char *tag, const char *name,
                  const struct kz_placeholder *fillings, size_t count);

/* These two functions write the element TAG with TEXT, or with the formatted NUMBER. */
void kz_html_put(const struct kz_html *html, const char *tag, const char *text);
void kz_html_put_number(const struct kz_html *html, const char *tag, uint64_t number);

/* Writes one item of the report's list of audit checks. TITLE and DETAIL are the names of two
 * messages, and NUMBER is substituted into the DETAIL message. */
void kz_html_check(const struct kz_html *html, const char *class, const char *icon,
                   const char *title, const char *detail, uint64_t number);

/* Writes the start of such an item. The caller writes the details and closes the element `li`. */
void kz_html_begin_check(const struct kz_html *html, const char *class, const char *icon,
                         const char *title);

#endif
