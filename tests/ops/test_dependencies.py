#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of what CMake accepts as libraft, and of its messages when a dependency is missing or npm fails."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
MODULES = "lmdb libuv libxxhash libcrypto libssl jansson libcurl sqlite3 inih libllhttp".split()
PROJECT = f"""
cmake_minimum_required(VERSION 3.25)
project(probe C)
list(APPEND CMAKE_MODULE_PATH "{ROOT}/ops/cmake")
include(KezekDependencies)
get_target_property(linked kz_raft INTERFACE_LINK_LIBRARIES)
get_target_property(included kz_raft INTERFACE_INCLUDE_DIRECTORIES)
message("links ${{linked}}, includes ${{included}}.")
"""


def header(version, is_snapshot=False):
    numbers = zip(("MAJOR", "MINOR", "RELEASE"), version.split("."))
    comment = "" if is_snapshot else "/* The @commit_index output parameter will be filled. */\n"
    return "".join(f"#define RAFT_VERSION_{part} {number}\n" for part, number in numbers) + comment


class Dependencies(unittest.TestCase):
    """The tests share one build directory, as a user does who corrects one problem after another."""

    @classmethod
    def setUpClass(cls):
        cls.project = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (cls.project / "CMakeLists.txt").write_text(PROJECT)

    def setUp(self):
        self.prefix = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.prefix / "include").mkdir()
        for module in MODULES:
            self.add_module(module, "99")

    def add_module(self, name, version, fields=""):
        (self.prefix / f"{name}.pc").write_text(f"libdir={self.prefix}\nincludedir={self.prefix}/include\n"
                                                f"Name: {name}\nDescription: fake\nVersion: {version}\n{fields}")

    def install_raft(self, version, *libraries, is_snapshot=False):
        self.add_module("raft", version, "Cflags: -I${includedir}\n")
        (self.prefix / "include/raft.h").write_text(header(version, is_snapshot))
        for library in libraries:
            (self.prefix / library).touch()

    def configure(self, *options, succeeds):
        done = subprocess.run(["cmake", "-S", self.project, "-B", self.project / "build",
                               "-G", "Ninja", "-DKZ_RAFT_SOURCE=", "-DKZ_TESTS=OFF", *options],
                              env=os.environ | {"PKG_CONFIG_LIBDIR": str(self.prefix), "PKG_CONFIG_PATH": ""},
                              capture_output=True, text=True)
        self.assertEqual(done.returncode == 0, succeeds, done.stderr)
        return " ".join(done.stderr.split())

    def test_one_message_names_everything_that_is_missing(self):
        for module in "lmdb", "inih":
            (self.prefix / f"{module}.pc").unlink()
        self.add_module("sqlite3", "3.35")
        message = self.configure("-U*_FOUND", "-DKZ_TESTS=ON", succeeds=False)
        self.assertEqual(message.count("CMake Error"), 1)
        self.assertEqual(re.findall(r" - (\w+)", message), ["lmdb", "sqlite3", "inih", "cmocka", "libraft"])
        for advice in "liblmdb-dev", "ops/setup run", "-DKZ_RAFT_SOURCE=", "-DKZ_TESTS=OFF":
            self.assertIn(advice, message)

    def test_an_older_or_newer_libraft_is_refused(self):
        for version in "0.22.0", "0.22.2":
            self.install_raft(version, "libraft.a")
            self.assertIn(f"raft.h has version {version}.", self.configure(succeeds=False))

    def test_a_later_snapshot_with_the_same_number_is_refused(self):
        self.install_raft("0.22.1", "libraft.a", is_snapshot=True)
        self.assertIn("later snapshot", self.configure(succeeds=False))

    def test_the_shared_library_is_linked_if_there_is_no_static_one(self):
        self.install_raft("0.22.1")
        self.assertIn("has neither libraft.a nor libraft.so", self.configure(succeeds=False))
        for library in "libraft.so", "libraft.a":
            self.install_raft("0.22.1", library)
            message = self.configure(succeeds=True)
            self.assertIn(f"links {self.prefix}/{library}, includes {self.prefix}/include.", message)

    def test_a_source_directory_is_checked_and_replaces_the_installed_library(self):
        self.install_raft("0.15.0", "libraft.a")
        option = f"-DKZ_RAFT_SOURCE={self.prefix}"
        self.assertIn("raft.h.in does not exist", self.configure(option, succeeds=False))
        (self.prefix / "include/raft.h.in").write_text(header("0.22.0"))
        self.assertIn("raft.h.in has version 0.22.0", self.configure(option, succeeds=False))
        (self.prefix / "include/raft.h.in").write_text(header("0.22.1"))
        (self.prefix / "src").mkdir()
        for source in re.findall(r"\w+\.c\b", (ROOT / "ops/cmake/KezekRaft.cmake").read_text()):
            (self.prefix / "src" / source).touch()
        self.assertIn(f"includes {self.project}/build/libraft/include.", self.configure(option, succeeds=True))


class Npm(unittest.TestCase):
    @unittest.skipUnless(shutil.which("npm"), "npm is not installed")
    def test_a_failed_installation_shows_its_reason(self):
        project = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in "CMakeLists.txt", "package.json", "package-lock.json":
            shutil.copy(ROOT / "client/portal" / name, project)
        subprocess.run(["cmake", "-Wno-dev", "-G", "Ninja", "-DCMAKE_INSTALL_DATADIR=share", "-B", "build"],
                       cwd=project, check=True, capture_output=True)
        offline = {"npm_config_offline": "true", "npm_config_cache": str(project / "empty")}
        done = subprocess.run(["ninja", "-C", project / "build", "kz_npm_packages"], env=os.environ | offline,
                              capture_output=True, text=True)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("ENOTCACHED", done.stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
