# SPDX-License-Identifier: Apache-2.0
"""The town and the assertions that the scenario tests share."""

from ledger_builder import CLERK, Case, Ledger


class Scenario(Case):
    """Three families, and then the favourite, wait for kindergarten 11. Two children have had places from the start."""

    def setUp(self):
        super().setUp()
        self.town = town = Ledger(territories=(1, 2), transfers=True)
        self.pupils = {}
        for kindergarten in (12, 13):
            self.pupils[kindergarten] = town.join(actor=CLERK, applied_at=town.time)
            town.write(CLERK, "attend", self.pupils[kindergarten], kindergarten=kindergarten)
        self.ahead = self.first, self.second, self.third = [town.join(11) for _ in range(3)]
        self.favourite = town.join(11)
        town.advance_to("17:30")

    def offer(self, kindergarten=11, **fields):
        """Reports a place, and waits until it has been distributed on the next morning."""
        self.town.vacancy(kindergarten, **fields)
        self.town.pass_nights()

    def admit(self, *children, kindergarten=11):
        """Offers one place for each child, and enrols them. This fails if the rules select other children."""
        self.offer(kindergarten, places=len(children))
        for child in children:
            self.town.enrol(child)

    def favours(self, *options):
        """Returns the author, the entries, the children that gained and those passed of each favour, by rank."""
        lists = (("entries", "index"), ("gained", "application"), ("passed", "application"))
        return [(favour["author"]["actor"], *(sorted(one[key] for one in favour[name]) for name, key in lists))
                for favour in self.findings(self.town.entries, *options)["favours"]]

    def assert_favour(self, author, entries, passed, gained=None):
        self.assertEqual(self.favours(), [(author, entries, gained or [self.favourite], passed)])
