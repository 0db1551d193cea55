/* SPDX-License-Identifier: Apache-2.0 */
/* Collects findings, which are the entries that an auditor should review. The rules allow most of
 * these entries, so a finding only asks its author for an explanation. See docs/reference/audit.md,
 * "Entries to review". */
#ifndef KZ_REPORT_FINDINGS_H
#define KZ_REPORT_FINDINGS_H

#include "client/replay/explain/reorganisation.h"
#include "client/replay/explain/section_moves.h"
#include "client/replay/favour/array.h"
#include "client/replay/report/child_index.h"
#include "client/replay/report/entry_summary.h"

/* The kinds of findings, in the order in which they are reported. kz_finding_name() returns the
 * catalogue key of each kind's description. */
enum kz_finding_kind {
    /* The first three stand for whole operations (operation_findings.h). */
    KZ_FINDING_JOINED,
    KZ_FINDING_CLOSED_YEAR,
    KZ_FINDING_PARTLY_CLOSED, /* A closing that left children waiting in one of its queues. */
    KZ_FINDING_FALSE_MOVE,    /* See KZ_REORGANISING_FALSE_MOVE. */
    /* An application that was backdated after its territory had finished importing its old waiting
     * list. Imported applications carry their original date in `applied_at`. The first application
     * without that field therefore marks the end of the import. */
    KZ_FINDING_OLD_DATE,
    /* A privileged category that was assigned without a supporting document. Entries written during
     * the initial import of the territory's waiting list are exempt. */
    KZ_FINDING_NO_EVIDENCE,
    /* A privileged category that was assigned outside working hours (08:00 to 20:00 on a working
     * day). Entries written during the initial import of the territory's waiting list are
     * exempt. */
    KZ_FINDING_OFF_HOURS,
    KZ_FINDING_REDATED,
    KZ_FINDING_RESTORED,
    KZ_FINDING_TWINS,
    KZ_FINDING_REVOKED,
    KZ_FINDING_EXTENDED,
    KZ_FINDING_RENEWED,
    KZ_FINDING_CANCELLED,      /* A correction ended a call or a referral (R57). */
    KZ_FINDING_PROTECTION_OFF, /* `protect_deadlines` was switched off (R55). */
    /* A past date of an outage was declared a day off, before a `morning` could count it. From
     * version 9 of the rules, such an entry moves the last days itself (R63). */
    KZ_FINDING_OUTAGE_DAY_OFF,
    /* Free places that a kindergarten withdrew within 24 hours of reporting them. */
    KZ_FINDING_TAKEN_BACK,
    /* A family declined a referral or gave up a call, for the third time or more. */
    KZ_FINDING_DECLINED,
    KZ_FINDING_OPENED_EARLY, /* See early_openings.h. */
    KZ_FINDING_ATTEND,
    /* One actor moved children between the sections of one kindergarten, in one sitting. */
    KZ_FINDING_REASSIGNED,
    /* An administrator changed or removed a section, or made one of an existing kindergarten. */
    KZ_FINDING_SECTION_CHANGED,
    /* A head wrote a `section` that no administrator has written. It has no effect. */
    KZ_FINDING_SECTION_CLAIMED,
    KZ_FINDING_IDENTIFY,
    /* A child left its kindergarten soon after it had got there by a pair or a ring. */
    KZ_FINDING_LEFT_AFTER_EXCHANGE,
    /* A family declined a transfer or let it lapse, for the third time or more. */
    KZ_FINDING_CANCELLED_TRANSFERS,
    /* A child attends a kindergarten, and has a live application of the same kind and territory. */
    KZ_FINDING_ATTENDS_AND_WAITS,
    /* A child attends a kindergarten, and has a live application in another territory. */
    KZ_FINDING_WAITS_ELSEWHERE,
    KZ_FINDING_ATTENDS_TWICE, /* A child attends kindergartens in two territories. */
    /* An entry within a day after its actor, idle for half a year, began to write again. */
    KZ_FINDING_IDLE_KEY,
    KZ_FINDING_BY_RESTORE, /* A restore changed an actor or voided a code (R41, R64). */
    KZ_FINDING_NOT_ALLOWED,
    KZ_FINDING_REFUSED,
    /* An entry that the leader writes on a schedule (kz_type_is_clock()) was refused
     * by the rules. This indicates a faulty leader, unless a command that was still in flight
     * changed what was due. */
    KZ_FINDING_CLOCK_REFUSED,
    /* A territory's UTC offset was changed in the daytime, between the `morning` and `evening`
     * hours of its policy. */
    KZ_FINDING_CLOCK_CHANGED,
    KZ_FINDING_END,
};

