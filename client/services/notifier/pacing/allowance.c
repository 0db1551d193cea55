/* SPDX-License-Identifier: Apache-2.0 */
/* Counts messages in sliding windows. A service's rows in the table `counters` begin at an id that
 * is derived from its name, so a new mailbox starts afresh:
 *
 *   OFFSET COUNT VALUE
 *        0    61 a slot of urgent messages: its number times 2^32, plus its count
 *       61    61 the same for confirmations
 *      122    61 the same for routine messages
 *      183     1 the end of the provider's block
 */
#include "client/services/notifier/pacing/allowance.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#define MINUTE_SLOT_MS INT64_C(1000)
#define DAY_SLOT_MS    INT64_C(1440000)
#define BLOCK_ROW      ((int64_t)KZ_URGENCY_END * KZ_WINDOW_SLOTS)
/* The parts of the daily limit, in percent, for confirmations and routine messages. Anybody can
 * cause confirmations, so neither kind may take all that the two share. */
#define EACH_PERCENT   40
#define SHARED_PERCENT 50

/* ---- Windows ---- */

static uint32_t position_of(int64_t number)
{
    return (uint32_t)((uint64_t)number % KZ_WINDOW_SLOTS);
}

/* Slots in the far future are ignored. They come from a clock that was ahead. */
static uint64_t sum(const struct kz_window_slot *window, int64_t number)
{
    uint64_t count = 0;

    for (unsigned i = 0; i < KZ_WINDOW_SLOTS; i++)
        if (window[i].number > number - KZ_WINDOW_SLOTS &&
            window[i].number < number + KZ_WINDOW_SLOTS)
            count += window[i].count;
    return count;
}

static void add(struct kz_window_slot *window, int64_t number)
{
    struct kz_window_slot *slot = &window[position_of(number)];

    *slot = (struct kz_window_slot){number, slot->number == number ? slot->count + 1 : 1};
}

static void subtract(struct kz_window_slot *window, int64_t number)
{
    struct kz_window_slot *slot = &window[position_of(number)];

    if (slot->number == number && slot->count > 0) slot->count--;
}

/* ---- Decisions ---- */

uint64_t kz_allowance_used(const struct kz_allowance *allowance, int64_t now)
{
    uint64_t count = 0;

    for (unsigned urgency = 0; urgency < KZ_URGENCY_END; urgency++)
        count += sum(allowance->day[urgency], now / DAY_SLOT_MS);
    return count;
}

bool kz_allowance_is_used_up(const struct kz_allowance *allowance, enum kz_urgency urgency,
                             int64_t now)
{
    uint64_t limit = allowance->limits.per_day;

    if (limit == 0) return false;
    uint64_t used = kz_allowance_used(allowance, now);
    if (used >= limit) return true;
    if (urgency == KZ_URGENT) return false;
    uint64_t shared = used - sum(allowance->day[KZ_URGENT], now / DAY_SLOT_MS);
    return 100 * shared >= SHARED_PERCENT * limit ||
           100 * sum(allowance->day[urgency], now / DAY_SLOT_MS) >= EACH_PERCENT * limit;
}

uint64_t kz_allowance_blocked_s(const struct kz_allowance *allowance, int64_t now)
{
    if (allowance->blocked_until <= now) return 0;
    uint64_t left_s = ((uint64_t)(allowance->blocked_until - now) + 999) / 1000;
    /* A much longer block comes from a clock that was ahead. */
    return left_s / 2 <= (uint64_t)KZ_ALLOWANCE_BLOCK_MAX_S ? left_s : 0;
}

bool kz_allowance_allows(const struct kz_allowance *allowance, enum kz_urgency urgency, int64_t now)
{
    uint64_t rate = allowance->limits.per_minute;

    return allowance->is_loaded && kz_allowance_blocked_s(allowance, now) == 0 &&
           !kz_allowance_is_used_up(allowance, urgency, now) &&
           (rate == 0 || sum(allowance->minute, now / MINUTE_SLOT_MS) < rate);
}

