# SPDX-License-Identifier: Apache-2.0
# Links the output of ops/version into the installed programs. Every build runs that script, but only a changed version
# compiles one small file and links these programs again. Libraries and unit tests do not depend on the version.

set(version_source ${PROJECT_BINARY_DIR}/version.c)
add_custom_target(kz_version_source
    COMMAND ${CMAKE_COMMAND} -DOUTPUT=${version_source} -P ${CMAKE_CURRENT_LIST_DIR}/write_version.cmake
    BYPRODUCTS ${version_source}
    COMMENT "Checking the version" VERBATIM)
add_library(kz_version OBJECT ${version_source})
target_link_libraries(kz_version PRIVATE kz_options)
add_dependencies(kz_version kz_version_source)

foreach(program kezek kezek-audit kezek-gateway kezekd)
    target_link_libraries(${program} PRIVATE kz_version)
endforeach()
