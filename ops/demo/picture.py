#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Draws a command's output as a terminal, for the quickstart: picture.py < OUTPUT > demonstration.svg"""
import html
import sys

LINE_HEIGHT, CHARACTER_WIDTH, MARGIN = 20, 8.5, 16


def main() -> None:
    lines = [line.rstrip("\n") for line in sys.stdin]
    width = int(max(map(len, lines)) * CHARACTER_WIDTH + 2 * MARGIN)
    height = len(lines) * LINE_HEIGHT + 2 * MARGIN
    print(f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" height="{height}">')
    print(f'<rect width="{width}" height="{height}" rx="8" fill="#10222e"/>')
    print('<g font-family="DejaVu Sans Mono, Menlo, Consolas, monospace" font-size="14" fill="#e6edf0">')
    colour = ""
    for number, line in enumerate(lines):
        if not line.startswith(" "):  # An indented line continues the previous one.
            colour = ' fill="#ffb454"' if "Killed the leader" in line else ' fill="#7fd88f"' if "Nothing was lost" in line else ""
        y = MARGIN + (number + 1) * LINE_HEIGHT - 5
        print(f'<text x="{MARGIN}" y="{y}"{colour} xml:space="preserve">{html.escape(line)}</text>')
    print("</g>\n</svg>")


if __name__ == "__main__":
    main()
