# SPDX-License-Identifier: Apache-2.0
kz_library(kz_trust
    cluster_file.c trust_store.c voter_history.c witness_policy.c
    LINKS kz_crypto kz_fs kz_json)
