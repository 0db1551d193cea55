# SPDX-License-Identifier: Apache-2.0
kz_library(kz_merkle
    hash.c proof.c queue_position_tree.c sha256.c tile_path.c tiles.c tree.c
    LINKS kz_base PkgConfig::libcrypto)
