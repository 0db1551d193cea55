# SPDX-License-Identifier: Apache-2.0
kz_test(test_line_format test_line_format.c LINKS kz_json kz_record_testing)
kz_test(test_line_parse test_line_parse.c LINKS kz_json kz_record_testing)
