# SPDX-License-Identifier: Apache-2.0
# The world. Its store takes the place of log/store, which is not linked then.
kz_library(kz_test_sim
    notary.c sim.c sim_client.c sim_disk.c sim_image.c sim_keys.c sim_network.c sim_progress.c sim_store.c sim_threads.c
    LINKS kz_core kz_hashing)

# slices.c intercepts one function, so the program has its own build of the file that defines it. The linker's --wrap
# would not work with link-time optimization.
set(copier ${PROJECT_SOURCE_DIR}/statemachine/positions/waiting_list_copy.c)
set_source_files_properties(${copier} PROPERTIES COMPILE_DEFINITIONS kz_waiting_continue=kz_waiting_continue_real)
kz_program(kezek-sim
    attack.c authors.c beyond.c boots.c checks.c families.c faults.c harm.c kezek_sim.c liveness.c mirrors.c movers.c
    operator.c reach.c renewals.c shrink.c slices.c steward.c stream.c verdict.c ${copier}
    LINKS kz_test_sim kz_process)

# kz_simulation(NAME arguments of tests/simulation/run)
function(kz_simulation name)
    add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:kezek-sim> ${ARGN})
    set_tests_properties(${name} PROPERTIES ENVIRONMENT "UBSAN_OPTIONS=print_stacktrace=1;ASAN_OPTIONS=detect_leaks=0")
endfunction()

# kz_simulation_fixed(NAME MODE FROM SEEDS). The result of fixed seeds depends on the code alone.
function(kz_simulation_fixed name mode from seeds)
    kz_simulation(${name} ${seeds} --mode ${mode})
    set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT KZ_SIM_FROM=${from})
    kz_suite(quick ${name} NEEDS kezek-sim)
    set_property(TEST ${name} APPEND PROPERTY LABELS tests/node/core)
endfunction()

# kz_simulation_mode(MODE SEEDS). sim_fresh_MODE runs SEEDS seeds in the release build, and sim_long_MODE ten times as
# many. They are new ones, unless KZ_SIM_FROM is set. sim_MODE runs fixed ones: a quarter as many under a sanitizer,
# and an eighth otherwise.
function(kz_simulation_mode mode seeds)
    if(KZ_SANITIZE)
        math(EXPR fixed_seeds "${seeds} / 4")
    else()
        math(EXPR fixed_seeds "${seeds} / 8")
    endif()
    math(EXPR long_seeds "${seeds} * 10")
    kz_simulation_fixed(sim_${mode} ${mode} 1 ${fixed_seeds})
    kz_simulation(sim_fresh_${mode} ${seeds} --mode ${mode})
    kz_simulation(sim_long_${mode} ${long_seeds} --mode ${mode})
    set_tests_properties(sim_fresh_${mode} sim_long_${mode} PROPERTIES LABELS release)
endfunction()

# kz_simulation_reaches(TEST counters...). The test fails if one of these counters of reach.c is 0.
function(kz_simulation_reaches test)
    list(JOIN ARGN "|" counters)
    set_tests_properties(${test} PROPERTIES FAIL_REGULAR_EXPRESSION " (${counters})=0")
endfunction()

# kz_simulation_seed(COUNTER MODE SEED). Runs one seed that reaches an event too rare for the first seeds of MODE.
function(kz_simulation_seed counter mode seed)
    kz_simulation_fixed(sim_${counter} ${mode} ${seed} 1)
    kz_simulation_reaches(sim_${counter} ${counter})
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

kz_simulation_reaches(sim_ordinary even_clusters pauses boot_waits accepted_steps lead_hand_overs later_slices
    watched_entries resumed_watches ordered_entries full_leaders pool_rejections ordered_deferrals met_preconditions
    failed_preconditions)
kz_simulation_reaches(sim_members refused_changes)
kz_simulation_reaches(sim_renewals renewals cancellations outages raced_grants)
kz_simulation_reaches(sim_transfers singles pairs raced_transfers)
kz_simulation_seed(accepted_boots ordinary 38)
kz_simulation_seed(exhausted_quotas ordinary 114)
kz_simulation_seed(expired_waits ordinary 383)
kz_simulation_seed(failed_hand_overs renewals 10)
kz_simulation_seed(slow_hand_overs lasting 16)
