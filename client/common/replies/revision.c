/* SPDX-License-Identifier: Apache-2.0 */
/* Computes revisions. They hash canonical encodings, so they are equal on all machines. A release
 * that changes one makes nodes and gateways disagree during its upgrade. */
#include "client/common/replies/revision.h"

#include "client/common/protocol/result_fields.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <kezek/kezek.h>

struct kz_entry_subject kz_subject_of_entry(const struct kz_entry *entry)
{
    uint64_t application = kz_record_application(entry);

    if (application != 0) return (struct kz_entry_subject){KZ_APPLICATION, .number = application};
    if (entry->type == KZ_APPLICATION)
        return (struct kz_entry_subject){KZ_APPLICATION, .number = entry->application.territory,
                                         .child = entry->application.child};
    if (entry->type == KZ_TERRITORY)
        return (struct kz_entry_subject){KZ_TERRITORY, .number = entry->territory.territory};
    if (entry->type == KZ_POLICY)
        return (struct kz_entry_subject){KZ_POLICY, .number = entry->policy.territory};
    if (entry->type == KZ_KINDERGARTEN)
        return (struct kz_entry_subject){KZ_KINDERGARTEN,
                                         .number = entry->kindergarten.kindergarten};
    if (entry->type == KZ_DETAILS)
        return (struct kz_entry_subject){KZ_DETAILS, .number = entry->details.territory,
                                         .kindergarten = entry->details.kindergarten};
    return (struct kz_entry_subject){0};
}

static uint32_t fingerprint(const uint8_t *bytes, size_t size)
{
    uint32_t hash = (uint32_t)kz_checksum(bytes, size);
    return hash > KEZEK_REVISION_ABSENT ? hash : UINT32_MAX - hash;
}

static uint32_t revision_of_application(const struct kz_machine *machine, uint64_t number)
{
    struct kz_application_view view;
    uint8_t bytes[KZ_RECORD_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);

    if (!kz_machine_application(machine, number, &view)) return KEZEK_REVISION_ABSENT;
    view.position = 0;
    view.revision = 0;
    (void)kz_machine_secret(machine, number, kz_write_reserve(&writer, KZ_ID_SIZE));
    kz_item_write(&writer, KZ_ITEM_APPLICATION, &view);
    KZ_ASSERT(!writer.failed);
    return fingerprint(bytes, kz_writer_size(&writer));
}

static uint32_t revision_of_child(const struct kz_machine *machine, struct kz_entry_subject subject)
{
    uint32_t revision = KEZEK_REVISION_ABSENT;

    for (unsigned kind = 0; kind < KZ_KIND_END; kind++)
        revision += kz_machine_find_child(machine, (uint32_t)subject.number, (uint8_t)kind,
                                          subject.child, KZ_CHILD_DUPLICATE) != 0;
    return revision;
}

/* Hashes a territory's or kindergarten's own fields, or a territory's settings. */
static uint32_t revision_of_fields(const struct kz_machine *machine,
                                   struct kz_entry_subject subject)
{
    struct kz_territory_view view = {0};
    struct kz_kindergarten_view kindergarten = {0};
    uint8_t bytes[KZ_RECORD_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    uint32_t number = (uint32_t)subject.number;

    if (subject.type == KZ_KINDERGARTEN) {
        if (!kz_machine_kindergarten(machine, number, &kindergarten.fields))
            return KEZEK_REVISION_ABSENT;
        kz_item_write(&writer, KZ_ITEM_KINDERGARTEN, &kindergarten);
    } else {
        if (!kz_machine_territory(machine, number, &view.territory, &view.policy))
            return KEZEK_REVISION_ABSENT;
        if (subject.type == KZ_POLICY)
            view.territory = (struct kz_territory_fields){.territory = number};
        else
            view.policy = (struct kz_policy_fields){0};
        kz_item_write(&writer, KZ_ITEM_TERRITORY, &view);
    }
    KZ_ASSERT(!writer.failed);
    return fingerprint(bytes, kz_writer_size(&writer));
}

uint32_t kz_subject_revision(const struct kz_machine *machine, struct kz_entry_subject subject)
{
    struct kz_text content;

    KZ_ASSERT(subject.type != 0);
    if (subject.child != NULL) return revision_of_child(machine, subject);
    if (subject.type == KZ_APPLICATION) return revision_of_application(machine, subject.number);
    if (subject.type != KZ_DETAILS) return revision_of_fields(machine, subject);
    uint64_t index =
        kz_machine_details(machine, (uint32_t)subject.number, subject.kindergarten, &content);
    return index == 0 ? KEZEK_REVISION_ABSENT : (uint32_t)index;
}
