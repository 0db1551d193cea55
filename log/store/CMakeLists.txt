# SPDX-License-Identifier: Apache-2.0
kz_library(kz_store
    bus_error.c fault_guard.c free_space.c lmdb.c lock_file.c meta_pages.c store.c
    LINKS kz_base PkgConfig::lmdb)
