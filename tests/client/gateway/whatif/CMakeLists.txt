# SPDX-License-Identifier: Apache-2.0
add_test(NAME test_trial
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_trial.py $<TARGET_FILE:kezek-audit> $<TARGET_FILE:kezek-gateway>
            $<TARGET_FILE:kezek-village>)
kz_shorten(test_trial)
