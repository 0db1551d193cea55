/* SPDX-License-Identifier: Apache-2.0 */
/* Saves a node's state as an image, and validates an image against the ledger before it is used. */
#include "node/core/ledger/state_image.h"

#include "node/core/core.h"
#include "node/core/ledger/digest_and_version_agreement.h"
#include "node/core/peers/membership_view.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/image/image.h"
#include "statemachine/rules/state_check.h"

#include <string.h>

#define TAG_HEADER  0x43414c50U /* The block tag "PLAC", of the image header. */
#define TAG_MEMBERS 0x424d454dU /* The block tag "MEMB", of the last membership. */
#define TAG_DIGESTS 0x32474944U /* The block tag "DIG2", of the saved state hashes. */

/* The image header, which identifies the ledger and the entry to which the state belongs. The first
 * block holds this struct byte for byte. */
struct image_header {
    uint8_t cluster[KZ_ID_SIZE];
    uint64_t index; /* The index of the last applied entry. */
    uint64_t term;
    struct kz_hash128 entry; /* The hash of the last applied entry's record. */
    uint8_t digest[KZ_ID_SIZE];
    uint64_t id_max;
    uint64_t members_index;
    uint64_t members_size; /* The size of the `membership` record in the second block. */
};

struct kz_core_image {
    struct kz_machine *machine;
    struct kz_digests *digests;
    struct image_header header;
    /* The last membership. Its strings point into the image's memory. */
    struct kz_membership_fields members;
    uint64_t seed;
    size_t size;
};

static enum kz_status damaged(struct kz_error *error, enum kz_status status)
{
    if (status == KZ_NEWER)
        return kz_error_set(error, status, "it was saved by another version of the program");
    return kz_error_set(error, KZ_CORRUPT, "it is damaged");
}

/* Returns the hash of a ledger entry's record. ENTRY is a batch that holds only that entry. */
static struct kz_hash128 hash_of(const struct kz_batch *entry)
{
    uint32_t size;
    const uint8_t *record = kz_batch_record(entry, 0, &size);
    return kz_hash128(record, size);
}

/* Checks that HEADER matches this node's cluster and ledger. */
static enum kz_status check_header(const struct image_header *header,
                                   const struct kz_core_options *options,
                                   const struct kz_batch *entry, struct kz_error *error)
{
    const struct kz_core_ledger *ledger = &options->ledger;

    if (memcmp(header->cluster, options->identity.cluster, KZ_ID_SIZE) != 0)
        return kz_error_set(error, KZ_MISMATCH, "it belongs to another cluster");
    if (header->index > ledger->applied)
        return kz_error_set(error, KZ_MISMATCH, "it is ahead of the results in the ledger");
    if (entry->count != 1 || entry->first_index != header->index)
        return kz_error_set(error, KZ_MISMATCH,
                            "its content does not match the index in its file name");

    struct kz_hash128 hash = hash_of(entry);
    uint64_t term = kz_terms_find(ledger->runs, ledger->run_count, header->index);
    if (header->term != term || hash.low != header->entry.low || hash.high != header->entry.high) {
        return kz_error_set(error, KZ_MISMATCH, "it belongs to another ledger");
    }
    return KZ_OK;
}

static bool read_header(struct kz_image_reader *reader, struct kz_core_image *image)
{
    struct kz_entry entry;
    const void *header = kz_image_read(reader, TAG_HEADER, sizeof(image->header));
    if (header == NULL) return false;

    memcpy(&image->header, header, sizeof(image->header));
    size_t size = image->header.members_size;
    const uint8_t *record = kz_image_read(reader, TAG_MEMBERS, size);
    if (record == NULL || kz_record_decode(record, size, &entry) != KZ_OK) return false;
    image->members = entry.membership;
    return entry.type == KZ_MEMBERSHIP;
}

/* Returns true if MACHINE has the applied index and the state hash that HEADER records. */
static bool matches_header(const struct kz_machine *machine, const struct image_header *header)
{
    uint8_t digest[KZ_ID_SIZE];

    kz_machine_digest(machine, digest);
    return kz_machine_applied(machine) == header->index &&
           memcmp(digest, header->digest, KZ_ID_SIZE) == 0;
}

