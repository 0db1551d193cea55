# SPDX-License-Identifier: Apache-2.0
kz_test(test_replies test_replies.c LINKS kz_replies kz_rules_check)
