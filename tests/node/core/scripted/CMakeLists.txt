# SPDX-License-Identifier: Apache-2.0
add_library(kz_test_script STATIC script.c script_clients.c script_peers.c)
target_link_libraries(kz_test_script PUBLIC kz_options kz_core PkgConfig::cmocka)
foreach(name acknowledgements availability change_order deferrals follower_reads leader_reads leadership ordering
             peer_views preconditions repair_quorums startup storage votes)
    kz_test(test_core_${name} test_${name}.c LINKS kz_test_script)
endforeach()
target_include_directories(test_core_preconditions PRIVATE ${PROJECT_SOURCE_DIR}/client/include)
