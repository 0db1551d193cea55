# SPDX-License-Identifier: Apache-2.0
kz_library(kz_favour
    attribution.c bursts.c change_log.c comparison.c contenders.c copies.c deadlines.c distribution.c facts.c
    favours.c grouping.c offers.c outcomes.c ranking.c recording.c removals.c rivals.c shortlist.c tenures.c undoing.c
    LINKS kz_statemachine kz_explain)
