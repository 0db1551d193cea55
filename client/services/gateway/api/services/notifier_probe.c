/* SPDX-License-Identifier: Apache-2.0 */
/* Probes the notifier with a request for its metrics. If it does not respond, its disk probe may
 * know why. */
#include "client/services/gateway/api/services/notifier_probe.h"

#include "client/common/process/logger.h"
#include "client/common/protocol/oldest_release.h"
#include "client/services/shared/ipc/server.h"
#include "log/files/directory.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/status.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#define INTERVAL_MS 1000

struct kz_notifier_probe {
    uv_timer_t timer;
    struct kz_ipc_client *notifier;
    struct kz_ipc_client *disk;
    json_t *response; /* The last one, or NULL. */
    bool is_up;
    bool is_failure_logged;
    struct kz_error failure;      /* Why the notifier is not up. */
    struct kz_error disk_failure; /* The more precise cause, unless its status is KZ_OK. */
};

static void on_timer(uv_timer_t *timer);

static void on_disk_response(void *data, const char *line)
{
    struct kz_notifier_probe *probe = data;

    probe->disk_failure.status = KZ_OK;
    if (line != NULL && line[0] != '\0')
        (void)kz_error_set(&probe->disk_failure, KZ_IO, "the notifier is hung: %s", line);
}

static void on_response(void *data, const char *line)
{
    struct kz_notifier_probe *probe = data;

    if (uv_is_closing((uv_handle_t *)&probe->timer)) return;
    json_decref(probe->response);
    probe->response = line == NULL ? NULL : json_loads(line, 0, NULL);
    probe->is_up = line != NULL;
    if (probe->is_up && probe->is_failure_logged) kz_logger_write(KZ_LEVEL_INFO, "notifier_up");
    if (probe->is_up) {
        probe->disk_failure.status = KZ_OK;
    } else {
        (void)kz_error_set(&probe->failure, KZ_UNAVAILABLE,
                           "the notifier %s; see `systemctl status kezek-messages`",
                           kz_ipc_client_failure(probe->notifier));
        kz_ipc_client_send(probe->disk, "", on_disk_response, probe);
    }
    if (!probe->is_up && !probe->is_failure_logged)
        kz_logger_write(KZ_LEVEL_WARNING, "notifier_down reason=%s", probe->failure.text);
    probe->is_failure_logged = !probe->is_up;
    (void)uv_timer_start(&probe->timer, on_timer, INTERVAL_MS, 0);
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_notifier_probe *probe = timer->data;
    kz_ipc_client_send(probe->notifier, KZ_NOTIFIER_METRICS_REQUEST, on_response, probe);
}

struct kz_notifier_probe *kz_notifier_probe_open(uv_loop_t *loop, struct kz_ipc_client *notifier,
                                                 const char *socket_path)
{
    struct kz_notifier_probe *probe = kz_allocator_system.allocate(NULL, sizeof *probe);
    char path[KZ_PATH_SIZE];

    (void)snprintf(path, sizeof path, "%s" KZ_NOTIFIER_DISK_SUFFIX, socket_path);
    probe->disk = kz_ipc_client_open(loop, path);
    probe->notifier = notifier;
    (void)kz_error_set(&probe->failure, KZ_UNAVAILABLE, "the notifier has not responded yet");
    (void)uv_timer_init(loop, &probe->timer);
    probe->timer.data = probe;
    (void)uv_timer_start(&probe->timer, on_timer, 0, 0);
    return probe;
}

static void on_closed(uv_handle_t *handle)
{
    struct kz_notifier_probe *probe = handle->data;

    json_decref(probe->response);
    free(probe);
}

void kz_notifier_probe_close(struct kz_notifier_probe *probe)
{
    kz_ipc_client_close(probe->disk);
    uv_close((uv_handle_t *)&probe->timer, on_closed);
}

bool kz_notifier_probe_is_up(const struct kz_notifier_probe *probe)
{
    return probe->is_up;
}

const char *kz_notifier_probe_problem(const struct kz_notifier_probe *probe)
{
    const json_t *obstacle = json_object_get(probe->response, "obstacle");

    if (!probe->is_up)
        return probe->disk_failure.status != KZ_OK ? probe->disk_failure.text : probe->failure.text;
    if (obstacle != NULL) return json_string_value(obstacle);
    return "the notifier is " KZ_TOO_OLD_TEXT
           "; upgrade it, and run: systemctl restart kezek-messages";
}

const char *kz_notifier_probe_channel_problem(const struct kz_notifier_probe *probe,
                                              const char *channel, uint64_t *out_accepted)
{
    const json_t *results = json_object_get(json_object_get(probe->response, "channels"), channel);
    const char *problem = kz_notifier_probe_problem(probe);

    if (problem == NULL) problem = json_string_value(json_object_get(results, "refusal"));
    if (problem == NULL)
        *out_accepted = (uint64_t)json_integer_value(json_object_get(results, "accepted"));
    return problem;
}

const char *kz_notifier_probe_metrics(const struct kz_notifier_probe *probe)
{
    const char *text = json_string_value(json_object_get(probe->response, "metrics"));
    return text == NULL ? "" : text;
}
