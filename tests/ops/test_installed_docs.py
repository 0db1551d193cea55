#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The manual's links, and the paths that the package's files name, lead to files that are installed."""
import pathlib
import re
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class InstalledDocs(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.installed = self.root / "usr/share/doc/kezek"
        subprocess.run(["cmake", f"-DSOURCE={ROOT / 'docs'}", f"-DSTAGING={self.root / 'staging'}",
                        f"-DDESTINATION={self.installed}", "-P", ROOT / "ops/cmake/install_docs.cmake"],
                       check=True, stdout=subprocess.DEVNULL)
        # client/lib/CMakeLists.txt installs these two.
        (self.installed / "openapi.json").symlink_to(ROOT / "client/services/gateway/openapi.json")
        (self.installed / "examples").symlink_to(ROOT / "client/examples")

    def test_no_link_is_dead(self):
        links = [(page, target) for page in (self.installed / "docs").rglob("*.md")
                 for target in re.findall(r"\]\((?!\w+:)([^)#\s]+)[^)\s]*\)", page.read_text())]
        self.assertGreater(len(links), 50)
        self.assertEqual([(page.name, target) for page, target in links if not (page.parent / target).exists()], [])

    def test_the_package_names_only_installed_pages(self):
        folders = (ROOT / "ops" / name for name in ("debian", "nginx", "prometheus", "systemd"))
        paths = {path for folder in folders for file in folder.rglob("*") if file.is_file()
                 for path in re.findall(r"usr/share/doc/kezek/docs/\S+\.md", file.read_text())}
        self.assertGreater(len(paths), 5)
        self.assertEqual([path for path in paths if not (self.root / path).exists()], [])


if __name__ == "__main__":
    unittest.main()
