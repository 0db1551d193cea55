/* SPDX-License-Identifier: Apache-2.0 */
/* Pictures as inline SVG. Widths are shares of the page's own, so text keeps its size on a phone
 * and on paper. style.css gives the tones. */
#ifndef KZ_REPORT_CHARTS_H
#define KZ_REPORT_CHARTS_H

#include "client/replay/report/html_writer.h"

#include <stdbool.h>

#define KZ_COLUMNS_MAX 12

/* Part of a bar. TONE is 1 (the darkest) to 4, or 5, which warns. */
struct kz_part {
    uint64_t value;
    int tone;
};

/* Draws a bar, HEIGHT pixels high, of COUNT parts. Parts that have room for it carry their share if
 * IS_LABELLED. */
void kz_chart_bar(const struct kz_html *paper, const struct kz_part *parts, size_t count,
                  int height, bool is_labelled);

/* Draws the small square that stands for a tone in a legend. */
void kz_chart_tone(const struct kz_html *paper, int tone);

/* Writes what a tone stands for: its square, and the sentence NAME of GROUP. */
void kz_chart_key(const struct kz_html *paper, int tone, const char *group, const char *name);

struct kz_column {
    char label[KZ_PHRASE_SIZE];
    uint64_t lower; /* of tone 1 */
    uint64_t upper; /* on top of it, of tone 5 */
};

/* Draws up to KZ_COLUMNS_MAX columns, with their sums above them. */
void kz_chart_columns(const struct kz_html *paper, const struct kz_column *columns, uint32_t count);

#endif
