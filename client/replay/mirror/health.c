/* SPDX-License-Identifier: Apache-2.0 */
/* The time limits and the messages for a mirror's lasting problems. */
#include "client/replay/mirror/health.h"

#include <stdio.h>

#define STALLED_S 10
/* This allows for an election and for the change to another node. */
#define UNCONFIRMED_S 20

static const char *const recoveries[] = {
    [KZ_MIRROR_DISK_STALLED] = "the disk answers again",
    [KZ_MIRROR_DISK_FULL] = "space is available again",
    [KZ_MIRROR_REFUSED] = "the nodes accept this key now",
    [KZ_MIRROR_UNCONFIRMED] = "the nodes keep this copy current again",
};

static enum kz_mirror_condition diagnose(const char *data, const struct kz_mirror_writer *writer,
                                         const struct kz_receiver *receiver, size_t size,
                                         char *out_text)
{
    if (writer->busy_s >= STALLED_S) {
        (void)snprintf(out_text, size,
                       "the disk of %s has not answered for %u s, so new entries are not stored: "
                       "check the disk and the kernel log",
                       data, writer->busy_s);
        return KZ_MIRROR_DISK_STALLED;
    }
    if (writer->error.status != KZ_OK) {
        (void)snprintf(out_text, size, "%s: free some space. The mirror then resumes automatically",
                       writer->error.text);
        return KZ_MIRROR_DISK_FULL;
    }
    if (writer->is_disk_full) {
        (void)snprintf(out_text, size,
                       "%s: No space left on device, so the ledger cannot grow: free some space",
                       data);
        return KZ_MIRROR_DISK_FULL;
    }
    if (receiver->refusal.status != KZ_OK) {
        (void)snprintf(out_text, size, "%s", receiver->refusal.text);
        return KZ_MIRROR_REFUSED;
    }
    if (receiver->unconfirmed_s >= UNCONFIRMED_S) {
        (void)snprintf(out_text, size,
                       "no node has confirmed for %u s that this copy is current (%s): check the "
                       "nodes with `kezek endpoint health`, and whether the network drops large "
                       "packets (MTU)",
                       receiver->unconfirmed_s, receiver->doubt.text);
        return KZ_MIRROR_UNCONFIRMED;
    }
    return KZ_MIRROR_HEALTHY;
}

void kz_mirror_health_update(struct kz_mirror_health *health,
                             const struct kz_mirror_options *options,
                             const struct kz_mirror_writer *writer,
                             const struct kz_receiver *receiver)
{
    enum kz_mirror_condition before = health->condition;
    health->condition =
        diagnose(options->data, writer, receiver, sizeof health->text, health->text);
    if (health->condition == before || options->on_event == NULL) return;
    if (health->condition == KZ_MIRROR_HEALTHY) {
        options->on_event(options->context, KZ_LEVEL_INFO, recoveries[before]);
    } else {
        options->on_event(options->context, KZ_LEVEL_WARNING, health->text);
    }
}
