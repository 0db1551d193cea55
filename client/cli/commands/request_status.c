/* SPDX-License-Identifier: Apache-2.0 */
/* The command `request`, which looks up the result of a command by its request id, for example
 * after the response was lost. */
#include "client/cli/cli.h"

#include "statemachine/base/hex.h"

static void add_request(struct row_builder *builder, const struct kezek_answer *answer)
{
    kz_cli_add_row(builder, KZ_ITEM_REQUEST, answer->outcome, "result …");
    if (answer->outcome->code == KEZEK_REFUSED) (void)kz_cli_fail(EXIT_OK, NEW_REQUEST_HINT);
}

int kz_cli_request(const struct cli *cli, const struct subcommand *self)
{
    struct row_builder builder = {0};
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_REQUEST};
    const char *id = kz_cli_value(cli, "id");

    if (id == NULL) {
        return kz_cli_fail_usage(self);
    }
    if (!kz_hex_read(id, question.request, sizeof question.request)) {
        return kz_cli_fail(EXIT_USAGE, "\"%s\" is not 32 hex digits", id);
    }
    return kz_cli_query(cli, &question, add_request, &builder, true, "entry with this request id");
}
