#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests Kezek as a CMake subproject of a C++ project, while pkg-config finds only the dependencies of libkezek.

The tests share one build tree, so that the library is compiled once.
"""
import os
import pathlib
import re
import shlex
import subprocess
import tempfile
import unittest

SOURCE = pathlib.Path(__file__).resolve().parents[3]
DEPENDENCIES = ("libssl", "libcrypto", "jansson", "libxxhash")

# The parent has no version, treats a warning that Kezek does not avoid as an error, and uses names that Kezek's full
# build also uses.
PARENT = """
cmake_minimum_required(VERSION 3.14)
project(parent LANGUAGES C CXX)
enable_testing()
find_package(PkgConfig REQUIRED)
include(FetchContent)
set(CMAKE_UNITY_BUILD ON)
add_compile_options(-Werror $<$<COMPILE_LANGUAGE:C>:-Wpadded>)
foreach(name kezek kezekd portal lint docs)
    add_custom_target(${name})
endforeach()
add_executable(alone main.cpp)
install(FILES main.cpp DESTINATION share)
"""

WITH_KEZEK = """
FetchContent_Declare(kezek SOURCE_DIR "%s")
FetchContent_MakeAvailable(kezek)
function(program name library)
    add_executable(${name} main.cpp)
    target_link_libraries(${name} PRIVATE ${library})
endfunction()
program(shared kezek::kezek)
program(shared_by_plain_name kezek_shared)
program(static kezek_client)
set_target_properties(alone PROPERTIES EXCLUDE_FROM_ALL ON)

add_library(exported INTERFACE)
target_link_libraries(exported INTERFACE kezek::kezek)
install(TARGETS exported EXPORT parent)
install(EXPORT parent DESTINATION share)
""" % SOURCE

WITH_ADAPTER = """
program(uv_shared kezek::uv)
program(uv_shared_by_plain_name kezek_uv_shared)
program(uv_static kezek_client_uv)
foreach(name uv_shared uv_shared_by_plain_name uv_static)
    target_compile_definitions(${name} PRIVATE ADAPTER)
