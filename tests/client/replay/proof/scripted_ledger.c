/* SPDX-License-Identifier: Apache-2.0 */
/* Interprets the notation of scripted_ledger.h. */
#include "tests/client/replay/proof/scripted_ledger.h"

#include "log/merkle/sha256.h"
#include "log/merkle/tree.h"
#include "log/state_digest_tracker.h"
#include "statemachine/positions/position_hasher.h"

#include <ctype.h>
#include <stdlib.h>

#define START_MS INT64_C(1796101200000)
#define LATE_MS  (25 * INT64_C(3600000))

struct scripted_ledger ledger;
unsigned verified_count;

void check_text(const char *name, const char *text, const char *part)
{
    if (part[0] == '\0' ? text[0] != '\0' : strstr(text, part) == NULL)
        fail_msg("%s: expected \"%s\", but got \"%s\"", name, part, text);
}

/* ---- Nodes, signatures and cluster files ---- */

const uint8_t *cluster_id(char cluster)
{
    static const uint8_t ids[][KZ_ID_SIZE] = {
        {[KZ_ID_SIZE - 1] = 0xa}, {[KZ_ID_SIZE - 1] = 0xb}, {[KZ_ID_SIZE - 1] = 0xc}, {0}};
    return ids[cluster == 'z' ? 3 : cluster - 'a'];
}

static bool is_node(char letter)
{
    return isdigit(letter) || isupper(letter);
}

static uint8_t number_of(char node)
{
    return (uint8_t)(isdigit(node) ? node - '0' : node - 'A' + 10);
}

/* Reads the node at TEXT, and returns what follows it. Keys differ only in their last byte. */
static const char *read_node(const char *text, uint64_t *out_id, uint8_t *out_key)
{
    *out_id = number_of(*text);
    if (text[1] == '=') text += 2;
    memset(out_key, 0xee, KZ_KEY_SIZE);
    out_key[KZ_KEY_SIZE - 1] = number_of(*text);
    return text + 1;
}

static const char *read_number(const char *text, uint64_t *out_number)
{
    char *rest = NULL;
    *out_number = strtoull(text, &rest, 10);
    return rest;
}

/* A signature is the hash of the text, followed by the key's number. */
static void make_signature(const uint8_t *key, const void *text, size_t size,
                           uint8_t out_signature[static KZ_SIGNATURE_SIZE])
{
    kz_sha256(text, size, out_signature);
    memset(out_signature + KZ_SHA256_SIZE, key[KZ_KEY_SIZE - 1], KZ_SHA256_SIZE);
}

typeof(kz_signature_verify) fake_verify __asm__("__wrap_kz_signature_verify");

bool fake_verify(const uint8_t *spki, size_t spki_size, const void *text, size_t text_size,
                 const uint8_t signature[static KZ_SIGNATURE_SIZE])
{
    uint8_t expected[KZ_SIGNATURE_SIZE];
    verified_count++;
    make_signature(spki + spki_size - KZ_KEY_SIZE, text, text_size, expected);
    return memcmp(expected, signature, KZ_SIGNATURE_SIZE) == 0;
}

void sign(const uint8_t *cluster, struct kz_checkpoint_fields *checkpoint, const char *signers)
{
    char text[KZ_CHECKPOINT_TEXT_SIZE];
    size_t size = kz_checkpoint_text(cluster, checkpoint, text, sizeof text);
    for (checkpoint->count = 0; is_node(*signers) || *signers == '!'; checkpoint->count++) {
        struct kz_node_signature *signature = &checkpoint->signatures[checkpoint->count];
        bool is_wrong = *signers == '!';
        signers = read_node(signers + is_wrong, &signature->node, signature->key);
        make_signature(signature->key, text, size, signature->signature);
        signature->signature[0] ^= is_wrong;
    }
}

static void read_history(const char *text, struct kz_voter_history *history)
{
    for (; *text != '\0' && *text != 'o'; text += *text == ' ') {
        struct kz_voter_period period;
        memcpy(period.cluster, cluster_id(*text++), KZ_ID_SIZE);
        const char *rest = read_number(strchr(text, ':') + 1, &period.from);
        rest = read_number(rest + 1, &period.until);
        while (is_node(*text)) {
            text = read_node(text, &period.id, period.key);
            history->periods[history->count++] = period;
        }
        if (period.until > history->last) history->last = period.until;
        text = rest;
    }
    history->is_outdated = *text == 'o';
}

