/* SPDX-License-Identifier: Apache-2.0 */
/* Which actor may write which entry. The expectations are those of R30, R30b, R41, R64 and
 * "Results" in docs/reference/rules.md. */
#include "tests/statemachine/base/testing.h"

#include "tests/statemachine/rules/town.h"

enum { HOME = 1, AWAY = 2, MISSING = 77 }; /* No object of any kind has the number MISSING. */
enum { CHIEF = 1, TESTED = 2, APPOINTED = 3 };

/* The objects that an entry may name: a kindergarten, its territory, and two of its children. */
struct target {
    uint32_t territory;
    uint32_t kindergarten;
    uint64_t referred;
    uint64_t attending;
};

static struct town town;
static struct target targets[] = {{HOME, 1, 0, 0}, {HOME, 2, 0, 0}, {AWAY, 3, 0, 0}};

/* ---- The town ---- */

static uint64_t apply(struct kz_entry entry)
{
    if (kz_machine_has_actors(town.machine)) entry.actor = CHIEF;
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    return kz_machine_applied(town.machine);
}

static struct kz_entry appointment(uint32_t number, enum kz_role role, uint32_t territory,
                                   uint32_t kindergarten)
{
    return (struct kz_entry){KZ_ACTOR, .actor_entry = {number, role, territory, kindergarten, {1}}};
}

static uint64_t add_application(uint32_t territory)
{
    struct kz_entry entry = {KZ_APPLICATION,
                             .application = {territory, 2021, .category = KZ_GENERAL}};
    entry.application.child[0] = (uint8_t)kz_machine_applied(town.machine);
    return apply(entry);
}

static void begin(uint32_t rules)
{
    town = town_create();
    apply((struct kz_entry){KZ_TERRITORY, .territory = {AWAY, {"Away", 4}, 0}});
    apply((struct kz_entry){KZ_KINDERGARTEN, .kindergarten = {3, AWAY, {"Garden", 6}, true}});
    if (rules > 1) apply((struct kz_entry){KZ_VERSION_ENTRY, .version = {rules}});
}

static int begin_with_children(void **state)
{
    (void)state;
    begin(kz_rules_known());
    for (struct target *target = targets; target < targets + COUNT_OF(targets); target++) {
        target->attending = add_application(target->territory);
        apply(
            (struct kz_entry){KZ_ATTEND, .attend = {target->attending, target->kindergarten, {1}}});
        target->referred = add_application(target->territory);
        town_vacancy(&town, target->kindergarten, 1);
    }
    town_set_hour(&town, 0, 18);
    town_do_what_is_due(&town);
    town_set_hour(&town, 1, 7);
    town_do_what_is_due(&town);
    for (const struct target *target = targets; target < targets + COUNT_OF(targets); target++)
        assert_int_equal(town_claim(&town, target->referred, target->kindergarten), KZ_RESULT_OK);
    apply(appointment(CHIEF, KZ_ADMINISTRATOR, 0, 0));
    return 0;
}

static int end(void **state)
{
    (void)state;
    town_destroy(&town);
    return 0;
}

static struct kz_entry entry_about(enum kz_entry_type type, const struct target *target)
{
    struct kz_entry entry = town_entry(type);
    switch (type) {
    case KZ_TERRITORY: entry.territory.territory = target->territory; break;
    case KZ_POLICY: entry.policy.territory = target->territory; break;
    case KZ_CALENDAR: break;
    case KZ_KINDERGARTEN: entry.kindergarten.territory = target->territory; break;
    case KZ_ACTOR: return appointment(APPOINTED, KZ_CLERK, target->territory, 0);
    case KZ_APPLICATION:
        entry.application.territory = target->territory;
        entry.application.category = KZ_GENERAL;
        break;
    case KZ_VACANCY:
    case KZ_RETRACT: entry.places.kindergarten = target->kindergarten; break;
    case KZ_PUBLISH:
    case KZ_MORNING: entry.clock.territory = target->territory; break;
    case KZ_LOCAL_CALENDAR: entry.local_calendar.territory = target->territory; break;
    case KZ_DETAILS:
        entry.details.territory = target->territory;
        entry.details.kindergarten = target->kindergarten;
        break;
    case KZ_LEAVE: entry.application_only.application = target->attending; break;
    default: entry.application_only.application = target->referred; break;
    }
    return entry;
}

