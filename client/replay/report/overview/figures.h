/* SPDX-License-Identifier: Apache-2.0 */
/* The data structures of an overview. This header is private to its folder. */
#ifndef KZ_OVERVIEW_FIGURES_H
#define KZ_OVERVIEW_FIGURES_H

#include "client/replay/history/queue_walk.h"
#include "client/replay/report/overview/snapshot.h"

#define KZ_OVERVIEW_MONTHS 12
/* Arrays by month have an element 0 for all earlier time, and then the months, oldest first. */
#define KZ_OVERVIEW_SLOTS (KZ_OVERVIEW_MONTHS + 1)
#define KZ_OVERVIEW_WAITS 6
/* The queues of a territory are numbered by birth year and kind. */
#define KZ_OVERVIEW_QUEUES ((KZ_BIRTH_YEAR_MAX - KZ_BIRTH_YEAR_MIN + 1) * KZ_KIND_END)
#define KZ_OVERVIEW_DAYS   32768 /* For the median, longer waits count as one day less than this. */

/* The least number of whole months in each bucket of waiting times. */
extern const uint8_t kz_overview_wait_months[KZ_OVERVIEW_WAITS];

/* A group of waiting children. */
struct kz_waiting_figures {
    uint32_t count;
    uint32_t categories[KZ_CATEGORY_END];
    uint32_t without_wishes;
    uint32_t waits[KZ_OVERVIEW_WAITS];
    uint32_t median_days;
    uint32_t ranked; /* The number of children that the search for the median has passed. */
    int32_t changes[KZ_OVERVIEW_SLOTS]; /* The growth of `count` in each month. */
};

struct kz_supply_figures {
    uint32_t first;
    uint32_t any;
    uint32_t called; /* With this first wish, or in the sum of a queue also without a list. */
    int64_t free;
    int64_t open;
    int64_t reported; /* It is negative if more places were taken back than reported. */
    int64_t capacity; /* 0 if it is unknown. */
    int64_t attending;
    int64_t unreported; /* The capacity that is known to be neither taken nor free. */
};

enum kz_referral_event {
    KZ_REFERRAL_MADE,
    KZ_REFERRAL_ENROLLED,
    KZ_REFERRAL_DECLINED,
    KZ_REFERRAL_LAPSED,
    KZ_REFERRAL_REVOKED,
    KZ_REFERRAL_WITHDRAWN,
    KZ_REFERRAL_EVENT_END,
};

struct kz_overview_month {
    int32_t first_date;
    uint32_t applied;
    uint32_t imported;
    uint32_t reinstated;
    uint32_t placed_outside;
    uint32_t withdrawn;
    uint32_t moved_out;
    int64_t reported;
    uint32_t referrals[KZ_REFERRAL_EVENT_END];
};

/* A kindergarten with all its sections. It has the number of their parent. */
struct kz_overview_kindergarten {
    uint32_t number;
    bool is_open; /* True if any section is. */
    json_t *name;
    json_t *district_name;   /* NULL if it has none. */
    uint32_t district;       /* The place of its district in `districts`. */
    uint32_t mixed_capacity; /* The capacity of its groups without a birth year. */
    int32_t last_report;     /* A date, or 0 for never. */
    uint32_t referrals[KZ_REFERRAL_EVENT_END];

    int64_t capacity;          /* Of all its groups. */
    int64_t attending;         /* In all queues. */
    bool has_unknown_capacity; /* A group states none, or a child or place has no group. */
    /* For each kind, whether it has a group without a birth year, and the capacity of such groups
     * less the children and the free places for which the groups of their year have no room. */
    bool has_mixed_group[KZ_KIND_END];
    int64_t mixed_room[KZ_KIND_END];
    int64_t mixed_unreported;
};

struct kz_overview_section {
    uint32_t number;
    uint32_t place; /* The place of its kindergarten in `kindergartens`. */
    bool is_open;
    char language[KZ_LANGUAGE_CODE_SIZE];
    json_t *language_name; /* NULL unless the kindergarten's details name the language. */
};

struct kz_overview_district {
    json_t *name; /* It is borrowed from a kindergarten, and NULL for the unknown district. */
    struct kz_waiting_figures waiting;
};

/* One kindergarten or one section in one queue. */
struct kz_overview_cell {
    struct kz_supply_figures supply;
    int32_t free_since; /* A date, or 0 if there is no free place. */
    uint32_t expected;  /* The children that hold a place by a referral or a single transfer. */
    uint32_t sections_with_places; /* Of a kindergarten, those that have a free place. */
};

