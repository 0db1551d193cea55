/* SPDX-License-Identifier: Apache-2.0 */
/* The fixture of lone_core.h. The linker redirects the calls that would need Raft or a socket. */
#include "tests/node/core/lone_core.h"

#include "log/checkpoint.h"
#include "log/merkle/sha256.h"

#define INTERVAL 10

struct kz_core core;
struct surroundings around;

typeof(kz_driver_membership) fake_membership __asm__("__wrap_kz_driver_membership");
typeof(kz_driver_membership_index) fake_index __asm__("__wrap_kz_driver_membership_index");
typeof(kz_machine_waiting) real_waiting __asm__("__real_kz_machine_waiting");
typeof(kz_machine_waiting) fake_waiting __asm__("__wrap_kz_machine_waiting");
typeof(kz_peers_send) fake_send __asm__("__wrap_kz_peers_send");
typeof(kz_peers_refuse) fake_refuse __asm__("__wrap_kz_peers_refuse");

const struct kz_membership_fields *fake_membership(const struct kz_driver *driver)
{
    (void)driver;
    return &around.members;
}

uint64_t fake_index(const struct kz_driver *driver)
{
    (void)driver;
    return around.members_index;
}

uint64_t fake_waiting(const struct kz_machine *machine)
{
    return around.waiting > 0 ? around.waiting : real_waiting(machine);
}

bool fake_send(struct kz_core *sender, uint64_t id, const uint8_t *bytes, size_t size)
{
    struct sent_report *sent = &around.sent[id];
    const struct kz_frame frame = {.type = KZ_PEER_DIGEST_REPORT,
                                   .body = bytes + KZ_FRAME_HEADER_SIZE,
                                   .body_size = size - KZ_FRAME_HEADER_SIZE};
    (void)sender;
    if (around.fails_to_send) return false;
    assert_int_equal(kz_peer_digest_report_decode(&frame, &sent->hashes, sent->signature), KZ_OK);
    sent->count++;
    return true;
}

bool fake_refuse(struct kz_core *receiver, struct kz_link_state *link, enum kz_refusal why,
                 const char *format, ...)
{
    (void)receiver, (void)link, (void)why, (void)format;
    around.refused_count++;
    return false;
}

/* ---- Signatures, which are the hash of the text followed by the key ---- */

static void make_signature(const uint8_t *key, const void *text, size_t size,
                           uint8_t out_signature[static KZ_SIGNATURE_SIZE])
{
    kz_sha256(text, size, out_signature);
    memcpy(out_signature + KZ_SHA256_SIZE, key, KZ_PUBLIC_KEY_SIZE);
}

static bool sign(const void *key, const void *text, size_t size,
                 uint8_t out_signature[static KZ_SIGNATURE_SIZE])
{
    if (around.fails_to_sign) return false;
    around.signed_count++;
    make_signature(key, text, size, out_signature);
    return true;
}

static bool is_signed(const uint8_t key[static KZ_PUBLIC_KEY_SIZE], const void *text, size_t size,
                      const uint8_t signature[static KZ_SIGNATURE_SIZE])
{
    uint8_t expected[KZ_SIGNATURE_SIZE];
    around.verified_count++;
    make_signature(key, text, size, expected);
    return memcmp(expected, signature, KZ_SIGNATURE_SIZE) == 0;
}

void sign_as(uint64_t id, const struct kz_digest_value *hashes,
             uint8_t out_signature[static KZ_SIGNATURE_SIZE])
{
    char text[KZ_CHECKPOINT_TEXT_SIZE];
    const struct kz_entry entry = checkpoint_of(hashes);
    size_t size = kz_checkpoint_text(around.members.cluster, &entry.checkpoint, text, sizeof text);
    make_signature(around.members.members[id - 1].key, text, size, out_signature);
}

/* ---- The node ---- */

void begin_with(uint64_t self, unsigned voters, unsigned standbys, uint32_t rules)
{
    (void)end(NULL);
    around.members = (struct kz_membership_fields){.cluster = {7}, .count = voters + standbys};
    for (unsigned i = 0; i < around.members.count; i++) {
        struct kz_member *member = &around.members.members[i];
        *member = (struct kz_member){.id = i + 1, .role = i < voters ? KZ_VOTER : KZ_STANDBY};
        memset(member->key, (int)member->id, KZ_PUBLIC_KEY_SIZE);
    }
    core.members.fields = around.members;
    core.options = (struct kz_core_options){.id = self,
                                            .digest_interval = INTERVAL,
                                            .sign = sign,
                                            .is_signed = is_signed,
                                            .sign_key = core.options.self.key};
    memset(core.options.self.key, (int)self, KZ_PUBLIC_KEY_SIZE);
    core.phase = KZ_RUNNING;
    core.role = KZ_LEADER;
    core.now_ms = 1000000;
    core.machine = kz_machine_create(&kz_allocator_system, 1);
    core.comparison.digests = kz_agreement_create_digests(&core.options);
    around.members_index = apply(KZ_MEMBERSHIP);
    apply_entry(&(struct kz_entry){.type = KZ_VERSION_ENTRY, .version = {.rules = rules}});
}

