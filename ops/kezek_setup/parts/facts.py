# SPDX-License-Identifier: Apache-2.0
"""Facts, which are short named strings that a machine publishes to its town, such as its version.

They follow the statement in a machine's report, as a second JSON object. The first machine puts the latest facts of all
machines into each parcel.
"""
import json
import re
from typing import Any

from kezek_setup.base import files, paths
from kezek_setup.parts import statements

SIZE_MAX = 768
REPORTED = "reported"
"""The first machine adds this fact to each machine's: the Unix time of the report, in whole seconds."""

Facts = dict[str, str]


def encode(facts: Facts) -> str:
    encoded = json.dumps(facts)
    assert len(encoded) <= SIZE_MAX and valid(facts) == facts, encoded
    return encoded


def valid(found: object) -> Facts:
    items = found.items() if isinstance(found, dict) else ()
    return {name: value for name, value in items if isinstance(value, str) and (name + value).isprintable()}


def number(found: Facts, name: str) -> int:
    return int(found[name]) if re.fullmatch("[0-9]{1,12}", found.get(name, "")) else 0


def is_recent(found: Facts) -> bool:
    return not statements.is_outdated(number(found, REPORTED))


def read(name: str) -> dict[str, Any]:
    """Returns nothing for a corrupted file, which must not stop the exchange."""
    try:
        found = json.loads((paths.SETUP / name).read_bytes())
    except (FileNotFoundError, ValueError, RecursionError):
        return {}
    return found if isinstance(found, dict) else {}


def write(name: str, content: str) -> None:
    files.make_directory(paths.SETUP)
    files.write(paths.SETUP / name, content.encode())


def recorded() -> Facts:
    found = valid(read("facts.json"))
    return found if len(json.dumps(found)) <= SIZE_MAX // 2 else {}  # The other half is for facts that are measured.


def record(name: str, value: str) -> None:
    """Adds a fact to all later reports. The caller holds the lock of the state."""
    encoded = encode({**recorded(), name: value})
    assert len(encoded) <= SIZE_MAX // 2, encoded
    write("facts.json", encoded)


def receive(by_machine: dict[str, Facts]) -> None:
    write("town-facts.json", json.dumps(by_machine))


def received() -> dict[str, Facts]:
    """Returns the facts in the latest parcel, by machine ID."""
    return {machine_id: valid(found) for machine_id, found in read("town-facts.json").items()}
