# SPDX-License-Identifier: Apache-2.0
"""Reads the gateway's route table from its source."""
import pathlib
import re

SOURCE = pathlib.Path(__file__).resolve().parents[3] / "client/services/gateway/api/routes.c"
ROW = re.compile(r'ROUTE\((GET|POST),\s*"([^"]+)"')


def routes() -> list[tuple[str, str]]:
    """Returns each row's method and path. In a path, # is a number, * the last segment, and + the rest."""
    rows = ROW.findall(SOURCE.read_text())
    assert rows, f"{SOURCE} has no row that matches {ROW.pattern}"
    return rows
