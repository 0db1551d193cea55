# SPDX-License-Identifier: Apache-2.0
kz_library(kz_trust
    cluster_file.c trust_store.c voter_history.c
    LINKS kz_fs kz_json)
