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
if(KZ_SANITIZE) # Every third byte still meets each number of four bytes, and each bit of a byte.
    target_compile_definitions(test_log_damage PRIVATE FLIP_STEP=3)
endif()
