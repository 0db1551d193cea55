# SPDX-License-Identifier: Apache-2.0
kz_test(test_cluster_file test_cluster_file.c LINKS kz_trust)
kz_test(test_known test_known.c LINKS kz_trust)
kz_test(test_trust_store_syncs test_syncs.c LINKS kz_trust kz_durable_operation)
