# SPDX-License-Identifier: Apache-2.0
foreach(part statemachine log simulation node client acceptance ops fuzz layers cluster linearizability mutants released docs)
    add_subdirectory(${part})
endforeach()
