/* SPDX-License-Identifier: Apache-2.0 */
/* The command `pseudonyms accept`, with which an administrator replaces the recorded fingerprint of
 * the pseudonym keys. */
#include "client/cli/cli.h"

#include "statemachine/record/key_fingerprint.h"

#include <string.h>
#include <time.h>

#define TIMEOUT_MS    10000
#define TURN_MS       1000
#define WAITING_YEARS 6

struct acceptance {
    const struct cli *cli;
    bool is_done;
    int code;
};

/* The rules refuse every fingerprint entry. Their result `invalid` means that an administrator of
 * all territories wrote it, and that it takes effect. */
static int report(const struct cli *cli, const struct kezek_outcome *outcome)
{
    if (outcome->result == NULL)
        return kz_cli_fail(kz_cli_exit_code(outcome->code, NULL), "%s; run the command again",
                           outcome->text);
    if (strcmp(outcome->result, "conflict") == 0)
        return kz_cli_fail(EXIT_CONFLICT, "conflict: %s", outcome->text);
    if (outcome->reason != NULL && strcmp(outcome->reason, "other_actor") == 0)
        return kz_cli_fail(EXIT_NOT_ALLOWED, "not_allowed: %s", outcome->text);
    if (strcmp(outcome->result, "invalid") != 0 || kz_record_actor(outcome->record) == 0)
        return kz_cli_fail(EXIT_NOT_ALLOWED,
                           "not_allowed: only an administrator of all territories can accept other "
                           "pseudonym keys; `kezek actor list` shows the roles");
    (void)kz_cli_fail(EXIT_OK,
                      "gateways now use only these keys; a child who applied under other keys is "
                      "no longer recognized by identity number");
    return kz_cli_print_one(cli, json_pack("{sI}", "index", (json_int_t)outcome->index));
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct acceptance *acceptance = data;

    acceptance->is_done = true;
    acceptance->code = report(acceptance->cli, outcome);
    if (acceptance->code != EXIT_OK && outcome->result != NULL)
        kz_cli_warn_of_used_request(acceptance->cli, outcome);
}

static int submit(const struct cli *cli, struct kezek_connection *connection,
                  const struct kz_fingerprint *fingerprint)
{
    struct acceptance acceptance = {.cli = cli};
    struct kezek_error error;
    uint8_t request[KZ_ID_SIZE];
    uint8_t record[KZ_RECORD_SIZE_MAX];

    memcpy(request, cli->request, sizeof request);
    if (!kz_has_request(request) && kezek_draw_request(request, &error) != KEZEK_OK)
        return kz_cli_fail(EXIT_REFUSED, "%s", error.text);
    size_t size = kz_fingerprint_encode(fingerprint, request, cli->actor, record);
    if (kezek_client_submit_record(kezek_connection_client(connection), record, size, on_outcome,
                                   &acceptance, &error) != KEZEK_OK)
        return kz_cli_fail(kz_cli_exit_code(error.code, NULL), "%s", error.text);
    while (!acceptance.is_done)
        kezek_connection_turn(connection, TURN_MS);
    return acceptance.code;
}

/* Returns a birth year of children who may be waiting now for which FINGERPRINT has no key, or 0.
 */
static int find_missing_year(const struct kz_fingerprint *fingerprint)
{
    time_t now = time(NULL);
    struct tm today;

    (void)gmtime_r(&now, &today);
    for (int year = today.tm_year + 1900 - WAITING_YEARS; year <= today.tm_year + 1900; year++)
        if (!kz_fingerprint_has_year(fingerprint, (unsigned)year % KZ_FINGERPRINT_YEARS))
            return year;
    return 0;
}

int kz_cli_pseudonyms_accept(const struct cli *cli, const struct subcommand *self)
{
    const char *text = kz_cli_value(cli, "fingerprint");
    struct kz_fingerprint fingerprint;

    if (text == NULL) return kz_cli_fail_usage(self);
    if (!kz_fingerprint_parse(text, strlen(text), &fingerprint))
        return kz_cli_fail(EXIT_USAGE,
                           "the fingerprint must be the line of %zu characters that `kezek-gateway "
                           "keys --fingerprint --pseudonym-keys FILE` prints, not \"%.30s\" (%zu)",
                           KZ_FINGERPRINT_TEXT_SIZE, text, strlen(text));
    int year = find_missing_year(&fingerprint);
    if (year != 0)
        return kz_cli_fail(EXIT_USAGE,
                           "this key file has no key for %d, so it is incomplete; use a complete "
                           "copy, or generate new keys",
                           year);
    struct kezek_connection *connection = kz_cli_connect(cli, false, TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;
    int code = submit(cli, connection, &fingerprint);
    kezek_disconnect(connection);
    return code;
}
