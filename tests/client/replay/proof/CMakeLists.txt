# SPDX-License-Identifier: Apache-2.0
kz_test(test_proof_prove test_prove.c LINKS kz_proof)
kz_test(test_proof_text test_proof_text.c LINKS kz_proof)
target_compile_definitions(test_proof_text PRIVATE KZ_GOLDEN_PROOFS="${CMAKE_CURRENT_SOURCE_DIR}/golden")
