/* SPDX-License-Identifier: Apache-2.0 */
/* Selects the format in which the list of findings is written. */
#include "client/replay/report/listing/listing.h"

void kz_listing_write(const struct kz_listing *listing, const char *format, const char *level,
                      const char *status, FILE *out)
{
    if (strcmp(format, "json") == 0)
        kz_listing_write_json(listing, level, status, out);
    else if (listing->list != NULL && strcmp(format, "csv") == 0)
        kz_listing_write_csv(listing, out);
    else if (listing->list != NULL)
        kz_listing_write_text(listing, out);
}
