# SPDX-License-Identifier: Apache-2.0
"""Measures the commands of `kezek-audit` that replay a whole ledger file."""
from __future__ import annotations

import pathlib
import tempfile

from country_site import run
from country_store import Store
from table import Rows


def commands(store: Store, ledger: pathlib.Path) -> Rows:
    """Uses GNU time, because the peak memory of a direct child would include that of this script."""
    for command in ("verify", "findings", "tables"):
        with tempfile.TemporaryDirectory() as place:
            files, usage = store.pack(ledger, pathlib.Path(place)), pathlib.Path(place) / "usage"
            run("time", "--format=%e %U %S %M", "--output", usage, store.build / "bin/kezek-audit", command,
                "--data", files["ledger"], "--cluster-file", files["cluster"],
                *(["--out", pathlib.Path(place) / "tables"] if command == "tables" else []))
            elapsed_s, user_s, system_s, size_kib = map(float, usage.read_text().split())
        yield f"`{command}`", f"{elapsed_s:.2f} s"
        yield f"`{command}`: CPU time", f"{user_s + system_s:.2f} s"
        yield f"`{command}`: peak memory", f"{size_kib * 1024 / 1e6:,.0f} MB"
