# SPDX-License-Identifier: Apache-2.0
foreach(name checkpoint digests held_pages log node_files proof readers tiles tree)
    kz_test(test_log_${name} test_${name}.c fixture.c LINKS kz_log Threads::Threads)
endforeach()
foreach(name damage repair)
    kz_test(test_log_${name} test_${name}.c fixture.c written.c LINKS kz_log)
endforeach()
foreach(name failures journal small_file)
    kz_test(test_log_${name} test_${name}.c fixture.c failing.c LINKS kz_log)
endforeach()
# An odd step still meets each bit of a byte, and every third byte each number of four bytes. The attacks damage every byte.
target_compile_definitions(test_log_damage PRIVATE FLIP_STEP=$<IF:$<BOOL:${KZ_SANITIZE}>,3,7>)
kz_long_test(test_log_damage_every_byte test_damage.c fixture.c written.c LINKS kz_log)
