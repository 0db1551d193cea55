/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the current members. The queries are linearizable, because a node that lags or is cut off
 * would list outdated ones. */
#include "client/cli/endpoints/member_discovery.h"

struct member_search {
    enum kz_discovery outcome;
    struct kz_endpoint_set *members;
};

struct seed_query {
    struct member_search *search;
    const struct kz_endpoint *seed;
    struct kezek_question question;
};

static void on_answer(void *data, const struct kezek_answer *answer)
{
    struct seed_query *query = data;
    struct member_search *search = query->search;

    if (search->outcome == KZ_DISCOVERY_CONFIRMED) return;
    if (answer->code == KEZEK_PROTOCOL && query->question.what == KEZEK_ASK_NODES) {
        query->question.what = KEZEK_ASK_MEMBERS; /* The node runs an older version. */
        kz_endpoint_ask(query->seed, &query->question, on_answer, query);
    } else if (answer->code == KEZEK_REFUSED) {
        search->outcome = KZ_DISCOVERY_REFUSED;
    } else if (answer->code == KEZEK_OK && answer->members->count > 0) {
        search->outcome = KZ_DISCOVERY_CONFIRMED;
        search->members->count = 0;
        for (uint32_t i = 0; i < answer->members->count; i++) {
            const struct kezek_member *member = &answer->members->members[i];
            kz_endpoint_set_add(search->members, member->id, member->client);
        }
    }
}

enum kz_discovery kz_member_discovery_run(struct kz_endpoint_set *seeds, uint32_t timeout_ms,
                                          struct kz_endpoint_set *out_members)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_NODES,
                                            .timeout_ms = timeout_ms};
    struct member_search search = {KZ_DISCOVERY_UNANSWERED, out_members};
    struct seed_query queries[KZ_ENDPOINTS_MAX];

    for (unsigned i = 0; i < seeds->count; i++) {
        queries[i] = (struct seed_query){&search, &seeds->endpoints[i], question};
        kz_endpoint_ask(queries[i].seed, &question, on_answer, &queries[i]);
    }
    while (search.outcome != KZ_DISCOVERY_CONFIRMED && kz_endpoint_set_turn(seeds)) {
    }
    kz_endpoint_set_close(seeds);
    return search.outcome;
}
