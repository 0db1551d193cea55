#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Finds dead links in the documents, and references to documents that do not exist.

    check_links.py ROOT

In Markdown files, it checks every relative link with its heading anchor, and every repository path in backticks.
In all text files, it checks every mention of a Markdown file. It does not use git, which a source package lacks.
"""
from __future__ import annotations

import collections
import os
import pathlib
import posixpath
import re
import sys
import urllib.parse

# Only these folders and the files next to them are sources. Others are build output or a developer's own.
SOURCE_FOLDERS = ("statemachine", "log", "node", "client", "tests", "ops", "docs", ".ci")
GENERATED_FOLDERS = {"node_modules", "dist", "__pycache__", ".mypy_cache", ".hypothesis", ".cache"}
# The checker's own test names missing files on purpose.
UNCHECKED = {"tests/docs/test_check_links.py", "compile_commands.json"}

# The package installs the manual here.
INSTALLED = "usr/share/doc/kezek/"

FENCE = re.compile(r"^ *(```+|~~~+).*?^ *\1 *$", re.MULTILINE | re.DOTALL)
CODE = re.compile(r"(`+)((?:(?!\n\n).)+?)\1", re.DOTALL)
LINK = re.compile(r"\]\(<?([^)\s>]+)>?(?:\s+\"[^\"]*\")?\)|^ *\[[^\]]+\]: +(\S+)", re.MULTILINE)
HEADING = re.compile(r"^#{1,6} +(.*?)[ #]*$", re.MULTILINE)
URL = re.compile(r"https?://[^\s)>\"]+")
DOCUMENT = re.compile(r"(?<![\w./*-])(?!-)([\w./-]*\w\.md)\b(?:#([\w-]+))?")
PLACEHOLDER = re.compile(r"NAME|FOLDER|[{<…$]")


def blank(match: re.Match[str]) -> str:
    """Returns spaces in place of the match, so that offsets and line numbers stay the same."""
    return re.sub(r"[^\n]", " ", match.group())


def anchors_of(markdown: str) -> set[str]:
    """Returns the anchors that GitHub generates for the headings."""
    seen: collections.Counter[str] = collections.Counter()
    anchors = set()
    for heading in HEADING.findall(FENCE.sub(blank, markdown)):
        text = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading)
        anchor = re.sub(r"[^\w -]", "", text.lower()).replace(" ", "-")
        anchors.add(f"{anchor}-{seen[anchor]}" if seen[anchor] else anchor)
        seen[anchor] += 1
    return anchors


def read_sources(root: pathlib.Path) -> dict[str, str]:
    """Returns the content of every text file, by its path from the root."""
    files = [path for path in root.iterdir() if path.is_file()]
    for top in SOURCE_FOLDERS:
        for folder, subfolders, names in os.walk(root / top):
            subfolders[:] = [name for name in subfolders if name not in GENERATED_FOLDERS]
            files += [pathlib.Path(folder, name) for name in names]
    texts = {}
    for file in sorted(files):
        path = file.relative_to(root).as_posix()
        if path in UNCHECKED or not file.is_file():
            continue
        content = file.read_bytes()
        if b"\0" not in content:
            texts[path] = content.decode(errors="replace")
    return texts


class Checker:
    def __init__(self, root: pathlib.Path):
        self.root = root
        self.texts = read_sources(root)
        self.anchors = {path: anchors_of(text) for path, text in self.texts.items() if path.endswith(".md")}
        self.problems: list[str] = []

    def report(self, path: str, match: re.Match[str], problem: str) -> None:
        line = match.string.count("\n", 0, match.start()) + 1
        self.problems.append(f"{path}:{line}: {problem}")

    def check_links(self, path: str, prose: str) -> None:
        for match in LINK.finditer(CODE.sub(blank, prose)):
            link = match.group(1) or match.group(2)
            if re.match(r"[a-z]+:", link):
                continue
            name, _, anchor = urllib.parse.unquote(link).partition("#")
            target = posixpath.normpath(posixpath.join(posixpath.dirname(path), name)) if name else path
            if target.startswith(("..", "/")) or not (self.root / target).exists():
                self.report(path, match, f"dead link: {link}")
            elif anchor and target in self.anchors and anchor not in self.anchors[target]:
                self.report(path, match, f"no such heading: {link}")

    def check_paths(self, path: str, prose: str) -> None:
        """Checks the words in backticks that begin with a source folder. Pages may also omit a leading `tests/`."""
        bases = [self.root, (self.root / path).parent, self.root / "tests"]
        for match in CODE.finditer(prose):
            for word in match.group(2).split():
                name = word.removeprefix("./").rstrip(",;:")
                top, slash, _ = name.partition("/")
                in_sources = top in SOURCE_FOLDERS or (top.isalpha() and (self.root / "tests" / top).is_dir())
                if not slash or not in_sources or PLACEHOLDER.search(name):
                    continue
                if not any(any(base.glob(name.rstrip("/"))) for base in bases):
                    self.report(path, match, f"no such path: {name}")

    def find_documents(self, path: str, name: str) -> list[str]:
        """Returns the documents that NAME can mean: it is relative to the file, or it is the end of a path."""
        relative = posixpath.normpath(posixpath.join(posixpath.dirname(path), name))
        if relative in self.anchors:
            return [relative]
        ending = "/" + re.sub(r"^(\.{0,2}/)+", "", name)
        return [document for document in self.anchors if ("/" + document).endswith(ending)]

    def check_mentions(self, path: str, text: str) -> None:
        for match in DOCUMENT.finditer(URL.sub(blank, text)):
            name, anchor = match.groups()
            documents = self.find_documents(path, name.rpartition(INSTALLED)[2])
            if not documents:
                self.report(path, match, f"no such document: {name}")
            elif anchor and not any(anchor in self.anchors[document] for document in documents):
                self.report(path, match, f"no such heading: {name}#{anchor}")

    def run(self) -> list[str]:
        for path, text in self.texts.items():
            if path in self.anchors:
                prose = FENCE.sub(blank, text)
                self.check_links(path, prose)
                self.check_paths(path, prose)
                text = LINK.sub(blank, text)
            if ".md" in text:
                self.check_mentions(path, text)
        return self.problems


def main() -> int:
    if len(sys.argv) != 2:
        print(__doc__, file=sys.stderr)
        return 2
    checker = Checker(pathlib.Path(sys.argv[1]).resolve())
    problems = checker.run()
    for problem in problems:
        print(problem)
    print(f"{len(checker.anchors)} documents, {len(checker.texts)} text files, {len(problems)} problems")
    return 1 if problems or not checker.anchors else 0


if __name__ == "__main__":
    sys.exit(main())