/* Reads and validates the blocks into IMAGE. The caller must close IMAGE even after an error. */
static enum kz_status read_image(struct kz_core_image *image, void *area,
                                 const struct kz_core_options *options,
                                 const struct kz_batch *entry, struct kz_error *error)
{
    struct kz_image_reader reader;
    enum kz_status status = kz_image_reader_init(&reader, area, image->size, &image->seed);
    if (status != KZ_OK) return damaged(error, status);
    if (!read_header(&reader, image)) return damaged(error, KZ_CORRUPT);

    status = check_header(&image->header, options, entry, error);
    if (status != KZ_OK) return status;
    if (!kz_digests_open(image->digests, TAG_DIGESTS, &reader) ||
        kz_digests_recorded_index(image->digests) != image->header.index)
        return damaged(error, KZ_CORRUPT);

    status = kz_machine_open(options->allocator, image->seed, &reader, &image->machine);
    if (status != KZ_OK) return damaged(error, status);
    if (kz_image_reader_finish(&reader) != KZ_OK || !matches_header(image->machine, &image->header))
        return damaged(error, KZ_CORRUPT);
    if (!kz_machine_check_opened(image->machine))
        return kz_error_set(error, KZ_CORRUPT, "its state was damaged in memory");
    return KZ_OK;
}

enum kz_status kz_core_image_open(void *area, size_t size, const struct kz_core_options *options,
                                  const struct kz_batch *entry, struct kz_core_image **out_image,
                                  struct kz_error *error)
{
    struct kz_core_image *image = kz_alloc_resize(NULL, sizeof(*image));
    *image = (struct kz_core_image){.digests = kz_agreement_create_digests(options), .size = size};
    enum kz_status status = read_image(image, area, options, entry, error);
    if (status == KZ_OK)
        *out_image = image;
    else
        kz_core_image_close(image);
    return status;
}

void kz_core_image_close(struct kz_core_image *image)
{
    if (image == NULL) return;
    kz_machine_destroy(image->machine);
    kz_digests_destroy(image->digests);
    free(image);
}

uint64_t kz_core_image_index(const struct kz_core_image *image)
{
    return image->header.index;
}

void kz_core_image_take(struct kz_core *core, struct kz_core_image *image)
{
    const struct image_header *header = &image->header;

    core->machine = image->machine;
    core->comparison.digests = image->digests;
    core->machine_seed = image->seed;
    core->image_size = image->size;
    core->applied = header->index;
    core->applied_term = header->term;
    core->applied_record = header->entry;
    core->members_index = header->members_index;
    core->id_max = header->id_max;
    kz_members_copy(&core->members, &image->members);
    free(image);
}

struct kz_machine *kz_core_machine(struct kz_core *core)
{
    return core->machine;
}

enum kz_status kz_core_save(const struct kz_core *core, void *context,
                            enum kz_status (*write)(void *context, const void *bytes, size_t size))
{
    struct kz_image_writer writer;

    KZ_ASSERT(core->applied > 0);
    struct image_header header = {
        .index = core->applied,
        .term = core->applied_term,
        .entry = core->applied_record,
        .id_max = core->id_max,
        .members_index = core->members_index,
        .members_size = core->members.record_size,
    };

    memcpy(header.cluster, core->identity.cluster, KZ_ID_SIZE);
    kz_machine_digest(core->machine, header.digest);
    kz_image_writer_init(&writer, context, write, core->machine_seed);
    kz_image_write(&writer, TAG_HEADER, &header, sizeof header);
    kz_image_write(&writer, TAG_MEMBERS, core->members.record, core->members.record_size);
    kz_digests_save(core->comparison.digests, TAG_DIGESTS, &writer);
    kz_machine_save(core->machine, &writer);
    kz_machine_check_saved(core->machine, &writer);
    return kz_image_writer_finish(&writer);
}