/* ---- Changes, and their rows ---- */

void kz_allowance_init(struct kz_allowance *allowance, struct kz_database *database,
                       enum kz_channel channel, const char *service,
                       struct kz_sending_limits limits)
{
    uint64_t hash = kz_checksum(service, strlen(service)) >> 16;

    KZ_ASSERT(channel != KZ_CHANNEL_NONE); /* The ids of enum kz_counter_id are thus never used. */
    *allowance = (struct kz_allowance){.database = database,
                                       .first_row = (int64_t)((uint64_t)channel << 56 | hash << 8),
                                       .limits = limits};
}

static void read_row(void *context, const struct kz_sql_value *columns)
{
    struct kz_allowance *allowance = context;
    uint64_t row = (uint64_t)columns[0].integer - (uint64_t)allowance->first_row;
    uint64_t value = (uint64_t)columns[1].integer;

    if (row == BLOCK_ROW) allowance->blocked_until = columns[1].integer;
    if (row < BLOCK_ROW)
        allowance->day[row / KZ_WINDOW_SLOTS][row % KZ_WINDOW_SLOTS] =
            (struct kz_window_slot){(int64_t)(value >> 32), (uint32_t)value};
}

enum kz_status kz_allowance_load(struct kz_allowance *allowance, struct kz_error *error)
{
    if (allowance->is_loaded) return KZ_OK;
    enum kz_status status = kz_database_select(allowance->database, "SELECT * FROM counters", NULL,
                                               0, read_row, allowance, error);
    allowance->is_loaded = status == KZ_OK;
    return status;
}

static enum kz_status write_row(const struct kz_allowance *allowance, int64_t row, uint64_t value,
                                struct kz_error *error)
{
    const struct kz_sql_value columns[] = {KZ_SQL_INTEGER_OF(allowance->first_row + row),
                                           KZ_SQL_INTEGER_OF(value)};
    enum kz_status status = kz_database_begin(allowance->database, KZ_COMMIT_UNSYNCED, error);

    if (status == KZ_OK)
        status = kz_database_put(allowance->database, "counters", columns, 2, error);
    return kz_database_end(allowance->database, status, error);
}

static enum kz_status change_day(struct kz_allowance *allowance, enum kz_urgency urgency,
                                 int64_t time,
                                 void (*change)(struct kz_window_slot *window, int64_t number),
                                 struct kz_error *error)
{
    int64_t window = urgency;
    uint32_t position = position_of(time / DAY_SLOT_MS);
    const struct kz_window_slot *slot = &allowance->day[window][position];

    if (allowance->limits.per_day == 0) return KZ_OK;
    change(allowance->day[window], time / DAY_SLOT_MS);
    return write_row(allowance, window * KZ_WINDOW_SLOTS + position,
                     (uint64_t)slot->number << 32 | slot->count, error);
}

enum kz_status kz_allowance_take(struct kz_allowance *allowance, enum kz_urgency urgency,
                                 int64_t now, struct kz_error *error)
{
    KZ_ASSERT(kz_allowance_allows(allowance, urgency, now));
    add(allowance->minute, now / MINUTE_SLOT_MS);
    return change_day(allowance, urgency, now, add, error);
}

enum kz_status kz_allowance_refund(struct kz_allowance *allowance, enum kz_urgency urgency,
                                   int64_t taken_at, bool was_tried, struct kz_error *error)
{
    if (!was_tried) subtract(allowance->minute, taken_at / MINUTE_SLOT_MS);
    return change_day(allowance, urgency, taken_at, subtract, error);
}

enum kz_status kz_allowance_block(struct kz_allowance *allowance, int64_t until,
                                  struct kz_error *error)
{
    allowance->blocked_until = until;
    return write_row(allowance, BLOCK_ROW, (uint64_t)until, error);
}
