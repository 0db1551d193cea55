/* SPDX-License-Identifier: Apache-2.0 */
/* Asks each voter for its status. Every check opens a new connection, because a firewall may let
 * established ones through. It uses a temporary key, so that it needs no file. */
#include "client/services/gateway/api/services/voter_probe.h"

#include "client/common/process/logger.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/record/record.h"

#include <inttypes.h>
#include <kezek/kezek_uv.h>
#include <stdlib.h>
#include <string.h>

#define INTERVAL_MS 10000

struct probed_voter {
    uint64_t id; /* It is 0 in an unused slot. */
    char address[KEZEK_ADDRESS_SIZE];
    char endpoints[2 * KEZEK_ADDRESS_SIZE]; /* That address, and the one in the cluster file. */
    struct kezek_uv *connection;            /* It is NULL between two checks. */
    bool is_checked;
    bool is_unreachable;
};

struct kz_voter_probe {
    uv_timer_t timer;
    struct probed_voter voters[KZ_MEMBERS_MAX]; /* In the order of the members. */
};

static void disconnect(struct probed_voter *voter)
{
    if (voter->connection == NULL) return;
    kezek_client_cancel(kezek_uv_client(voter->connection), voter);
    kezek_uv_close(voter->connection, NULL, NULL);
    voter->connection = NULL;
}

/* Ends a check. FAILURE is NULL if the voter has responded. */
static void conclude(struct probed_voter *voter, const char *failure)
{
    if (failure != NULL && !voter->is_unreachable) {
        bool is_dns = strstr(failure, "DNS lookup") != NULL; /* That message has its own advice. */
        kz_logger_write(KZ_LEVEL_WARNING, "voter_unreachable node=%" PRIu64 " reason=%s%s%s",
                        voter->id, failure,
                        is_dns ? "" : "; start that node, or let this machine connect to ",
                        is_dns ? "" : voter->address);
    }
    if (failure == NULL && voter->is_unreachable)
        kz_logger_write(KZ_LEVEL_INFO, "voter_reachable node=%" PRIu64, voter->id);
    voter->is_checked = true;
    voter->is_unreachable = failure != NULL;
    disconnect(voter);
}

static void on_status(void *data, const struct kezek_answer *answer)
{
    struct probed_voter *voter = data;

    if (answer->code != KEZEK_OK) {
        conclude(voter, answer->text);
    } else {
        conclude(voter, answer->status->node == voter->id ? NULL : "another node has its address");
    }
}

/* libkezek retries until its timeout, so a node's restart is not reported. */
static void check(uv_loop_t *loop, struct probed_voter *voter)
{
    const struct kezek_options options = {sizeof options, .endpoints = voter->endpoints,
                                          .key_file = "", .any_node = true};
    const struct kezek_question query = {sizeof query, .what = KEZEK_ASK_STATUS,
                                         .freshness = KEZEK_LOCAL};
    struct kezek_error error;

    if (voter->id == 0 || voter->connection != NULL) return;
    voter->connection = kezek_uv_open(loop, &options, &error);
    if (voter->connection == NULL || kezek_client_ask(kezek_uv_client(voter->connection), &query,
                                                      on_status, voter, &error) != KEZEK_OK)
        conclude(voter, error.text);
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_voter_probe *probe = timer->data;

    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++)
        check(timer->loop, &probe->voters[i]);
}

void kz_voter_probe_update(struct kz_voter_probe *probe, const struct kezek_members *members,
                           const struct kz_trusted_cluster *cluster)
{
    static const struct kezek_member none;

    KZ_ASSERT(members->count <= KZ_MEMBERS_MAX);
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        struct probed_voter *voter = &probe->voters[i];
        bool is_wanted = members->count > 1 && i < members->count &&
                         strcmp(members->members[i].role, "voter") == 0;
        const struct kezek_member *member = is_wanted ? &members->members[i] : &none;

        if (voter->id == member->id && strcmp(voter->address, member->client) == 0) continue;
        disconnect(voter);
        *voter = (struct probed_voter){.id = member->id};
        memcpy(voter->address, member->client, sizeof voter->address);
        char *end = stpcpy(voter->endpoints, voter->address);
        for (unsigned j = 0; j < cluster->count; j++)
            if (cluster->nodes[j].id == voter->id &&
                strcmp(cluster->nodes[j].own, voter->address) != 0)
                (void)snprintf(end, KEZEK_ADDRESS_SIZE + 1, ",%s", cluster->nodes[j].own);
        check(probe->timer.loop, voter);
    }
}

void kz_voter_probe_write_samples(const struct kz_voter_probe *probe, const char *name, FILE *out)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        const struct probed_voter *voter = &probe->voters[i];
        int label_size = (int)strcspn(voter->address, "\"\\\n");

        if (voter->is_checked)
            (void)fprintf(out, "%s{node=\"%" PRIu64 "\",address=\"%.*s\"} %d\n", name, voter->id,
                          label_size, voter->address, !voter->is_unreachable);
    }
}

struct kz_voter_probe *kz_voter_probe_open(uv_loop_t *loop)
{
    struct kz_voter_probe *probe = kz_allocator_system.allocate(NULL, sizeof *probe);

    (void)uv_timer_init(loop, &probe->timer);
    probe->timer.data = probe;
    (void)uv_timer_start(&probe->timer, on_timer, INTERVAL_MS, INTERVAL_MS);
    return probe;
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void kz_voter_probe_close(struct kz_voter_probe *probe)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++)
        disconnect(&probe->voters[i]);
    uv_close((uv_handle_t *)&probe->timer, on_closed);
}
