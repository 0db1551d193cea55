# SPDX-License-Identifier: Apache-2.0
kz_library(kz_trust
    cluster_file.c trust_store.c
    LINKS kz_fs kz_json)
