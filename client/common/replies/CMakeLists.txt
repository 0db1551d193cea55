# SPDX-License-Identifier: Apache-2.0
kz_library(kz_replies query_answers.c revision.c LINKS kz_protocol kz_statemachine)
target_include_directories(kz_replies PRIVATE ${PROJECT_SOURCE_DIR}/client/include)
