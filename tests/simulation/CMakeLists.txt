# SPDX-License-Identifier: Apache-2.0
# The world. Its store takes the place of log/store, which is not linked then.
kz_library(kz_test_sim
    notary.c sim.c sim_client.c sim_disk.c sim_image.c sim_keys.c sim_network.c sim_progress.c sim_store.c sim_threads.c
    LINKS kz_core kz_hashing)

kz_program(kezek-sim
    attack.c beyond.c checks.c families.c faults.c harm.c kezek_sim.c liveness.c movers.c renewals.c shrink.c steward.c
    verdict.c
    LINKS kz_test_sim kz_process)

# kz_simulation(NAME arguments of tests/simulation/run)
function(kz_simulation name)
    add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:kezek-sim> ${ARGN})
    set_tests_properties(${name} PROPERTIES ENVIRONMENT "UBSAN_OPTIONS=print_stacktrace=1;ASAN_OPTIONS=detect_leaks=0")
endfunction()

# kz_simulation_mode(MODE SEEDS). The long suite runs SEEDS new seeds. Other runs take fixed ones, so that their result
# depends on the code alone: a quarter as many under a sanitizer, and an eighth otherwise.
function(kz_simulation_mode mode seeds)
    if(KZ_SANITIZE)
        math(EXPR fixed_seeds "${seeds} / 4")
    else()
        math(EXPR fixed_seeds "${seeds} / 8")
    endif()
    kz_simulation(sim_${mode} ${fixed_seeds} --mode ${mode})
    set_property(TEST sim_${mode} APPEND PROPERTY ENVIRONMENT KZ_SIM_FROM=1)
    kz_suite(quick sim_${mode} NEEDS kezek-sim)
    set_property(TEST sim_${mode} APPEND PROPERTY LABELS tests/node/core)
    kz_simulation(sim_fresh_${mode} ${seeds} --mode ${mode})
    set_tests_properties(sim_fresh_${mode} PROPERTIES LABELS release)
endfunction()

kz_simulation(sim_usage usage)
kz_simulation(sim_stories stories)
kz_long_only(sim_stories) # CI runs it under the address sanitizer.
kz_simulation_mode(ordinary 160)
kz_simulation_mode(members 32)
kz_simulation_mode(hostile 40)
kz_simulation_mode(beyond 20)
kz_simulation_mode(far 12)
kz_simulation_mode(transfers 32)
kz_simulation_mode(lasting 24)
kz_simulation_mode(renewals 24)
set_tests_properties(sim_renewals PROPERTIES FAIL_REGULAR_EXPRESSION "(^|[^0-9])0 (renewals|cancellations|outages)")
set_tests_properties(sim_transfers PROPERTIES FAIL_REGULAR_EXPRESSION "(^|[^0-9])0 (singles|pairs)")
