# SPDX-License-Identifier: Apache-2.0
kz_library(kz_merkle
    hash.c positions.c proof.c sha256.c sha256_avx512.c tile_path.c tiles.c tree.c
    LINKS kz_base PkgConfig::libcrypto)
