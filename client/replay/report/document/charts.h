/* SPDX-License-Identifier: Apache-2.0 */
/* Draws charts as inline SVG. Widths are percentages of the page's width, so text keeps its size
 * both on a phone and in print. A tone is one of the five fill colours that style.css defines. */
#ifndef KZ_REPORT_CHARTS_H
#define KZ_REPORT_CHARTS_H

#include "client/replay/report/document/html_writer.h"

#define KZ_COLUMNS_MAX 12

/* One segment of a bar. Its tone is 1 (the darkest) to 4, or 5 for the warning colour. */
struct kz_chart_segment {
    uint64_t value;
    int tone;
};

/* Draws a horizontal bar of COUNT segments that is HEIGHT pixels high. If IS_LABELLED is true, each
 * segment that is wide enough is labelled with its percentage. */
void kz_chart_bar(const struct kz_html *html, const struct kz_chart_segment *parts, size_t count,
                  int height, bool is_labelled);

/* Draws the small square that represents the fill colour TONE in a legend. */
void kz_chart_tone(const struct kz_html *html, int tone);

/* Writes a legend item: a square in the fill colour TONE, followed by the message NAME from the
 * catalogue's GROUP. */
void kz_chart_key(const struct kz_html *html, int tone, const char *group, const char *name);

struct kz_column {
    char label[KZ_PHRASE_SIZE];
    uint64_t lower; /* The value of the lower segment, which is drawn in the darkest colour. */
    uint64_t upper; /* The value of the upper segment, which is drawn in the warning colour. */
};

/* Draws up to KZ_COLUMNS_MAX stacked columns, each with its total above it. */
void kz_chart_columns(const struct kz_html *html, const struct kz_column *columns, uint32_t count);

#endif
