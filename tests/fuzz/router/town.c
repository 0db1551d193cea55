/* SPDX-License-Identifier: Apache-2.0 */
/* The prepared ledger. It ends on 2026-11-25 at 10:00. Territory 1 has the kindergartens 1 to 3 and
 * all applications, territory 2 has kindergarten 4, and territory 3 is closed. The identity number
 * of the child of application N begins with 250101500 and N. */
#include "client/common/json/json_lines.h"
#include "statemachine/base/hex.h"
#include "tests/fuzz/router/harness.h"

#include <stdarg.h>

#define HOUR_MS  3600000
#define EVIDENCE "'evidence':'5b5b5b5b5b5b5b5b5b5b5b5b5b5b5b5b'"

/* The numbers of the applications, which the corpus uses. */
enum {
    WAITING = 10,
    CALLED,
    RESTING,
    REFERRED,
    PAUSED,
    ATTENDING,
    MOVING,
    EXCHANGED,
    LEFT,
    WITHDRAWN,
    BEHIND,
    APPLICATION_END
};

static const struct {
    int birth_year;
    uint8_t state;
} applications[APPLICATION_END] = {
    [WAITING] = {2025, KZ_WAITING}, [CALLED] = {2024, KZ_CALLED},
    [RESTING] = {2025, KZ_RESTING}, [REFERRED] = {2023, KZ_REFERRED},
    [PAUSED] = {2022, KZ_PAUSED},   [ATTENDING] = {2025, KZ_ENROLLED},
    [MOVING] = {2021, KZ_ENROLLED}, [EXCHANGED] = {2021, KZ_ENROLLED},
    [LEFT] = {2025, KZ_ENROLLED},   [WITHDRAWN] = {2025, KZ_WITHDRAWN},
    [BEHIND] = {2025, KZ_WAITING},
};

/* Appends a command that must be accepted. FORMAT is JSON with apostrophes for quotation marks. */
__attribute__((format(printf, 1, 2))) static void add(const char *format, ...)
{
    static struct kz_line line;
    struct kz_error error;
    char text[1024];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    for (char *next = text; (next = strchr(next, '\'')) != NULL;)
        *next = '"';
    if (kz_line_parse(text, strlen(text), KZ_LINE_COMMAND, &line, &error) != KZ_OK)
        kz_panic(__FILE__, __LINE__, error.text);
    line.entry.actor = kz_machine_has_actors(ledger_machine()) ? credentials_actor('A') : 0;
    if (ledger_append(line.entry).result != KZ_RESULT_OK) kz_panic(__FILE__, __LINE__, text);
}

static void pass_days(int count)
{
    for (int i = 0; i < 2 * count; i++)
        ledger_advance(12 * HOUR_MS);
}

static void add_membership(void)
{
    struct kz_entry entry = {.type = KZ_MEMBERSHIP, .membership = {.count = 1}};
    const struct kz_text address = {"node.invalid:1", 14};

    entry.membership.members[0] =
        (struct kz_member){.id = 1, .role = KZ_VOTER, .peer = address, .client = address};
    memcpy(entry.membership.members[0].key, kz_key_public(credentials_key('o')), KZ_KEY_SIZE);
    memcpy(entry.membership.cluster, CLUSTER_ID, KZ_ID_SIZE);
    (void)ledger_append(entry);
}

static void add_application(int number)
{
    char code[KEZEK_CODE_SIZE];
    uint8_t hash[KZ_HASH_SIZE];
    char hex[2 * KZ_HASH_SIZE + 1];

    credentials_code((uint64_t)number, code);
    (void)kezek_hash_code(code, hash, NULL);
    add("{'type':'application','territory':1,'birth_year':%d,'kind':'ordinary','category':'general'"
        ",'child':'250101500%d%021d','secret_hash':'%s'}",
        applications[number].birth_year, number, 0, kz_hex_write(hash, sizeof hash, hex));
}

static void add_policy(int referral_days, const char *has_wishes)
{
    add("{'type':'policy','territory':1,'evening':'18:00','morning':'07:00','first_priority':1,"
        "'general':3,'access_days':3,'access_unit':'working','referral_days':%d,"
        "'stop_list_days':30,'unused_limit':3,'register_closed':false,'by_wishes':%s,"
        "'halted':false,'transfers':%s,'protect_deadlines':false}",
        referral_days, has_wishes, has_wishes);
}

