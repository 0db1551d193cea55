/* SPDX-License-Identifier: Apache-2.0 */
/* The state check. A pass visits the types of objects, and the slots of each, in descending order,
 * so new records never lengthen it. When an entry changes a visited object, digest.c updates the
 * pass's sum too. At the end, that sum must equal the machine's.
 *
 * An entry that changes a damaged record subtracts the wrong hash from the machine's sum, so the
 * damage is still found. Most references are validated before they are followed. Damage to the
 * others, or to a container's own structure, can crash the process instead.
 */
#include "statemachine/rules/state_check.h"

#include "statemachine/image/image.h"
#include "statemachine/rules/internal.h"

#define RECORDS_PER_PROGRESS (UINT32_C(1) << 20)

/* ---- References ---- */

static bool is_queue(const struct kz_machine *machine, uint32_t slot)
{
    return slot < machine->queues.used &&
           kz_queue_at(machine, slot)->territory < machine->territories.used;
}

static bool is_place(const struct kz_machine *machine, uint32_t slot)
{
    return slot < machine->places.used && is_queue(machine, kz_place_at(machine, slot)->queue) &&
           kz_place_at(machine, slot)->kindergarten < machine->kindergartens.used;
}

static bool is_indexed(const struct kz_machine *machine, const struct kz_index *index,
                       const uint8_t id[static KZ_ID_SIZE], uint32_t slot)
{
    struct kz_index_search search = kz_index_begin_search(index, kz_id_hash(machine, id));
    uint32_t found = kz_index_next(&search);
    while (found != slot && found != KZ_NO_SLOT)
        found = kz_index_next(&search);
    return found == slot;
}

/* Returns true if SET has KEY, and counts the member in the balance. */
static bool is_member(const struct kz_machine *machine, struct kz_check_pass *pass,
                      const struct kz_ranked *set, struct kz_rank_key key)
{
    pass->balance++;
    return kz_ranked_has(machine->ranks, set, key);
}

/* ---- Records. Each function returns false if the record at SLOT is damaged. ---- */

static bool add_details(const struct kz_machine *machine, struct kz_check_pass *pass, uint32_t slot)
{
    if (slot == KZ_NO_SLOT) return true;
    if (slot >= machine->details.used || kz_details_at(machine, slot)->size > KZ_DETAILS_SIZE_MAX)
        return false;
    kz_sum_add(&pass->sum, kz_digest_of_details(kz_details_at(machine, slot)));
    return true;
}

static bool check_territory(const struct kz_machine *machine, struct kz_check_pass *pass,
                            uint32_t slot)
{
    const struct kz_territory *territory = kz_territory_at(machine, slot);

    for (uint32_t rank = 0; rank < territory->days.count; rank++) {
        struct kz_rank_key day = kz_ranked_at(machine->ranks, &territory->days, rank);
        kz_sum_add(&pass->sum, kz_digest_of_local_day(territory, day));
    }
    pass->balance -= territory->referrals.count + territory->pauses.count + territory->rests.count;
    return territory->name.size <= KZ_NAME_SIZE_MAX &&
           kz_territory_find(machine, territory->number) == slot &&
           add_details(machine, pass, territory->details);
}

static bool check_kindergarten(const struct kz_machine *machine, struct kz_check_pass *pass,
                               uint32_t slot)
{
    const struct kz_kindergarten *kindergarten = kz_kindergarten_at(machine, slot);
    return kindergarten->name.size <= KZ_NAME_SIZE_MAX &&
           kindergarten->territory < machine->territories.used &&
           kz_kindergarten_find(machine, kindergarten->number) == slot &&
           add_details(machine, pass, kindergarten->details);
}

static bool check_actor(const struct kz_machine *machine, uint32_t slot)
{
    return kz_actor_find(machine, kz_actor_at(machine, slot)->fields.number) == slot &&
           kz_ranked_has(machine->ranks, &machine->key_order, kz_actor_key(machine, slot));
}

static bool check_waiting(const struct kz_machine *machine, struct kz_check_pass *pass,
                          uint32_t slot, const struct kz_preferences *wishes)
{
    const struct kz_application *application = kz_application_at(machine, slot);
    const struct kz_queue *queue = kz_queue_at(machine, application->queue);
    struct kz_rank_key key = kz_queue_key(application, slot);
    unsigned set = kz_queue_set(application);

    pass->balance++; /* For the machine's `waiting`. */
    if (set >= KZ_WAITING_SETS) return false;
    for (uint32_t i = 0; i < wishes->count; i++) {
        if (!is_member(machine, pass, &kz_place_at(machine, wishes->places[i])->wanted[set], key))
            return false;
    }
    return is_member(machine, pass, &queue->waiting[set], key) &&
           (wishes->count == 0 || is_member(machine, pass, &queue->wishing[set], key));
}

