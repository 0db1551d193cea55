#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the scripts install what they need on a machine that is in use, and do it no harm."""
import re
import shutil
import sys
import unittest

from apt_machine import INSTALLED, ROOT, Machine, checksum, package

sys.path.append(str(ROOT / "tests/ops"))

from test_dependencies import header  # noqa: E402


class Installation(Machine):
    def setUp(self):
        super().setUp()
        (self.checkout / "ops/packages.txt").write_text("# build nothing\n\nbuild compiler\ntest linter\n")
        self.publish("debian", "bookworm", "Debian",
                     package("compiler") + package("linter") + package("libraft-dev", "0.15.0-1"))
        self.append("etc/sources.list", self.source_line("debian", "bookworm"))
        self.jansson = self.append(self.checkout / "build/jansson/jansson.dsc", "").parent

    def publish_backports(self):
        self.publish("debian", "bookworm-backports", "Debian Backports", package("libraft-dev", "0.22.1-1~bpo12+1"))

    def publish_source(self):
        self.append("raft/include/raft.h.in", header("0.22.1"))
        for name in re.findall(r"\w+\.c\b", (ROOT / "ops/cmake/KezekRaft.cmake").read_text()):
            self.append(f"raft/src/{name}", "")
        self.publish_package("trixie", "raft", "0.22.1")

    def publish_package(self, suite, name, version):
        """Publishes the directory NAME as a source package."""
        pool = self.append(f"debian/pool/{name}_{version}-2.dsc", f"Version: {version}-2\n").parent
        shutil.make_archive(pool / f"{name}_{version}.orig", "gztar", self.root, name)
        self.publish("debian", suite, "Debian",
                     f"Package: {name}\nVersion: {version}-2\nDirectory: pool\nChecksums-Sha256:\n"
                     + "".join(checksum(pool, path.name) for path in pool.iterdir()), "main/source/Sources")

    def assert_builds_libraft(self):
        self.publish_source()
        self.start("ops/setup")
        self.assertNotIn("Inst libraft-dev", self.plans)
        self.assertEqual(self.start("ops/setup"), "")
        self.append(self.checkout / "CMakeLists.txt",
                    "cmake_minimum_required(VERSION 3.25)\nproject(probe C)\nfind_package(PkgConfig)\n"
                    'include(ops/cmake/KezekRaft.cmake)\nmessage("links ${KZ_RAFT_LIBRARY}")\n')
        self.assertIn(f"links {self.checkout}/build/libraft/lib/libraft.a",
                      self.start("cmake", "-G", "Ninja", "-B", "build/probe"))

    def test_the_packages_are_listed_before_sudo_and_a_second_run_needs_none(self):
        self.publish_backports()
        announcement, _ = self.start("ops/setup", "quick").split("sudo was called", 1)
        self.assertRegex(announcement, r": compiler\n.*libraft-dev")
        self.assertEqual(re.findall(r"Inst (\S+)", self.plans), ["compiler", "libraft-dev"])
        self.assertEqual(self.start("ops/setup", "quick"), "")

    def test_other_dead_and_disabled_sources_do_not_matter(self):
        self.publish_backports()
        self.publish("docker", "bookworm", "Docker", package("docker-ce"))
        stanza = f"Types: deb\nURIs: file:{self.root}/%s\nSuites: bookworm\nComponents: main\nSigned-By: %s\n\n"
        self.append("etc/sources.list.d/docker.sources", stanza % ("docker", self.key))
        stanzas = "# A comment\n\nEnabled: no\n" + stanza % ("old", "/old.gpg") + stanza % ("debian", self.key)
        self.append("etc/sources.list.d/main.sources", stanzas.replace("\n", "\r\n"))
        (self.root / "etc/sources.list").write_text(
            self.source_line("gone", "bookworm") + "# " + self.source_line("debian", "bookworm-backports"))
        self.assertIn(f"file:{self.root}/debian {self.key}\n", self.start("ops/debian-mirror", "bookworm"))
        self.assertIn(f"{self.root}/gone", self.start("ops/setup"))
        self.assertIn("Inst libraft-dev (0.22.1", self.plans)

    def test_libraft_is_built_without_backports(self):
        self.assert_builds_libraft()

    def test_another_version_of_libraft_stays(self):
        self.publish_backports()
        self.append("status", package("libraft-dev", "0.15.0-1", INSTALLED))
        self.assert_builds_libraft()

    def test_a_missing_or_forged_source_is_refused(self):
        self.assertIn("cannot download the source package", self.start("ops/setup", status=1))
        self.publish_source()
        self.append("debian/pool/raft_0.22.1.orig.tar.gz", "\0")
        self.assertIn("cannot download the source package", self.start("ops/setup", status=1))

    def test_the_source_of_jansson_is_fetched_once_and_only_for_the_audit_page(self):
        shutil.rmtree(self.jansson)
        self.append("status", package("compiler", "1", INSTALLED) + package("libraft-dev", "0.22.1-1", INSTALLED))
        self.assertEqual(self.start("ops/setup", "quick"), "")
        self.append("jansson/src/load.c", "")
        self.publish_package("bookworm", "jansson", "2.14")
        self.assertNotIn("sudo was called", self.start("ops/setup"))
        self.assertTrue((self.jansson / "src/load.c").exists())
        self.assertEqual(self.start("ops/setup"), "")

    def test_a_conflicting_package_is_named_and_stays(self):
        self.append("status", package("docker-ce", "28", INSTALLED, "Conflicts: compiler"))
        self.assertRegex(self.start("ops/setup", status=1), r"(?s)docker-ce.*has removed none")
        program = "from kezek_setup.base import system; system.install_packages('compiler')"
        self.assertIn("remove is disabled", self.start("env", "PYTHONPATH=ops", "python3", "-c", program, status=1))

    def test_an_interrupted_installation_is_completed(self):
        self.publish_backports()
        self.append("status", package("tool", "1", "Status: install ok unpacked", "Depends: linter"))
        self.start("ops/setup")
        self.assertRegex(self.plans, r"(?s)--configure --pending.*Inst linter.*Inst compiler")

    def test_a_refusal_of_sudo_is_not_blamed_on_apt(self):
        (self.root / "bin/sudo").write_text("#!/bin/sh\nexit 1\n")
        self.assertIn("Install those packages as root", self.start("ops/setup", status=1))


if __name__ == "__main__":
    unittest.main()
