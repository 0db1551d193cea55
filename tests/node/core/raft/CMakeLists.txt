# SPDX-License-Identifier: Apache-2.0
add_library(kz_driver_harness STATIC alone.c disk.c harness.c records.c)
target_link_libraries(kz_driver_harness PUBLIC kz_options kz_driver PkgConfig::cmocka)
foreach(name driver driver_feed driver_follower driver_quorums driver_seeds driver_start driver_streams
        driver_validation driver_votes member_lookup membership raft_messages tail_cache)
    kz_test(test_${name} test_${name}.c LINKS kz_driver_harness)
endforeach()
target_link_options(test_membership PRIVATE -Wl,--wrap=raft_configuration_encode)
kz_suite(quick test_driver test_driver_seeds)
