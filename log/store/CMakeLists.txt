# SPDX-License-Identifier: Apache-2.0
kz_library(kz_store
    bus_error.c data_file_preallocation.c fault_guard.c lmdb_errors.c lock_file_preallocation.c meta_page_validation.c
    pinned_read.c store.c
    LINKS kz_base PkgConfig::lmdb)
