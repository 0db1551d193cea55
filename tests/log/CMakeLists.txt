# SPDX-License-Identifier: Apache-2.0
foreach(name checkpoint digests held_pages invariants log node_files proof readers tiles tree)
    kz_test(test_log_${name} test_${name}.c fixture.c LINKS kz_log Threads::Threads)
endforeach()
foreach(name damage repair)
    kz_test(test_log_${name} test_${name}.c fixture.c written.c LINKS kz_log)
endforeach()
foreach(name failures journal lost_files small_file)
    kz_test(test_log_${name} test_${name}.c fixture.c failing.c LINKS kz_log)
endforeach()
# An odd step still meets each bit of a byte, and every third byte each number of four bytes.
# The long suite damages every byte.
if(KZ_SANITIZE)
    target_compile_definitions(test_log_damage PRIVATE FLIP_STEP=3)
else()
    target_compile_definitions(test_log_damage PRIVATE FLIP_STEP=7)
endif()
kz_long_test(test_log_damage_every_byte test_damage.c fixture.c written.c LINKS kz_log)
kz_suite(quick test_log_damage)