static enum kz_result result_as(uint32_t actor, struct kz_entry entry)
{
    entry.actor = actor;
    entry.time = town.time;
    return kz_machine_validate(town.machine, &entry);
}

/* Other refusals come after both checks of rights, unless an object is unknown. */
static bool may_write(uint32_t actor, struct kz_entry entry)
{
    enum kz_result result = result_as(actor, entry);
    assert_not_in_range(result, KZ_RESULT_UNKNOWN_TERRITORY, KZ_RESULT_UNKNOWN_APPLICATION);
    return result != KZ_RESULT_NOT_ALLOWED;
}

static bool covers(uint32_t actor, struct kz_entry entry)
{
    entry.actor = actor;
    return kz_machine_actor_covers(town.machine, &entry);
}

/* ---- The table of R30 ---- */

enum {
    GLOBAL = 1 << KZ_ROLE_END, /* An administrator must be one of all territories. */
    ADMINISTRATOR = 1 << KZ_ADMINISTRATOR,
    STAFF = ADMINISTRATOR | 1 << KZ_CLERK,
    FAMILY = STAFF | 1 << KZ_PORTAL,
    HEAD = ADMINISTRATOR | 1 << KZ_ROLE_KINDERGARTEN,
};

static const unsigned writers[KZ_ENTRY_TYPE_END] = {
    [KZ_TERRITORY] = ADMINISTRATOR | GLOBAL,
    [KZ_CALENDAR] = ADMINISTRATOR | GLOBAL,
    [KZ_ACTOR] = ADMINISTRATOR,
    [KZ_POLICY] = ADMINISTRATOR,
    [KZ_KINDERGARTEN] = ADMINISTRATOR,
    [KZ_REDATE] = ADMINISTRATOR,
    [KZ_IDENTIFY] = ADMINISTRATOR,
    [KZ_LOCAL_CALENDAR] = ADMINISTRATOR,
    [KZ_RECLASSIFY] = STAFF,
    [KZ_CORRECT] = STAFF,
    [KZ_SECRET] = STAFF,
    [KZ_REINSTATE] = STAFF,
    [KZ_TWIN] = STAFF,
    [KZ_EXTEND] = STAFF,
    [KZ_REVOKE] = STAFF,
    [KZ_ATTEND] = STAFF,
    [KZ_RENEW] = STAFF,
    [KZ_APPLICATION] = FAMILY,
    [KZ_WITHDRAW] = FAMILY,
    [KZ_CLAIM] = FAMILY,
    [KZ_DECLINE] = FAMILY,
    [KZ_READY] = FAMILY,
    [KZ_REST] = FAMILY,
    [KZ_WISH] = FAMILY,
    [KZ_POSTPONE] = FAMILY,
    [KZ_VACANCY] = HEAD,
    [KZ_RETRACT] = HEAD,
    [KZ_DETAILS] = HEAD,
    [KZ_ENROL] = HEAD,
    [KZ_LEAVE] = HEAD | STAFF,
};

static void check_rights(const struct kz_actor_fields *actor, enum kz_entry_type type,
                         const struct target *target)
{
    const struct kz_entry entry = entry_about(type, target);
    bool has_role = (writers[type] >> actor->role & 1) != 0;
    bool has_scope = actor->territory == 0 ||
                     (actor->territory == target->territory && (writers[type] & GLOBAL) == 0);
    bool has_scope_for_retry = has_scope;

    if (actor->role == KZ_ROLE_KINDERGARTEN) {
        has_scope = has_scope_for_retry = actor->kindergarten == target->kindergarten;
        if (type == KZ_ENROL || type == KZ_LEAVE) /* The child may have moved since. */
            has_scope_for_retry = targets[actor->kindergarten - 1].territory == target->territory;
    }
    assert_int_equal(kz_machine_role_may_write(actor->role, type), has_role);
    if (may_write(actor->number, entry) != (has_role && has_scope) ||
        covers(actor->number, entry) != (has_role && has_scope_for_retry))
        fail_msg("role %d of territory %u and kindergarten %u has the wrong right to entry type %d "
                 "about kindergarten %u",
                 actor->role, actor->territory, actor->kindergarten, type, target->kindergarten);
}