static inline bool kz_finding_is_operation(enum kz_finding_kind kind)
{
    return kind <= KZ_FINDING_PARTLY_CLOSED;
}

/* Returns the key under which the description of KIND is stored in the message catalogue's group
 * "notice". */
const char *kz_finding_name(enum kz_finding_kind kind);

#define KZ_FINDING_NAME_SIZE 64

/* Formats the permanent name of the finding of KIND about ACTION, such as "N1234-2". */
void kz_finding_format_name(enum kz_finding_kind kind, const struct kz_action *action,
                            char out[static KZ_FINDING_NAME_SIZE]);

/* The reassignments that make up one finding. Each came at most an hour after the one before. */
struct kz_sitting {
    uint32_t actor;
    uint32_t parent;
    int64_t last_time;
    KZ_ARRAY(struct kz_action) moves; /* Their `attend` entries, if actions are kept. */
};

struct kz_closed_queue {
    struct kz_queue_id id;
    uint32_t waiting_count; /* After the closing's last entry in this queue. */
};

/* A join or a closing. */
struct kz_bulk_operation {
    /* Its first entry. In a join, `territory` is the town and `same_child_territory` the village.
     */
    struct kz_action first;
    int64_t last_time;
    uint64_t last_index;
    struct kz_application_map applications; /* The set of those that it moved or ended. */
    KZ_ARRAY(struct kz_action) authors;     /* Each actor's first entry. */
    KZ_ARRAY(struct kz_action) entries; /* Each application's first entry, if actions are kept. */
    KZ_ARRAY(struct kz_closed_queue) queues; /* Only a closing has these. */
    uint32_t waiting_count;                  /* The sum over `queues`. */
};

/* A finding that the rest of its operation normally makes void. */
struct kz_deferred_finding {
    enum kz_finding_kind kind;
    struct kz_action action;
};

/* The places of one kindergarten that one entry opened early. */
struct kz_early_places {
    struct kz_opening opening;
    int64_t until;     /* A place that is taken from this time on is no finding. */
    int32_t last_day;  /* The last day of their bulletin, as of its calls. */
    uint32_t count;    /* How many of them are still open. */
    uint32_t previous; /* The value that they replaced in `latest_openings`. */
};

/* What is remembered of a territory. Hours are in minutes after midnight UTC. */
struct kz_territory_past {
    bool has_imported; /* It has finished importing its old waiting list. */
    bool by_wishes;
    bool has_offset;
    int32_t offset_minutes;
    int32_t morning; /* The dates of the latest `morning` and `publish`, or 0. */
    int32_t evening;
    int32_t hour;                /* The morning hour. */
    int32_t announced_hour;      /* The hour at the latest `morning`. */
    bool was_by_claims;          /* True if `by_wishes` was off then. */
    struct kz_opening advance;   /* The last entry that made `hour` earlier. */
    struct kz_opening to_wishes; /* The entry that set `by_wishes` after that morning. */
};

/* The collected findings, and the state that is needed to detect them. A zeroed struct is the
 * initial state. */
