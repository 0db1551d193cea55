/* SPDX-License-Identifier: Apache-2.0 */
/* A preloaded library that makes a cmocka program run only the case that KZ_CASE names. Without
 * that variable, the program lists its cases and runs none. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int _cmocka_run_group_tests(const char *group, const struct CMUnitTest *const tests,
                            const size_t count, CMFixtureFunction set_up,
                            CMFixtureFunction tear_down)
{
    typeof(_cmocka_run_group_tests) *run;
    *(void **)&run = dlsym(RTLD_NEXT, "_cmocka_run_group_tests");
    const char *name = getenv("KZ_CASE");
    int failures = 0;
    for (size_t i = 0; i < count; i++) {
        if (name == NULL)
            printf("case: %s\n", tests[i].name);
        else if (strcmp(name, tests[i].name) == 0)
            failures += run(group, &tests[i], 1, set_up, tear_down);
    }
    return failures;
}
