# SPDX-License-Identifier: Apache-2.0
kz_test(test_addresses test_addresses.c LINKS kz_process)
kz_test(test_ini_lines test_ini_lines.c LINKS kz_process)
kz_test(test_option_parser test_option_parser.c LINKS kz_process)
