#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of the default build, of the libraries that CMake accepts, and of its messages when one is missing."""
import json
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
message("tests ${{KZ_TESTS}}")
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
            self.add_module(module, "0.9.33" if module == "lmdb" else "99")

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
        message = self.configure("-DKZ_TESTS=ON", succeeds=False)
        self.assertEqual(message.count("CMake Error"), 1)
        self.assertEqual(re.findall(r" - (\w+)", message), ["lmdb", "sqlite3", "inih", "cmocka", "libraft"])
        for advice in "liblmdb-dev", "ops/setup run", "-DKZ_RAFT_SOURCE=", "-DKZ_TESTS=OFF":
            self.assertIn(advice, message)

    def test_a_library_of_the_wrong_version_is_refused_by_name(self):
        self.install_raft("0.22.1", "libraft.a")
        self.configure(succeeds=True)
        wrong = {"lmdb": "1.0.1", "libuv": "1.43.0", "libxxhash": "0.7.3", "libcrypto": "1.1.1", "libssl": "1.1.1",
                 "jansson": "2.13.1", "libcurl": "7.81.0", "sqlite3": "3.35"}
        for module, version in wrong.items():
            self.add_module(module, version)
        message = self.configure(succeeds=False)
        self.assertEqual(dict(re.findall(r" - (\w+)[<>]\S+ \S+: the installed version is (\S+)", message)), wrong)

    def test_cmocka_is_optional_unless_all_tests_are_wanted(self):
        self.install_raft("0.22.1", "libraft.a")
        self.assertIn("tests OFF", self.configure("-DKZ_TESTS=AUTO", succeeds=True))
        self.assertIn("cmocka", self.configure("-DKZ_TESTS=ON", succeeds=False))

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


class PlainBuild(unittest.TestCase):
    """Configures the real project as CONTRIBUTING.md does. The long suite also builds it, and runs its tests."""

    def test_it_is_optimized_and_has_only_the_unit_tests_until_all_are_wanted(self):
        build = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

        def list_tests(*options):
            subprocess.run(["cmake", "-G", "Ninja", "-S", ROOT, "-B", build, *options], check=True,
                           stdout=subprocess.DEVNULL)
            listing = subprocess.run(["ctest", "-N"], cwd=build, check=True, capture_output=True, text=True).stdout
            return set(re.findall(r"Test +#\d+: (\S+)", listing))

        self.assertEqual(list_tests() & {"test_log_log", "cluster_founding"}, {"test_log_log"})
        for unit in json.loads((build / "compile_commands.json").read_text()):
            self.assertIn(" -O2 ", unit["command"])
        self.assertIn("cluster_founding", list_tests("-DKZ_TESTS=ON"))

    def test_a_parent_project_builds_the_programs_that_its_tests_start(self):
        parent = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (parent / "CMakeLists.txt").write_text(f"""cmake_minimum_required(VERSION 3.25)
            project(parent C)
            enable_testing()
            set(KZ_BUILD_ALL ON)
            add_subdirectory("{ROOT}" kezek)""")
        subprocess.run(["cmake", "-G", "Ninja", "-B", "build"], cwd=parent, check=True, stdout=subprocess.DEVNULL)
        commands = subprocess.check_output(["ninja", "-C", "build", "-t", "commands", "all"], cwd=parent, text=True)
        self.assertTrue("kezekd_fake" in commands, "The default target does not build kezekd_fake.")


class Compiler(unittest.TestCase):
    def test_the_old_compiler_of_debian_is_refused_by_name(self):
        with tempfile.TemporaryDirectory() as build:
            done = subprocess.run(["cmake", "-S", ROOT, "-B", build, "-G", "Ninja", "-DCMAKE_C_COMPILER=/usr/bin/gcc"],
                                  capture_output=True, text=True)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("needs GCC 16 or Clang 22, but /usr/bin/gcc is GNU", " ".join(done.stderr.split()))


class Npm(unittest.TestCase):
    @unittest.skipUnless(shutil.which("npm"), "npm is not installed")
    def test_a_failed_installation_shows_its_reason(self):
        project = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in "package.json", "package-lock.json":
            shutil.copy(ROOT / "client/portal" / name, project)
        (project / "CMakeLists.txt").write_text(
            f'cmake_minimum_required(VERSION 4.4)\nproject(p NONE)\ninclude("{ROOT}/client/portal/CMakeLists.txt")')
        subprocess.run(["cmake", "-G", "Ninja", "-DCMAKE_INSTALL_DATADIR=share", "-B", "build"],
                       cwd=project, check=True, capture_output=True)
        offline = {"npm_config_offline": "true", "npm_config_cache": str(project / "empty")}
        done = subprocess.run(["ninja", "-C", project / "build", "kz_npm_packages"], env=os.environ | offline,
                              capture_output=True, text=True)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("ENOTCACHED", done.stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
