# SPDX-License-Identifier: Apache-2.0
set(histories 5)
if(KZ_SANITIZE) # As in the simulation: what they look for lies in the code, and not in the order of events.
    set(histories 2)
endif()
add_test(NAME test_explain
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_explain.py $<TARGET_FILE:kezek-audit> --seeds ${histories})
add_test(NAME test_explain_trail
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_trail.py $<TARGET_FILE:kezek-audit>)
