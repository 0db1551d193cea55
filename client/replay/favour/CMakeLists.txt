# SPDX-License-Identifier: Apache-2.0
kz_library(kz_favour
    attribution.c change_log.c comparison.c contenders.c deadlines.c distribution.c facts.c favours.c grouping.c
    offers.c outcomes.c ranking.c removals.c
    LINKS kz_statemachine kz_explain)
