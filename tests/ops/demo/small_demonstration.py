#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Runs demonstrate.py, with the same options, but with a city of one long queue and without its week of claims."""

import json
import pathlib
import sys
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "ops/demo"))

import city  # noqa: E402
import demonstrate  # noqa: E402


def load_city(demonstration: demonstrate.Demonstration) -> None:
    demonstration.settle_village()
    demonstration.run("kezek", "key", "show", "--key", str(demonstration.portal.key))
    demonstration.set_clock(9, 7)
    generated = city.City(demonstration.seed)
    with mock.patch.object(city, "PLACES_BY_BIRTH_YEAR", {2018: 100}):
        demonstration.submit("register", [*generated.frame(), *generated.applications()])
    # The report links to two of the city's families.
    demonstration.movers.attending = demonstration.movers.in_transfer = json.loads(
        demonstration.kezek("queue", "1", "2018", "ordinary", "1", "1", "-o", "jsonl"))["application"]


if __name__ == "__main__":
    with mock.patch.multiple(demonstrate.Demonstration, load_city=load_city, distribute=mock.DEFAULT), \
            mock.patch("summary.check_story", return_value=[]), \
            mock.patch("portal.PORT", *demonstrate.cluster.free_ports(1)):
        sys.exit(demonstrate.main())
