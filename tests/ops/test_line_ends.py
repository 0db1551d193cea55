#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests a checkout with the settings of Git for Windows."""
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
FILES = {"ops/try": b"#!/usr/bin/env bash\n", "ops/packages.txt": b"build gcc\n",
         "tests/fuzz/corpus/fuzz_http_request/get": b"GET / HTTP/1.1\r\n"}


class LineEnds(unittest.TestCase):
    def test_scripts_and_corpora_keep_their_bytes(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copy(ROOT / ".gitattributes", directory)
        for name, content in FILES.items():
            (directory / name).parent.mkdir(parents=True, exist_ok=True)
            (directory / name).write_bytes(content)
        for command in "init", "add .", "checkout-index --all --prefix=copy/":
            subprocess.run(["git", "-c", "core.autocrlf=true", *command.split()], cwd=directory, check=True,
                           capture_output=True)
        self.assertEqual({name: (directory / "copy" / name).read_bytes() for name in FILES}, FILES)


if __name__ == "__main__":
    unittest.main()