void begin(unsigned voters, unsigned standbys)
{
    begin_with(1, voters, standbys, kz_rules_known());
}

int end(void **state)
{
    (void)state;
    kz_checkpoints_cancel_request(&core);
    kz_digests_destroy(core.comparison.digests);
    kz_machine_destroy(core.machine);
    memset(&core, 0, sizeof core);
    memset(&around, 0, sizeof around);
    return 0;
}

uint64_t apply_entry(const struct kz_entry *entry)
{
    struct kz_outcome outcome;
    uint64_t next = kz_machine_applied(core.machine) + 1;
    if (entry->type == KZ_VERSION_ENTRY)
        assert_int_equal(kz_machine_apply(core.machine, next, entry, &outcome), KZ_OK);
    bool continues = kz_agreement_applied(&core, ++core.applied, entry, KZ_RESULT_OK);
    assert_int_equal(continues, !core.halted);
    return core.applied;
}

uint64_t apply(enum kz_entry_type type)
{
    return apply_entry(&(struct kz_entry){.type = type});
}

void step(void)
{
    /* The node takes one step each to compute its hashes, to sign, and to count its signature. */
    for (unsigned i = 0; i < 3; i++) {
        kz_agreement_evaluate(&core);
        if (core.halted) return;
        kz_checkpoints_run(&core);
        kz_agreement_run(&core);
    }
}

void deliver_roots(uint64_t at)
{
    const struct kz_hashes roots = {.at = at, .root = {0xaa}, .queues = 2, .positions = {0xbb}};
    kz_checkpoints_cancel_request(&core);
    kz_agreement_on_hashed(&core, &roots);
}

struct kz_digest_value hash_barrier(void)
{
    core.results.stored = apply(KZ_BARRIER);
    deliver_roots(core.applied);
    kz_agreement_run(&core);
    assert_int_equal(core.comparison.own.at, core.applied);
    return core.comparison.own;
}

struct kz_entry checkpoint_of(const struct kz_digest_value *hashes)
{
    struct kz_entry entry = {.type = KZ_CHECKPOINT};
    entry.checkpoint = (struct kz_checkpoint_fields){
        .at = hashes->at, .version = hashes->version, .queues = hashes->queues};
    memcpy(entry.checkpoint.state, hashes->state, KZ_ID_SIZE);
    memcpy(entry.checkpoint.results, hashes->results, KZ_HASH_SIZE);
    memcpy(entry.checkpoint.root, hashes->root, KZ_HASH_SIZE);
    memcpy(entry.checkpoint.positions, hashes->positions, KZ_HASH_SIZE);
    return entry;
}

int due(void)
{
    struct kz_entry entry;
    return kz_agreement_due(&core, &entry) ? (int)entry.type : NOTHING_DUE;
}

bool has_logged(const char *text)
{
    for (uint32_t i = 0; i < core.log_event_count; i++) {
        if (strstr(core.log_events[i].text, text) != NULL) return true;
    }
    return false;
}

/* ---- Its peers ---- */

struct kz_peer *connect_peer(uint64_t id)
{
    struct kz_peer *peer = kz_peers_find_or_add(&core, id);
    peer->dialed = peer->accepted = &around.links[id];
    return peer;
}

void report(uint64_t id, const struct kz_digest_value *hashes,
            const struct kz_digest_value *signed_hashes)
{
    uint8_t signature[KZ_SIGNATURE_SIZE] = {0};
    uint8_t bytes[KZ_PEER_SMALL_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    if (signed_hashes != NULL) sign_as(id, signed_hashes, signature);
    kz_peer_digest_report_encode(&writer, hashes, signature);
    const struct kz_frame frame = {.type = KZ_PEER_DIGEST_REPORT,
                                   .body = bytes + KZ_FRAME_HEADER_SIZE,
                                   .body_size = kz_writer_size(&writer) - KZ_FRAME_HEADER_SIZE};
    kz_agreement_on_report(&core, &around.links[id], connect_peer(id), &frame);
}
