/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/statemachine/containers/check.h"

#include "statemachine/base/assert.h"
#include "statemachine/containers/btree_node.h"

/* Checks that COUNT keys ascend and come after *BEFORE (NULL: nothing comes before them). */
static void check_keys(const struct kz_rank_key *keys, uint32_t count,
                       const struct kz_rank_key *before)
{
    for (uint32_t i = 0; i < count; i++) {
        KZ_ASSERT(before == NULL || kz_btree_node_is_before(before, &keys[i]));
        before = &keys[i];
    }
}

static bool is_same(const struct kz_rank_key *a, const struct kz_rank_key *b)
{
    return !kz_btree_node_is_before(a, b) && !kz_btree_node_is_before(b, a);
}

/* Checks an inner node, whose keys come after *BEFORE. IS_LAST: it is the last node of its level.
 * It calls itself once for each level, and there are at most 8. */
static void check_inner(const struct kz_ranked_pool *pool, unsigned level, uint32_t name,
                        const struct kz_rank_key *before, bool is_last)
{
    const struct kz_btree_inner *node = kz_btree_node_inner(pool, name);

    for (uint32_t i = 0; i < node->count; i++) {
        const struct kz_rank_key *entry = &node->entries[i];
        bool is_last_child = is_last && i == node->count - 1;
        uint32_t count = kz_btree_node_child_count(pool, level - 1, node, i);
        KZ_ASSERT(count >= (is_last_child ? 1 : KZ_BTREE_NODE_MIN) && count <= KZ_BTREE_NODE_MAX);

        if (level == 1) {
            KZ_ASSERT(kz_btree_node_leaf_class(entry->slot) == KZ_LEAF_LARGEST);
            const struct kz_rank_key *leaf = kz_btree_node_leaf(pool, entry->slot);
            check_keys(leaf, count, before);
            KZ_ASSERT(!kz_btree_node_is_before(entry, &leaf[count - 1]));
        } else {
            const struct kz_btree_inner *child = kz_btree_node_inner(pool, entry->slot);
            KZ_ASSERT(kz_btree_node_sum(child->weights, count) == node->weights[i]);
            KZ_ASSERT(is_same(&child->entries[count - 1], entry));
            check_inner(pool, level - 1, entry->slot, before, is_last_child);
        }
        before = entry;
    }
}

void kz_ranked_check(const struct kz_ranked_pool *pool, const struct kz_ranked *set)
{
    if (set->height > 0) {
        const struct kz_btree_inner *root = kz_btree_node_inner(pool, set->root);
        KZ_ASSERT(root->count > 1 && kz_btree_node_sum(root->weights, root->count) == set->count);
        check_inner(pool, set->height, set->root, NULL, true);
    } else if (set->count > 0) {
        KZ_ASSERT(kz_btree_node_leaf_class(set->root) == kz_btree_node_class_for(set->count));
        check_keys(kz_btree_node_leaf(pool, set->root), set->count, NULL);
    }
}
