/* SPDX-License-Identifier: Apache-2.0 */
/* The HTML writer: localized numbers and dates, escaping, and simple elements. */
#include "client/replay/report/document/html_writer.h"

#include "statemachine/record/date.h"

#include <inttypes.h>
#include <string.h>

/* ---- Formatting values ---- */

void kz_html_number(const struct kz_html *html, uint64_t number, char out[static KZ_PHRASE_SIZE])
{
    uint64_t power = 1;
    while (number / power >= 1000)
        power *= 1000;
    (void)snprintf(out, KZ_PHRASE_SIZE, "%" PRIu64, number / power);
    for (power /= 1000; power > 0; power /= 1000) {
        char rest[4];
        char longer[KZ_PHRASE_SIZE];
        (void)snprintf(rest, sizeof rest, "%03u", (unsigned)(number / power % 1000));
        const struct kz_placeholder fillings[] = {{"thousands", out}, {"rest", rest}};
        kz_catalogue_format(html->catalogue, "number", "thousands", fillings, 2, longer,
                            sizeof longer);
        memcpy(out, longer, sizeof longer);
    }
}

void kz_html_date(const struct kz_html *html, int32_t date, char out[static KZ_PHRASE_SIZE])
{
    int year = 0;
    int month = 0;
    int day = 0;
    char years[12];
    char number[12];
    char days[12];
    char name[KZ_PHRASE_SIZE];
    kz_date_to_civil(date, &year, &month, &day);
    (void)snprintf(years, sizeof years, "%d", year);
    (void)snprintf(number, sizeof number, "%d", month);
    (void)snprintf(days, sizeof days, "%d", day);
    kz_catalogue_format(html->catalogue, "month", number, NULL, 0, name, sizeof name);
    const struct kz_placeholder fillings[] = {{"year", years}, {"month", name}, {"day", days}};
    kz_catalogue_format(html->catalogue, "date", "full", fillings, 3, out, KZ_PHRASE_SIZE);
}

void kz_html_share(const struct kz_html *html, uint64_t part, uint64_t whole,
                   char out[static KZ_PHRASE_SIZE])
{
    char percent[24];
    (void)snprintf(percent, sizeof percent, "%" PRIu64, (part * 200 + whole) / (2 * whole));
    const struct kz_placeholder filling = {"n", percent};
    kz_catalogue_format(html->catalogue, "number", "percent", &filling, 1, out, KZ_PHRASE_SIZE);
}

/* ---- Writing elements ---- */

void kz_html_text(const struct kz_html *html, const char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        switch (text[i]) {
        case '&': (void)fputs("&amp;", html->out); break;
        case '<': (void)fputs("&lt;", html->out); break;
        case '>': (void)fputs("&gt;", html->out); break;
        case '"': (void)fputs("&quot;", html->out); break;
        default: (void)fputc(text[i], html->out);
        }
    }
}

void kz_html_put(const struct kz_html *html, const char *tag, const char *text)
{
    (void)fprintf(html->out, "<%s>", tag);
    kz_html_text(html, text, strlen(text));
    (void)fprintf(html->out, "</%.*s>\n", (int)strcspn(tag, " "), tag);
}

void kz_html_put_number(const struct kz_html *html, const char *tag, uint64_t number)
{
    char text[KZ_PHRASE_SIZE];
    kz_html_number(html, number, text);
    kz_html_put(html, tag, text);
}

void kz_html_fill(const struct kz_html *html, const char *tag, const char *name,
                  const struct kz_placeholder *fillings, size_t count)
{
    char text[KZ_HTML_MESSAGE_SIZE];
    kz_catalogue_format(html->catalogue, "report", name, fillings, count, text, sizeof text);
    kz_html_put(html, tag, text);
}

void kz_html_message(const struct kz_html *html, const char *tag, const char *name)
{
    kz_html_fill(html, tag, name, NULL, 0);
}

void kz_html_count(const struct kz_html *html, const char *tag, const char *name, uint64_t number)
{
    char text[KZ_PHRASE_SIZE];
    kz_html_number(html, number, text);
    const struct kz_placeholder filling = {"n", text};
    kz_html_fill(html, tag, name, &filling, 1);
}

void kz_html_begin_check(const struct kz_html *html, const char *class, const char *icon,
                         const char *title)
{
    (void)fprintf(html->out,
                  "<li class=\"%s\"><svg width=\"24\" height=\"24\" aria-hidden=\"true\">%s</svg>",
                  class, icon);
    kz_html_message(html, "b", title);
    (void)fputs("<br>", html->out);
}

void kz_html_check(const struct kz_html *html, const char *class, const char *icon,
                   const char *title, const char *detail, uint64_t number)
{
    kz_html_begin_check(html, class, icon, title);
    kz_html_count(html, "small", detail, number);
    (void)fputs("</li>\n", html->out);
}