static void check_actor(struct kz_entry definition)
{
    apply(definition);
    for (enum kz_entry_type type = KZ_TERRITORY; type < KZ_ENTRY_TYPE_END; type++) {
        for (size_t i = 0; i < COUNT_OF(targets) && !kz_type_is_cluster(type); i++)
            check_rights(&definition.actor_entry, type, &targets[i]);
    }
}

static void every_role_writes_only_its_entries_in_its_scope(void **state)
{
    (void)state;
    for (uint32_t territory = 0; territory <= AWAY; territory++) {
        for (enum kz_role role = KZ_ROLE_NONE; role < KZ_ROLE_END; role++)
            if (role != KZ_ROLE_KINDERGARTEN) check_actor(appointment(TESTED, role, territory, 0));
    }
    for (const struct target *own = targets; own < targets + COUNT_OF(targets); own++) {
        check_actor(appointment(TESTED, KZ_ROLE_KINDERGARTEN, 0, own->kindergarten));
        check_actor(appointment(TESTED, KZ_ROLE_KINDERGARTEN, own->territory, own->kindergarten));
    }
}

static void actor_0_writes_only_clock_entries_and_an_unknown_actor_nothing(void **state)
{
    (void)state;
    for (enum kz_entry_type type = KZ_TERRITORY; type < KZ_ENTRY_TYPE_END; type++) {
        if (kz_type_is_cluster(type)) continue;
        const struct kz_entry entry = entry_about(type, targets);
        assert_int_equal(may_write(0, entry), writers[type] == 0);
        assert_false(may_write(MISSING, entry));
        assert_false(covers(MISSING, entry));
    }
}

static void anybody_writes_until_the_first_actor(void **state)
{
    const struct kz_entry entry = entry_about(KZ_POLICY, targets);
    (void)state;

    begin(kz_rules_known());
    assert_true(may_write(0, entry) && may_write(MISSING, entry) && covers(MISSING, entry));
    apply(appointment(CHIEF, KZ_ADMINISTRATOR, 0, 0));
    assert_false(may_write(0, entry) || may_write(MISSING, entry) || covers(MISSING, entry));
}

/* ---- Scope ---- */

static void the_territory_of_an_entry_is_that_of_its_first_object(void **state)
{
    const uint64_t home = targets[0].referred;
    const struct {
        struct kz_entry entry;
        uint32_t territory;
    } cases[] = {
        {{KZ_CLAIM, .claim = {home, 3}}, HOME},
        {{KZ_CLAIM, .claim = {targets[2].referred, 1}}, AWAY},
        {{KZ_DETAILS, .details = {.territory = HOME, .kindergarten = 3}}, HOME},
        {{KZ_DETAILS, .details = {.territory = AWAY, .kindergarten = 1}}, AWAY},
        {{KZ_VACANCY, .places = {.kindergarten = 2}}, HOME},
        {{KZ_VACANCY, .places = {.kindergarten = 3}}, AWAY},
        {{KZ_VACANCY, .places = {.kindergarten = 0}}, 0},
    };
    (void)state;

    apply(appointment(TESTED, KZ_ADMINISTRATOR, HOME, 0));
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        assert_int_equal(kz_machine_territory_of(town.machine, &cases[i].entry),
                         cases[i].territory);
        assert_int_equal(may_write(TESTED, cases[i].entry), cases[i].territory == HOME);
    }
}

static void a_head_writes_nothing_for_kindergarten_0(void **state)
{
    const struct target none = {.territory = HOME};
    (void)state;

    apply(appointment(TESTED, KZ_ROLE_KINDERGARTEN, HOME, 1));
    assert_false(may_write(TESTED, entry_about(KZ_VACANCY, &none)));
    assert_false(may_write(TESTED, entry_about(KZ_DETAILS, &none)));
    assert_int_equal(result_as(CHIEF, entry_about(KZ_VACANCY, &none)), KZ_RESULT_INVALID);
}

