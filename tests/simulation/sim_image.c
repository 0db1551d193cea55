/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/simulation/sim_image.h"

#include "node/core/ledger/state_image.h"
#include "statemachine/base/infallible_allocation.h"
#include "tests/simulation/sim_disk.h"
#include "tests/simulation/sim_network.h"

#include <string.h>

static enum kz_status append(void *context, const void *bytes, size_t size)
{
    struct kz_sim_image *image = context;

    if (size == 0) return KZ_OK; /* of no image at all */
    if (image->size + size > image->capacity) {
        image->capacity = 2 * (image->size + size);
        image->bytes = kz_alloc_resize(image->bytes, image->capacity);
    }
    memcpy(image->bytes + image->size, bytes, size);
    image->size += size;
    return KZ_OK;
}

void kz_sim_image_clear(struct kz_sim_disk *disk)
{
    free(disk->image.bytes);
    disk->image = (struct kz_sim_image){0};
}

void kz_sim_image_save(struct kz_sim_node *node)
{
    struct kz_sim_disk *disk = &node->disk;
    struct kz_core_metrics figures;

    kz_core_metrics(node->core, &figures);
    if (disk->full || disk->unreadable || figures.applied_index == 0) return;
    if (figures.applied_index < figures.replay_target || figures.applied_index != disk->applied)
        return;
    kz_sim_image_clear(disk);
    disk->image.index = disk->applied;
    enum kz_status status = kz_core_save(node->core, &disk->image, append);
    KZ_ASSERT(status == KZ_OK);
}

void kz_sim_image_release(struct kz_sim_node *node)
{
    free(node->area);
    node->area = NULL;
}

void kz_sim_image_copy(const struct kz_sim_disk *disk, struct kz_sim_disk *copy)
{
    copy->image = (struct kz_sim_image){.index = disk->image.index};
    (void)append(&copy->image, disk->image.bytes, disk->image.size);
}

/* An image whose entry is not in the ledger is judged against none. */
struct kz_core_image *kz_sim_image_open(struct kz_sim_node *node,
                                        const struct kz_core_options *options)
{
    const struct kz_sim_image *saved = &node->disk.image;
    struct kz_core_image *image = NULL;
    struct kz_batch *entry = NULL;
    const struct kz_load_request order = {
        .first = saved->index, .count_max = 1, .size_max = KZ_RECORD_SIZE_MAX};

    node->image_refused = (struct kz_error){0};
    node->started_from = 0;
    if (saved->index == 0) return NULL;
    if (kz_sim_disk_read(&node->disk, &order, &entry, NULL, &node->image_refused) != KZ_OK)
        entry = kz_batch_create(saved->index, 1, KZ_RECORD_SIZE_MAX);
    node->area = kz_alloc_resize(NULL, saved->size);
    memcpy(node->area, saved->bytes, saved->size);
    if (kz_core_image_open(node->area, saved->size, options, entry, &image, &node->image_refused) ==
        KZ_OK) {
        node->started_from = saved->index;
    } else {
        kz_sim_image_release(node);
    }
    kz_batch_release(entry);
    return image;
}
