#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures how well the search finds real territories, and prints one JSON object for each way of typing them.

The classifier is imported into one local node. Each sample has 200 random territories. `first` and `first_page` are
the least, the median and the greatest number of them that rank first, and that are among the first 20 matches. Times
are those of whole HTTP requests.
"""
from __future__ import annotations

import argparse
import contextlib
import dataclasses
import http.client
import json
import pathlib
import random
import re
import statistics
import sys
import time
import typing
import urllib.parse

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests" / folder) for folder in ("client/gateway", "cluster")]

import cluster  # noqa: E402
import nodes  # noqa: E402
import portal  # noqa: E402

SAMPLE_SIZE = 200
TYPE_WORDS = {"city": ("г.", "қаласы"), "settlement": ("п.", "кенті"), "village": ("с.", "ауылы"),
              "station": ("ст.", "стансасы")}


@dataclasses.dataclass
class Place:
    """The name and the details of a territory, in Russian and in Kazakh."""
    number: int
    ru: dict[str, str]
    kk: dict[str, str]


def read_territories(town: portal.Town, path: str) -> list[dict[str, typing.Any]]:
    """Bypasses the harness, whose validation of each response would take most of the time."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", town.port, timeout=60)) as connection:
        connection.request("GET", f"/api/v1/{path}")
        response = connection.getresponse()
        if response.status != 200:
            sys.exit(f"The request for {path} failed with the status {response.status}: {response.read().decode()}")
        return list(json.load(response)["territories"])


def read_places(town: portal.Town) -> list[Place]:
    russian, kazakh = (read_territories(town, f"territories?lang={language}") for language in ("ru", "kk"))
    return [Place(ru["territory"], ru["contacts"] | {"name": ru["name"]}, kk["contacts"] | {"name": kk["name"]})
            for ru, kk in zip(russian, kazakh) if "kato" in ru["contacts"]]


def type_in_each_way(place: Place, generator: random.Random) -> dict[str, str]:
    name, district = place.ru["name"], place.ru.get("district", "")
    prefix, suffix = TYPE_WORDS[place.ru["type"]]
    genitive = re.sub(r"([Рр]айон|город)\b", r"\1а", re.sub(r"ский\b", "ского", district))
    gap = generator.randrange(len(name))
    return {
        "name": name,
        "russian_address": f"{prefix} {name} {genitive}",
        "kazakh_address": f"{place.kk.get('district', '')}, {place.kk['name']} {suffix}",
        "name_and_okrug": f"{name} {place.ru.get('okrug', '')}",
        "letter_missing": name[:gap] + name[gap + 1:],
    }


def search(town: portal.Town, text: str, times_ms: list[float]) -> list[int]:
    """Returns the first page of matches. A parameter that differs each time bypasses the cache."""
    start = time.monotonic()
    matches = read_territories(town, "territories/search?" + urllib.parse.urlencode({"text": text, "fresh": start}))
    times_ms.append(1000 * (time.monotonic() - start))
    return [match["territory"] for match in matches]


def summarize(counts: list[int]) -> list[int]:
    return [min(counts), statistics.median_low(counts), max(counts)]


def measure(town: portal.Town, places: list[Place], sample_count: int) -> None:
    generator = random.Random(1)
    samples = [[(place.number, type_in_each_way(place, generator)) for place in generator.sample(places, SAMPLE_SIZE)]
               for _ in range(sample_count)]
    for way in samples[0][0][1]:
        times_ms: list[float] = []
        results = [[(number, search(town, texts[way], times_ms)) for number, texts in sample] for sample in samples]
        print(json.dumps({
            "typed": way,
            "territories": len(places),
            "first": summarize([sum(number in found[:1] for number, found in result) for result in results]),
            "first_page": summarize([sum(number in found for number, found in result) for result in results]),
            "median_ms": round(statistics.median(times_ms), 1),
            "max_ms": round(max(times_ms), 1),
        }), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    nodes.add_build_option(parser)
    parser.add_argument("classifier", type=pathlib.Path, help="The file for `kezek territory import`.")
    parser.add_argument("--samples", type=int, default=10, metavar="N",
                        help="Number of random samples of 200 territories each (default: %(default)s).")
    options = parser.parse_args()
    if options.samples < 1:
        parser.error(f"--samples must be at least 1, not {options.samples}")
    if not options.classifier.is_file():
        parser.error(f"the classifier {options.classifier} is not a file")
    portal.KEZEK, portal.GATEWAY, cluster.PROGRAM = (
        str(options.build / "bin" / name) for name in ("kezek", "kezek-gateway", "kezekd"))
    town = portal.Town("2026-11-24T10:00:00+05:00", 1, 0)
    with town:
        town.kezek("territory", "import", options.classifier, "--link", "1=none")
        places = read_places(town)
        if len(places) >= SAMPLE_SIZE:
            measure(town, places, options.samples)
            return
    parser.error(f"the classifier must have at least {SAMPLE_SIZE} territories, not {len(places)}")


if __name__ == "__main__":
    main()
