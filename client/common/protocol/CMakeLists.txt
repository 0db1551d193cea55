# SPDX-License-Identifier: Apache-2.0
kz_library(kz_protocol
    frame.c membership_messages.c messages.c queries.c refusal_text.c result_fields.c
    LINKS kz_record)
target_include_directories(kz_protocol PRIVATE ${PROJECT_SOURCE_DIR}/client/include)