const struct kz_trusted_cluster *file_of(const char *nodes, const char *history)
{
    static struct kz_trusted_cluster file;
    memset(&file, 0, sizeof file);
    memcpy(file.id, cluster_id('b'), KZ_ID_SIZE);
    for (; *nodes != '\0'; nodes += *nodes == ' ') {
        struct kz_trusted_node *node = &file.nodes[file.count++];
        nodes = read_node(nodes, &node->id, node->key);
        if (*nodes == '<') nodes = read_number(nodes + 1, &node->until);
    }
    read_history(history, &file.history);
    /* Node 9 is left over in the first unused elements, where it must not count. */
    struct kz_voter_period *unused = &file.history.periods[file.history.count];
    (void)read_node("9", &file.nodes[file.count].id, file.nodes[file.count].key);
    (void)read_node("9", &unused->id, unused->key);
    return &file;
}

/* ---- Ledgers ---- */

/* What the nodes that write a ledger know about it. */
struct author {
    struct kz_tree tree;
    struct kz_position_hasher hasher;
    int64_t time;
    uint32_t actor;   /* The registered actor, or 0. */
    uint64_t point;   /* The newest entry that a checkpoint or digest can refer to. */
    uint64_t covered; /* The entry that the newest of them refers to. */
    struct kz_checkpoint_fields hashes[SCRIPT_ENTRIES_MAX + 1]; /* After each entry. */
};

static void read_members(const char *word, struct kz_membership_fields *members)
{
    uint8_t role = KZ_VOTER;
    memcpy(members->cluster, cluster_id(*word++), KZ_ID_SIZE);
    while (is_node(*word) || *word == '+') {
        if (*word == '+') role = KZ_STANDBY;
        struct kz_member *member = &members->members[members->count++];
        *member = (struct kz_member){.role = role, .peer = {"p:1", 3}, .client = {"c:1", 3}};
        word = read_node(word + (*word == '+'), &member->id, member->key);
    }
}

static struct kz_checkpoint_fields read_checkpoint(struct author *author, const char *word)
{
    static const uint8_t results[SCRIPT_ENTRIES_MAX] = {KZ_RESULT_OK}; /* Nothing is refused. */
    uint64_t at = author->point;
    if (strchr(word, '@') != NULL) (void)read_number(strchr(word, '@') + 1, &at);
    struct kz_checkpoint_fields fields = author->hashes[at];
    fields.at = at;
    if (at > author->covered) {
        kz_sha256(results, at - author->covered, fields.results);
        author->covered = at;
    }
    fields.root[KZ_HASH_SIZE - 1] ^= strstr(word, "/root") != NULL;
    fields.state[KZ_ID_SIZE - 1] ^= strstr(word, "/state") != NULL;
    fields.results[KZ_HASH_SIZE - 1] ^= strstr(word, "/results") != NULL;
    fields.version -= strstr(word, "/older") != NULL;
    fields.version += strstr(word, "/newer") != NULL;
    fields.queues += strstr(word, "/queues") != NULL;
    fields.positions[KZ_HASH_SIZE - 1] ^= strstr(word, "/positions") != NULL;
    if (strstr(word, "/bare") != NULL) {
        fields.queues = 0;
        memset(fields.positions, 0, KZ_HASH_SIZE);
    }
    sign(ledger.history.cluster, &fields, word + 1);
    return fields;
}

static struct kz_actor_fields administrator(void)
{
    struct kz_actor_fields fields = {.number = 1, .role = KZ_ADMINISTRATOR};
    uint8_t key[KZ_KEY_SIZE];
    uint64_t id = 0;
    (void)read_node("1", &id, key);
    kz_sha256(key, sizeof key, fields.key_hash);
    return fields;
}

static struct kz_entry read_entry(struct author *author, const char *word)
{
    struct kz_entry entry;
    memset(&entry, 0, sizeof entry);
    if (strstr(word, "/late") != NULL) author->time += LATE_MS;
    switch (word[0]) {
    case 'v':
        entry.type = KZ_VERSION_ENTRY;
        entry.version.rules = word[1] == '\0' ? kz_rules_known() : number_of(word[1]);
        break;
    case 't':
        entry.type = KZ_TERRITORY;
        entry.territory = (struct kz_territory_fields){.territory = 1, .name = {"Shahar", 6}};
        entry.actor = author->actor;
        break;
    case 'r':
        entry.type = KZ_ACTOR;
        entry.actor_entry = administrator();
        author->actor = entry.actor_entry.number;
        break;
    case 'w':
        entry.type = KZ_APPLICATION;
        entry.application = (struct kz_application_fields){.territory = 1,
                                                           .birth_year = 2021,
                                                           .category = KZ_GENERAL,
                                                           .child = {(uint8_t)ledger.last}};
        break;
    case 'm':
        author->time = kz_machine_next_due(ledger.machine, author->time);
        assert_int_equal(kz_machine_due(ledger.machine, author->time, &entry, 1), 1);
        author->point = ledger.last;
        break;
    case '|':
        entry.type = KZ_BARRIER;
        author->point = ledger.last;
        break;
    case 's':
    case 'd': /* The fields of a digest are the first ones of a checkpoint. */
        entry.type = word[0] == 's' ? KZ_CHECKPOINT : KZ_DIGEST;
        entry.checkpoint = read_checkpoint(author, word);
        break;
    default:
        entry.type = KZ_MEMBERSHIP;
        read_members(word, &entry.membership);
        kz_voter_history_take(&ledger.history, ledger.last, &entry.membership);
    }
    entry.time = author->time;
    return entry;
}