static void add_vacancy(int application, int places)
{
    add("{'type':'vacancy','kindergarten':1,'birth_year':%d,'kind':'ordinary','places':%d}",
        applications[application].birth_year, places);
}

static void add_history(void)
{
    add_policy(1, "false");
    add_vacancy(PAUSED, 1);
    pass_days(1);
    add("{'type':'claim','application':%d,'kindergarten':1}", PAUSED);
    ledger_advance(6 * 24 * HOUR_MS);
    add_policy(5, "false");
    add_vacancy(REFERRED, 1);
    add_vacancy(CALLED, 2);
    pass_days(1);
    add("{'type':'claim','application':%d,'kindergarten':1}", REFERRED);
    add("{'type':'rest','application':%d}", RESTING);
    add("{'type':'withdraw','application':%d}", WITHDRAWN);
    for (int number = ATTENDING; number <= LEFT; number++)
        add("{'type':'attend','application':%d,'kindergarten':%d," EVIDENCE "}", number,
            number == EXCHANGED ? 2 : 1);
    add("{'type':'leave','application':%d}", LEFT);
    add_policy(5, "true");
    for (int number = MOVING; number <= EXCHANGED; number++)
        add("{'type':'wish','application':%d,'first':%d,'second':0,'third':0,'fourth':0,'fifth':0}",
            number, number == MOVING ? 2 : 1);
    pass_days(1);
    add_vacancy(WAITING, 1);
}

static void add_actors(void)
{
    static const struct {
        char letter;
        const char *role;
        int territory;
        int kindergarten;
    } actors[] = {
        {'A', "administrator", 0, 0}, {'a', "administrator", 1, 0}, {'c', "clerk", 1, 0},
        {'C', "clerk", 2, 0},         {'h', "kindergarten", 1, 1},  {'H', "kindergarten", 2, 4},
        {'d', "kindergarten", 1, 2},  {'o', "operator", 0, 0},      {'u', "auditor", 0, 0},
        {'p', "portal", 1, 0},        {'g', "portal", 0, 0},        {'r', "clerk", 1, 0},
        {'r', "none", 1, 0},
    };
    uint8_t hash[KZ_HASH_SIZE];
    char hex[2 * KZ_HASH_SIZE + 1];

    for (size_t i = 0; i < COUNT(actors); i++) {
        kz_key_hash(kz_key_public(credentials_key(actors[i].letter)), hash);
        add("{'type':'actor','number':%u,'role':'%s','territory':%d,'kindergarten':%d,"
            "'key_hash':'%s'}",
            credentials_actor(actors[i].letter), actors[i].role, actors[i].territory,
            actors[i].kindergarten, kz_hex_write(hash, sizeof hash, hex));
    }
}

struct kz_fingerprint town_fingerprint(void)
{
    struct kz_fingerprint fingerprint = {0};

    for (unsigned year = 15; year < KZ_FINGERPRINT_YEARS; year++)
        fingerprint.years[year][0] = 1;
    return fingerprint;
}

void town_write(void)
{
    struct kz_application_view view;

    add_membership();
    (void)ledger_append((struct kz_entry){.type = KZ_VERSION_ENTRY, .version = {kz_rules_known()}});
    for (int i = 1; i <= 3; i++)
        add("{'type':'territory','territory':%d,'name':'Town %d','utc_offset_minutes':300}", i, i);
    for (int i = 1; i <= 4; i++)
        add("{'type':'kindergarten','kindergarten':%d,'territory':%d,'name':'K%d','open':true}", i,
            i == 4 ? 2 : 1, i);
    for (int number = WAITING; number < APPLICATION_END; number++)
        add_application(number);
    for (int i = 1; i <= 3; i++)
        add("{'type':'details','territory':%d,'kindergarten':0,'content':'{%s\\'district\\':\\'D\\'"
            ","
            "\\'region\\':\\'R\\',\\'department\\':\\'<&>\\'}'}",
            i, i == 3 ? "\\'closed\\':{\\'merged_into\\':1}," : "");
    add_history();
    add_actors();
    for (unsigned number = WAITING; number < APPLICATION_END; number++) {
        KZ_ASSERT(kz_machine_application(ledger_machine(), number, &view));
        KZ_ASSERT(view.state == applications[number].state);
        KZ_ASSERT(number != MOVING || view.destination == 2);
    }
}
