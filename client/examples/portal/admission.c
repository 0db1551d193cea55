/* SPDX-License-Identifier: Apache-2.0 */
/* Checks whether a territory takes an application (docs/reference/details.md). The gateway makes
 * these checks for the HTTP API. The rules do not, so a program that uses libkezek must. */
#include "family.h"

#include <jansson.h>
#include <stdio.h>
#include <time.h>

#define YEAR_MIN 2000
#define YEAR_MAX 2199
#define AGE_MAX  10 /* The limit in a territory that names no birth years. */

static int current_year(struct kezek_connection *connection, uint32_t territory)
{
    const struct kezek_answer *answer = ask(
        connection, (struct kezek_question){.what = KEZEK_ASK_TERRITORY, .territory = territory});

    if (answer->code != KEZEK_OK) fail("application", answer->text);
    /* The cluster's clock counts, and the sandbox can move it. */
    time_t local = answer->time / 1000 + (time_t)answer->territory->utc_offset_minutes * 60;
    return gmtime(&local)->tm_year + 1900;
}

void check_admission(struct kezek_connection *connection, uint32_t territory, int birth_year)
{
    const struct kezek_answer *answer =
        ask(connection, (struct kezek_question){.what = KEZEK_ASK_DETAILS, .territory = territory});
    json_t *details = answer->code == KEZEK_OK
                          ? json_loads(answer->details->content, JSON_REJECT_DUPLICATES, NULL)
                          : NULL;
    bool is_closed = json_is_object(json_object_get(details, "closed"));
    int from = 0;
    int to = 0;

    (void)json_unpack(details, "{s{sisi}}", "birth_years", "from", &from, "to", &to);
    json_decref(details);
    if (is_closed) fail("application", "this territory takes no new applications");

    if (from < YEAR_MIN || from > to || to > YEAR_MAX) { /* The range is missing or invalid. */
        from = current_year(connection, territory) - AGE_MAX;
        to = YEAR_MAX;
    }
    if (birth_year < from || birth_year > to) {
        char reason[100];
        (void)snprintf(reason, sizeof reason, "this territory takes no children born %s %d",
                       birth_year < from ? "before" : "after", birth_year < from ? from : to);
        fail("application", reason);
    }
}
