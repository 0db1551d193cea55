# SPDX-License-Identifier: Apache-2.0
"""Builds the engine's tests of a plain `ops/test` with the mutants' switches, and runs their cases one by one."""
from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import threading

import plant

TESTS = ("-L", "unit|quick", "-LE", "release", "-R", "^(test|syncs)_", "-E", "_seeds$")
"""Seeded runs are left out, because any change of the simulator changes what their seeds reach."""
HANG_SECONDS = 180
MEMORY_BYTES = 8 << 30


@dataclasses.dataclass(frozen=True)
class Case:
    """One case of a cmocka program, or the whole of another test."""
    name: str
    command: tuple[str, ...]
    directory: str
    environment: tuple[tuple[str, str], ...]
    digest: str
    """Changes with the test's programs, and with the mutants that they contain."""

    def run(self, seconds: int, **variables: str) -> tuple[bool, float]:
        """Returns whether the case passed, and the processor time that it took. Each process gets SECONDS of that."""
        limits = ("prlimit", "--core=0", f"--cpu={seconds}", f"--data={MEMORY_BYTES}")
        with tempfile.TemporaryDirectory(prefix="kz", dir="/tmp", ignore_cleanup_errors=True) as scratch:
            os.chmod(scratch, 0o755)  # Some tests change their user.
            environment = os.environ | dict(self.environment) | variables | {"TMPDIR": scratch}
            process = subprocess.Popen([*limits, *self.command], cwd=self.directory, env=environment,
                                       stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                                       start_new_session=True)
            timer = threading.Timer(HANG_SECONDS, kill_group, [process.pid])
            timer.start()
            _, process.returncode, usage = os.wait4(process.pid, 0)
            timer.cancel()
            kill_group(process.pid)
        return process.returncode == 0, usage.ru_utime + usage.ru_stime


def kill_group(leader: int) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.killpg(leader, signal.SIGKILL)


def list_tests(folder: pathlib.Path) -> list[tuple[str, list[str], dict]]:
    """Returns each test's name, command and properties. The command of a program that is not built is empty."""
    listing = json.loads(subprocess.check_output(["ctest", "--show-only=json-v1", *TESTS], cwd=folder))
    return [(test["name"], test.get("command", []), {item["name"]: item["value"] for item in test["properties"]})
            for test in listing["tests"]]


def build(copy: plant.Copy) -> list[Case]:
    folder, preload = copy.place / "build", copy.place / "one_case.so"

    def programs(name: str, command: list[str], properties: dict) -> list[str]:
        words = " ".join([*command, *properties.get("ENVIRONMENT", [])])
        return re.findall(rf"{re.escape(str(folder))}/((?:bin|tests)/[\w.-]+)", words) if command else [f"tests/{name}"]

    copy.run("cmake", "--build", folder, "--target", *{path for test in list_tests(folder) for path in programs(*test)})
    copy.run("cc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", preload, pathlib.Path(__file__).with_name("one_case.c"))
    cases = []
    for name, command, properties in list_tests(folder):
        variables = dict(variable.split("=", 1) for variable in properties.get("ENVIRONMENT", []))
        files = [folder / path for path in [*command, *programs(name, command, properties)]]
        digest = hashlib.sha256(b"".join(file.read_bytes() for file in files if file.is_file())).hexdigest()[:16]
        names = []
        if command == [str(folder / "tests" / name)]:
            variables |= {"CMOCKA_TEST_ABORT": "1", "LD_PRELOAD": f"{variables.get('LD_PRELOAD', '')} {preload}"}
            listing = subprocess.check_output(command, env=os.environ | variables, text=True)
            names = re.findall(r"^case: (.*)", listing, re.MULTILINE)
        cases += [Case(f"{name} {case}".strip(), tuple(command), properties["WORKING_DIRECTORY"],
                       (*variables.items(), ("KZ_CASE", case)), digest) for case in dict.fromkeys(names or [""])]
    return cases
