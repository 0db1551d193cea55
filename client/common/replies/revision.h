/* SPDX-License-Identifier: Apache-2.0 */
/* Revisions, with which a command states what its author saw.
 *
 * The subject of a command is the object that it changes. A revision is a fingerprint of that
 * object's state, like an HTTP entity tag. Every node and mirror computes the same one from the
 * same state, so nothing has to be stored. Two revisions can only be compared for equality. */
#ifndef KZ_REPLIES_REVISION_H
#define KZ_REPLIES_REVISION_H

#include "statemachine/rules/machine.h"

struct kz_entry_subject {
    /* KZ_APPLICATION, KZ_TERRITORY, KZ_POLICY, KZ_KINDERGARTEN or KZ_DETAILS, or 0 for none. */
    enum kz_entry_type type;
    /* The number of an existing application or of the kindergarten, or else of the territory. */
    uint64_t number;
    uint32_t kindergarten; /* For details, the kindergarten, or 0 for those of the territory. */
    /* For a new application, the pseudonym of the child, whose applications in the territory are
     * the subject. Otherwise it is NULL. */
    const uint8_t *child;
};

struct kz_entry_subject kz_subject_of_entry(const struct kz_entry *entry);

/* Returns the present revision of SUBJECT, which is never 0. It is KEZEK_REVISION_ABSENT if the
 * subject does not exist. An application's revision covers its code, but not its position. That of
 * a child counts the kinds in which a new application would be a duplicate. */
uint32_t kz_subject_revision(const struct kz_machine *machine, struct kz_entry_subject subject);

#endif