static bool check_application(const struct kz_machine *machine, struct kz_check_pass *pass,
                              uint32_t slot)
{
    const struct kz_application *application = kz_application_at(machine, slot);
    const struct kz_preferences *wishes = kz_preferences_of(machine, slot);
    bool is_held = application->state == KZ_REFERRED || kz_attends(application);

    for (uint32_t i = 0; i < wishes->count; i++)
        if (i == KZ_WISHES_MAX || !is_place(machine, wishes->places[i])) return false;
    if (application->marks != 0 || !is_queue(machine, application->queue) ||
        kz_slot_map_find(machine, application->number) != slot ||
        (is_held && !is_place(machine, application->held)) ||
        ((application->flags & KZ_FLAG_HAS_LAPSE) != 0 &&
         kz_lapse_find(machine, slot) == KZ_NO_SLOT) ||
        (kz_is_in_transfer(application) &&
         (!kz_attends(application) || application->transfer >= machine->transfers.used)) ||
        (kz_is_live_or_attends(application) &&
         !is_indexed(machine, &machine->child_index, application->child, slot)))
        return false;

    const struct kz_territory *territory = kz_queue_territory(machine, application->queue);
    struct kz_rank_key key = {application->last_day, application->number, slot};
    switch (application->state) {
    case KZ_WAITING: return check_waiting(machine, pass, slot, wishes);
    case KZ_REFERRED: return is_member(machine, pass, &territory->referrals, key);
    case KZ_PAUSED: return is_member(machine, pass, &territory->pauses, key);
    case KZ_RESTING: return key.applied_at == 0 || is_member(machine, pass, &territory->rests, key);
    case KZ_CALLED:
        key.applied_at = application->since;
        return application->held < machine->bulletins.used &&
               is_member(machine, pass, &kz_bulletin_at(machine, application->held)->grants, key);
    default: return true;
    }
}

static bool check_queue(const struct kz_machine *machine, struct kz_check_pass *pass, uint32_t slot)
{
    const struct kz_queue *queue = kz_queue_at(machine, slot);
    struct kz_rank_key key = {queue->id.territory, kz_year_and_kind(queue->id), slot};

    for (int set = 0; set < KZ_WAITING_SETS; set++)
        pass->balance -= (uint64_t)queue->waiting[set].count + queue->wishing[set].count;
    pass->balance -= queue->open + queue->calls_due;
    return kz_queue_find(machine, queue->id) == slot &&
           kz_territory_find(machine, queue->id.territory) == queue->territory &&
           kz_ranked_has(machine->ranks, &machine->queue_order, key) &&
           kz_ranked_has(machine->ranks, &machine->calling, key) == queue->is_calling;
}

static bool check_place(const struct kz_machine *machine, struct kz_check_pass *pass, uint32_t slot)
{
    const struct kz_place *place = kz_place_at(machine, slot);

    for (int set = 0; set < KZ_WAITING_SETS; set++) {
        const struct kz_ranked *wanted = &place->wanted[set];
        pass->balance -= wanted->count;
        if (wanted->count > 0 && !kz_ranked_has(machine->ranks, wanted, place->first[set]))
            return false;
    }
    pass->balance += place->open;
    return is_place(machine, slot) &&
           kz_place_find(machine, place->kindergarten, place->queue) == slot;
}

/* A removed bulletin keeps its stage, and a removed share has no free place. */
static bool check_bulletin(const struct kz_machine *machine, struct kz_check_pass *pass,
                           uint32_t slot)
{
    const struct kz_bulletin *bulletin = kz_bulletin_at(machine, slot);
    if (bulletin->stage == KZ_ENDED) return true;

    pass->balance += bulletin->calls_due - bulletin->free - bulletin->grants.count;
    return bulletin->stage < KZ_ENDED && is_queue(machine, bulletin->queue);
}

static bool check_share(const struct kz_machine *machine, struct kz_check_pass *pass, uint32_t slot)
{
    const struct kz_share *share = kz_share_at(machine, slot);

    pass->balance += share->free;
    return share->free == 0 ||
           (share->bulletin < machine->bulletins.used && is_place(machine, share->place));
}

/* Requests expire in order, so a removed one is older than the oldest. */
static bool check_request(const struct kz_machine *machine, struct kz_check_pass *pass,
                          uint32_t slot)
{
    const struct kz_request *request = kz_request_at(machine, slot);
    uint32_t used = machine->requests.used;
    if (machine->oldest_request >= used ||
        request->index < kz_request_at(machine, machine->oldest_request)->index)
        return true;

    kz_sum_add(&pass->sum, kz_digest_of_request(request));
    /* The list leads to every request but the oldest. */
    if (slot != machine->oldest_request) pass->balance += slot;
    if (slot != machine->newest_request) pass->balance -= request->newer;
    return is_indexed(machine, &machine->request_index, request->id, slot);
}

