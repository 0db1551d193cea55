# SPDX-License-Identifier: Apache-2.0
kz_library(kz_store bus_error.c guard.c lmdb.c lock_file.c meta_pages.c room.c store.c LINKS kz_base PkgConfig::lmdb)
