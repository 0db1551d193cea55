/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/report/charts.h"

#include <inttypes.h>
#include <string.h>

#define WHOLE        10000 /* a width of 100 %, so that two digits follow the point */
#define LABELLED_MIN 1200  /* of WHOLE: room for "12%" on a phone */

#define COLUMN_HEIGHT 150 /* of the highest, in pixels */
#define COLUMN_SEEN   2   /* at least, of whatever is not 0 */
#define VALUE_HEIGHT  24  /* above it */
#define LABEL_HEIGHT  26  /* below all */
#define CROWDED       9   /* from so many columns on, a phone has no room for each text */

/* ---- Bars ---- */

static void write_share(const struct kz_html *paper, const char *name, uint64_t share)
{
    (void)fprintf(paper->out, " %s=\"%" PRIu64 ".%02" PRIu64 "%%\"", name, share / 100,
                  share % 100);
}

void kz_chart_bar(const struct kz_html *paper, const struct kz_part *parts, size_t count,
                  int height, bool is_labelled)
{
    uint64_t sum = 0;
    uint64_t before = 0;
    for (size_t i = 0; i < count; i++)
        sum += parts[i].value;
    if (sum == 0) return;

    (void)fprintf(paper->out, "<svg class=\"bar\" width=\"100%%\" height=\"%d\">\n", height);
    for (size_t i = 0; i < count; i++) {
        uint64_t from = before * WHOLE / sum;
        before += parts[i].value;
        uint64_t width = before * WHOLE / sum - from;
        if (width == 0) continue;
        (void)fprintf(paper->out, "<rect class=\"t%d\" height=\"%d\"", parts[i].tone, height);
        write_share(paper, "x", from);
        write_share(paper, "width", width);
        (void)fputs("/>\n", paper->out);
        if (!is_labelled || width < LABELLED_MIN) continue;
        char text[KZ_PHRASE_SIZE];
        kz_html_share(paper, parts[i].value, sum, text);
        (void)fprintf(paper->out, "<text class=\"on%d\" y=\"%d\"", parts[i].tone, height / 2 + 6);
        write_share(paper, "x", from + width / 2);
        (void)fprintf(paper->out, ">%s</text>\n", text);
    }
    (void)fputs("</svg>\n", paper->out);
}

void kz_chart_tone(const struct kz_html *paper, int tone)
{
    (void)fprintf(paper->out,
                  "<svg class=\"tone\" width=\"16\" height=\"16\" aria-hidden=\"true\">"
                  "<rect class=\"t%d\" width=\"16\" height=\"16\"/></svg>",
                  tone);
}

void kz_chart_key(const struct kz_html *paper, int tone, const char *group, const char *name)
{
    char text[KZ_SENTENCE_SIZE];
    kz_catalogue_say(paper->catalogue, group, name, NULL, 0, text, sizeof text);
    (void)fputs("<span class=\"key\">", paper->out);
    kz_chart_tone(paper, tone);
    kz_html_put(paper, "span", text);
    (void)fputs("</span>\n", paper->out);
}

/* ---- Columns ---- */

/* Draws the column at X, of WIDTH (both of WHOLE), where MAX is the highest. */
static void draw_column(const struct kz_html *paper, const struct kz_column *column, uint64_t x,
                        uint64_t width, uint64_t max)
{
    uint64_t sum = column->lower + column->upper;
    uint64_t bottom = VALUE_HEIGHT + COLUMN_HEIGHT;
    uint64_t lower = column->lower * COLUMN_HEIGHT / max;
    uint64_t whole = sum * COLUMN_HEIGHT / max;
    if (sum > 0 && whole < COLUMN_SEEN) {
        whole = COLUMN_SEEN;
        lower = column->lower > 0 ? whole : 0;
    }
    const uint64_t pieces[][3] = {{1, bottom - lower, lower}, {5, bottom - whole, whole - lower}};
    for (size_t i = 0; i < sizeof pieces / sizeof pieces[0]; i++) {
        if (pieces[i][2] == 0) continue;
        (void)fprintf(paper->out,
                      "<rect class=\"t%" PRIu64 "\" y=\"%" PRIu64 "\" height=\"%" PRIu64 "\"",
                      pieces[i][0], pieces[i][1], pieces[i][2]);
        write_share(paper, "x", x + width / 8);
        write_share(paper, "width", width * 3 / 4);
        (void)fputs("/>\n", paper->out);
    }
    char number[KZ_PHRASE_SIZE];
    kz_html_number(paper, sum, number);
    (void)fprintf(paper->out, "<text class=\"value%s\" y=\"%" PRIu64 "\"", sum == max ? " top" : "",
                  bottom - whole - 6);
    write_share(paper, "x", x + width / 2);
    (void)fprintf(paper->out, ">%s</text>\n<text class=\"label\" y=\"%" PRIu64 "\"", number,
                  bottom + LABEL_HEIGHT - 6);
    write_share(paper, "x", x + width / 2);
    (void)fprintf(paper->out, ">%s</text>\n", column->label);
}

void kz_chart_columns(const struct kz_html *paper, const struct kz_column *columns, uint32_t count)
{
    uint64_t max = 0;
    for (uint32_t i = 0; i < count; i++) {
        uint64_t sum = columns[i].lower + columns[i].upper;
        if (sum > max) max = sum;
    }
    if (max == 0) return;

    (void)fprintf(paper->out, "<svg class=\"columns%s\" width=\"100%%\" height=\"%d\">\n",
                  count >= CROWDED ? " crowded" : "", VALUE_HEIGHT + COLUMN_HEIGHT + LABEL_HEIGHT);
    for (uint32_t i = 0; i < count; i++) {
        uint64_t x = (uint64_t)i * WHOLE / count;
        (void)fprintf(paper->out, "<g%s>\n", i % 2 == 1 ? " class=\"odd\"" : "");
        draw_column(paper, &columns[i], x, WHOLE / count, max);
        (void)fputs("</g>\n", paper->out);
    }
    (void)fprintf(paper->out, "<line x2=\"100%%\" y1=\"%d\" y2=\"%d\"/>\n</svg>\n",
                  VALUE_HEIGHT + COLUMN_HEIGHT, VALUE_HEIGHT + COLUMN_HEIGHT);
}
