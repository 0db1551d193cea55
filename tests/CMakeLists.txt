# SPDX-License-Identifier: Apache-2.0
# kz_suite() adds the dependencies of these targets.
add_custom_target(kz_unit_tests)
add_custom_target(kz_quick_tests)

foreach(part statemachine log simulation node client acceptance ops fuzz layers cluster linearizability mutants released docs)
    add_subdirectory(${part})
endforeach()
