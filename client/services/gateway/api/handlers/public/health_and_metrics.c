/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for the monitoring endpoints /livez, /readyz and /metrics. The reverse proxy is
 * responsible for hiding /metrics from the public. */
#include "client/replay/history/unpublished_places.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/handlers/public/events.h"
#include "client/services/gateway/api/services/notifier_probe.h"
#include "client/services/gateway/api/services/population_register.h"
#include "client/services/gateway/api/services/pseudonym_readiness.h"
#include "client/services/gateway/api/services/write_probe.h"
#include "client/services/gateway/witness/submitter.h"
#include "client/services/pseudonyms/client.h"
#include "client/services/shared/cluster_clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static void reply_text(struct kz_call *call, unsigned status, const char *text)
{
    kz_reply_bytes(call, status, "text/plain; version=0.0.4; charset=utf-8", text, strlen(text));
}

void kz_get_livez(struct kz_call *call)
{
    reply_text(call, 200, "alive\n");
}

/* Returns why families cannot get pseudonyms, or NULL if they can or if the gateway offers none. */
static const char *find_pseudonym_problem(const struct kz_gateway *gateway)
{
    if (gateway->pseudonym_readiness == NULL) return NULL;
    const char *problem = kz_pseudonym_readiness_problem(gateway->pseudonym_readiness);
    if (problem != NULL || kz_pseudonyms_supply(gateway->pseudonyms) > KZ_PSEUDONYM_STAFF_RESERVE)
        return problem;
    return "families cannot apply, because the pseudonym server has only its reserve for staff "
           "left; it refills at pseudonym-rate, or run: systemctl restart kezek-pseudonyms";
}

/* Returns why families cannot write through this gateway, or NULL if they can. A mirror that needs
 * an operator comes first. Its other problems are often consequences of the cluster's. */
static const char *find_problem(const struct kz_gateway *gateway)
{
    const char *problem = NULL;

    if (gateway->is_stopping) return "stopping";
    if (kz_mirror_stopped(gateway->mirror, NULL) == KZ_OK &&
        kz_mirror_cluster_mismatch(gateway->mirror, NULL) == KZ_OK)
        problem = kz_write_probe_problem(gateway->write_probe);
    if (problem == NULL) problem = kz_mirror_problem(gateway->mirror);
    if (problem != NULL) return problem;
    if (!kz_cluster_clock_is_known(gateway->clock)) return "no node has reported its time yet";
    return find_pseudonym_problem(gateway);
}

/* PROBLEM is NULL for a part that works, which SUCCESS then describes. */
static void reply_readiness(struct kz_call *call, const char *problem, const char *success)
{
    char text[4096];

    (void)snprintf(text, sizeof text, "%s\n", problem == NULL ? success : problem);
    reply_text(call, problem == NULL ? 200 : 503, text);
}

static void reply_channel_readiness(struct kz_call *call, const char *channel)
{
    char success[100];
    uint64_t accepted = 0;
    const char *problem =
        kz_notifier_probe_channel_problem(call->gateway->notifier_probe, channel, &accepted);

    (void)snprintf(success, sizeof success, "%" PRIu64 " %s accepted since the notifier started",
                   accepted, accepted == 1 ? "notification was" : "notifications were");
    reply_readiness(call, problem, success);
}

/* The parts are named in the query, because proxies hide exactly this path from the public. */
void kz_get_readyz(struct kz_call *call)
{
    const struct kz_notifier_probe *notifier = call->gateway->notifier_probe;
    char part[KZ_HTTP_HEAD_SIZE_MAX];

    if (!kz_http_request_field(call->request, "of", part, sizeof part)) {
        reply_readiness(call, find_problem(call->gateway), "ready");
    } else if (notifier == NULL) {
        kz_reply_error(call, "not_found", "this gateway has no notifier");
    } else if (strcmp(part, "notifier") == 0) {
        reply_readiness(call, kz_notifier_probe_problem(notifier), "ready");
    } else if (strcmp(part, "mail") == 0 || strcmp(part, "push") == 0 ||
               strcmp(part, "program") == 0) {
        reply_channel_readiness(call, part);
    } else {
        kz_reply_error(call, "invalid", "of: must be notifier, mail, push or program");
    }
}

static void write_metric(FILE *out, const char *name, const char *type, const char *help,
                         uint64_t value)
{
    (void)fprintf(out, "# HELP %s %s\n# TYPE %s %s\n%s %" PRIu64 "\n", name, help, name, type, name,
                  value);
}

