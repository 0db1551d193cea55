# SPDX-License-Identifier: Apache-2.0
# npm builds the portal into the directory portal/ of the build tree. If npm is not installed, the portal is skipped and
# everything else is still built.
find_program(NPM npm)
if(NOT NPM)
    message(STATUS "npm was not found, so the portal will not be built")
    return()
endif()

# `npm ci` writes this file last, so it marks a complete installation. All build trees share that installation.
set(installed ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/.package-lock.json)
add_custom_command(OUTPUT ${installed}
    COMMAND test ${installed} -nt package-lock.json ||
        ${NPM} ci --engine-strict --ignore-scripts --no-audit --no-fund --loglevel=error
    DEPENDS package-lock.json
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
    COMMENT "Installing the portal's npm dependencies" VERBATIM)
add_custom_target(kz_npm_packages DEPENDS ${installed})

file(GLOB_RECURSE sources CONFIGURE_DEPENDS src/* static/* ../common/i18n/*.json)
set(pages ${PROJECT_BINARY_DIR}/portal)
add_custom_command(OUTPUT ${pages}/built
    COMMAND ${CMAKE_COMMAND} -E env BROTLI_QUALITY=$<IF:$<CONFIG:Debug>,5,11> ${NPM} run --silent build -- ${pages}
    # Auditors download the audit page, which is beside this directory in a build and in an installation. The gateway
    # serves it unchanged, and as data, because the link's name does not end in .html.
    COMMAND ${CMAKE_COMMAND} -E create_symlink ../kezek-audit.html ${pages}/audit-page
    COMMAND ${CMAKE_COMMAND} -E touch ${pages}/built
    DEPENDS ${installed} ${sources} browsers.js build.js spoken.js package.json
        ${PROJECT_SOURCE_DIR}/ops/kezek_setup/parts/holidays.json
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
    COMMENT "Building the portal" VERBATIM)
add_custom_target(kezek-portal ALL DEPENDS ${pages}/built)
add_dependencies(kezek-portal kz_npm_packages)
install(DIRECTORY ${pages}/ DESTINATION ${CMAKE_INSTALL_DATADIR}/kezek/portal PATTERN built EXCLUDE)
