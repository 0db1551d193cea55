# SPDX-License-Identifier: Apache-2.0
kz_library(kz_store guard.c lmdb.c meta_pages.c room.c store.c LINKS kz_base PkgConfig::lmdb)
