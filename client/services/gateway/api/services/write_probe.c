/* SPDX-License-Identifier: Apache-2.0 */
/* Queries the leader for its members and then for its status, and derives a verdict from both. */
#include "client/services/gateway/api/services/write_probe.h"

#include "client/common/process/logger.h"
#include "client/lib/client_lifecycle.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/hex.h"
#include "statemachine/rules/machine.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define INTERVAL_MS 1000
#define RECHECK_MS  200  /* The interval while a failure is not reported yet. */
#define GRACE_MS    3000 /* A shorter failure, such as a change of the leader, is not reported. */
#define EXPLANATION_MS 2000 /* The time to find any node that can say why there is no leader. */
/* A failed application expires, because a load balancer sends no more to a gateway that is not
 * ready. */
#define FAILED_APPLICATION_MS 60000

enum write_obstacle {
    OBSTACLE_NONE,
    OBSTACLE_NO_ANSWER,
    OBSTACLE_PROTOCOL,
    OBSTACLE_ROLE,
    OBSTACLE_LEADER,
    OBSTACLE_APPLICATION,
};

struct kz_write_probe {
    uv_timer_t timer;
    struct kezek_client *client;
    const struct kz_gateway *gateway;
    bool has_wrong_role; /* True if the key's default actor may not apply. */
    bool is_revoked;
    struct kz_error unanswered; /* Why the last linearizable query failed. */
    /* The last failed application, which counts until the time below. */
    struct kz_error application;
    uint64_t application_until_ms;
    uint64_t passed_ms; /* The time of the last successful check, or of the start. */
    enum write_obstacle reported;
    char problem[1024]; /* It is empty if there is none. */
};

static void on_timer(uv_timer_t *timer);

/* ---- Verdicts ---- */

static void pass(struct kz_write_probe *probe)
{
    if (probe->reported != OBSTACLE_NONE) kz_logger_write(KZ_LEVEL_INFO, "writes_available");
    probe->reported = OBSTACLE_NONE;
    probe->problem[0] = '\0';
    probe->passed_ms = uv_now(probe->timer.loop);
    (void)uv_timer_start(&probe->timer, on_timer, INTERVAL_MS, 0);
}

__attribute__((format(printf, 3, 4))) static void
fail(struct kz_write_probe *probe, enum write_obstacle obstacle, const char *format, ...)
{
    va_list arguments;
    bool is_lasting = uv_now(probe->timer.loop) - probe->passed_ms >= GRACE_MS;

    (void)uv_timer_start(&probe->timer, on_timer, is_lasting ? INTERVAL_MS : RECHECK_MS, 0);
    if (!is_lasting) return;
    char *cause = stpcpy(probe->problem, "cannot write: ");
    va_start(arguments, format);
    (void)vsnprintf(cause, sizeof probe->problem - strlen(probe->problem), format, arguments);
    va_end(arguments);
    if (obstacle != probe->reported)
        kz_logger_write(KZ_LEVEL_WARNING, "writes_unavailable reason=%s", cause);
    probe->reported = obstacle;
}

static void fail_without_answer(struct kz_write_probe *probe, const char *cause)
{
    fail(probe, OBSTACLE_NO_ANSWER,
         "no leader with a quorum is reachable (%s); check the nodes, and the firewall in front of "
         "their client ports",
         cause);
}

static void fail_for_role(struct kz_write_probe *probe)
{
    char key[2 * KZ_HASH_SIZE + 1];

    fail(probe, OBSTACLE_ROLE,
         "the gateway's key needs the role portal, but is revoked or has another role; unless that "
         "is intended, an administrator runs: kezek actor add --role portal --key-hash %s",
         kz_hex_write(kezek_client_key_hash(probe->client), KZ_HASH_SIZE, key));
}

/* ---- One check ---- */

static void ask(struct kz_write_probe *probe, const struct kezek_question *query,
                kezek_answer_callback callback)
{
    struct kezek_error error;

    if (kezek_client_ask(probe->client, query, callback, probe, &error) != KEZEK_OK)
        fail_without_answer(probe, error.text);
}

static void on_status(void *data, const struct kezek_answer *answer)
{
    struct kz_write_probe *probe = data;
    uint64_t now_ms = uv_now(probe->timer.loop);

    if (answer->code != KEZEK_OK) {
        fail_without_answer(probe, answer->text);
        return;
    }
    const struct kezek_status *leader = answer->status;
    /* Another obstacle explains the failed applications, so they do not outlast it. */
    if (probe->reported != OBSTACLE_NONE && probe->reported != OBSTACLE_APPLICATION)
        probe->application_until_ms = 0;

    if (!leader->ready) {
        fail(probe, OBSTACLE_LEADER, "the leader, node %" PRIu64 ", reports: %s", leader->node,
             leader->health);
    } else if (now_ms < probe->application_until_ms) {
        fail(probe, OBSTACLE_APPLICATION, "the last application failed: %s",
             probe->application.text);
    } else {
        pass(probe);
    }
}