static void a_child_without_such_a_place_is_in_the_wrong_state_for_every_head(void **state)
{
    const struct target swapped = {.referred = targets[0].attending,
                                   .attending = targets[0].referred};
    (void)state;

    for (uint32_t kindergarten = 1; kindergarten <= 2; kindergarten++) {
        apply(appointment(TESTED, KZ_ROLE_KINDERGARTEN, HOME, kindergarten));
        assert_int_equal(result_as(TESTED, entry_about(KZ_ENROL, &swapped)), KZ_RESULT_WRONG_STATE);
        assert_int_equal(result_as(TESTED, entry_about(KZ_LEAVE, &swapped)), KZ_RESULT_WRONG_STATE);
    }
}

static struct kz_entry policy_of(uint32_t territory)
{
    return (struct kz_entry){KZ_POLICY,
                             .policy = {territory, 18 * 60, 7 * 60, 1, 3, 3, .referral_days = 5,
                                        .by_wishes = KZ_SETTING_ON, .transfers = KZ_SETTING_ON}};
}

static void in_a_transfer_the_destination_enrols_and_the_origin_lets_leave(void **state)
{
    const struct target mover = {.referred = targets[0].attending,
                                 .attending = targets[0].attending};
    (void)state;

    apply(policy_of(HOME));
    apply((struct kz_entry){KZ_WISH, .wish = {targets[0].attending, {2}}});
    apply((struct kz_entry){KZ_WISH, .wish = {targets[1].attending, {1}}});
    assert_int_equal(town_do_what_is_due(&town), 1);
    for (uint32_t kindergarten = 1; kindergarten <= 3; kindergarten++) {
        apply(appointment(TESTED, KZ_ROLE_KINDERGARTEN, 0, kindergarten));
        assert_int_equal(may_write(TESTED, entry_about(KZ_ENROL, &mover)), kindergarten == 2);
        assert_int_equal(may_write(TESTED, entry_about(KZ_LEAVE, &mover)), kindergarten == 1);
    }
}

static void unknown_objects_are_reported_after_the_role_and_before_the_scope(void **state)
{
    const uint64_t known = targets[0].referred;
    const struct {
        struct kz_entry entry;
        enum kz_result result;
    } cases[] = {
        {{KZ_POLICY, .policy = {.territory = MISSING}}, KZ_RESULT_UNKNOWN_TERRITORY},
        {{KZ_POLICY, .policy = {.territory = 0}}, KZ_RESULT_UNKNOWN_TERRITORY},
        {appointment(APPOINTED, KZ_ROLE_KINDERGARTEN, MISSING, MISSING),
         KZ_RESULT_UNKNOWN_TERRITORY},
        {appointment(APPOINTED, KZ_ROLE_KINDERGARTEN, 0, MISSING), KZ_RESULT_UNKNOWN_KINDERGARTEN},
        {{KZ_CLAIM, .claim = {MISSING, MISSING}}, KZ_RESULT_UNKNOWN_APPLICATION},
        {{KZ_CLAIM, .claim = {known, MISSING}}, KZ_RESULT_UNKNOWN_KINDERGARTEN},
        {{KZ_TWIN, .twin = {known, MISSING, {1}}}, KZ_RESULT_UNKNOWN_APPLICATION},
        {{KZ_WISH, .wish = {known, {MISSING}}}, KZ_RESULT_UNKNOWN_KINDERGARTEN},
        {{KZ_WISH, .wish = {known, {1, 0, 0, 0, MISSING}}}, KZ_RESULT_UNKNOWN_KINDERGARTEN},
    };
    (void)state;

    apply(appointment(TESTED, KZ_ADMINISTRATOR, AWAY, 0));
    apply(appointment(TESTED + 2, KZ_AUDITOR, 0, 0));
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        assert_int_equal(result_as(TESTED, cases[i].entry), cases[i].result);
        assert_int_equal(result_as(TESTED + 2, cases[i].entry), KZ_RESULT_NOT_ALLOWED);
        assert_false(covers(CHIEF, cases[i].entry));
        assert_int_equal(kz_machine_territory_of(town.machine, &cases[i].entry), 0);
    }
    assert_int_equal(result_as(0, (struct kz_entry){KZ_TRANSFER, .transfer = {known, MISSING, 0}}),
                     KZ_RESULT_UNKNOWN_APPLICATION);
    assert_int_equal(result_as(0, (struct kz_entry){KZ_TRANSFER, .transfer = {known, 0, MISSING}}),
                     KZ_RESULT_UNKNOWN_APPLICATION);
    assert_true(may_write(0, (struct kz_entry){KZ_TRANSFER, .transfer = {known, known, known}}));
}

