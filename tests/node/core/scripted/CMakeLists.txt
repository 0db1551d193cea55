# SPDX-License-Identifier: Apache-2.0
add_library(kz_test_script STATIC script.c script_clients.c script_peers.c)
target_link_libraries(kz_test_script PUBLIC kz_options kz_core PkgConfig::cmocka)
foreach(name acknowledgements availability change_order deferrals follower_reads leader_reads leadership peer_views
             repair_quorums startup storage votes)
    kz_test(test_core_${name} test_${name}.c LINKS kz_test_script)
endforeach()
