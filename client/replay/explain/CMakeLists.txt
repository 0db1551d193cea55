# SPDX-License-Identifier: Apache-2.0
kz_library(kz_explain
    daily_summary.c explainer.c queue_steps.c
    LINKS kz_statemachine)