static void a_wish_names_at_most_five_kindergartens(void **state)
{
    struct kz_entry entry = entry_about(KZ_WISH, targets);
    (void)state;

    memset(&entry.wish, MISSING, sizeof entry.wish); /* This includes the padding after the list. */
    entry.wish.application = targets[0].referred;
    memset(entry.wish.kindergartens, 0, sizeof entry.wish.kindergartens);
    assert_true(may_write(CHIEF, entry));
}

/* ---- Applications ---- */

static void a_portal_sets_no_date_and_from_version_2_no_privilege(void **state)
{
    for (uint32_t rules = 1; rules <= 2; rules++) {
        if (rules > 1) end(state);
        begin(rules);
        apply(appointment(CHIEF, KZ_ADMINISTRATOR, 0, 0));
        apply(appointment(TESTED, KZ_PORTAL, 0, 0));
        for (enum kz_category category = 0; category < KZ_CATEGORY_END; category++) {
            struct kz_entry entry = entry_about(KZ_APPLICATION, targets);
            entry.application.category = category;
            assert_int_equal(may_write(TESTED, entry), rules == 1 || category == KZ_GENERAL);
            entry.application.has_applied_at = true;
            assert_false(may_write(TESTED, entry));
            assert_true(may_write(CHIEF, entry));
        }
    }
}

static void a_closed_register_refuses_only_its_own_backdated_applications(void **state)
{
    struct kz_entry closure = policy_of(HOME);
    (void)state;

    closure.policy.register_closed = true;
    apply(closure);
    for (const struct target *target = targets; target < targets + COUNT_OF(targets); target++) {
        struct kz_entry entry = entry_about(KZ_APPLICATION, target);
        assert_true(may_write(CHIEF, entry));
        entry.application.has_applied_at = true;
        assert_int_equal(may_write(CHIEF, entry), target->territory != HOME);
        assert_true(covers(CHIEF, entry));
        entry.type = KZ_KINDERGARTEN; /* The bytes beyond an entry's own fields mean nothing. */
        entry.kindergarten.territory = target->territory;
        assert_true(may_write(CHIEF, entry));
    }
}

/* ---- Actors ---- */

static bool is_device(enum kz_role role)
{
    return role == KZ_CLERK || role == KZ_ROLE_KINDERGARTEN || role == KZ_ROLE_NONE;
}

static void a_local_administrator_appoints_only_the_devices_of_its_territory(void **state)
{
    (void)state;
    apply(appointment(TESTED, KZ_ADMINISTRATOR, HOME, 0));
    for (enum kz_role role = KZ_ROLE_NONE; role < KZ_ROLE_END; role++) {
        for (uint32_t territory = 0; territory <= AWAY; territory++) {
            bool is_own_device = territory == HOME && is_device(role);
            uint32_t kindergarten = role == KZ_ROLE_KINDERGARTEN ? 2 : 0;
            assert_int_equal(may_write(TESTED, appointment(MISSING, role, territory, kindergarten)),
                             is_own_device);
            if (territory == AWAY && kindergarten != 0) kindergarten = 3;
            apply(appointment(APPOINTED, role, territory, kindergarten));
            assert_int_equal(may_write(TESTED, appointment(APPOINTED, KZ_ROLE_NONE, HOME, 0)),
                             is_own_device);
        }
    }
    assert_false(may_write(TESTED, appointment(MISSING, KZ_ROLE_KINDERGARTEN, HOME, 3)));
}

