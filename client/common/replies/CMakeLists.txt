# SPDX-License-Identifier: Apache-2.0
kz_library(kz_replies query_answers.c LINKS kz_protocol kz_statemachine)
