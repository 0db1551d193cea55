#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of ops/lint in a small repository, with a planted finding for each linter."""
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
BAD_C = "static inline int same(int value)\n{\n    return value == value;\n}\n"
NULL_DEREFERENCE = "int load(const int *pointer)\n{\n    return pointer ? 0 : *pointer;\n}\n"
UNTYPED_PYTHON = "def identity(value):\n    return value\n"

# Path: the file's content, and the name of the finding that it must cause.
PLANTED = {
    "tests/source.c": (NULL_DEREFERENCE, "clang-analyzer-core.NullDereference"),
    "tests/header.h": (BAD_C, "misc-redundant-expression"),
    "tests/module.py": ("import os\n", "F401"),
    "tests/python_script": ("#!/usr/bin/env python3\nimport os\n", "F401"),
    "ops/untyped.py": (UNTYPED_PYTHON, "no-untyped-def"),
    "ops/untyped_script": (f"#!/usr/bin/python3\n{UNTYPED_PYTHON}", "no-untyped-def"),
    "tests/module.js": ("missing();\n", "no-undef"),
    "tests/node_script": ("#!/usr/bin/env node\nmissing();\n", "no-undef"),
    "client/page.tsx": ("export const Page = (text: any) => <p>{text}</p>;\n", "no-explicit-any"),
    "ops/shell_script": ("#!/usr/bin/env bash\nrm $1\n", "SC2086"),
    "statemachine/crooked.h": ("int  count;\n", "clang-format-violations"),
    ".github/workflows/ci.yml": ("on: push\njobs:\n  test:\n    steps:\n      - run: ls\n", '"runs-on"'),
}


class Lint(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.root = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "ops/linters", cls.root / "ops/linters", ignore=shutil.ignore_patterns("node_modules"))
        for name in ("ops/lint", ".clang-format", ".clang-tidy", ".flake8", ".gitignore", "CMakePresets.json"):
            shutil.copy(ROOT / name, cls.root / name)
        files = {path: content for path, (content, _) in PLANTED.items()} | {
            "log/product.c": NULL_DEREFERENCE,
            "tests/clean.c": '#include "header.h"\n',
            "tests/untyped.py": UNTYPED_PYTHON,
            "ops/typed.py": "import untyped\n\nuntyped.identity(1)\n",
            "CMakeLists.txt": "cmake_minimum_required(VERSION 4.4)\nproject(planted C)\n"
                              "set(CMAKE_EXPORT_COMPILE_COMMANDS ON)\n"
                              "add_library(planted log/product.c tests/source.c tests/clean.c)\n",
        }
        for path, content in files.items():
            (cls.root / path).parent.mkdir(parents=True, exist_ok=True)
            (cls.root / path).write_text(content)
        subprocess.run(["git", "init", "--quiet", cls.root], check=True)

    def lint(self, status, paths, exempt=()):
        (self.root / "ops/linters/exempt.txt").write_text("".join(f"{path}\n" for path in exempt))
        done = subprocess.run([self.root / "ops/lint", *paths], stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def test_each_planted_finding_fails(self):
        for path, (_, finding) in PLANTED.items():
            with self.subTest(path):
                self.assertIn(finding, self.lint(1, [path]))

    def test_a_source_archive_is_checked_too(self):
        (self.root / ".git").rename(self.root / "moved")
        self.addCleanup((self.root / "moved").rename, self.root / ".git")
        self.assertIn("F401", self.lint(1, ["tests/module.py"]))

    def test_exempt_files_are_not_checked_even_when_a_checked_file_uses_them(self):
        self.lint(0, ["tests", "ops", "client"], exempt=PLANTED)

    def test_a_c_source_of_the_product_cannot_be_exempt(self):
        self.assertIn("NullDereference", self.lint(1, ["log"], exempt=["log/product.c"]))

    def test_a_type_error_in_the_portal_fails_even_in_an_exempt_file(self):
        portal = self.root / "client/portal"
        (portal / "src").mkdir(parents=True)
        self.addCleanup(shutil.rmtree, portal)
        for name in ("package.json", "package-lock.json", "tsconfig.json", "generateTypes.js"):
            shutil.copy(ROOT / "client/portal" / name, portal)
        gateway = self.root / "client/services/gateway"
        gateway.mkdir(parents=True)
        self.addCleanup(shutil.rmtree, gateway.parent)
        shutil.copy(ROOT / "client/services/gateway/openapi.json", gateway)
        (portal / "src/count.ts").write_text('export const count: number = "one";\n')
        self.assertIn("TS2322", self.lint(1, ["client/portal"], exempt=["client/portal/src/count.ts"]))

    def test_an_exempt_file_that_has_moved_is_an_error(self):
        self.assertIn("lists tests/moved.py, which does not exist", self.lint(1, [], exempt=["tests/moved.py"]))


if __name__ == "__main__":
    if "VERSION_CODENAME=bookworm" not in pathlib.Path("/etc/os-release").read_text():
        print("not run: findings are errors only on Debian 12")
        sys.exit(77)
    unittest.main()
