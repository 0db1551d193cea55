/* SPDX-License-Identifier: Apache-2.0 */
/* The command `checkpoint`, which prints the latest signed checkpoint. It searches ever larger
 * ranges at the end of the ledger until it finds one. */
#include "client/cli/cli.h"

#include "client/replay/proof/signed_checkpoint.h"
#include "statemachine/record/record.h"

#include <stdio.h>
#include <string.h>

#define TIMEOUT_MS  10000
#define TURN_MS     1000
#define FIRST_SPAN  1024 /* The number of entries in the first search. */
#define SPAN_FACTOR 64

struct search {
    uint64_t to;
    bool ended;
    bool is_refused;
    /* The latest checkpoint found so far, or all zeros if none has been found. */
    struct kz_checkpoint_fields found;
};

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    struct search *search = data;
    struct kz_entry entry;

    search->is_refused = entries == NULL;
    if (entries == NULL) return;
    for (uint32_t i = 0; i < count; i++) {
        search->ended |= entries[i].index >= search->to;
        if (kz_record_type(entries[i].record) != KZ_CHECKPOINT) continue;
        if (kz_record_decode(entries[i].record, entries[i].size, &entry) == KZ_OK)
            search->found = entry.checkpoint;
    }
}

/* Searches the last SPAN entries of the ledger for a checkpoint, and stores the latest one in
 * SEARCH. OUT_CLUSTER receives the cluster ID, and OUT_CODE the exit code. Any error is reported.
 * Returns true if no checkpoint was found and older entries remain to be searched. */
static bool search_span(const struct cli *cli, uint64_t span, struct search *search,
                        uint8_t out_cluster[static KZ_ID_SIZE], int *out_code)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS,
                                            .freshness = kz_cli_freshness(cli)};
    struct kezek_connection *connection = kz_cli_connect(cli, cli->local, TIMEOUT_MS);
    *out_code = EXIT_USAGE;
    if (connection == NULL) return false;

    const struct kezek_answer *answer = kezek_ask(connection, &question);
    if (answer->code != KEZEK_OK) {
        *out_code = kz_cli_fail_answer(answer);
        kezek_disconnect(connection);
        return false;
    }
    memcpy(out_cluster, answer->status->cluster, KZ_ID_SIZE);
    *search = (struct search){.to = answer->status->applied_index};
    uint64_t from = search->to > span ? search->to - span + 1 : 1;
    (void)kezek_client_watch(kezek_connection_client(connection), from, on_entries, search, NULL);
    while (!search->ended && !search->is_refused)
        kezek_connection_turn(connection, TURN_MS);
    *out_code = search->is_refused ? kz_cli_fail_watch_refused(kezek_connection_client(connection))
                                   : EXIT_OK;
    kezek_disconnect(connection);
    return !search->is_refused && search->found.at == 0 && from > 1;
}

int kz_cli_checkpoint(const struct cli *cli, const struct subcommand *self)
{
    uint8_t cluster[KZ_ID_SIZE];
    char text[KZ_SIGNED_CHECKPOINT_SIZE];
    struct search search = {0};
    int code;
    (void)self;

    for (uint64_t span = FIRST_SPAN; search_span(cli, span, &search, cluster, &code);)
        span *= SPAN_FACTOR;
    if (code != EXIT_OK) return code;
    if (search.found.at == 0) {
        return kz_cli_fail(EXIT_NOT_FOUND, "the nodes have not signed a checkpoint yet; they sign "
                                           "the first one when all members run this version");
    }
    (void)kz_signed_checkpoint_format(cluster, &search.found, text);
    (void)fputs(text, stdout);
    return EXIT_OK;
}
