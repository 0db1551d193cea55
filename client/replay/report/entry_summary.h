/* SPDX-License-Identifier: Apache-2.0 */
/* An action: a summary of who wrote a ledger entry and what the entry did. It points neither into
 * the entry nor into the state machine, so it can be stored and printed later. */
#ifndef KZ_REPORT_ENTRY_SUMMARY_H
#define KZ_REPORT_ENTRY_SUMMARY_H

#include "client/replay/report/replaced_values.h"
#include "statemachine/rules/machine.h"

/* The author of an entry is normally recorded as the role (enum kz_role) that its actor had at the
 * time. These values extend that enum for entries that no registered actor wrote. */
enum kz_author_kind {
    /* The Raft leader, as the author of the entries that it appends automatically on a schedule:
     * `publish`, `morning`, `grant` and `transfer`. */
    KZ_AUTHOR_CLOCK = KZ_ROLE_END,
    /* The cluster itself, for entries such as `membership` or `version`. */
    KZ_AUTHOR_CLUSTER,
    /* The initial import of data. Until the first `actor` entry registers a user, anybody may
     * write. */
    KZ_AUTHOR_IMPORT,
    KZ_AUTHOR_RESTORING,    /* A restore, which changes actors and voids codes (R41, R64). */
    KZ_AUTHOR_UNREGISTERED, /* An unregistered actor. The rules refuse such entries (R30). */
    KZ_AUTHOR_UNSIGNED,     /* See kz_entry_lacks_signature(). */
};

/* Returns the author of ENTRY, as a value of enum kz_role or enum kz_author_kind. WRITER is the
 * actor (user) that submitted the entry, as registered just before it, or NULL if there was no such
 * actor. HAS_ACTORS is true if the ledger had any actor at that time. */
uint8_t kz_author_of(const struct kz_entry *entry, const struct kz_actor_fields *writer,
                     bool has_actors);

/* Returns true if a restore wrote ENTRY, which is the last entry that MACHINE applied. AUTHOR is
 * what kz_author_of() returns for it. */
bool kz_is_by_restore(const struct kz_machine *machine, const struct kz_entry *entry,
                      enum kz_result result, uint8_t author);

enum kz_evidence_status { KZ_EVIDENCE_NOT_NEEDED, KZ_EVIDENCE_SHOWN, KZ_EVIDENCE_MISSING };

/* The summary of one entry. A numeric field that does not apply to the entry's type is 0. */
struct kz_action {
    uint64_t index;
    int64_t time;
    /* The UTC offset of the entry's territory, or of the ledger's first territory if the entry has
     * none. */
    int32_t utc_offset_minutes;
    uint8_t type;
    uint8_t result;
    /* The key of the result's text in the message catalogue's group "result". It is the name of
     * the result, unless that text would misstate a refusal under version 5 of the rules. */
    const char *result_key;
    uint8_t author; /* A value of enum kz_role or enum kz_author_kind. */
    /* The application's category before the entry. If the entry does not change a category, this is
     * KZ_CATEGORY_END, which means "none". */
    uint8_t old_category;
    /* The category that the entry requested, even if the rules refused it, or KZ_CATEGORY_END if it
     * requested none. */
    uint8_t new_category;
    uint8_t evidence; /* Whether the clerk saw a supporting document (enum kz_evidence_status). */
    uint8_t evidence_bytes[KZ_ID_SIZE]; /* All zeros if the entry has no evidence. */
    /* True if the entry records the fingerprint of the pseudonym keys. Its result is then `ok`,
     * because the entry takes effect although the rules refuse it. */
    bool is_fingerprint;
    bool was_in_transfer; /* True if the application was in a transfer before the entry. */
    /* The states of the application before and after the entry, and whether it is then owed. */
    uint8_t states[2];
    bool is_owed;
    bool was_owed;
    bool has_cancelled; /* True for a correction that ended a call or a referral (R57). */
    /* The queue of the entry's places, or that of its application after the entry. */
    uint8_t kind;
    uint16_t birth_year;
    uint32_t actor;
    uint32_t territory;
    uint32_t kindergarten;
    int32_t places;
    uint64_t application;
    uint64_t twin; /* In a `twin` entry, the id of the sibling's application. */
    /* The time at which the family applied, as given in an `application` or `redate` entry. */
    int64_t applied_at;
    /* In an `extend` entry, the family's new deadline for bringing its documents. */
    int32_t last_day;
    int32_t until;                      /* In a `postpone` entry, the end date of the rest. */
    struct kz_transfer_fields transfer; /* In a `transfer` entry, its members. */
    struct kz_calendar_fields day;      /* In an entry of a calendar, its date and value. */
    union kz_value_change change;       /* It is valid only if the entry was accepted. */
    /* In a finding about two applications of one child, the other application and its territory,
     * and whether the finding no longer applies. kz_actions_read() does not set these. */
    uint64_t same_child;
    uint32_t same_child_territory;
    bool is_over;
    bool is_declined_call; /* True only in a finding that counts a call as a decline. */
};

/* Sets the author and the actor of ACTION as kz_author_of() does, unless ENTRY is unsigned although
 * the ledger already HAS_SIGNATURES. */
void kz_action_attribute(struct kz_action *action, const struct kz_entry *entry,
                         const struct kz_actor_fields *writer, bool has_actors,
                         bool has_signatures);

/* Returns the kindergarten that CHANGE concerns: the destination of a transfer, or else that of a
 * referral, or else 0. */
uint32_t kz_action_kindergarten_of(const struct kz_machine_change *change);

/* Returns true if ACTION came through a portal at most 30 days after the accepted entry EARLIER had
 * replaced the code of its application. Staff knew that code, so the family may not be the
 * author. */
bool kz_action_follows_new_code(const struct kz_action *action, const struct kz_action *earlier);

/* The facts about earlier entries that are needed to summarize the next one. A zeroed struct is the
 * state before the first entry. */
struct kz_actions {
    bool has_actors;
    bool has_signatures;
    bool has_fingerprint;
    struct kz_replaced_values replaced;
};

/* Writes a summary of ENTRY to OUT_ACTION. ENTRY is the last entry that MACHINE applied, and RESULT
 * is its result. WRITER is the actor (user) that submitted the entry, as registered just before it,
 * or NULL if there was no such actor. Returns false if memory runs out. */
bool kz_actions_read(struct kz_actions *actions, const struct kz_machine *machine,
                     const struct kz_entry *entry, enum kz_result result,
                     const struct kz_actor_fields *writer, struct kz_action *out_action);
void kz_actions_finish(struct kz_actions *actions);

#endif
