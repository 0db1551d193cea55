# SPDX-License-Identifier: Apache-2.0
"""Builds the audit page again under other conditions, and compares the bytes: test_reproducible.py PAGE."""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[4]


class Reproducible(unittest.TestCase):
    def test_a_build_of_an_archive_with_other_options_gives_the_same_bytes(self):
        place = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="kz-page-")))
        source, build = place / "other source", place / "build"
        source.mkdir()
        for name in ("CMakeLists.txt", "LICENSE", "client", "log", "node", "ops", "statemachine"):
            subprocess.run(["cp", "--recursive", ROOT / name, source], check=True)
        shutil.copytree(JANSSON, source / "build/jansson")
        (source / "client/portal/node_modules/.package-lock.json").touch()

        # The version is that of the first build, as an archive of its commit knows it.
        version = re.search(r'return "(.*)"', (PAGE.parent / "version.c").read_text())[1]
        environment = os.environ | {"KZ_PACKAGE_VERSION": re.sub(r"\.\d+\.g", ".0.g", version), "TZ": "Asia/Almaty",
                                    "LC_ALL": "tr_TR.UTF-8", "SOURCE_DATE_EPOCH": "1", "CFLAGS": "-g -funsigned-char"}
        for command in (["-G", "Ninja", "-S", source, "-B", build, "-DCMAKE_BUILD_TYPE=Debug", "-DKZ_TESTS=OFF",
                         "-DKZ_REQUIRE_PORTAL=ON", "-DKZ_SANITIZE=address"],
                        ["--build", build, "--target", "kezek-audit-page"],
                        ["--install", build / "client/audit/page", "--prefix", place]):
            subprocess.run(["cmake", *command], env=environment, check=True)
        subprocess.run(["cmp", PAGE, place / "share/kezek/kezek-audit.html"], check=True)


if __name__ == "__main__":
    PAGE, JANSSON = pathlib.Path(sys.argv.pop(1)), sys.argv.pop(1)
    unittest.main()
