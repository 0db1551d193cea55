# SPDX-License-Identifier: Apache-2.0
kz_library(kz_waiting
    position_hasher.c waiting_list_copy.c
    LINKS kz_statemachine kz_merkle)
