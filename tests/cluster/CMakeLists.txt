# SPDX-License-Identifier: Apache-2.0
kz_program(kezek-loader loader.c LINKS kezek_client)

# Preloaded into a node, so it must not bring a sanitizer's allocator with it.
if(NOT KZ_SANITIZE AND NOT KZ_COVERAGE)
    add_library(kezek-failing-calls MODULE failing_calls.c)
    target_link_libraries(kezek-failing-calls PRIVATE kz_options ${CMAKE_DL_LIBS})
    set_target_properties(kezek-failing-calls PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin
        INTERPROCEDURAL_OPTIMIZATION OFF C_VISIBILITY_PRESET default)
endif()

if(NOT TARGET kezekd)
    return()
endif()

# kz_cluster_test(NAME FILE [arguments...]): whole clusters of real processes. Ends with 77 where it can not run.
function(kz_cluster_test name file)
    add_test(NAME ${name} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/${file} ${ARGN})
    set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 ENVIRONMENT KEZEKD=$<TARGET_FILE:kezekd>)
endfunction()

foreach(name checkpoints faulty_peer founding hostile_portal leading membership snapshot stuck_reader weekend)
    kz_cluster_test(cluster_${name} ${name}.py)
endforeach()
kz_cluster_test(cluster_disk_full disk_full.py DiskFull)
kz_cluster_test(cluster_map_full disk_full.py MapFull)
set_tests_properties(cluster_disk_full cluster_stuck_reader PROPERTIES COST 100)
kz_cluster_test(cluster_btrfs file_systems.py Btrfs)
kz_cluster_test(cluster_ext4 file_systems.py Ext4)
kz_cluster_test(cluster_xfs file_systems.py Xfs)
kz_long_only(cluster_disk_full cluster_hostile_portal cluster_map_full cluster_stuck_reader)
kz_cluster_test(cluster_agreement test_agreement.py)
kz_cluster_test(cluster_memory_saving test_faulty_memory.py Saving)
kz_cluster_test(cluster_memory_running test_faulty_memory.py Running)
set_tests_properties(cluster_memory_running PROPERTIES LABELS release)
kz_cluster_test(cluster_crashes test_crashes.py)
kz_cluster_test(cluster_guide test_guide.py)
kz_cluster_test(cluster_copies test_copies.py)
kz_cluster_test(cluster_mounted_disk test_mounted_disk.py)
kz_cluster_test(cluster_names test_names.py)
kz_mostly_waits(cluster_membership cluster_names cluster_weekend)
kz_cluster_test(cluster_outage test_outage.py)
kz_long_only(cluster_outage)
kz_cluster_test(cluster_port_locks test_port_locks.py)
kz_cluster_test(cluster_wishes test_wishes.py)
if(TARGET kezek-failing-calls)
    kz_cluster_test(cluster_time_server test_time_server.py)
    kz_cluster_test(cluster_wal_failed_writes test_write_ahead_log.py FailedWrites)
    kz_cluster_test(cluster_wal_power_cut test_write_ahead_log.py PowerCut)
    kz_cluster_test(cluster_stalled_write test_stalled_disk.py StalledWrite)
    kz_cluster_test(cluster_stalled_threads test_stalled_disk.py OtherThreads)
    set_tests_properties(cluster_stalled_threads PROPERTIES LABELS release)
endif()

# Short rounds of the fault injection that the long suite runs at full size (below): a killed leader and a killed
# follower, a leader that is cut off together with one follower, and one history, whose seed begins with a pause, a
# cut and a kill of the leader.
kz_cluster_test(cluster_short_kills kill_rounds.py --seed 1 --rounds 2 --entries 1000 --rate 500)
kz_cluster_test(cluster_short_partition partitions.py --seed 1 --rounds 1 --shape 8 --hold 1)
kz_cluster_test(cluster_short_linearizability linearizability.py --seed 1 --rounds 1)
set_tests_properties(cluster_short_linearizability PROPERTIES COST 10)

# kz_witness_test(NAME FILE [arguments...]): nodes, a gateway and stock witnesses.
function(kz_witness_test name file)
    kz_cluster_test(${name} ${file} ${ARGN})
    set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT KEZEK=$<TARGET_FILE:kezek> KEZEK_AUDIT=$<TARGET_FILE:kezek-audit>
        KEZEK_GATEWAY=$<TARGET_FILE:kezek-gateway> GOCACHE=${PROJECT_BINARY_DIR}/go)
endfunction()

kz_witness_test(witnesses_hanging witnesses.py HangingWitness)
kz_witness_test(witnesses_continuity witnesses.py Continuity)
kz_witness_test(witnesses_lossy_restore witnesses.py LossyRestore)
kz_witness_test(witnesses_position_proof witnesses.py PositionProof)
kz_witness_test(witnesses_rewritten_ledger witnesses.py RewrittenLedger)
kz_witness_test(witnesses_two_gateways witnesses.py TwoGateways)
# The stock witness comes from Debian's testing suite, on which the ordinary tests must not depend.
kz_long_only(witnesses_hanging witnesses_continuity witnesses_lossy_restore witnesses_position_proof
    witnesses_rewritten_ledger witnesses_two_gateways)
kz_witness_test(witnesses_guide guide_witness.py)
set_tests_properties(witnesses_guide PROPERTIES LABELS release)

# These need the speed of a release build and a machine of their own: ctest -L release of the release preset. Most have
# their seconds in tests/budget.
kz_cluster_test(cluster_kill_rounds kill_rounds.py)
kz_cluster_test(cluster_overload overload.py)
kz_cluster_test(cluster_cities cities.py)
kz_cluster_test(cluster_failure_matrix failure_matrix.py)
set_tests_properties(cluster_failure_matrix PROPERTIES TIMEOUT 1800)
set_tests_properties(cluster_kill_rounds cluster_overload cluster_cities cluster_failure_matrix
    PROPERTIES LABELS release RUN_SERIAL ON)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/budget)
file(STRINGS ${PROJECT_SOURCE_DIR}/tests/budget attacks REGEX "^[a-z]")
foreach(attack ${attacks})
    string(REGEX MATCH "^([a-z_]+) +([0-9]+)$" line ${attack})
    kz_cluster_test(faults_${CMAKE_MATCH_1} ${CMAKE_MATCH_1}.py --seconds ${CMAKE_MATCH_2})
    set_tests_properties(faults_${CMAKE_MATCH_1} PROPERTIES LABELS release RUN_SERIAL ON)
endforeach()

kz_suite(quick cluster_checkpoints cluster_founding cluster_leading cluster_snapshot
    NEEDS kezekd kezek kezek-audit kezek-loader)