static void a_local_administrator_appoints_from_version_2(void **state)
{
    const struct kz_entry entry = appointment(APPOINTED, KZ_CLERK, HOME, 0);
    (void)state;

    begin(1);
    apply(appointment(CHIEF, KZ_ADMINISTRATOR, 0, 0));
    apply(appointment(TESTED, KZ_ADMINISTRATOR, HOME, 0));
    assert_false(may_write(TESTED, entry));
    apply((struct kz_entry){KZ_VERSION_ENTRY, .version = {2}});
    assert_true(may_write(TESTED, entry));
}

static void name_cluster(uint8_t id)
{
    apply((struct kz_entry){KZ_MEMBERSHIP, .membership.cluster = {[KZ_ID_SIZE - 1] = id}});
}

static void a_new_cluster_lets_actor_0_create_one_global_administrator(void **state)
{
    const struct kz_entry entry = appointment(APPOINTED, KZ_ADMINISTRATOR, 0, 0);
    struct kz_entry other_type = entry;
    (void)state;

    other_type.type = KZ_CALENDAR;
    begin(3);
    name_cluster(1);
    apply(appointment(CHIEF, KZ_ADMINISTRATOR, 0, 0));
    name_cluster(2);
    assert_false(may_write(0, entry));
    apply((struct kz_entry){KZ_VERSION_ENTRY, .version = {4}});
    name_cluster(2);
    assert_false(may_write(0, entry));
    name_cluster(3);
    assert_false(may_write(MISSING, entry));
    assert_false(may_write(0, other_type));
    assert_false(may_write(0, appointment(APPOINTED, KZ_ADMINISTRATOR, HOME, 0)));
    assert_false(may_write(0, appointment(APPOINTED, KZ_CLERK, 0, 0)));
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    assert_false(may_write(0, entry));
}

static void a_new_cluster_lets_actor_0_revoke_a_key_and_void_a_code(void **state)
{
    const struct kz_entry revocation = appointment(TESTED, KZ_ROLE_NONE, 0, 0);
    struct kz_entry secret = {KZ_SECRET, .secret.application = targets[0].referred};
    (void)state;

    name_cluster(1);
    apply(appointment(TESTED, KZ_CLERK, HOME, 0));
    assert_false(may_write(0, revocation) || may_write(0, secret));
    name_cluster(2);
    assert_true(may_write(0, revocation) && may_write(0, secret));
    assert_false(may_write(MISSING, revocation) || may_write(MISSING, secret));
    assert_false(may_write(0, appointment(TESTED, KZ_CLERK, AWAY, 0)));
    secret.secret.secret_hash[0] = 1;
    assert_false(may_write(0, secret));
}

#define WITH_CHILDREN(name) cmocka_unit_test_setup_teardown(name, begin_with_children, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        WITH_CHILDREN(every_role_writes_only_its_entries_in_its_scope),
        WITH_CHILDREN(actor_0_writes_only_clock_entries_and_an_unknown_actor_nothing),
        cmocka_unit_test_teardown(anybody_writes_until_the_first_actor, end),
        WITH_CHILDREN(the_territory_of_an_entry_is_that_of_its_first_object),
        WITH_CHILDREN(a_head_writes_nothing_for_kindergarten_0),
        WITH_CHILDREN(a_child_without_such_a_place_is_in_the_wrong_state_for_every_head),
        WITH_CHILDREN(in_a_transfer_the_destination_enrols_and_the_origin_lets_leave),
        WITH_CHILDREN(unknown_objects_are_reported_after_the_role_and_before_the_scope),
        WITH_CHILDREN(a_wish_names_at_most_five_kindergartens),
        cmocka_unit_test_teardown(a_portal_sets_no_date_and_from_version_2_no_privilege, end),
        WITH_CHILDREN(a_closed_register_refuses_only_its_own_backdated_applications),
        WITH_CHILDREN(a_local_administrator_appoints_only_the_devices_of_its_territory),
        cmocka_unit_test_teardown(a_local_administrator_appoints_from_version_2, end),
        cmocka_unit_test_teardown(a_new_cluster_lets_actor_0_create_one_global_administrator, end),
        WITH_CHILDREN(a_new_cluster_lets_actor_0_revoke_a_key_and_void_a_code),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
