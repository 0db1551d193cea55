# SPDX-License-Identifier: Apache-2.0
# Sanitizers and coverage put symbols of their own into every archive: purity is judged on plain builds.
if(TARGET kz_statemachine AND NOT KZ_SANITIZE AND NOT KZ_COVERAGE)
    add_test(NAME layers COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/check_layers.py ${PROJECT_SOURCE_DIR}
        ${PROJECT_BINARY_DIR}
        $<TARGET_FILE:kz_statemachine> $<TARGET_FILE:kz_containers> $<TARGET_FILE:kz_image>
        $<TARGET_FILE:kz_record>)
endif()
