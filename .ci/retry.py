#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Runs a test command for CI, repeats failed tests that start processes, and ends with the reason for a failure.

    retry.py BUILD COMMAND...

COMMAND must end with one run of ctest in the directory BUILD, with `--output-junit results.xml`. If that file is
missing afterwards, the command failed before the tests, and nothing is repeated.
"""
import collections
import dataclasses
import json
import pathlib
import re
import subprocess
import sys
from xml.etree import ElementTree

RESULTS = "results.xml"
# A test can start a node, a client or a browser only if it is told where the program is.
PROGRAM_VARIABLE = re.compile(r"(KEZEK|KEZEKD|KEZEK_AUDIT|KEZEK_GATEWAY|CHROMIUM)=")
# A line of ctest's summary, such as "  12 - cluster_names (Timeout)". Newer versions append the labels.
SUMMARY_LINE = re.compile(r"^\s+\d+ - (\S+) \((.+?)\)", re.MULTILINE)
# The first line of a failure in the output of TAP, Node's test runner, unittest, Python, cmocka or a sanitizer.
FAILURE_LINE = re.compile(r"\s*not ok |✖ failing tests|FAIL: |ERROR: |Traceback |\[  (ERROR   |FAILED  )\]"
                          r"|==\d+==ERROR|.*: runtime error: ")
EXCERPT_LINES = 50
TAIL_LINES = 12
LINE_SIZE_MAX = 400
EXPLAINED_TESTS_MAX = 3


@dataclasses.dataclass
class Failure:
    name: str
    verdict: str
    output: str


def read_failures(build: pathlib.Path, console: str) -> list[Failure]:
    """Combines ctest's summary, which has each verdict, with its JUnit file, which has each test's output."""
    if not (build / RESULTS).exists():
        return []
    outputs = {case.get("name"): case.findtext("system-out", "")
               for case in ElementTree.parse(build / RESULTS).iter("testcase")}
    summary = console.rpartition("tests failed out of")[2]
    listed = summary.partition("The following tests FAILED:")[2]
    return [Failure(name, verdict, outputs[name]) for name, verdict in SUMMARY_LINE.findall(listed)]


def find_process_tests(build: pathlib.Path) -> set[str]:
    """Returns the tests that may be repeated. A test that declares nothing counts as a unit test."""
    listing = subprocess.run(["ctest", "--show-only=json-v1"], cwd=build, stdout=subprocess.PIPE, check=True).stdout
    names = set()
    for test in json.loads(listing)["tests"]:
        properties = {item["name"]: item["value"] for item in test.get("properties", [])}
        has_program = any(PROGRAM_VARIABLE.match(variable) for variable in properties.get("ENVIRONMENT", []))
        if has_program or "processes" in properties.get("LABELS", []):
            names.add(test["name"])
    return names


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
    process_tests = find_process_tests(build)
    if any(failure.name not in process_tests for failure in failures):
        report(sorted(failures, key=lambda failure: failure.name in process_tests),
               "Nothing was repeated, because a unit test failed (see docs/internals/testing.md).")
        return 1
    return 0 if all(repeat(build, failure) for failure in failures) else 1


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit("usage: retry.py BUILD COMMAND...")
    sys.exit(main(pathlib.Path(sys.argv[1]), sys.argv[2:]))
