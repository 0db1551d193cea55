#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests which planted bugs each kind of build catches, in a small project with Kezek's presets and compiler options."""
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROJECT = f"""
cmake_minimum_required(VERSION 4.4)
project(probe C)
set(KZ_BUILD_ALL ON)
include("{ROOT}/ops/cmake/KezekTargets.cmake")
target_include_directories(kz_options INTERFACE "{ROOT}")
if(KZ_RAFT_SOURCE)
    include("{ROOT}/ops/cmake/KezekRaft.cmake")
endif()
foreach(name overflow stale status result)
    kz_program(${{name}} ${{name}}.c)
endforeach()
"""
SOURCES = {
    # The allocation is large enough, so only the count shows the overflow.
    "overflow": """
        #include <stdlib.h>
        #include <string.h>
        struct text { size_t size; char bytes[] __attribute__((counted_by(size))); };
        int main(int, char **argv) {
            struct text *volatile text = malloc(4096);
            text->size = 2;
            memcpy(text->bytes, argv[0], strlen(argv[0]));
        }""",
    "stale": """
        [[gnu::noipa]] static void fill(volatile char *bytes) { for (int i = 0; i < 256; i++) bytes[i] = 1; }
        [[gnu::noipa]] static int middle(volatile char *bytes) { return bytes[128]; }
        [[gnu::noipa]] static void first(void) { char bytes[256]; fill(bytes); }
        [[gnu::noipa]] static int second(void) { char bytes[256]; return middle(bytes); }
        int main(void) { first(); return second(); }""",
    "status": """
        #include "statemachine/base/status.h"
        static enum kz_status sync_file(void) { return KZ_IO; }
        int main(void) { sync_file(); }""",
    "result": """
        #include "statemachine/record/enums.h"
        static enum kz_result validate(void) { return KZ_RESULT_CONFLICT; }
        int main(void) { validate(); }""",
}
# The options of cmake for each release build. Debian's tools pass a lower level of _FORTIFY_SOURCE.
RELEASES = {
    "release": ["--preset", "release"],
    "package": ["-DCMAKE_BUILD_TYPE=None", "-DCMAKE_C_FLAGS=-O2 -fstack-protector-strong -D_FORTIFY_SOURCE=2"],
}
CHECKED = ("simulator", "asan", "tsan")


def run(*command, **options):
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **options)


class Builds(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.project = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (cls.project / "CMakeLists.txt").write_text(PROJECT)
        shutil.copy(ROOT / "CMakePresets.json", cls.project)
        for name, source in SOURCES.items():
            (cls.project / f"{name}.c").write_text(source + "\n")
        (cls.project / "build").mkdir()
        (cls.project / "build/raft-source").symlink_to(ROOT / "build/raft-source")
        builds = RELEASES | {name: ["--preset", name] for name in CHECKED}
        builds["release-asan"] = ["--preset", "release", "-DKZ_SANITIZE=address"]
        for name, options in builds.items():
            done = run("cmake", "-B", f"build/{name}", "-G", "Ninja", *options, "-DKZ_WERROR=OFF", cwd=cls.project,
                       env=os.environ | {"CC": "gcc"})
            assert done.returncode == 0, done.stdout

    def compile(self, build, target):
        return run("cmake", "--build", self.project / "build" / build, "--target", target)

    def exit_code(self, build, program):
        done = self.compile(build, program)
        self.assertEqual(done.returncode, 0, done.stdout)
        return run(self.project / "build" / build / "bin" / program).returncode

    def command(self, build, source):
        commands = json.loads((self.project / "build" / build / "compile_commands.json").read_text())
        [command] = (entry["command"] for entry in commands if entry["file"].endswith(source))
        return command

    def test_a_dropped_status_or_result_does_not_compile_even_if_warnings_are_allowed(self):
        for name in "status", "result":
            with self.subTest(name):
                done = self.compile("package", name)
                self.assertNotEqual(done.returncode, 0)
                self.assertRegex(done.stdout, r"error: .*nodiscard")

    def test_a_release_aborts_at_a_write_past_the_count_of_an_array(self):
        for build in RELEASES:
            with self.subTest(build):
                self.assertEqual(self.exit_code(build, "overflow"), -signal.SIGABRT)

    def test_only_a_release_zeroes_locals(self):
        for build in RELEASES:
            with self.subTest(build):
                self.assertEqual(self.exit_code(build, "stale"), 0)
        self.assertEqual(self.exit_code("simulator", "stale"), 1)
        # The address sanitizer moves locals off the stack, so their values show nothing.
        for build in *CHECKED, "release-asan":
            with self.subTest(build):
                self.assertNotRegex(self.command(build, "stale.c"), "-fhardened|-ftrivial-auto-var-init")

    def test_the_simulator_and_the_sanitizers_compile_libraft_with_its_assertions(self):
        for build in CHECKED:
            with self.subTest(build):
                self.assertNotIn("NDEBUG", self.command(build, "libraft/src/raft.c"))

    def test_each_flexible_array_of_the_product_names_its_count(self):
        uncounted = [f"{path.relative_to(ROOT)}: {member.strip()}"
                     for folder in ("statemachine", "log", "node", "client") for path in (ROOT / folder).rglob("*.[ch]")
                     for member in re.findall(r"^ +\w[\w *]+\[\];", path.read_text(), re.MULTILINE)
                     if "node_modules" not in path.parts]
        self.assertEqual(uncounted, [], "Add __attribute__((counted_by(MEMBER))), and set MEMBER before the first use.")


if __name__ == "__main__":
    unittest.main()
