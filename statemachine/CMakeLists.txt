# SPDX-License-Identifier: Apache-2.0
kz_library(kz_base
    base/allocator.c base/arena.c base/assert.c base/base64.c base/hex.c base/status.c base/utf8.c base/xxh3_hash.c
    LINKS PkgConfig::libxxhash)
# Optimize xxHash in every build. It consists of many small functions, and without optimization it takes a fifth of the
# time of a debug build's tests.
set_source_files_properties(base/xxh3_hash.c PROPERTIES COMPILE_OPTIONS -O2)
kz_library(kz_record
    record/import_request.c
    record/actor_request.c record/date.c record/enums.c record/field_type.c record/key_fingerprint.c
    record/kindergarten_request.c
    record/record.c record/schema.c
    LINKS kz_base)
foreach(part image containers rules positions)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
        add_subdirectory(${part})
    endif()
endforeach()
