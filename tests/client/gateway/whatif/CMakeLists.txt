# SPDX-License-Identifier: Apache-2.0
add_test(NAME test_trial
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_trial.py $<TARGET_FILE:kezek-audit> $<TARGET_FILE:kezek-gateway>
            $<TARGET_FILE:kezek-village>)
kz_shorten(test_trial)

kz_test(test_whatif_launcher test_launcher.c LINKS kz_gateway)
target_link_options(test_whatif_launcher PRIVATE -Wl,--wrap=uv_spawn -Wl,--wrap=uv_process_kill)