static void write_readiness(FILE *out, const struct kz_gateway *gateway)
{
    const char *name = "kezek_gateway_voter_reachable";

    write_metric(out, "kezek_gateway_writable", "gauge",
                 "1 if the gateway has recently checked that families can write through it. If 0, "
                 "/readyz gives the reason.",
                 find_problem(gateway) == NULL);
    (void)fprintf(
        out,
        "# HELP %s 1 if a new connection from the gateway reaches the voter, otherwise 0. "
        "A cluster of one node has no sample.\n# TYPE %s gauge\n",
        name, name);
    kz_voter_probe_write_samples(gateway->voter_probe, name, out);
}

static void write_local_services(FILE *out, const struct kz_gateway *gateway)
{
    if (gateway->pseudonym_readiness != NULL) {
        write_metric(out, "kezek_gateway_pseudonyms_ready", "gauge",
                     "1 if the pseudonym server responds, has the keys that the ledger records, "
                     "and has pseudonyms left for families. If "
                     "0, nobody can apply, and /readyz gives the reason.",
                     find_pseudonym_problem(gateway) == NULL);
        write_metric(out, "kezek_gateway_pseudonyms_left", "gauge",
                     "Pseudonyms that the pseudonym server's rate limit allows now.",
                     kz_pseudonyms_supply(gateway->pseudonyms));
    }
    if (gateway->notifier_probe == NULL) return;
    write_metric(out, "kezek_gateway_notifier_up", "gauge",
                 "1 if the notifier responds, otherwise 0. Present only with the option messages.",
                 kz_notifier_probe_is_up(gateway->notifier_probe));
    (void)fputs(kz_notifier_probe_metrics(gateway->notifier_probe), out);
}

static void write_population(FILE *out, const struct kz_population_metrics *metrics)
{
    static const char *const results[KZ_POPULATION_RESULT_END] = {
        [KZ_POPULATION_CONFIRMED] = "confirmed",   [KZ_POPULATION_REFUSED] = "refused",
        [KZ_POPULATION_LIMITED] = "limited",       [KZ_POPULATION_FAILED] = "failed",
        [KZ_POPULATION_OVERLOADED] = "overloaded",
    };
    const char *name = "kezek_gateway_population_checks_total";

    write_metric(out, "kezek_gateway_population_register_up", "gauge",
                 "0 if the last run of the population register's program gave no answer, otherwise "
                 "1. Present only with the option population-program.",
                 metrics->is_up);
    (void)fprintf(out,
                  "# HELP %s Checks in the population register by result. After failed and "
                  "overloaded, the application is accepted unchecked.\n# TYPE %s counter\n",
                  name, name);
    for (unsigned i = 0; i < KZ_POPULATION_RESULT_END; i++)
        (void)fprintf(out, "%s{result=\"%s\"} %" PRIu64 "\n", name, results[i],
                      metrics->results[i]);
}

static void write_witness_gauge(FILE *out, const char *name, const char *help,
                                const struct kz_submitter *submitter,
                                uint64_t (*value_of)(const struct kz_witness *witness))
{
    unsigned count = 0;
    const struct kz_witness *witnesses = kz_submitter_witnesses(submitter, &count);

    if (count > 0) (void)fprintf(out, "# HELP %s %s\n# TYPE %s gauge\n", name, help, name);
    /* A witness's name has no character that a label would have to escape. */
    for (unsigned i = 0; i < count; i++)
        (void)fprintf(out, "%s{witness=\"%s\"} %" PRIu64 "\n", name, witnesses[i].key.name,
                      value_of(&witnesses[i]));
}

static uint64_t silence_of(const struct kz_witness *witness)
{
    return (uint64_t)kz_witness_silent_s(witness, time(NULL));
}

static uint64_t fork_of(const struct kz_witness *witness)
{
    return witness->state == KZ_WITNESS_FORK;
}

static uint64_t cosigned_size_of(const struct kz_witness *witness)
{
    return witness->cosigned_size;
}

static void write_witnesses(FILE *out, const struct kz_submitter *submitter)
{
    write_witness_gauge(out, "kezek_gateway_witness_silent_seconds",
                        "Time since the witness last cosigned, or since it was configured. Present "
                        "only with the option witness.",
                        submitter, silence_of);
    write_witness_gauge(
        out, "kezek_gateway_witness_fork",
        "1 if the witness has seen a history that this ledger does not continue, otherwise 0.",
        submitter, fork_of);
    write_witness_gauge(out, "kezek_gateway_witness_size",
                        "Number of entries that the witness last cosigned.", submitter,
                        cosigned_size_of);
}

