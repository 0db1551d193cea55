/* SPDX-License-Identifier: Apache-2.0 */
/* Decides from the current state whether a job is sent, waits or is finished. */
#ifndef KZ_NOTIFIER_DISPATCH_EXAMINATION_H
#define KZ_NOTIFIER_DISPATCH_EXAMINATION_H

#include "client/services/notifier/dispatch/jobs.h"

bool kz_dispatch_read_situation(const struct kz_dispatcher *dispatcher,
                                const struct kz_machine *machine, int64_t now, uint64_t application,
                                struct kz_situation *out_situation);

/* Returns the subscription of JOB if a notification is due, and queues JOB. Its report and
 * OUT_SITUATION then describe it. Otherwise returns NULL, and JOB is finished or waits. */
struct kz_subscription *kz_dispatch_job_examine(struct kz_dispatch_job *job,
                                                const struct kz_machine *machine, int64_t now,
                                                struct kz_situation *out_situation);

/* Examines the first jobs of QUEUE, each at most once. */
void kz_dispatch_examine_first(struct kz_dispatch_queue *queue, const struct kz_machine *machine,
                               int64_t now);

#endif
