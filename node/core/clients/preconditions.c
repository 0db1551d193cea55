/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks the subjects of the entries in flight, and compares revisions.
 *
 * An application gets a call, a referral or a transfer only from an entry that names it or its
 * twin, or from its territory's `morning` or `publish`. Other entries, such as a closure, can only
 * end one or move its last day, and the rules then decide about the command. */
#include "node/core/clients/preconditions.h"

#include "client/common/replies/revision.h"
#include "node/core/state.h"

/* Fibonacci hashing, which keeps consecutive numbers apart. */
static uint32_t slot_of(struct kz_entry_subject subject)
{
    uint64_t key =
        subject.number + ((uint64_t)subject.kindergarten << 24) + ((uint64_t)subject.type << 56);
    if (subject.child != NULL) key += kz_child_tag(subject.child);
    return (uint32_t)(key * UINT64_C(0x9e3779b97f4a7c15) >> 48) % KZ_SUBJECT_SLOTS;
}

static struct kz_entry_subject application(uint64_t number)
{
    return (struct kz_entry_subject){KZ_APPLICATION, .number = number};
}

/* Returns the subject that stands for all applications of TERRITORY. */
static struct kz_entry_subject schedule(uint32_t territory)
{
    return (struct kz_entry_subject){KZ_MORNING, .number = territory};
}

static void note(struct kz_core *core, struct kz_entry_subject subject, uint64_t index)
{
    if (subject.number != 0) core->subjects.last_index[slot_of(subject)] = (uint32_t)index;
}

void kz_preconditions_note(struct kz_core *core, const struct kz_entry *entry, uint64_t index)
{
    note(core, kz_subject_of_entry(entry), index);
    if (entry->type == KZ_MORNING || entry->type == KZ_PUBLISH)
        note(core, schedule(entry->clock.territory), index);
    if (entry->type == KZ_TWIN) note(core, application(entry->twin.twin), index);
    if (entry->type == KZ_TRANSFER) {
        note(core, application(entry->transfer.partner), index);
        note(core, application(entry->transfer.second_partner), index);
    }
}

void kz_preconditions_forget_after(struct kz_core *core, uint64_t keep)
{
    for (uint32_t slot = 0; slot < KZ_SUBJECT_SLOTS; slot++)
        if (core->subjects.last_index[slot] > keep)
            core->subjects.last_index[slot] = (uint32_t)keep;
}

static bool is_in_flight(const struct kz_core *core, struct kz_entry_subject subject)
{
    return subject.number != 0 && core->subjects.last_index[slot_of(subject)] > core->applied;
}

bool kz_preconditions_are_pending(const struct kz_core *core, const struct kz_command *command,
                                  const struct kz_entry *entry)
{
    struct kz_application_view view = {};

    /* This test is exact, because a claim that waited needlessly would lose its turn. */
    if (command->revision == 0)
        return command->code != NULL &&
               is_in_flight(core, application(kz_record_application(entry))) &&
               kz_inflight_replaces_code(&core->inflight, kz_record_application(entry));

    const struct kz_entry_subject subject = kz_subject_of_entry(entry);
    /* So is this one, because a new application that waited would lose its place in the queue. */
    if (subject.child != NULL)
        return is_in_flight(core, subject) &&
               kz_inflight_applies_for(&core->inflight, subject.child);
    if (is_in_flight(core, subject)) return true;
    return subject.type == KZ_APPLICATION &&
           kz_machine_application(core->machine, subject.number, &view) &&
           (is_in_flight(core, schedule(view.queue.territory)) ||
            is_in_flight(core, application(view.twin)));
}

bool kz_preconditions_hold(const struct kz_core *core, const struct kz_command *command,
                           const struct kz_entry *entry)
{
    return command->revision == 0 ||
           command->revision == kz_subject_revision(core->machine, kz_subject_of_entry(entry));
}
