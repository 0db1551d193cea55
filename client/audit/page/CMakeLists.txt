# SPDX-License-Identifier: Apache-2.0
# Builds kezek-audit.html. Its WebAssembly module takes no compiler or option from the preset, and contains no
# absolute path, so that every build of a commit with the same toolchain gives the same bytes.
find_program(KZ_WASM_CLANG clang-22)
find_program(KZ_WASM_LINKER wasm-ld-22)
find_program(NODE node)
find_file(KZ_WASI_LIBC libc.a PATHS /usr/lib/wasm32-wasi NO_DEFAULT_PATH)
set(KZ_JANSSON_SOURCE ${PROJECT_SOURCE_DIR}/build/jansson CACHE PATH "Directory with jansson's source")
# Debian's libraries have the former name of the target wasm32-wasip1.
set(target --target=wasm32-wasi -Wno-deprecated)
set(clang ${KZ_WASM_CLANG} ${target})
execute_process(COMMAND ${clang} -print-libgcc-file-name OUTPUT_VARIABLE runtime OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT (TARGET kz_npm_packages AND NODE AND KZ_WASM_LINKER AND KZ_WASI_LIBC AND EXISTS "${runtime}"
        AND EXISTS "${KZ_JANSSON_SOURCE}/src/load.c"))
    set(advice "It needs Node.js 26, the packages clang-22 lld-22 wasi-libc libclang-rt-22-dev-wasm32, and the source \
of jansson 2.14 in ${KZ_JANSSON_SOURCE}. `ops/setup run` installs the packages and fetches the source.")
    if(KZ_REQUIRE_PORTAL)
        message(FATAL_ERROR "This build must include the audit page. ${advice}")
    endif()
    message(STATUS "The audit page will not be built. ${advice}")
    return()
endif()

# ---- The module ----

# These headers are portable. They are copied, because the rest of their directory belongs to glibc.
foreach(header ${jansson_INCLUDEDIR}/jansson.h ${jansson_INCLUDEDIR}/jansson_config.h ${libxxhash_INCLUDEDIR}/xxhash.h)
    cmake_path(GET header FILENAME name)
    configure_file(${header} include/${name} COPYONLY)
endforeach()

get_target_property(warnings kz_options INTERFACE_COMPILE_OPTIONS)
list(FILTER warnings INCLUDE REGEX "^-W")
set(platform ${CMAKE_CURRENT_SOURCE_DIR}/platform)
# Only the named extensions are used, because the default ones would need newer browsers.
set(optimization -O2 -flto -mcpu=mvp -msimd128 -msign-ext -mnontrapping-fptoint)
set(options -std=c23 -fno-strict-aliasing ${optimization} ${warnings} -Wno-gnu-statement-expression
    -DNDEBUG -D_GNU_SOURCE -D_WASI_EMULATED_MMAN -D_WASI_EMULATED_GETPID -include ${platform}/linux_calls.h
    -ffile-prefix-map=${PROJECT_SOURCE_DIR}/= -I${PROJECT_SOURCE_DIR} -I${PROJECT_SOURCE_DIR}/client/include
    -I${platform}/include
    -nostdlibinc -isystem ${CMAKE_CURRENT_BINARY_DIR}/include -idirafter /usr/include/wasm32-wasi)
# With this macro, the xxHash of Debian 13 expects Emscripten's emulation of ARM's vector instructions.
list(APPEND options -U__wasm_simd128__)
# ops/lint reads this file.
string(JOIN "\n" lines ${options} ${target})
file(CONFIGURE OUTPUT options.txt CONTENT "${lines}\n")

# compile(ROOT SOURCE options...) adds the object of ROOT/SOURCE to `objects`.
function(compile root source)
    string(REPLACE / - name ${source}.obj)
    set(object ${CMAKE_CURRENT_BINARY_DIR}/${name})
    add_custom_command(OUTPUT ${object}
        COMMAND ${KZ_WASM_CLANG} ${options} ${ARGN} ${target} -MD -MF ${object}.d -c ${root}/${source} -o ${object}
        DEPENDS ${root}/${source} ${KZ_WASM_CLANG}
        DEPFILE ${object}.d
        COMMENT "Compiling ${source} to WebAssembly" VERBATIM)
    set(objects ${objects} ${name} PARENT_SCOPE)
endfunction()

include(sources.cmake)
set(objects "")
foreach(source ${sources})
    compile(${PROJECT_SOURCE_DIR} ${source})
endforeach()
file(CONFIGURE OUTPUT include/jansson_private_config.h CONTENT "")
foreach(name dump error hashtable hashtable_seed load memory pack_unpack strbuffer strconv utf value)
    compile(${KZ_JANSSON_SOURCE} src/${name}.c -w -DHAVE_STDINT_H)
endforeach()

# The stack has the 8 MiB of a Linux process. It comes first in memory, so that an overflow traps. There is no -O here,
# because clang would then also run wasm-opt on those machines that have it.
set(module ${PROJECT_BINARY_DIR}/kezek-audit.wasm)
add_custom_command(OUTPUT ${module}
    COMMAND ${clang} -mexec-model=reactor ${objects} -o ${module}
        -Wl,--export=kz_page_run,--export=malloc,--strip-all,--fatal-warnings
        -Wl,--stack-first,-z,stack-size=8388608,--max-memory=4294967296
    DEPENDS ${objects} ${KZ_WASI_LIBC} ${runtime}
    COMMENT "Linking kezek-audit.wasm" VERBATIM)
add_custom_target(kz_audit_module DEPENDS ${module})

# ---- The page ----

# kz_audit_page(NAME FILE [ENTRY])
# Declares a target that writes the page to FILE in the build tree. The script ENTRY replaces the user interface.
function(kz_audit_page name file)
    set(portal ${PROJECT_SOURCE_DIR}/client/portal)
    set(inputs ${portal}/buildAuditPage.js ${PROJECT_BINARY_DIR}/kezek-audit.wasm)
    file(GLOB_RECURSE scripts CONFIGURE_DEPENDS ${portal}/src/* ${PROJECT_SOURCE_DIR}/client/common/i18n/*.json)
    add_custom_command(OUTPUT ${PROJECT_BINARY_DIR}/${file}
        COMMAND ${NODE} ${inputs} ${PROJECT_BINARY_DIR}/${file} ${ARGN}
        DEPENDS ${inputs} ${scripts} ${ARGN} ${portal}/browsers.js ${portal}/package-lock.json
            ${PROJECT_BINARY_DIR}/version.c
        COMMENT "Building ${file}" VERBATIM)
    add_custom_target(${name} ALL DEPENDS ${PROJECT_BINARY_DIR}/${file})
    add_dependencies(${name} kz_audit_module kz_npm_packages kz_version_source)
endfunction()

kz_audit_page(kezek-audit-page kezek-audit.html)
install(FILES ${PROJECT_BINARY_DIR}/kezek-audit.html DESTINATION ${CMAKE_INSTALL_DATADIR}/kezek)
