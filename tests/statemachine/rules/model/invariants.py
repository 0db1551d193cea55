# SPDX-License-Identifier: Apache-2.0
"""What must hold after every entry."""

from __future__ import annotations

from .model import Model
from .order import positions_by_arithmetic, positions_by_walk
from .places import must_be_held
from .state import LIVE


def assert_invariants(model: Model) -> None:
    """Asserts the invariants of the state in which the last entry left the model."""
    assert_order(model)
    assert_places(model)
    assert_applications(model)
    assert_attendance(model)


def assert_order(model: Model) -> None:
    """R7: the cycle position is in its range. R8: the arithmetic gives what the walk gives."""
    for queue in model.queues():
        waiting, cycle, first, general = model.calling_of(queue)
        what = f"index {model.index}, queue {queue}"
        assert 0 <= cycle < first + general, what
        by_walk = positions_by_walk(waiting, cycle, first, general)
        assert by_walk == positions_by_arithmetic(waiting, cycle, first, general), what


def assert_places(model: Model) -> None:
    """R20, R25a, R58: a bulletin in priority is held or has calls due or grants, but no more than free places."""
    state = model.state
    for counts in (state.reported, state.open, *(bulletin.places for bulletin in state.bulletins)):
        assert all(count >= 0 for count in counts.values()), f"index {model.index}"
    for bulletin in state.bulletins:
        expected = len(state.grants(bulletin)) + bulletin.calls_due
        what = f"index {model.index}, {bulletin}"
        if bulletin.stage == "priority":
            assert expected > 0 or must_be_held(state, bulletin), what
            assert expected <= bulletin.free(), what
            assert bulletin.calls_due == 0 or state.waiting(bulletin.queue), what
        else:
            assert expected == 0, what


def assert_applications(model: Model) -> None:
    """R14: one live application per child, kind and territory; and each state comes with what belongs to it."""
    children = []
    for application in model.state.applications.values():
        what = f"index {model.index}, {application}"
        assert (application.grant is not None) == (application.state == "called"), what
        assert (application.referral is not None) == (application.state == "referred"), what
        assert (application.pause_last_day is not None) == (application.state == "paused"), what
        assert application.state == "waiting" or not application.owed, what
        if application.lapse is not None:
            assert application.state in ("waiting", "called", "resting", "paused"), what
            assert not application.renewed and application.until is None, what
        if application.state in LIVE:
            children.append((application.territory, application.kind, application.child))
    assert len(children) == len(set(children)), f"index {model.index}"


def assert_attendance(model: Model) -> None:
    """Asserts that a child attends one kindergarten (R42), and that the members of a transfer are consistent (R49)."""
    state = model.state
    children = []
    for application in state.applications.values():
        what = f"index {model.index}, {application}"
        assert application.until is None or application.state == "resting", what
        assert application.attends not in application.wishes, what
        assert application.attends or application.state in LIVE or not application.wishes, what
        if application.attends:
            assert application.state == "enrolled", what
            children.append((application.territory, application.kind, application.child))
    assert len(children) == len(set(children)), f"index {model.index}"
    for transfer in state.transfers():
        what = f"index {model.index}, {transfer}"
        assert transfer.confirmed < set(transfer.destinations), what
        for number, destination in transfer.destinations.items():
            member = state.applications[number]
            assert member.transfer is transfer and member.attends and destination in member.wishes, what
            assert state.kindergartens[destination].open, what