static void write_response_times(FILE *out, const struct kz_http_metrics *http)
{
    static const char *const labels[KZ_CLASS_STREAM] = {
        [KZ_CLASS_READ] = "class=\"read\"",
        [KZ_CLASS_WRITE] = "class=\"write\"",
        [KZ_CLASS_CLAIM] = "class=\"claim\"",
    };
    const char *name = "kezek_gateway_response_seconds";

    (void)fprintf(
        out,
        "# HELP %s Time from a complete request until its response is ready, by class: "
        "read, write or claim. Event streams and long polls are excluded.\n# TYPE %s histogram\n",
        name, name);
    for (unsigned i = 0; i < KZ_CLASS_STREAM; i++)
        kz_histogram_write(&http->response_times[i], name, labels[i], out);
}

/* A mirror that is behind may lack the publication, so it reports nothing. */
static void write_unpublished_place(FILE *out, const struct kz_gateway *gateway)
{
    if (!kz_mirror_is_current(gateway->mirror)) return;

    const struct kz_machine *machine = kz_mirror_machine(gateway->mirror);
    const struct kz_unpublished_place oldest =
        kz_unpublished_places_oldest(kz_mirror_changes(gateway->mirror), machine);
    int64_t now = kz_cluster_clock_reached(gateway->clock, kz_machine_time(machine));

    write_metric(out, "kezek_gateway_unpublished_place_age_seconds", "gauge",
                 "Age of the oldest place that is reported but not published, or 0 if there is "
                 "none. Present only while the mirror is up to date.",
                 oldest.territory == 0 ? 0 : (uint64_t)(now - oldest.time) / 1000);
    write_metric(out, "kezek_gateway_unpublished_place_territory", "gauge",
                 "Number of the territory with the oldest unpublished place, or 0 if there is "
                 "none. Present only while the mirror is up to date.",
                 oldest.territory);
}

void kz_get_metrics(struct kz_call *call)
{
    const struct kz_gateway *gateway = call->gateway;
    const struct kz_http_metrics *http = kz_http_server_metrics(gateway->server);
    const char *name = "kezek_gateway_answers_total";
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);

    if (out == NULL) {
        reply_text(call, 503, "out of memory\n");
        return;
    }
    write_metric(out, "kezek_gateway_connections", "gauge", "Open connections.", http->open);
    write_metric(out, "kezek_gateway_listeners", "gauge",
                 "Open connections that are event streams.", http->listeners);
    write_metric(out, "kezek_gateway_waiting", "gauge",
                 "Requests and event streams that wait for their turn.",
                 kz_http_server_waiting_count(gateway->server));
    write_metric(out, "kezek_gateway_event_updates_total", "counter",
                 "Lists of free places and positions that were computed for event streams.",
                 kz_events_update_count(gateway->events));
    write_metric(out, "kezek_gateway_connections_refused_total", "counter",
                 "Connections and requests that were refused or closed for lack of connections, "
                 "streams or memory.",
                 http->refused);
    write_metric(out, "kezek_gateway_connections_timed_out_total", "counter",
                 "Connections closed because the client was too slow.", http->timed_out);
    (void)fprintf(out, "# HELP %s HTTP responses by status class.\n# TYPE %s counter\n", name,
                  name);
    for (unsigned i = 2; i < 6; i++)
        (void)fprintf(out, "%s{status=\"%uxx\"} %" PRIu64 "\n", name, i, http->responses[i]);
    write_response_times(out, http);
    write_metric(out, "kezek_gateway_applied_index", "gauge",
                 "Index of the last entry that the gateway's mirror has applied.",
                 kz_mirror_applied(gateway->mirror));
    write_metric(out, "kezek_gateway_current", "gauge",
                 "1 if the gateway's mirror is up to date with the cluster, otherwise 0.",
                 kz_mirror_is_current(gateway->mirror));
    write_metric(
        out, "kezek_gateway_disk_errors_total", "counter",
        "Failed reads, writes and syncs in the data directory that did not stop the gateway.",
        kz_mirror_disk_error_count(gateway->mirror));
    write_metric(out, "kezek_gateway_image_age_seconds", "gauge",
                 "Age of the newest state image, or the time since the start if there is none.",
                 kz_mirror_image_age_seconds(gateway->mirror));
    write_unpublished_place(out, gateway);
    write_readiness(out, gateway);
    write_local_services(out, gateway);
    if (gateway->population != NULL)
        write_population(out, kz_population_metrics(gateway->population));
    if (gateway->submitter != NULL) write_witnesses(out, gateway->submitter);
    (void)fclose(out);
    reply_text(call, 200, text);
    free(text);
}
