# SPDX-License-Identifier: Apache-2.0
"""Finds the mechanical mutants of a C file, and rewrites the file so that each can be switched on at run time.

    shift    `<` becomes `<=` and `>` becomes `>=`, or the reverse.
    negate   A comparison has the opposite value.
    drop     An operand of `&&` is always true, or an operand of `||` is always false.
    skip     The condition of an `if` without `&&` and `||` is always false.
    unsync   A call that syncs a file or a directory reports success without being made.

Assertions and the bounds of counting loops (`i < count`) are not mutated. The parser relies on the product's warnings,
which require parentheses wherever `&&`, `||`, comparisons and bitwise operators are mixed in a doubtful way.
"""
from __future__ import annotations

import collections
import dataclasses
import re
from collections.abc import Iterator

TOKEN = re.compile(r"""(?P<ignored>/\*.*?\*/|//[^\n]*|^[ ]*\#(?:\\\n|[^\n])*)
                       |"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\w+|->|<<=?|>>=?|&&|\|\||[-+*/%&|^<>=!]=|\S""",
                   re.VERBOSE | re.DOTALL | re.MULTILINE)
SYNC = re.compile(r"f(data)?sync|mdb_env_sync|xSync|sync_\w+|kz_(directory|wal_file|high_water_mark)_sync(_entry)?")
SHIFTED = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}
COMPARISONS = {*SHIFTED, "==", "!="}
ASSIGNMENTS = {f"{operator}=" for operator in ("", "+", "-", "*", "/", "%", "&", "|", "^", "<<", ">>")}
OPERAND_LIMITS = {"&&", "||", "?", ":", ",", ";", "{", "}", "return", "else", *ASSIGNMENTS}
KINDS = ("unsync", "shift", "negate", "drop", "skip")
"""Where two mutants cover the same text, the later kind encloses the earlier one."""


@dataclasses.dataclass(frozen=True)
class Mutant:
    name: str
    """The file, the function, the kind and the expression. It has no line number, so that it survives other edits."""
    function: str
    kind: str
    line: int
    start: int
    end: int
    operator: tuple[int, int]
    """Where the operator is, which decides what a shift or a drop does."""


class Source:
    """The tokens of a C file, without comments and preprocessor lines."""

    def __init__(self, text: str) -> None:
        self.matches = [match for match in TOKEN.finditer(text) if not match["ignored"]]
        self.words = [match[0] for match in self.matches]
        self.partner: dict[int, int] = {}
        opened = []
        for at, word in enumerate(self.words):
            if word in ("(", "[", "{"):
                opened.append(at)
            elif word in (")", "]", "}"):
                self.partner[at] = opened.pop()
                self.partner[self.partner[at]] = at

    def functions(self) -> Iterator[tuple[str, int, int]]:
        """Yields each function's name, and the first and last token of its body."""
        at = 0
        while at < len(self.words):
            if self.words[at] == "{" and self.words[at - 1] == ")":
                yield self.words[self.partner[at - 1] - 1], at, self.partner[at]
            at = self.partner.get(at, at) + 1

    def operand_limit(self, operator: int, step: int) -> int:
        """Returns the farthest token of an operator's left (STEP is -1) or right (STEP is 1) operand."""
        at = operator + step
        while self.words[at] not in OPERAND_LIMITS:
            other = self.partner.get(at, at)
            if (other - at) * step < 0 or other < at and self.words[other - 1] in ("if", "for", "while"):
                break
            at = other + step
        return at - step

    def sites(self, at: int, end: int) -> Iterator[tuple[str, int, int, int]]:
        """Yields the kind, the first token, the last token and the operator of each mutant in a function's body."""
        logical = [other for other in range(at, end) if self.words[other] in ("&&", "||")]
        while (at := at + 1) < end:
            word = self.words[at]
            if word in ("KZ_ASSERT", "static_assert"):
                at = self.partner[at + 1]
            elif word == "if" and not any(at < other < self.partner[at + 1] for other in logical):
                yield "skip", at + 2, self.partner[at + 1] - 1, at
            elif SYNC.fullmatch(word) and self.words[at + 1] == "(":
                first = self.operand_limit(at, -1) if self.words[at - 1] == "->" else at
                yield "unsync", first, self.partner[at + 1], at
            elif word in ("&&", "||"):
                first = self.operand_limit(at, -1)
                if self.words[first - 1] != word:
                    yield "drop", first, at - 1, at
                yield "drop", at + 1, self.operand_limit(at, 1), at
            elif word in COMPARISONS and not re.fullmatch(r"; [ijk] <", " ".join(self.words[at - 2:at + 1])):
                for kind in ("shift", "negate") if word in SHIFTED else ("negate",):
                    yield kind, self.operand_limit(at, -1), self.operand_limit(at, 1), at


def find(path: str, text: str) -> list[Mutant]:
    source, mutants = Source(text), []
    repeats: collections.Counter[str] = collections.Counter()
    for function, *body in source.functions():
        for kind, first, last, operator in source.sites(*body):
            start, end = source.matches[first].start(), source.matches[last].end()
            name = f"{path} {function}: {kind} {' '.join(text[start:end].split())}"
            repeats[name] += 1
            name += f" #{repeats[name]}" if repeats[name] > 1 else ""
            mutants.append(Mutant(name, function, kind, text.count("\n", 0, start) + 1, start, end,
                                  source.matches[operator].span()))
    return mutants


def instrument(text: str, mutants: dict[Mutant, int]) -> str:
    """Returns TEXT with each mutant behind the switch of its number. See switch.h."""
    edits = []
    for mutant, number in mutants.items():
        operator = text[slice(*mutant.operator)]
        opening, closing = {
            "unsync": (f"(kz_mutant({number}, 0, 1) ? 0 : ", ")"),
            "shift": (f"KZ_MUTANT_SHIFT({number}, {operator}, {SHIFTED.get(operator)}, (", "))"),
            "negate": (f"kz_mutant_negate({number}, (", "))"),
            "drop": (f"kz_mutant({number}, (", f"), {int(operator == '&&')})"),
            "skip": (f"kz_mutant({number}, (", "), 0)"),
        }[mutant.kind]
        extent = (mutant.end - mutant.start) * len(KINDS) + KINDS.index(mutant.kind)
        edits += [(mutant.start, 1, -extent, mutant.start, opening), (mutant.end, 0, extent, mutant.end, closing)]
        if mutant.kind == "shift":
            edits.append((mutant.operator[0], 1, 0, mutant.operator[1], "), ("))
    pieces, done = ['#include "tests/mutants/switch.h"\n#line 1\n'], 0
    for start, _, _, end, replacement in sorted(edits):
        pieces += [text[done:start], replacement]
        done = end
    return "".join(pieces) + text[done:]
