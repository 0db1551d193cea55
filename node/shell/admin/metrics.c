/* SPDX-License-Identifier: Apache-2.0 */
#include "node/shell/admin/metrics.h"

#include "node/shell/base/system_info.h"

#include <inttypes.h>
#include <string.h>

static void head(FILE *out, const char *name, const char *type, const char *help)
{
    fprintf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

static void gauge(FILE *out, const char *name, const char *help, uint64_t value)
{
    head(out, name, "gauge", help);
    fprintf(out, "%s %" PRIu64 "\n", name, value);
}

static void counter(FILE *out, const char *name, const char *help, uint64_t value)
{
    head(out, name, "counter", help);
    fprintf(out, "%s %" PRIu64 "\n", name, value);
}

static void seconds(FILE *out, const char *name, const char *help, double value)
{
    head(out, name, "gauge", help);
    fprintf(out, "%s %.6f\n", name, value);
}

static void histogram(FILE *out, const char *name, const char *help,
                      const struct kz_histogram *values)
{
    uint64_t count = 0;

    head(out, name, "histogram", help);
    for (unsigned i = 0; i < KZ_HISTOGRAM_COUNT; i++) {
        count += values->counts[i];
        fprintf(out, "%s_bucket{le=\"%g\"} %" PRIu64 "\n", name, kz_histogram_bounds_us[i] / 1e6,
                count);
    }
    count += values->counts[KZ_HISTOGRAM_COUNT];
    fprintf(out, "%s_bucket{le=\"+Inf\"} %" PRIu64 "\n", name, count);
    fprintf(out, "%s_sum %.9f\n%s_count %" PRIu64 "\n", name, (double)values->sum_ns / 1e9, name,
            count);
}

static void write_refused_askers(const struct kz_core_figures *core, FILE *out)
{
    static const char *const reasons[KZ_REASON_END] = {
        [KZ_REASON_NO_ACTOR] = "no_actor",
        [KZ_REASON_OTHER_KEY] = "other_key",
        [KZ_REASON_ROLE] = "role",
        [KZ_REASON_NOT_SIGNED] = "not_signed",
        [KZ_REASON_SIGNATURE] = "signature",
        [KZ_REASON_SIGNED_AT] = "signed_at",
        [KZ_REASON_NO_REQUEST] = "no_request",
        [KZ_REASON_CODE] = "code",
        [KZ_REASON_NOT_LOCAL] = "not_local",
    };
    const char *name = "kezek_askers_refused_total";
    head(out, name, "counter",
         "Commands, questions and changes refused because of who asked, by the reason.");
    for (unsigned i = 0; i < KZ_REASON_END; i++) {
        if (reasons[i] == NULL) continue;
        fprintf(out, "%s{reason=\"%s\"} %" PRIu64 "\n", name, reasons[i], core->refused_askers[i]);
    }
}

static void write_raft(const struct kz_core_figures *core, FILE *out)
{
    static const char *const roles[] = {"follower", "candidate", "leader", "starting", "halted"};

    head(out, "kezek_role", "gauge", "What the node is: 1 for its role, 0 for the others.");
    for (unsigned i = 0; i < sizeof roles / sizeof roles[0]; i++)
        fprintf(out, "kezek_role{role=\"%s\"} %d\n", roles[i], core->role == i);
    gauge(out, "kezek_leader_id", "The leader's number, 0 when none is known.", core->leader);
    gauge(out, "kezek_term", "The current term.", core->term);
    gauge(out, "kezek_last_index", "The last entry of the ledger here.", core->last_index);
    gauge(out, "kezek_stored_index", "The last entry that is durable here.", core->stored_index);
    gauge(out, "kezek_commit_index", "The last entry known to be durable on a majority.",
          core->commit_index);
    gauge(out, "kezek_applied_index", "The last entry that the rules were applied to.",
          core->applied_index);
    head(out, "kezek_members", "gauge", "Members of the cluster, as the node knows them.");
    fprintf(out, "kezek_members{role=\"voter\"} %" PRIu64 "\n", core->voters);
    fprintf(out, "kezek_members{role=\"standby\"} %" PRIu64 "\n", core->standbys);
    gauge(out, "kezek_digest_at_index",
          "The last entry whose digest or checkpoint is in the ledger.", core->digest_at);
    gauge(out, "kezek_digests_due", "Entries that wait for a digest or checkpoint.",
          core->digests_due);
    gauge(out, "kezek_digest_differs",
          "Nodes that last reported another state than this one has: look at them at once.",
          core->digest_differs);
    gauge(out, "kezek_rules_version", "The version of the rules that holds.", core->rules);
    gauge(out, "kezek_rules_version_known", "The newest version of the rules that this node knows.",
          core->rules_known);
    counter(out, "kezek_elections_total", "Elections that this node began.", core->elections);
    gauge(out, "kezek_clock_trusted",
          "Whether the leader's clock may stamp entries; if 0, type `kezek clock show`.",
          core->clock_trouble == KZ_REASON_NONE);
    gauge(out, "kezek_due",
          "Whether a publication, a morning or a call is due that the ledger does not have yet.",
          core->is_due);
    gauge(out, "kezek_disk_full", "Whether commands are refused until there is room on the disk.",
          core->disk_full);
    gauge(out, "kezek_memory_full",
          "Whether new applications are refused because the state has its share of the memory.",
          core->memory_full);
    gauge(out, "kezek_ledger_large",
          "Whether the ledger has 2^31 entries or more; near 2^32 it takes no more.",
          core->ledger_large);
    seconds(out, "kezek_ledger_time_seconds", "Time of the last applied entry.",
            (double)core->ledger_time / 1000);
    seconds(out, "kezek_ledger_ahead_seconds",
            "How far the last entry is ahead of the clocks of most nodes; 0: it is not.",
            (double)core->ledger_ahead_ms / 1000);
    seconds(out, "kezek_clock_off_seconds",
            "How far this node's clock is ahead of those of most nodes, negative: behind; 0: it is "
            "right.",
            (double)core->clock_off_ms / 1000);
    head(out, "kezek_round_trip_seconds", "gauge", "The usual round trip to each other node.");
    for (unsigned i = 0; i < core->trip_count; i++)
        fprintf(out, "kezek_round_trip_seconds{node=\"%" PRIu64 "\"} %.3f\n", core->trips[i].node,
                (double)core->trips[i].ms / 1000);
}

/* Commands and questions, and the state that they made. */
static void write_requests(const struct kz_core_figures *core, FILE *out)
{
    counter(out, "kezek_proposals_total", "Entries that this node proposed as leader.",
            core->proposals);
    counter(out, "kezek_answers_total", "Commands answered.", core->answers);
    counter(out, "kezek_reads_total", "Queries answered.", core->reads);
    counter(out, "kezek_refused_without_entry_total",
            "Commands refused without appending an entry.", core->refused_without_entry);
    write_refused_askers(core, out);
    counter(out, "kezek_over_quota_total",
            "Commands told to come back, since their actor had too many refused entries.",
            core->over_quota);
    gauge(out, "kezek_watchers", "Clients that are sent the applied entries.", core->watchers);
    gauge(out, "kezek_pending_commands", "Commands in flight.", core->pending_commands);
    gauge(out, "kezek_pending_reads", "Reads that wait for a confirmation.", core->pending_reads);
    gauge(out, "kezek_applications", "Applications ever accepted.", core->machine.applications);
    gauge(out, "kezek_applications_waiting", "Applications that wait.", core->machine.waiting);
    gauge(out, "kezek_requests_remembered", "Request ids that are remembered.",
          core->machine.requests);
    gauge(out, "kezek_machine_bytes", "Memory of the state machine.", core->machine.bytes);
}

static void write_links(const struct kz_sockets_figures *sockets, FILE *out)
{
    static const char *const kinds[KZ_SOCKET_KINDS] = {"client", "peer", "dialed"};

    head(out, "kezek_connections", "gauge", "Open connections.");
    for (unsigned i = 0; i < KZ_SOCKET_KINDS; i++)
        fprintf(out, "kezek_connections{kind=\"%s\"} %" PRIu32 "\n", kinds[i], sockets->open[i]);
    counter(out, "kezek_connections_refused_total", "Connections refused over a bound.",
            sockets->refused);
    counter(out, "kezek_connections_timed_out_total",
            "Connections closed for a handshake, message or reader that was too slow, or idle.",
            sockets->timed_out);
    counter(out, "kezek_bad_handshakes_total",
            "Connections that spoke no TLS 1.3, or showed no key.", sockets->bad_handshakes);
    counter(out, "kezek_bad_frames_total", "Connections that fell out of step.",
            sockets->bad_frames);
    counter(out, "kezek_frames_received_total", "Messages received.", sockets->frames);
    counter(out, "kezek_received_bytes_total", "Bytes received.", sockets->bytes_in);
    counter(out, "kezek_sent_bytes_total", "Bytes sent.", sockets->bytes_out);
    counter(out, "kezek_queued_writes_total", "Sends that the socket had no room for at once.",
            sockets->queued_writes);
    gauge(out, "kezek_client_queued_bytes", "Bytes that wait for clients to read.",
          sockets->client_queued_bytes);
}

static void write_disk(const struct kz_node_metrics *figures, FILE *out)
{
    const struct kz_disk_figures *disk = &figures->disk;

    histogram(out, "kezek_append_seconds",
              "Duration of the ledger's transactions, the disk's confirmation included.",
              &disk->append);
    counter(out, "kezek_append_failures_total",
            "Writes and syncs of the ledger and its write-ahead log that failed.", disk->failures);
    counter(out, "kezek_appended_entries_total", "Entries made durable here.", disk->entries);
    counter(out, "kezek_fsyncs_total", "fdatasync calls of the ledger.", disk->syncs);
    gauge(out, "kezek_ledger_bytes", "Bytes of the ledger's file in use.", disk->used_bytes);
    gauge(out, "kezek_ledger_held_bytes",
          "Bytes of the ledger's file that could be used again if another process did not read it; "
          "counted up to 1 GiB.",
          disk->held_bytes);
    histogram(out, "kezek_vote_seconds",
              "Duration of writing term and vote, the disk's confirmation included.", &disk->votes);
    counter(out, "kezek_slow_syncs_total",
            "Writes that the disk confirmed only after half the election timeout or more.",
            disk->slow_syncs);
    gauge(out, "kezek_writes_waiting", "Writes that the disk's thread has not done yet.",
          disk->waiting);
    counter(out, "kezek_load_failures_total", "Reads that failed.", figures->load_failures);
    gauge(out, "kezek_disk_failed_before_start",
          "1 if a disk failure stopped the previous run, or affected the state image.",
          figures->has_disk_failed);
}

static void write_damage_figures(const struct kz_core_figures *core, FILE *out)
{
    gauge(out, "kezek_damaged_index",
          "An entry that is damaged on this disk and not repaired yet, 0 for none.",
          core->damaged_index);
    counter(out, "kezek_damaged_entries_total", "Entries found damaged.", core->damaged);
    counter(out, "kezek_repaired_entries_total", "Entries repaired.", core->repaired);
    gauge(out, "kezek_scrubbed_index", "How far the scrub has read the ledger.",
          core->scrubbed_index);
    counter(out, "kezek_scrub_passes_total", "Times that the scrub has read the whole ledger.",
            core->scrub_passes);
    seconds(out, "kezek_scrub_last_pass_seconds",
            "When the scrub last reached the ledger's end, by this node's clock; 0 for not yet.",
            (double)core->scrub_last_ms / 1000);
}

static void write_image(const struct kz_images_opened *image, FILE *out)
{
    gauge(out, "kezek_image_index",
          "The last entry of the state's image that the node started from, 0: none.", image->index);
    gauge(out, "kezek_image_bytes", "Its size.", image->bytes);
    seconds(out, "kezek_image_time_seconds", "When it was saved.", image->time_seconds);
    seconds(out, "kezek_image_open_seconds",
            "How long the start took to open an image, or to find none.", image->seconds);
}

static void write_thread(FILE *out, const char *name, double cpu_seconds)
{
    fprintf(out, "kezek_thread_cpu_seconds_total{thread=\"%s\"} %.6f\n", name, cpu_seconds);
}

static void write_process(const struct kz_node_metrics *figures, FILE *out)
{
    size_t resident_bytes = 0;

    (void)uv_resident_set_memory(&resident_bytes);
    histogram(out, "kezek_step_seconds", "Duration of the core's steps.", &figures->steps);
    head(out, "kezek_thread_cpu_seconds_total", "counter", "CPU time by thread.");
    write_thread(out, "loop", kz_system_cpu_seconds(CLOCK_THREAD_CPUTIME_ID));
    write_thread(out, "writer", figures->writer_cpu_seconds);
    write_thread(out, "loader", figures->loader_cpu_seconds);
    write_thread(out, "checker", figures->checker_cpu_seconds);
    write_thread(out, "hasher", figures->hasher_cpu_seconds);
    head(out, "process_cpu_seconds_total", "counter", "CPU time of the process.");
    fprintf(out, "process_cpu_seconds_total %.6f\n",
            kz_system_cpu_seconds(CLOCK_PROCESS_CPUTIME_ID));
    gauge(out, "process_resident_memory_bytes", "Memory of the process.", resident_bytes);
    seconds(out, "process_start_time_seconds", "When the process started.",
            figures->start_time_seconds);
}

static void write_metrics(const struct kz_node_metrics *figures, FILE *out)
{
    head(out, "kezek_node_info", "gauge", "The node's number and version.");
    fprintf(out, "kezek_node_info{id=\"%" PRIu64 "\",version=\"" KZ_VERSION "\"} 1\n", figures->id);
    gauge(out, "kezek_ready", "Whether the node and its cluster take writes; /readyz says why not.",
          figures->health.ready);
    gauge(out, "kezek_behind", "Entries that the leader has and that are not applied here yet.",
          figures->health.behind);
    write_raft(&figures->core, out);
    write_requests(&figures->core, out);
    write_links(&figures->sockets, out);
    write_disk(figures, out);
    write_damage_figures(&figures->core, out);
    write_image(&figures->image, out);
    write_process(figures, out);
}

unsigned kz_metrics_write_page(const struct kz_node_metrics *figures, const char *path, FILE *out)
{
    if (strcmp(path, "/readyz") == 0) {
        fprintf(out, "%s\n", figures->health.text);
        return figures->health.ready ? 200 : 503;
    }
    if (strcmp(path, "/livez") == 0) {
        fputs("alive\n", out);
        return 200;
    }
    if (strcmp(path, "/metrics") != 0) return 404;
    write_metrics(figures, out);
    return 200;
}
