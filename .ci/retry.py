#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Runs a test command for CI, repeats time-outs and browser tests, and ends with the reason for a failure.

    retry.py BUILD COMMAND...

COMMAND must end with one run of ctest in the directory BUILD, with `--output-junit results.xml`. If that file is
missing afterwards, the command failed before the tests, and nothing is repeated.

A failure is final unless reason_not_to_repeat() recognizes it as harmless. A race is exactly the kind of bug that
disappears when its test runs again alone, so evidence of a bug is never repeated.
"""
import collections
import dataclasses
import enum
import json
import pathlib
import re
import subprocess
import sys

import evidence

RESULTS = "results.xml"
# A test can start a node, a client or a browser only if it is told where the program is.
PROGRAM_VARIABLE = re.compile(r"(KEZEK|KEZEKD|KEZEK_AUDIT|KEZEK_GATEWAY|CHROMIUM)=")
# A test's name and output in ctest's log. Unlike the JUnit file, the log does not truncate a long output.
LOGGED_TEST = re.compile(r"^\d+/\d+ Test: (\S+)\n.*?^Output:\n-+\n(.*?)<end of output>\nTest time =",
                         re.MULTILINE | re.DOTALL)
# A line of ctest's summary, such as "  12 - cluster_names (Timeout)". Newer versions append the labels.
SUMMARY_LINE = re.compile(r"^\s+\d+ - (\S+) \((.+?)\)", re.MULTILINE)
# The first line of a failure in the output of TAP, Node's test runner, unittest, Python, cmocka or a sanitizer.
FAILURE_LINE = re.compile(r"\s*not ok |✖ failing tests|FAIL: |ERROR: |Traceback |\[  (ERROR   |FAILED  )\]"
                          r"|==\d+==ERROR|.*: runtime error: |(# )?Crash: ")
EXCERPT_LINES = 50
TAIL_LINES = 12
LINE_SIZE_MAX = 400
EXPLAINED_TESTS_MAX = 3


class Kind(enum.Enum):
    UNIT = enum.auto()
    PROCESSES = enum.auto()
    BROWSER = enum.auto()


@dataclasses.dataclass
class Failure:
    name: str
    verdict: str
    output: str


def read_failures(build: pathlib.Path, console: str) -> list[Failure]:
    """Combines ctest's summary, which has each verdict, with its log, which has each test's output."""
    if not (build / RESULTS).exists():
        return []
    outputs = dict(LOGGED_TEST.findall((build / "Testing/Temporary/LastTest.log").read_text(errors="replace")))
    summary = console.rpartition("% tests passed")[2]
    listed = summary.partition("The following tests FAILED:")[2]
    return [Failure(name, verdict, outputs[name]) for name, verdict in SUMMARY_LINE.findall(listed)]


def read_kinds(build: pathlib.Path) -> dict[str, Kind]:
    """Returns the kind of each test. A test that declares nothing counts as a unit test."""
    listing = subprocess.run(["ctest", "--show-only=json-v1"], cwd=build, stdout=subprocess.PIPE, check=True).stdout
    kinds = {}
    for test in json.loads(listing)["tests"]:
        properties = {item["name"]: item["value"] for item in test.get("properties", [])}
        programs = {match[1] for match in map(PROGRAM_VARIABLE.match, properties.get("ENVIRONMENT", [])) if match}
        if "CHROMIUM" in programs:
            kinds[test["name"]] = Kind.BROWSER
        elif programs or "processes" in properties.get("LABELS", []):
            kinds[test["name"]] = Kind.PROCESSES
        else:
            kinds[test["name"]] = Kind.UNIT
    return kinds


def reason_not_to_repeat(failure: Failure, kind: Kind) -> str | None:
    """Returns why FAILURE is final, or None if the test may be repeated."""
    if line := evidence.find_evidence(failure.output):
        return f"shows a bug: {line[:LINE_SIZE_MAX]}"
    if failure.verdict not in ("Failed", "Timeout"):
        return "crashed or did not start"
    if kind == Kind.UNIT:
        return "is a unit test"
    if kind == Kind.BROWSER or evidence.is_only_timeout(failure.verdict, failure.output):
        return None
    return "has a failure that is not a time-out"


def excerpt(output: str) -> str:
    """Shortens a long output to its first failure and its last lines."""
    lines = [line[:LINE_SIZE_MAX] for line in output.splitlines()]
    tail = max(len(lines) - TAIL_LINES, 0)
    first = next((number for number, line in enumerate(lines) if FAILURE_LINE.match(line)), tail)
    start = max(min(first - 3, tail - EXCERPT_LINES), 0)
    if start + EXCERPT_LINES < tail:
        lines[start + EXCERPT_LINES:tail] = ["[...]"]
    if start > 0:
        lines[:start] = ["[...]"]
    return "\n".join(lines) or "(The test printed nothing.)"


def report(failures: list[Failure], remark: str) -> None:
    for failure in failures[:EXPLAINED_TESTS_MAX]:
        print(f"\n== FAILED: {failure.name} ({failure.verdict})\n{excerpt(failure.output)}")
    print(f"\nCI FAILED: {', '.join(f'{failure.name} ({failure.verdict})' for failure in failures)}. {remark}")


def repeat(build: pathlib.Path, first: Failure) -> bool:
    """Runs a failed test once more, alone. Returns whether it passed; a test that skips itself has not passed."""
    print(f"\n== Running {first.name} once more, alone", flush=True)
    (build / RESULTS).unlink(missing_ok=True)
    second = subprocess.run(["ctest", "--no-tests=error", "--timeout", "900", "--output-junit", RESULTS,
                             "-R", f"^{re.escape(first.name)}$"],
                            cwd=build, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
    if second.returncode == 0 and (first.name, "Skipped") not in SUMMARY_LINE.findall(second.stdout):
        print(f"FLAKY: {first.name} ({first.verdict}) passed when it was repeated. Its first output was:")
        print(f"{first.output}\n== End of the first output of {first.name}\n{second.stdout}", end="")
        return True
    print(second.stdout)
    report(read_failures(build, second.stdout) or [first], "It did not pass when it was repeated alone.")
    return False


def main(build: pathlib.Path, command: list[str]) -> int:
    (build / RESULTS).unlink(missing_ok=True)
    console: collections.deque[str] = collections.deque(maxlen=10_000)
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace") as process:
        assert process.stdout is not None
        for line in process.stdout:
            print(line, end="", flush=True)
            console.append(line)
    if process.returncode == 0:
        return 0

    failures = read_failures(build, "".join(console))
    if not failures:
        print(f"\nCI FAILED: {' '.join(command)} exited with status {process.returncode} outside the tests. "
              "The reason is printed above.")
        return 1
    kinds = read_kinds(build)
    reasons = {failure.name: reason_not_to_repeat(failure, kinds[failure.name]) for failure in failures}
    failures.sort(key=lambda failure: reasons[failure.name] is None)
    if reason := reasons[failures[0].name]:
        report(failures, f"Nothing was repeated (see docs/internals/testing.md), because {failures[0].name} {reason}")
        return 1
    return 0 if all(repeat(build, failure) for failure in failures) else 1


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    sys.exit(main(pathlib.Path(sys.argv[1]), sys.argv[2:]))