static void on_explanation(void *data, const struct kezek_answer *answer)
{
    struct kz_write_probe *probe = data;

    if (answer->code == KEZEK_OK && !answer->status->ready) {
        fail(probe, OBSTACLE_NO_ANSWER,
             "no leader with a quorum is reachable; node %" PRIu64 " reports: %s",
             answer->status->node, answer->status->health);
    } else {
        fail_without_answer(probe, probe->unanswered.text);
    }
}

static void on_members(void *data, const struct kezek_answer *answer)
{
    struct kz_write_probe *probe = data;
    struct kezek_question query = {sizeof query, .what = KEZEK_ASK_STATUS,
                                   .freshness = KEZEK_LOCAL};
    /* Only a working mirror shows the key's other actors. */
    bool is_no_portal = kz_mirror_problem(probe->gateway->mirror) == NULL &&
                        kz_machine_portal_actor(kz_mirror_machine(probe->gateway->mirror),
                                                kezek_client_key_hash(probe->client), 0) == 0;

    if (answer->code == KEZEK_OK || answer->code == KEZEK_REFUSED)
        probe->is_revoked = answer->code == KEZEK_REFUSED;
    if (answer->code == KEZEK_REFUSED || (probe->has_wrong_role && is_no_portal)) {
        fail_for_role(probe);
    } else if (answer->code == KEZEK_PROTOCOL) {
        fail(probe, OBSTACLE_PROTOCOL, "%s", answer->text);
    } else if (answer->code != KEZEK_OK) {
        (void)kz_error_set(&probe->unanswered, KZ_UNAVAILABLE, "%s", answer->text);
        query.timeout_ms = EXPLANATION_MS;
        ask(probe, &query, on_explanation);
    } else {
        kz_voter_probe_update(probe->gateway->voter_probe, answer->members,
                              kz_client_cluster(probe->client));
        ask(probe, &query, on_status);
    }
}

static void on_timer(uv_timer_t *timer)
{
    const struct kezek_question query = {sizeof query, .what = KEZEK_ASK_MEMBERS,
                                         .freshness = KEZEK_LINEARIZABLE};
    ask(timer->data, &query, on_members);
}

/* ---- The interface ---- */

void kz_write_probe_note_state(struct kz_write_probe *probe, const struct kezek_state *state)
{
    uint8_t role = KZ_ROLE_NONE;

    probe->has_wrong_role =
        state->role != NULL &&
        kz_enum_name_find(&kz_role_names, state->role, strlen(state->role), &role) &&
        !kz_machine_role_may_write(role, KZ_APPLICATION);
}

void kz_write_probe_note_revoked(struct kz_write_probe *probe)
{
    probe->is_revoked = true;
}

bool kz_write_probe_is_revoked(const struct kz_write_probe *probe)
{
    return probe->is_revoked;
}

void kz_write_probe_note_outcome(struct kz_write_probe *probe, const struct kezek_outcome *outcome)
{
    /* A signed record comes from staff, and can fail because of its author or its format. */
    if (outcome->record == NULL || kz_record_type(outcome->record) != KZ_APPLICATION ||
        kz_record_is_signed(outcome->record))
        return;
    if (outcome->code == KEZEK_OK && !outcome->repeated) {
        probe->application_until_ms = 0;
    } else if (outcome->code == KEZEK_UNAVAILABLE || outcome->code == KEZEK_UNKNOWN ||
               outcome->code == KEZEK_BUSY) {
        (void)kz_error_set(&probe->application, KZ_UNAVAILABLE, "%s", outcome->text);
        probe->application_until_ms = uv_now(probe->timer.loop) + FAILED_APPLICATION_MS;
    }
}

const char *kz_write_probe_problem(const struct kz_write_probe *probe)
{
    return probe->problem[0] == '\0' ? NULL : probe->problem;
}

struct kz_write_probe *kz_write_probe_open(const struct kz_gateway *gateway)
{
    struct kz_write_probe *probe = kz_allocator_system.allocate(NULL, sizeof *probe);

    *probe =
        (struct kz_write_probe){.client = kezek_uv_client(gateway->kezek),
                                .gateway = gateway,
                                .passed_ms = uv_now(gateway->loop),
                                .problem = "no leader has confirmed yet that it accepts writes"};
    (void)uv_timer_init(gateway->loop, &probe->timer);
    probe->timer.data = probe;
    (void)uv_timer_start(&probe->timer, on_timer, 0, 0);
    return probe;
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void kz_write_probe_close(struct kz_write_probe *probe)
{
    kezek_client_cancel(probe->client, probe);
    uv_close((uv_handle_t *)&probe->timer, on_closed);
}
