/* SPDX-License-Identifier: Apache-2.0 */
/* The command `territory open`, which removes the key `closed` from a territory's details. */
#include "client/cli/territories/kato_details.h"
#include "client/cli/territories/stored_territory.h"

#define TIMEOUT_MS 10000

static void warn_of_omissions(const struct kz_stored_territory *stored, uint32_t kindergartens)
{
    if (kindergartens == 0) {
        (void)kz_cli_fail(EXIT_OK,
                          "warning: territory %u has no open kindergarten, so no family can get a "
                          "place; add one with `kezek kindergarten set`",
                          stored->number);
    }
    if (json_object_get(stored->details, "phone") == NULL &&
        json_object_get(stored->details, "address") == NULL) {
        (void)kz_cli_fail(EXIT_OK,
                          "warning: territory %u has no phone or address, so families cannot "
                          "contact its department; add them with `kezek details set`",
                          stored->number);
    }
}

static int open_territory(const struct cli *cli, const struct subcommand *self,
                          struct kezek_connection *connection, struct kz_stored_territory *stored)
{
    char content[KZ_DETAILS_SIZE_MAX + 1];
    uint32_t kindergartens = 0;

    int code = kz_stored_territory_fetch(connection, &stored, 1);
    if (code != EXIT_OK) return code;
    if (!stored->exists)
        return kz_cli_fail(EXIT_NOT_FOUND, "there is no territory %u", stored->number);

    const json_t *closed = json_object_get(stored->details, "closed");
    const json_t *successor = json_object_get(closed, "merged_into");
    if (closed == NULL) return kz_cli_fail(EXIT_OK, "territory %u is already open", stored->number);
    if (successor != NULL) {
        return kz_cli_fail(EXIT_REFUSED,
                           "territory %u cannot be opened, because it was merged into territory "
                           "%" JSON_INTEGER_FORMAT "; see docs/using/reorganising.md",
                           stored->number, json_integer_value(successor));
    }
    (void)json_object_del(stored->details, "closed");
    if (!kz_kato_details_encode(stored->details, content))
        return kz_cli_fail(
            EXIT_REFUSED,
            "the details of territory %u are too large; shorten them with `kezek details set`",
            stored->number);
    code = kz_stored_territory_count_kindergartens(connection, stored->number, &kindergartens);
    if (code == EXIT_OK) code = kz_cli_submit_details(cli, self, content, stored->details_revision);
    if (code == EXIT_OK) warn_of_omissions(stored, kindergartens);
    return code;
}

int kz_cli_territory_open(const struct cli *cli, const struct subcommand *self)
{
    uint64_t number = 0;

    if (kz_cli_value(cli, "territory") == NULL) return kz_cli_fail_usage(self);
    if (!kz_cli_number_value(cli, "territory", 1, UINT32_MAX, &number)) return EXIT_USAGE;
    struct kezek_connection *connection = kz_cli_connect(cli, false, TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;

    struct kz_stored_territory stored = {.number = (uint32_t)number};
    int code = open_territory(cli, self, connection, &stored);
    json_decref(stored.details);
    kezek_disconnect(connection);
    return code;
}