struct kz_findings {
    uint32_t territory; /* The territory whose findings are kept, or 0 for all. */
    bool keeps_actions; /* False to keep only the counts. */
    uint64_t counts[KZ_FINDING_END];
    KZ_ARRAY(struct kz_action) found[KZ_FINDING_END]; /* In the order of the ledger. */
    KZ_ARRAY(struct kz_sitting) sittings; /* One for each finding of KZ_FINDING_REASSIGNED. */
    KZ_ARRAY(struct kz_bulk_operation) operations; /* In the order of their first entries. */
    KZ_ARRAY(struct kz_deferred_finding) deferred;

    struct kz_actions actions;
    struct kz_merged_territories merged;
    struct kz_section_table sections;
    struct kz_section_moves moves;
    /* Maps an application to the index of its latest `leave` that is counted as a finding. */
    struct kz_count_map early_leaves;
    /* Maps an application to the latest entry that compared another one of its child with it. */
    struct kz_count_map compared;
    struct kz_count_map territories; /* A territory's item of `pasts`, from 1. */
    KZ_ARRAY(struct kz_territory_past) pasts;
    struct kz_count_map ordinals; /* Numbers the ids of kz_check_queue_key() from 1. */
    /* The keys of the next seven maps come from kz_check_queue_key(). */
    struct kz_count_map reported;        /* When a kindergarten last reported places, in seconds. */
    struct kz_count_map open_counts;     /* A kindergarten's number of open places. */
    struct kz_count_map latest_openings; /* A kindergarten's latest item of `openings`, from 1. */
    struct kz_count_map given_up;        /* The last application that gave up a bulletin's call. */
    struct kz_count_map last_days;       /* A bulletin's last day. */
    struct kz_count_map held_until;      /* The last day of a queue's latest call. */
    struct kz_count_map cycles;          /* A queue's cycle position before the next grant (R7). */
    struct kz_count_map calls;           /* Maps a called application to its bulletin's key. */
    KZ_ARRAY(struct kz_early_places) openings;
    /* Maps an application to the number of its declines (kz_is_decline()). */
    struct kz_count_map declined;
    /* Maps an application to the number of transfers that the family declined or let lapse. */
    struct kz_count_map cancelled;
    /* Maps an application to the time, in minutes, at which its latest exchange was completed. */
    struct kz_count_map exchanged;
    struct kz_application_map partners;   /* The member that got its place in that exchange. */
    struct kz_count_map exchanged_before; /* The same, as it was before its latest `leave`. */
    /* Maps an author (kz_section_table_author()) to the time, in minutes, of its latest entry or of
     * its latest definition. */
    struct kz_count_map last_active;
    /* Maps an author to the time, in minutes, at which it last wrote after being idle. */
    struct kz_count_map woken;
    struct kz_child_index children;
    uint32_t ordinal_count;
};

/* Checks whether an auditor should review ENTRY, which is the last entry that MACHINE applied and
 * had this RESULT. WRITER is the actor (user) that submitted the entry, as registered just before
 * it, or NULL if there was no such actor. Writes a summary of the entry to OUT_ACTION, and sets one
 * bit in OUT_KINDS for each kind of finding that applies. Returns false if memory runs out. */
bool kz_findings_take(struct kz_findings *findings, const struct kz_machine *machine,
                      const struct kz_entry *entry, enum kz_result result,
                      const struct kz_actor_fields *writer, struct kz_action *out_action,
                      uint64_t *out_kinds);

/* Returns true if findings about the territory of ACTION are kept. */
static inline bool kz_findings_keeps(const struct kz_findings *findings,
                                     const struct kz_action *action)
{
    uint32_t kept = findings->territory;
    return kept == 0 || kept == action->territory || kept == action->same_child_territory;
}

/* Returns the number of entries in all findings of KIND. */
uint64_t kz_findings_count(const struct kz_findings *findings, enum kz_finding_kind kind);

/* Discards the findings that were collected so far, at the start of the period to be audited. Keeps
 * the facts from earlier entries that are needed to detect later findings. */
void kz_findings_clear(struct kz_findings *findings);
void kz_findings_finish(struct kz_findings *findings);

#endif
