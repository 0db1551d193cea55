# SPDX-License-Identifier: Apache-2.0
kz_library(kz_containers
    btree_node.c hash_index.c ranked_set.c record_table.c
    LINKS kz_base kz_image)
