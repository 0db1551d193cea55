# SPDX-License-Identifier: Apache-2.0
foreach(part shared pseudonyms gateway notifier)
    add_subdirectory(${part})
endforeach()

kz_program(kezek-gateway main.c LINKS kz_gateway kz_notifier kz_pseudonyms)
install(TARGETS kezek-gateway RUNTIME DESTINATION ${CMAKE_INSTALL_SBINDIR})
kz_manual(kezek-gateway 8)

# kezek-town is a script that runs an example territory with Kezek's programs. The build copies it into bin/, next to
# those programs, and generates its manual page.
set(script ${PROJECT_SOURCE_DIR}/client/examples/town/kezek-town)
set(town ${PROJECT_BINARY_DIR}/bin/kezek-town)
set(page ${CMAKE_CURRENT_BINARY_DIR}/kezek-town.1)
set(maker ${PROJECT_SOURCE_DIR}/ops/cmake/manual)
add_custom_command(OUTPUT ${page}
    COMMAND ${CMAKE_COMMAND} -E copy ${script} ${town}
    COMMAND ${maker} ${town} 1 > ${page}
    DEPENDS ${script} kezek ${maker} ${maker}.awk VERBATIM)
add_custom_target(kezek-town ALL DEPENDS ${page})
install(PROGRAMS ${script} TYPE BIN)
install(FILES ${page} DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)

# The sandbox puts the Python package on PYTHONPATH, for the examples.
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/client/python ${PROJECT_BINARY_DIR}/python SYMBOLIC)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/client/python DESTINATION ${CMAKE_INSTALL_DATADIR}/kezek
    REGEX "/python/(build|kezek\\.egg-info|kezek/__pycache__)$" EXCLUDE)