/* Adds the signature of SIGNER to the SIZE bytes of RECORD, and returns their new size. */
static size_t sign_record(uint8_t *record, size_t size, const char *signer)
{
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX];
    uint8_t key[KZ_KEY_SIZE];
    uint8_t bytes[KZ_SIGNATURE_SIZE];
    uint64_t id = 0;
    bool is_wrong = *signer == '!';
    (void)read_node(signer + is_wrong, &id, key);
    size_t text_size = kz_record_signed_text(record, size, ledger.history.cluster, START_MS, text);
    make_signature(key, text, text_size, bytes);
    bytes[0] ^= is_wrong;
    const struct kz_signature signature = {START_MS, key, sizeof key, bytes};
    return kz_record_add_signature(record, size, &signature);
}

static void append(struct author *author, const char *word)
{
    struct kz_verifier_entry applied;
    uint8_t leaf[KZ_HASH_SIZE];
    assert_true(++ledger.last <= SCRIPT_ENTRIES_MAX);
    struct scripted_entry *stored = &ledger.entries[ledger.last];
    stored->begins_batch = *word == ',' || ledger.last == 1;
    word += *word == ',';
    if (*word == '*') ledger.marked = ledger.last;
    const struct kz_entry entry = read_entry(author, word + (*word == '*'));
    size_t size = kz_record_encode(&entry, stored->record, sizeof stored->record);
    const char *signer = strchr(word, '~');
    if (signer != NULL) size = sign_record(stored->record, size, signer + 1);
    assert_int_equal(kz_record_decode(stored->record, size, &stored->entry), KZ_OK);
    kz_hash_leaf(stored->record, size, leaf);
    kz_tree_add(&author->tree, leaf);
    kz_tree_root(&author->tree, stored->root);
    assert_true(replay_next(&applied));

    struct kz_checkpoint_fields *hashes = &author->hashes[ledger.last];
    hashes->version = kz_machine_rules(ledger.machine);
    kz_machine_digest(ledger.machine, hashes->state);
    memcpy(hashes->root, stored->root, KZ_HASH_SIZE);
    hashes->queues = kz_position_hasher_root(&author->hasher, ledger.machine, hashes->positions);
}

static void restart_machine(void)
{
    kz_machine_destroy(ledger.machine);
    ledger.machine = kz_machine_create(&kz_allocator_system, 1);
}

void build(const char *script)
{
    struct author author = {.time = START_MS};
    char word[64];
    restart_machine();
    ledger.last = ledger.marked = 0;
    memset(&ledger.history, 0, sizeof ledger.history);
    for (int size = 0; sscanf(script, "%63s%n", word, &size) == 1; script += size)
        append(&author, word);
    kz_voter_history_extend(&ledger.history, ledger.last);
    kz_position_hasher_finish(&author.hasher);
    restart_machine();
    verified_count = 0;
}

bool replay_next(struct kz_verifier_entry *out_entry)
{
    struct kz_outcome outcome;
    uint64_t index = kz_machine_applied(ledger.machine) + 1;
    if (index > ledger.last) return false;

    const struct scripted_entry *stored = &ledger.entries[index];
    assert_int_equal(kz_machine_apply(ledger.machine, index, &stored->entry, &outcome), KZ_OK);
    assert_int_equal(outcome.result, KZ_RESULT_OK);
    *out_entry =
        (struct kz_verifier_entry){.index = index,
                                   .entry = &stored->entry,
                                   .result = outcome.result,
                                   .machine = ledger.machine,
                                   .root = stored->entry.type == KZ_BARRIER ? stored->root : NULL};
    return true;
}

int end(void **state)
{
    (void)state;
    kz_machine_destroy(ledger.machine);
    ledger.machine = NULL;
    return 0;
}
