/* SPDX-License-Identifier: Apache-2.0 */
#include "node/core/ledger/state_image.h"

#include "node/core/core.h"
#include "node/core/ledger/state_comparison.h"
#include "node/core/peers/members.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/checksum.h"
#include "statemachine/base/memory.h"
#include "statemachine/image/image.h"

#include <string.h>

#define TAG_PLACE   0x43414c50U /* "PLAC" */
#define TAG_MEMBERS 0x424d454dU /* "MEMB" */
#define TAG_DIGESTS 0x32474944U /* "DIG2" */

/* Where in which ledger the state belongs. The first block holds these bytes as they are. */
struct place {
    uint8_t cluster[KZ_ID_SIZE];
    uint64_t index; /* of the last applied entry */
    uint64_t term;
    struct kz_hash128 entry; /* the hash of its record */
    uint8_t digest[KZ_ID_SIZE];
    uint64_t id_max;
    uint64_t members_index;
    uint64_t members_size; /* of the record in the second block */
};

struct kz_core_image {
    struct kz_machine *machine;
    struct kz_digests *digests;
    struct place place;
    struct kz_membership_fields members; /* its texts lie in the image's area */
    uint64_t seed;
    size_t size;
};

static enum kz_status damaged(struct kz_error *error, enum kz_status status)
{
    if (status == KZ_NEWER)
        return kz_error_set(error, status, "it is of another version of the program");
    return kz_error_set(error, KZ_CORRUPT, "it is damaged");
}

/* Returns: the hash of the only record in ENTRY. */
static struct kz_hash128 hash_of(const struct kz_batch *entry)
{
    uint32_t size;
    const uint8_t *record = kz_batch_record(entry, 0, &size);
    return kz_hash128(record, size);
}

/* Compares the place with the ledger. */
static enum kz_status check_place(const struct place *place, const struct kz_core_options *options,
                                  const struct kz_batch *entry, struct kz_error *error)
{
    const struct kz_core_ledger *ledger = &options->ledger;

    if (memcmp(place->cluster, options->identity.cluster, KZ_ID_SIZE) != 0)
        return kz_error_set(error, KZ_MISMATCH, "it is of another cluster");
    if (place->index > ledger->applied)
        return kz_error_set(error, KZ_MISMATCH, "it is ahead of the results in the ledger");
    if (entry->count != 1 || entry->first_index != place->index)
        return kz_error_set(error, KZ_MISMATCH, "it is of another entry than its name says");

    struct kz_hash128 hash = hash_of(entry);
    uint64_t term = kz_terms_find(ledger->runs, ledger->run_count, place->index);
    if (place->term != term || hash.low != place->entry.low || hash.high != place->entry.high) {
        return kz_error_set(error, KZ_MISMATCH, "it is of another ledger");
    }
    return KZ_OK;
}

static bool read_place(struct kz_image_reader *reader, struct kz_core_image *image)
{
    struct kz_entry entry;
    const void *place = kz_image_read(reader, TAG_PLACE, sizeof(image->place));
    if (place == NULL) return false;

    memcpy(&image->place, place, sizeof(image->place));
    size_t size = image->place.members_size;
    const uint8_t *record = kz_image_read(reader, TAG_MEMBERS, size);
    if (record == NULL || kz_record_decode(record, size, &entry) != KZ_OK) return false;
    image->members = entry.membership;
    return entry.type == KZ_MEMBERSHIP;
}

/* Returns: whether MACHINE is what stands at PLACE. */
static bool is_at(const struct kz_machine *machine, const struct place *place)
{
    uint8_t digest[KZ_ID_SIZE];

    kz_machine_digest(machine, digest);
    return kz_machine_applied(machine) == place->index &&
           memcmp(digest, place->digest, KZ_ID_SIZE) == 0;
}

/* Fills IMAGE, which is to be closed after an error too. */
static enum kz_status read_image(struct kz_core_image *image, void *area,
                                 const struct kz_core_options *options,
                                 const struct kz_batch *entry, struct kz_error *error)
{
    struct kz_image_reader reader;
    enum kz_status status = kz_image_reader_init(&reader, area, image->size, &image->seed);
    if (status != KZ_OK) return damaged(error, status);
    if (!read_place(&reader, image)) return damaged(error, KZ_CORRUPT);

    status = check_place(&image->place, options, entry, error);
    if (status != KZ_OK) return status;
    if (!kz_digests_open(image->digests, TAG_DIGESTS, &reader) ||
        kz_digests_noted(image->digests) != image->place.index)
        return damaged(error, KZ_CORRUPT);

    status = kz_machine_open(options->allocator, image->seed, &reader, &image->machine);
    if (status != KZ_OK) return damaged(error, status);
    if (kz_image_reader_finish(&reader) != KZ_OK || !is_at(image->machine, &image->place))
        return damaged(error, KZ_CORRUPT);
    return KZ_OK;
}

enum kz_status kz_core_image_open(void *area, size_t size, const struct kz_core_options *options,
                                  const struct kz_batch *entry, struct kz_core_image **out_image,
                                  struct kz_error *error)
{
    struct kz_core_image *image = kz_memory_resize(NULL, sizeof(*image));
    *image = (struct kz_core_image){.digests = kz_state_comparison_digests(options), .size = size};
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
    return image->place.index;
}

void kz_core_image_take(struct kz_core *core, struct kz_core_image *image)
{
    const struct place *place = &image->place;

    core->machine = image->machine;
    core->agreement.digests = image->digests;
    core->machine_seed = image->seed;
    core->image_size = image->size;
    core->applied = place->index;
    core->applied_term = place->term;
    core->members_index = place->members_index;
    core->id_max = place->id_max;
    kz_members_copy(&core->members, &image->members);
    free(image);
}

enum kz_status kz_core_save(const struct kz_core *core, const struct kz_batch *entry, void *context,
                            enum kz_status (*write)(void *context, const void *bytes, size_t size))
{
    struct kz_image_writer writer;

    KZ_ASSERT(entry->first_index == core->applied && entry->count == 1);
    struct place place = {
        .index = core->applied,
        .term = core->applied_term,
        .entry = hash_of(entry),
        .id_max = core->id_max,
        .members_index = core->members_index,
        .members_size = core->members.record_size,
    };

    memcpy(place.cluster, core->identity.cluster, KZ_ID_SIZE);
    kz_machine_digest(core->machine, place.digest);
    kz_image_writer_init(&writer, context, write, core->machine_seed);
    kz_image_write(&writer, TAG_PLACE, &place, sizeof place);
    kz_image_write(&writer, TAG_MEMBERS, core->members.record, core->members.record_size);
    kz_digests_save(core->agreement.digests, TAG_DIGESTS, &writer);
    kz_machine_save(core->machine, &writer);
    return kz_image_writer_finish(&writer);
}