/* The demand of one queue in one district. */
struct kz_district_demand {
    uint32_t waiting;
    uint32_t first;
    uint32_t any;
};

struct kz_overview_queue {
    struct kz_queue_id id;
    struct kz_waiting_figures waiting;
    struct kz_supply_figures supply;      /* The sum of the cells, once the history is counted. */
    struct kz_overview_cell *cells;       /* One for each kindergarten. */
    struct kz_overview_cell *sections;    /* One for each section. */
    struct kz_district_demand *districts; /* One for each district, or NULL before its walk. */
};

/* A waiting child, in the list of those that have waited for the same number of days. */
struct kz_overview_child {
    uint32_t next; /* The place of the next one in `children`, from 1, or 0 at the end. */
    uint32_t district;
    uint16_t queue;
    uint16_t days;
    uint8_t category;
};

struct kz_overview {
    uint64_t index;
    uint32_t territory;
    int32_t date;
    int32_t utc_offset_minutes;
    bool has_attendance;
    bool has_attend_entry; /* Staff have recorded a child that had its place already (R43). */
    uint32_t from_contacts_file;
    uint32_t room_unknown; /* The open kindergartens whose room is not fully known. */
    /* The last application date with which a child has waited long enough for each bucket. */
    int32_t wait_dates[KZ_OVERVIEW_WAITS];

    uint32_t states[KZ_APPLICATION_STATE_END];
    struct kz_waiting_figures waiting;
    struct kz_waiting_figures categories[KZ_CATEGORY_END];
    struct kz_supply_figures supply;
    uint32_t referrals[KZ_REFERRAL_EVENT_END];
    struct kz_overview_month months[KZ_OVERVIEW_SLOTS];
    struct kz_overview_kindergarten *kindergartens; /* Sorted by number. */
    uint32_t kindergarten_count;
    struct kz_overview_section *sections; /* Sorted by number. */
    uint32_t section_count;
    struct kz_overview_district *districts; /* Sorted by name, with the unknown district last. */
    uint32_t district_count;
    struct kz_overview_queue *queues[KZ_OVERVIEW_QUEUES]; /* NULL for a queue without figures. */

    /* The progress of the computation. The history is counted when `queue` is KZ_OVERVIEW_QUEUES.
     */
    uint32_t queue;
    struct kz_queue_walk walk;
    uint32_t place_row_count;
    uint32_t member_count;
    struct kz_overview_child *children;
    uint32_t child_count;
    uint32_t child_capacity;
    uint32_t *first_child; /* The head of the list for each number of days. */
    uint32_t day_count;
    uint32_t day_capacity;
    uint32_t median_day; /* The number of days that the search for the medians has reached. */
};

/* ---- present_state.c ---- */

/* Creates an overview with the index and the dates of SNAPSHOT, and nothing else. */
struct kz_overview *kz_overview_create_empty(const struct kz_overview_snapshot *snapshot);

/* Creates an overview with all that SNAPSHOT has. It does not refer to SNAPSHOT afterwards. */
struct kz_overview *kz_overview_create_from(const struct kz_overview_snapshot *snapshot);

/* Returns the queue with the birth year and the kind of ID. */
struct kz_overview_queue *kz_overview_find_or_add_queue(struct kz_overview *overview,
                                                        struct kz_queue_id id);

/* Returns the place in `kindergartens` of the kindergarten that NUMBER is, or is a section of.
 * NUMBER must be in the territory. */
uint32_t kz_overview_find_kindergarten(const struct kz_overview *overview, uint32_t number);

/* Finds the cells of QUEUE in which a figure of NUMBER counts: that of its kindergarten and, if it
 * is a section, its own. Returns how many they are. */
uint32_t kz_overview_find_cells(const struct kz_overview *overview,
                                const struct kz_overview_queue *queue, uint32_t number,
                                struct kz_overview_cell *out_cells[static 2]);

/* ---- history_counts.c ---- */

/* Adds PART to SUM. Places that are taken back never cancel another kindergarten's reports. */
void kz_overview_add_supply(struct kz_supply_figures *sum, const struct kz_supply_figures *part);

/* Adds CHILD to those among which the medians are found. */
void kz_overview_remember_wait(struct kz_overview *overview, struct kz_overview_child child);

/* The two phases of a computation. Each takes up to *BUDGET rows or children, and subtracts their
 * number. It returns true if it is complete, and must then not be called again. */
bool kz_overview_count_history(struct kz_overview *overview, const struct kz_change_index *changes,
                               uint32_t *budget);
bool kz_overview_find_medians(struct kz_overview *overview, uint32_t *budget);

#endif
