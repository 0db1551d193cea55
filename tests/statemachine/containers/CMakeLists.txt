# SPDX-License-Identifier: Apache-2.0
kz_library(kz_queue_check check.c LINKS kz_containers)
kz_test(test_table test_table.c LINKS kz_containers)
kz_test(test_index test_index.c LINKS kz_containers)
kz_shorten(test_index)
kz_test(test_ranked test_ranked.c LINKS kz_queue_check)
