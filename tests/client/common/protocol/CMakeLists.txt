# SPDX-License-Identifier: Apache-2.0
kz_test(test_frame test_frame.c LINKS kz_protocol)
kz_test(test_messages test_messages.c fixture.c LINKS kz_protocol)
kz_test(test_wire_questions test_questions.c fixture.c LINKS kz_protocol)
kz_test(test_wire_items test_items.c fixture.c LINKS kz_protocol)
kz_test(test_wire_members test_members.c fixture.c LINKS kz_protocol)

kz_test(test_wire_golden test_golden.c fixture.c LINKS kz_protocol)
target_compile_definitions(test_wire_golden PRIVATE KZ_GOLDEN_FRAMES="${CMAKE_CURRENT_SOURCE_DIR}/golden/frames.txt")
add_test(NAME wire_harness COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_harness.py)

kz_test(test_protocol_page test_protocol_page.c LINKS kz_protocol)
target_compile_definitions(test_protocol_page
    PRIVATE KZ_PROTOCOL_PAGE="${PROJECT_SOURCE_DIR}/docs/reference/protocol.md")