/* ---- Passes ---- */

/* Checks the object at which PASS stands, and adds its hash to the sum. */
static bool visit(const struct kz_machine *machine, struct kz_check_pass *pass)
{
    uint32_t slot = pass->slot;
    bool is_intact = false;

    switch (pass->object) {
    case KZ_OBJECT_TERRITORY: is_intact = check_territory(machine, pass, slot); break;
    case KZ_OBJECT_KINDERGARTEN: is_intact = check_kindergarten(machine, pass, slot); break;
    case KZ_OBJECT_ACTOR: is_intact = check_actor(machine, slot); break;
    case KZ_OBJECT_APPLICATION: is_intact = check_application(machine, pass, slot); break;
    case KZ_OBJECT_QUEUE: is_intact = check_queue(machine, pass, slot); break;
    case KZ_OBJECT_PLACE: is_intact = check_place(machine, pass, slot); break;
    case KZ_OBJECT_BULLETIN: is_intact = check_bulletin(machine, pass, slot); break;
    case KZ_OBJECT_SHARE: is_intact = check_share(machine, pass, slot); break;
    case KZ_OBJECT_REQUEST: return check_request(machine, pass, slot);
    default: /* Few days have an entry, so one visit skips to the next such day. */
        while (slot > 0 && machine->calendar[slot] == KZ_DAY_BY_WEEKDAY)
            slot--;
        pass->slot = slot;
        kz_sum_add(&pass->sum, kz_digest_of_day(machine, KZ_DATE_MIN + (int32_t)slot));
        return true;
    }
    if (is_intact) kz_sum_add(&pass->sum, kz_digest_of(machine, pass->object, slot));
    return is_intact;
}

static enum kz_state_check advance(const struct kz_machine *machine, struct kz_check_pass *pass,
                                   uint32_t count)
{
    const uint32_t slot_counts[] = {
        [KZ_OBJECT_TERRITORY] = machine->territories.used,
        [KZ_OBJECT_KINDERGARTEN] = machine->kindergartens.used,
        [KZ_OBJECT_ACTOR] = machine->actors.used,
        [KZ_OBJECT_APPLICATION] = machine->applications.used,
        [KZ_OBJECT_QUEUE] = machine->queues.used,
        [KZ_OBJECT_PLACE] = machine->places.used,
        [KZ_OBJECT_BULLETIN] = machine->bulletins.used,
        [KZ_OBJECT_SHARE] = machine->shares.used,
        [KZ_OBJECT_DAY] = sizeof machine->calendar,
        [KZ_OBJECT_REQUEST] = machine->requests.used,
    };
    if (machine->check_word != kz_check_word(machine)) return KZ_STATE_DAMAGED;
    if (pass->object == 0)
        *pass = (struct kz_check_pass){.object = KZ_OBJECT_REQUEST + 1, .begun = machine->applied};

    while (pass->object != 0) {
        if (pass->slot == 0) {
            pass->slot = slot_counts[--pass->object];
            continue;
        }
        if (count-- == 0) return KZ_STATE_CHECKING;
        pass->slot--;
        if (!visit(machine, pass)) return KZ_STATE_DAMAGED;
    }
    bool is_balanced = pass->begun != machine->applied || pass->balance == machine->waiting;
    return is_balanced && pass->sum.low == machine->sum.low && pass->sum.high == machine->sum.high
               ? KZ_STATE_INTACT
               : KZ_STATE_DAMAGED;
}

enum kz_state_check kz_machine_check(struct kz_machine *machine, uint32_t count)
{
    return advance(machine, &machine->check, count);
}

static bool check_all(const struct kz_machine *machine, struct kz_image_writer *writer)
{
    struct kz_check_pass pass = {.object = 0};
    enum kz_state_check result;

    while ((result = advance(machine, &pass, RECORDS_PER_PROGRESS)) == KZ_STATE_CHECKING)
        if (writer != NULL) (void)writer->write(writer->context, "", 0);
    return result == KZ_STATE_INTACT;
}

bool kz_machine_is_intact(const struct kz_machine *machine)
{
    return check_all(machine, NULL);
}

void kz_machine_check_saved(const struct kz_machine *machine, struct kz_image_writer *writer)
{
    if (writer->status == KZ_OK && !check_all(machine, writer)) writer->status = KZ_CORRUPT;
}

bool kz_machine_check_opened(const struct kz_machine *machine)
{
    return !machine->is_from_unchecked_image || kz_machine_is_intact(machine);
}
