/* SPDX-License-Identifier: Apache-2.0 */
/* Decides what the public may learn about an entry, and formats its event. */
#include "client/services/gateway/api/handlers/public/entry_events.h"

#include "client/services/gateway/views/views.h"
#include "statemachine/record/schema.h"

#include <inttypes.h>
#include <stdio.h>

static bool is_public(const struct kz_mirror *mirror, const struct kz_entry_summary *summary)
{
    const struct kz_view view = {.machine = kz_mirror_machine(mirror)};

    if (!kz_type_has(summary->type, KZ_TYPE_PUBLIC_IF_LIVE))
        return kz_type_has(summary->type, KZ_TYPE_PUBLIC);
    if (summary->application == 0 || !kz_view_has_attendance(&view)) return true;
    /* A refused command has no step that says in which state the application was. */
    const struct kz_step *step =
        kz_change_index_step(kz_mirror_changes(mirror), summary->index, summary->application);
    return step != NULL && step->state_before != KZ_ENROLLED;
}

/* Formats the event for an entry into OUT, and returns its length. */
static size_t write_entry(const struct kz_machine *machine, const struct kz_entry_summary *summary,
                          const char *id, char *out, size_t capacity)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    char time[KZ_INSTANT_SIZE];
    char queue_json[120] = "";
    char application_json[40] = "";
    const struct kz_queue_id *queue = &summary->queue;
    bool is_local = queue->territory != 0 &&
                    kz_machine_territory(machine, queue->territory, &territory, &policy);

    if (queue->birth_year != 0) {
        (void)snprintf(queue_json, sizeof queue_json,
                       ",\"territory\":%" PRIu32 ",\"birth_year\":%u,\"kind\":\"%s\"",
                       queue->territory, queue->birth_year,
                       kz_enum_name(&kz_kind_names, queue->kind));
    } else if (queue->territory != 0) {
        (void)snprintf(queue_json, sizeof queue_json, ",\"territory\":%" PRIu32, queue->territory);
    }
    if (summary->application != 0)
        (void)snprintf(application_json, sizeof application_json, ",\"application\":%" PRIu64,
                       summary->application);
    return (size_t)snprintf(
        out, capacity,
        "event: entry\nid: %s\ndata: {\"index\":%" PRIu64
        ",\"type\":\"%s\",\"time\":\"%s\",\"result\":\"%s\"%s%s}\n\n",
        id, summary->index, kz_enum_name(&kz_entry_type_names, summary->type),
        kz_instant_write(summary->time, is_local ? territory.utc_offset_minutes : 0, time),
        summary->result == KZ_RESULT_NONE ? "ok" : kz_enum_name(&kz_result_names, summary->result),
        queue_json, application_json);
}

size_t kz_entry_event_write(const struct kz_mirror *mirror, struct kz_entry_summary summary,
                            const char *id, char out[static KZ_ENTRY_EVENT_SIZE])
{
    if (!is_public(mirror, &summary)) {
        summary.application = 0;
        summary.queue.birth_year = 0;
    }
    return write_entry(kz_mirror_machine(mirror), &summary, id, out, KZ_ENTRY_EVENT_SIZE);
}
