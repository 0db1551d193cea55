# SPDX-License-Identifier: Apache-2.0
"""Classifies the output of a failed test: does it prove a bug, and is it nothing but a time-out?"""
import re

EVIDENCE = re.compile("|".join([
    r"\bViolation: ",  # A broken guarantee (tests/cluster/attack.py).
    r"\bCrash: |\bnode \d+ stopped by itself",  # tests/cluster/crashes.py and cluster.py.
    r"\w\.[ch]:\d+: ",  # KZ_ASSERT, and the assertions of C libraries.
    r"\wSanitizer\b|: runtime error: ",
    r"RuntimeError: (unreachable|memory access out of bounds)",  # A trap in the audit page's WebAssembly.
    r"\bSIG(ABRT|BUS|FPE|ILL|SEGV)\b|\b(with|code|status) -(4|6|7|8|11)\b",
    r"\bAborted$|Segmentation fault|Bus error|Illegal instruction|Floating point exception|core dumped",
]), re.MULTILINE)

# Matches a Python traceback, and captures the first line of its exception.
EXCEPTION = re.compile(r"Traceback \(most recent call last\):\n(?:[ \t].*\n)*(.*)")
TIMEOUT = re.compile(r"(TimeoutError|subprocess\.TimeoutExpired)\b|urllib\.error\.URLError: <urlopen error timed out>")
# A failure without a traceback, from unittest, TAP, Node's test runner or cmocka.
OTHER_FAILURE = re.compile(r"^\s*(FAIL: |UNEXPECTED SUCCESS|not ok |✖ |\[  (ERROR   |FAILED  )\])", re.MULTILINE)
# The last line of unittest and of tests/cluster/attack.py, if exceptions are the only reason for the failure.
SUMMARY = re.compile(r'FAILED \(errors=\d+(, skipped=\d+)?\)$|\{"kind": .*"passed": false')
# unittest prints its tracebacks at the end. Until then, a failed case shows only in the progress report.
FAILED_CASE = re.compile(r"^[.sx]*[EF][.sxEF]*(kept: |$)|(^|\.\.\. )(FAIL|ERROR)$", re.MULTILINE)


def find_evidence(output: str) -> str | None:
    """Returns the first line that proves a bug."""
    return next((line.strip() for line in output.splitlines() if EVIDENCE.search(line)), None)


def is_only_timeout(verdict: str, output: str) -> bool:
    """Returns whether ctest or a Python harness reports a time-out, and nothing else has failed."""
    exceptions = EXCEPTION.findall(output)
    if OTHER_FAILURE.search(output) or not all(map(TIMEOUT.match, exceptions)):
        return False
    if verdict == "Timeout":
        return not FAILED_CASE.search(output)
    last_line = output.rstrip().rpartition("\n")[2]
    return bool(exceptions and (TIMEOUT.match(last_line) or SUMMARY.match(last_line)))
