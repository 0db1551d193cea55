# SPDX-License-Identifier: Apache-2.0
kz_test(test_proof_prove test_prove.c LINKS kz_proof)
kz_test(test_proof_witnessed test_witnessed_checkpoint.c LINKS kz_proof)
kz_test(test_proof_text test_proof_text.c LINKS kz_proof)
target_compile_definitions(test_proof_text PRIVATE KZ_GOLDEN_PROOFS="${CMAKE_CURRENT_SOURCE_DIR}/golden")

kz_library(kz_test_scripted_ledger scripted_ledger.c LINKS kz_proof kz_statemachine PkgConfig::cmocka)
target_link_options(kz_test_scripted_ledger INTERFACE -Wl,--wrap=kz_signature_verify)
kz_test(test_proof_verifier test_checkpoint_verifier.c LINKS kz_test_scripted_ledger)
kz_test(test_proof_signers test_signers.c LINKS kz_test_scripted_ledger PkgConfig::jansson)
target_compile_definitions(test_proof_signers PRIVATE KZ_SHARED_CASES="${CMAKE_CURRENT_SOURCE_DIR}/signers.json")

kz_program(kezek-consistency-prover consistency_prover.c LINKS kz_merkle)
add_test(NAME proof_consistency COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_consistency.py)
set_tests_properties(proof_consistency PROPERTIES ENVIRONMENT
    "KEZEK_PROVER=$<TARGET_FILE:kezek-consistency-prover>;GOCACHE=${PROJECT_BINARY_DIR}/go")
