# SPDX-License-Identifier: Apache-2.0
"""A test case in which all of kezek-setup's paths are in a temporary directory, and all files belong to the test."""
import contextlib
import io
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

OPS = pathlib.Path(__file__).resolve().parents[3] / "ops"
sys.path.insert(0, str(OPS))

from kezek_setup.base import files, paths  # noqa: E402


class Sandbox(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, path in vars(paths).copy().items():
            if isinstance(path, pathlib.Path) and name != "NGINX_TEMPLATE":
                self.patch(paths, name, self.root / path.relative_to("/"))
        paths.RUNTIME.mkdir(parents=True)
        self.patch(files, "owner_ids", lambda owner: (-1, -1))
        self.output = self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    def patch(self, module, name, value):
        return self.enterContext(mock.patch.object(module, name, value))

    def create(self, path, text):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text if isinstance(text, bytes) else text.encode())
        return path