endforeach()
"""

PROGRAM = """
#include <kezek/kezek_uv.h>
#include <stdio.h>
int main()
{
    kezek_error error;
    kezek_options options = {};
    options.size = sizeof options;
    options.endpoints = "nonsense";
    if (kezek_connect(&options, &error) != nullptr) return 1;
#ifdef ADAPTER
    kezek_uv_close(nullptr, nullptr, nullptr);
#endif
    puts(error.text);
}
"""
OUTPUT = 'endpoint "nonsense" is not HOST:PORT\n'


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, **options)
    if done.returncode != 0:
        raise AssertionError(f"{command} exited with {done.returncode}:\n{done.stdout[-4000:]}{done.stderr}")
    return done.stdout


class Subproject(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.root = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.build = cls.root / "build"
        (cls.root / "main.cpp").write_text(PROGRAM)
        cls.configure(PARENT, DEPENDENCIES)
        cls.cache_before, cls.flags_before = cls.read_cache(), cls.read_flags("alone")

        cls.configure(PARENT + WITH_KEZEK, DEPENDENCIES)
        cls.cache_after = cls.read_cache()
        cls.steps = run("ninja", "-C", cls.build, "-t", "commands")
        run("ninja", "-C", cls.build)

    @classmethod
    def configure(cls, project, packages):
        """Configures the parent project while pkg-config finds only the given packages."""
        visible = pathlib.Path(tempfile.mkdtemp(dir=cls.root))
        for package in packages:
            folder = run("pkg-config", "--variable=pcfiledir", package).strip()
            (visible / f"{package}.pc").symlink_to(f"{folder}/{package}.pc")
        (cls.root / "CMakeLists.txt").write_text(project)
        run("cmake", "-G", "Ninja", "-S", cls.root, "-B", cls.build,
            env=os.environ | {"PKG_CONFIG_LIBDIR": str(visible), "PKG_CONFIG_PATH": ""})

    @classmethod
    def read_cache(cls):
        return set(re.findall(r"^\w.*", (cls.build / "CMakeCache.txt").read_text(), re.MULTILINE))

    @classmethod
    def read_flags(cls, target):
        """Returns the options with which a program is compiled and linked, apart from its libraries."""
        commands = run("ninja", "-C", cls.build, "-t", "commands", target).splitlines()
        words = shlex.split(" ".join(command for command in commands if f"/{target}.dir/" in command))
        ignored = ("-l", "-Wl,-rpath", "-Wl,--dependency-file")
        return {word for word in words if word.startswith("-") and not word.startswith(ignored)}

    def install(self, *options):
        prefix = pathlib.Path(tempfile.mkdtemp(dir=self.root))
        run("cmake", "--install", self.build, "--prefix", prefix, *options)
        return {file.name for file in prefix.rglob("*") if file.is_file()}

    def test_programs_run_without_the_dependencies_of_the_server(self):
        for program in "shared", "shared_by_plain_name", "static":
            self.assertEqual(run(self.build / program), OUTPUT)

    def test_a_library_of_the_wrong_version_is_refused_by_name(self):
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.root))
        (folder / "libxxhash.pc").write_text("Name: xxhash\nDescription: old\nVersion: 0.7.3\n")
        (folder / "CMakeLists.txt").write_text(
            f'cmake_minimum_required(VERSION 3.25)\nproject(parent C)\nadd_subdirectory("{SOURCE}" kezek)\n')
        done = subprocess.run(["cmake", "-G", "Ninja", "-S", folder, "-B", folder / "build"], capture_output=True,
                              text=True, env=os.environ | {"PKG_CONFIG_PATH": str(folder)})
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("does not find: libxxhash>=0.8.", " ".join(done.stderr.split()))

    def test_only_the_library_is_built(self):
        self.assertEqual(set(re.findall(r"CMakeFiles/(k\w+)\.dir/\S+\.o\b", self.steps)), {
            "kezek_client", "kz_base", "kz_crypto", "kz_fs", "kz_json", "kz_merkle", "kz_protocol", "kz_record",
            "kz_resolver", "kz_trust"})
        self.assertNotRegex(self.steps, r"\b(npm|python3|awk) ")

    def test_the_flags_of_the_parent_are_unchanged(self):
        self.assertEqual(self.read_flags("alone"), self.flags_before)
        for program in "shared", "static":
            self.assertEqual(self.read_flags(program), self.flags_before | {f"-I{SOURCE}/client/include"})

    def test_the_cache_gains_only_entries_with_the_prefix_of_kezek(self):
        changed = {entry.split(":")[0] for entry in self.cache_before ^ self.cache_after}
        foreign = {name for name in changed if not re.search("kezek|kz_", name, re.IGNORECASE)}
        self.assertLessEqual(foreign, {"CMAKE_NUMBER_OF_MAKEFILES", "prefix_result"})  # CMake's own working variables

    def test_the_parent_gains_no_tests_and_no_compilation_database(self):
        self.assertIn("Total Tests: 0", run("ctest", "--test-dir", self.build, "-N"))
        self.assertFalse((self.build / "compile_commands.json").exists())

    def test_the_library_is_installed_only_on_request(self):
        self.assertEqual(self.install(), {"main.cpp", "parent.cmake"})
        self.assertLessEqual({"libkezek.so.1", "kezek.h", "kezek-config.cmake"}, self.install("--component", "kezek"))

    def test_the_adapter_is_available_once_libuv_is_installed(self):
        self.configure(PARENT + WITH_KEZEK + WITH_ADAPTER, (*DEPENDENCIES, "libuv"))
        run("ninja", "-C", self.build)
        for program in "uv_shared", "uv_shared_by_plain_name", "uv_static":
            self.assertEqual(run(self.build / program), OUTPUT)


if __name__ == "__main__":
    unittest.main()
