/* SPDX-License-Identifier: Apache-2.0 */
/* Draws bar charts and column charts as inline SVG, with integer arithmetic only. */
#include "client/replay/report/document/charts.h"

#include <inttypes.h>

/* The full width of a chart. Widths are in hundredths of a percent. */
#define FULL_WIDTH 10000
/* The minimum width of a labelled segment. It fits "12%" on a phone. */
#define LABELLED_MIN 1200

#define COLUMN_HEIGHT     150 /* The height of the tallest column, in pixels. */
#define COLUMN_HEIGHT_MIN 2   /* The minimum height of a column whose value is not 0, in pixels. */
#define VALUE_HEIGHT      24  /* The space for the total above a column, in pixels. */
#define LABEL_HEIGHT      26  /* The space for the labels below the columns, in pixels. */
#define CROWDED           9   /* From this number of columns on, not all labels fit on a phone. */

/* ---- Bars ---- */

static void write_share(const struct kz_html *html, const char *name, uint64_t share)
{
    (void)fprintf(html->out, " %s=\"%" PRIu64 ".%02" PRIu64 "%%\"", name, share / 100, share % 100);
}

void kz_chart_bar(const struct kz_html *html, const struct kz_chart_segment *parts, size_t count,
                  int height, bool is_labelled)
{
    uint64_t sum = 0;
    uint64_t before = 0;
    for (size_t i = 0; i < count; i++)
        sum += parts[i].value;
    if (sum == 0) return;

    (void)fprintf(html->out, "<svg class=\"bar\" width=\"100%%\" height=\"%d\">\n", height);
    for (size_t i = 0; i < count; i++) {
        uint64_t from = before * FULL_WIDTH / sum;
        before += parts[i].value;
        uint64_t width = before * FULL_WIDTH / sum - from;
        if (width == 0) continue;
        (void)fprintf(html->out, "<rect class=\"t%d\" height=\"%d\"", parts[i].tone, height);
        write_share(html, "x", from);
        write_share(html, "width", width);
        (void)fputs("/>\n", html->out);
        if (!is_labelled || width < LABELLED_MIN) continue;
        char text[KZ_PHRASE_SIZE];
        kz_html_share(html, parts[i].value, sum, text);
        (void)fprintf(html->out, "<text class=\"on%d\" y=\"%d\"", parts[i].tone, height / 2 + 6);
        write_share(html, "x", from + width / 2);
        (void)fprintf(html->out, ">%s</text>\n", text);
    }
    (void)fputs("</svg>\n", html->out);
}

void kz_chart_tone(const struct kz_html *html, int tone)
{
    (void)fprintf(html->out,
                  "<svg class=\"tone\" width=\"16\" height=\"16\" aria-hidden=\"true\">"
                  "<rect class=\"t%d\" width=\"16\" height=\"16\"/></svg>",
                  tone);
}

void kz_chart_key(const struct kz_html *html, int tone, const char *group, const char *name)
{
    char text[KZ_HTML_MESSAGE_SIZE];
    kz_catalogue_format(html->catalogue, group, name, NULL, 0, text, sizeof text);
    (void)fputs("<span class=\"key\">", html->out);
    kz_chart_tone(html, tone);
    kz_html_put(html, "span", text);
    (void)fputs("</span>\n", html->out);
}

/* ---- Columns ---- */

/* Draws COLUMN at X with this WIDTH, both in hundredths of a percent. MAX is the total of the
 * tallest column. */
static void draw_column(const struct kz_html *html, const struct kz_column *column, uint64_t x,
                        uint64_t width, uint64_t max)
{
    uint64_t sum = column->lower + column->upper;
    uint64_t bottom = VALUE_HEIGHT + COLUMN_HEIGHT;
    uint64_t lower = column->lower * COLUMN_HEIGHT / max;
    uint64_t height_total = sum * COLUMN_HEIGHT / max;
    if (sum > 0 && height_total < COLUMN_HEIGHT_MIN) {
        height_total = COLUMN_HEIGHT_MIN;
        lower = column->lower > 0 ? height_total : 0;
    }
    const uint64_t segments[][3] = {{1, bottom - lower, lower},
                                    {5, bottom - height_total, height_total - lower}};
    for (size_t i = 0; i < sizeof segments / sizeof segments[0]; i++) {
        if (segments[i][2] == 0) continue;
        (void)fprintf(html->out,
                      "<rect class=\"t%" PRIu64 "\" y=\"%" PRIu64 "\" height=\"%" PRIu64 "\"",
                      segments[i][0], segments[i][1], segments[i][2]);
        write_share(html, "x", x + width / 8);
        write_share(html, "width", width * 3 / 4);
        (void)fputs("/>\n", html->out);
    }
    char number[KZ_PHRASE_SIZE];
    kz_html_number(html, sum, number);
    (void)fprintf(html->out, "<text class=\"value%s\" y=\"%" PRIu64 "\"", sum == max ? " top" : "",
                  bottom - height_total - 6);
    write_share(html, "x", x + width / 2);
    (void)fprintf(html->out, ">%s</text>\n<text class=\"label\" y=\"%" PRIu64 "\"", number,
                  bottom + LABEL_HEIGHT - 6);
    write_share(html, "x", x + width / 2);
    (void)fprintf(html->out, ">%s</text>\n", column->label);
}

void kz_chart_columns(const struct kz_html *html, const struct kz_column *columns, uint32_t count)
{
    uint64_t max = 0;
    for (uint32_t i = 0; i < count; i++) {
        uint64_t sum = columns[i].lower + columns[i].upper;
        if (sum > max) max = sum;
    }
    if (max == 0) return;

    (void)fprintf(html->out, "<svg class=\"columns%s\" width=\"100%%\" height=\"%d\">\n",
                  count >= CROWDED ? " crowded" : "", VALUE_HEIGHT + COLUMN_HEIGHT + LABEL_HEIGHT);
    for (uint32_t i = 0; i < count; i++) {
        uint64_t x = (uint64_t)i * FULL_WIDTH / count;
        (void)fprintf(html->out, "<g%s>\n", i % 2 == 1 ? " class=\"odd\"" : "");
        draw_column(html, &columns[i], x, FULL_WIDTH / count, max);
        (void)fputs("</g>\n", html->out);
    }
    (void)fprintf(html->out, "<line x2=\"100%%\" y1=\"%d\" y2=\"%d\"/>\n</svg>\n",
                  VALUE_HEIGHT + COLUMN_HEIGHT, VALUE_HEIGHT + COLUMN_HEIGHT);
}
