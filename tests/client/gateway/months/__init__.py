# SPDX-License-Identifier: Apache-2.0
"""A seeded simulation of a town's months on a real node, gateway and notifier. test_months.py runs it.

play.py drives the days. The actors are in families.py, desk.py, importing.py, kindergartens.py and reorganising.py, and
staff.py has their keys. They all write through observer.py, which derives what checks.py must find after each day.

After each morning and evening, offers.py, moves.py and schedule.py compare the portal's pages with the rules. They ask
the portal's own functions through pages.py.

The simulation does not model the queue's rules. It reads who was called or referred, and checks what follows from that.
"""
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "notify"))
