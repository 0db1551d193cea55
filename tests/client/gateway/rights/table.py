# SPDX-License-Identifier: Apache-2.0
"""Reads table.txt, whose head describes the format."""
import dataclasses
import pathlib

from rights.scene import CALLERS, STATES

# What remains of a caller on a route that ignores family codes.
WITHOUT_CODE = {"family": "anonymous", "other_family": "anonymous", "replaced_code": "anonymous",
                "family_through_partner": "partner"}


@dataclasses.dataclass
class Row:
    method: str
    path: str
    allowed: set  # Pairs of a caller and a state.
    status: int
    accepting_states: list
    other_status: int
    shows: dict  # For each kind of private data, pairs of a caller and a state.

    def __str__(self):
        return f"{self.method} {self.path}"

    @property
    def full_path(self):
        return self.path if self.path.startswith("/") else f"/api/v1/{self.path}"

    @property
    def states(self):
        return STATES if "{n}" in self.path else ["referred"]

    def cell_of(self, caller, state):
        return caller if "{n}" in self.path else WITHOUT_CODE.get(caller, caller), state

    def allows(self, caller, state):
        return self.cell_of(caller, state) in self.allowed

    def status_in(self, state):
        return self.status if state in self.accepting_states else self.other_status

    def state_for(self, caller):
        """Returns a state in which the caller gets the row's status, or None."""
        return next((state for state in self.states if state in self.accepting_states and self.allows(caller, state)),
                    None)


def expand(groups, words):
    return [member for word in words for member in groups.get(word, [word])]


def read_states(groups, words):
    states = expand(groups, words) or STATES
    assert set(states) <= set(STATES), f"table.txt: unknown state in {words}"
    return states


def read_cells(groups, text):
    cells = set()
    for word in expand(groups, text.split()):
        who, _, when = word.partition("@")
        for caller in expand(groups, [who]):
            assert caller in CALLERS, f"table.txt: unknown caller {caller}"
            cells |= {(caller, state) for state in read_states(groups, when.replace(",", " ").split())}
    return cells


def read():
    groups, rows = {}, []
    for line in pathlib.Path(__file__).with_name("table.txt").read_text().splitlines():
        if not line or line.startswith("#"):
            continue
        words, columns = line.split(), line.split("|")
        if words[1] == "=":
            groups[words[0]] = expand(groups, words[2:])
        elif words[0] == "shows":
            rows[-1].shows[words[1]] = read_cells(groups, columns[1])
        else:
            outcome, _, other_status = columns[2].partition(" else ")
            status, _, states = outcome.partition(" in ")
            rows.append(Row(words[0], words[1], read_cells(groups, columns[1]), int(status),
                            read_states(groups, states.split()), int(other_status or 409), {}))
    return groups, rows


GROUPS, ROWS = read()
