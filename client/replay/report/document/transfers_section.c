/* SPDX-License-Identifier: Apache-2.0 */
/* The report's section on transfers. It has only totals over all territories, and no entry index,
 * date or kindergarten from which a reader could tell the members of a transfer. */
#include "client/replay/report/document/sections.h"

static void write_row(const struct kz_html *html, enum kz_transfer_shape shape,
                      const struct kz_transfer_totals *totals)
{
    (void)fputs("<tr>", html->out);
    kz_html_message(html, "td", kz_transfer_shape_name(shape));
    kz_html_put_number(html, "td", totals->begun);
    kz_html_put_number(html, "td", totals->completed);
    kz_html_put_number(html, "td", totals->cancelled);
    (void)fputs("</tr>\n", html->out);
}

void kz_section_transfers(const struct kz_html *html, const struct kz_report_data *data)
{
    const struct kz_transfer_counts *counts = &data->statistics->transfers;
    if (!kz_transfer_counts_any(counts)) return;

    uint64_t moved = 0;
    uint64_t before = 0;
    uint64_t open = 0;
    for (enum kz_transfer_shape shape = 0; shape < KZ_SHAPE_END; shape++) {
        uint64_t member_count = (uint64_t)shape + 1;
        moved += member_count * counts->totals[shape].completed;
        before += counts->totals[shape].before;
        open += counts->totals[shape].open;
    }
    (void)fputs("<section>\n", html->out);
    kz_html_message(html, "h2", "transfers");
    kz_html_message(html, "p", "transfers_moved");
    kz_html_put_number(html, "p class=\"figure\"", moved);
    kz_html_message(html, "p", "transfers_note");
    (void)fputs("<table class=\"wide\">\n<tr><th></th>", html->out);
    kz_html_message(html, "th", "begun");
    kz_html_message(html, "th", "completed");
    kz_html_message(html, "th", "cancelled");
    (void)fputs("</tr>\n", html->out);
    for (enum kz_transfer_shape shape = 0; shape < KZ_SHAPE_END; shape++)
        write_row(html, shape, &counts->totals[shape]);
    (void)fputs("</table>\n", html->out);
    if (before > 0) kz_html_count(html, "p class=\"quiet\"", "transfers_before", before);
    if (open > 0) kz_html_count(html, "p class=\"quiet\"", "transfers_open", open);
    (void)fputs("</section>\n", html->out);
}
