#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The shared libraries as a portal meets them: exactly the public functions are exported, the headers are C and C++, the
manual has each function, and the examples build against an installed copy.

test_library.py BUILD INCLUDE
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

BUILD = pathlib.Path(sys.argv[1])
INCLUDE = pathlib.Path(sys.argv[2])
# Warnings are errors here where they are in the build.
WERROR = ["-Werror"] if " -Werror " in (BUILD / "compile_commands.json").read_text() else []
WARNINGS = ["-Wall", "-Wextra", *WERROR]

PROGRAM = """
#include <kezek/kezek_uv.h>
#include <stdio.h>
int main(void)
{
    struct kezek_error error;
    struct kezek_options options = {.size = sizeof options, .endpoints = "nonsense"};
    struct kezek_connection *connection = kezek_connect(&options, &error);
    printf("%s %s\\n", kezek_version(), error.text);
    kezek_uv_close(NULL, NULL, NULL);
    return connection == NULL ? 0 : 1;
}
"""


def run(*command: str, **options) -> str:
    done = subprocess.run(command, capture_output=True, text=True, **options)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(command)}: exit {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout


def exported(library: pathlib.Path) -> set[str]:
    names = {line.split()[-1] for line in run("nm", "-D", "--defined-only", str(library)).splitlines()}
    return {name.partition("@@KEZEK_")[0] for name in names if not name.startswith("KEZEK_")}


def declared(*headers: str) -> set[str]:
    text = "".join((INCLUDE / "kezek" / header).read_text() for header in headers)
    return set(re.findall(r"^KEZEK_API[^;]*?\b(kezek_\w+)\(", text, re.MULTILINE))


class Library(unittest.TestCase):
    def test_what_a_program_fills_has_no_silent_padding(self):
        """A later member that fell into it would be read from programs that never set it."""
        done = subprocess.run(["cc", "-std=c17", "-Wpadded", "-fsyntax-only", "-x", "c", f"-I{INCLUDE}", "-"], text=True,
                              input="#include <kezek/kezek_uv.h>\n", capture_output=True)
        padded = re.findall(r"(\w+\.h):(\d+):\d+: warning: padding struct", done.stderr)
        self.assertGreater(len(padded), 0)
        for header, line in padded:
            above = "".join((INCLUDE / "kezek" / header).read_text().splitlines(keepends=True)[:int(line)])
            struct = re.findall(r"^struct \w+ \{\n.*", above, re.MULTILINE)[-1]
            self.assertNotIn("size_t size;", struct, f"{header}:{line}")

    def test_exactly_the_public_functions_are_exported(self):
        core = declared("kezek.h", "kezek_client.h")
        glue = declared("kezek_uv.h")
        self.assertGreater(len(core), 25)
        self.assertEqual(exported(BUILD / "client" / "lib" / "libkezek.so.1"), core)
        self.assertEqual(exported(BUILD / "client" / "lib" / "libkezek_uv.so.1"), glue)

    def test_headers_are_clean_c99_and_cpp(self):
        strict = [*WARNINGS, "-Wpedantic", "-fsyntax-only", "-I", str(INCLUDE)]
        for header in (INCLUDE / "kezek").iterdir():
            run("cc", "-std=c99", "-x", "c", *strict, str(header))
            if shutil.which("c++") is not None:
                run("c++", "-std=c++11", "-x", "c++", *strict, str(header))

    def test_no_struct_ends_with_silent_padding(self):
        """A member that is added at the end would fall into it, and programs of before have anything there."""
        for header in "kezek.h", "kezek_client.h":
            done = subprocess.run(["cc", "-Wpadded", "-x", "c", "-fsyntax-only", "-I", str(INCLUDE), str(INCLUDE / "kezek" / header)],
                                  capture_output=True, text=True, env=os.environ | {"LC_ALL": "C"})
            self.assertIn("-Wpadded", done.stderr)  # between members there is some, which harms nobody
            self.assertNotIn("padding struct size", done.stderr)

    def test_the_core_needs_no_loop(self):
        needed = run("readelf", "-d", str(BUILD / "client" / "lib" / "libkezek.so.1"))
        self.assertNotIn("libuv", needed)

    def test_each_function_has_a_manual_page(self):
        pages = BUILD / "client" / "lib" / "manual"
        for function in declared("kezek.h", "kezek_client.h", "kezek_uv.h"):
            page = pages / re.fullmatch(r"\.so man3/(\w+\.3)\n", (pages / f"{function}.3").read_text())[1]
            self.assertIn(f"{function}(", page.read_text())

    def test_the_examples_build_against_an_installed_library(self):
        """This uses pkg-config. tests/client/examples/test_guides.py uses CMake."""
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        run("cmake", "--install", str(BUILD / "client" / "lib"), "--prefix", str(root / "usr"))
        libraries = next(root.rglob("libkezek.so")).parent
        self.assertTrue((root / "usr/share/doc/kezek/openapi.json").exists())
        environment = dict(os.environ, PKG_CONFIG_PATH=str(libraries / "pkgconfig"), LD_LIBRARY_PATH=str(libraries))
        for name, packages in ("portal", ["libkezek"]), ("uv", ["libkezek_uv"]):
            flags = run("pkg-config", "--cflags", "--libs", *packages, env=environment).split()
            sources = map(str, (root / "usr/share/doc/kezek/examples" / name).glob("*.c"))
            run("cc", *WARNINGS, *sources, "-o", str(root / name), *flags)
            done = subprocess.run([root / name], env=environment, capture_output=True, text=True)
            self.assertEqual((done.returncode, done.stderr[:7]), (2, "usage: "))

    def test_a_program_in_cpp_links(self):
        if shutil.which("c++") is None:
            self.skipTest("no C++ compiler")
        with tempfile.TemporaryDirectory() as root:
            source = pathlib.Path(root, "program.cpp")
            source.write_text(PROGRAM)
            libraries = str(BUILD / "client" / "lib")
            run("c++", *WARNINGS, "-Wno-missing-field-initializers", "-I", str(INCLUDE), str(source), "-o", f"{root}/program",
                "-L", libraries, "-lkezek", "-lkezek_uv", f"-Wl,-rpath,{libraries}")
            self.assertRegex(run(f"{root}/program"), r'^\d+\.\d+\.\d+ endpoint "nonsense" is not HOST:PORT\n$')


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1], verbosity=2)
