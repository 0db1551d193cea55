# SPDX-License-Identifier: Apache-2.0
"""What the rules remember: plain records and the questions that several rules ask of them."""

from __future__ import annotations

from dataclasses import dataclass, field

from .localtime import Calendar, Date

Queue = tuple[int, int, str]
"""(territory, birth year, kind)."""

Place = tuple[int, int, str]
"""(kindergarten, birth year, kind)."""

LIVE = ("waiting", "called", "resting", "referred", "paused")


@dataclass
class Territory:
    """R10, and its policy with the values of a new territory (R11)."""

    name: str
    utc_offset_minutes: int
    evening: int = 18 * 60
    morning: int = 7 * 60
    first_priority: int = 1
    general: int = 3
    access_days: int = 3
    access_unit: str = "working"
    referral_days: int = 5
    stop_list_days: int = 0
    unused_limit: int = 3
    register_closed: bool = False
    by_wishes: bool = False
    halted: bool = False
    transfers: bool = False
    protect_deadlines: bool = False
    last_publish: Date | None = None
    last_morning: Date | None = None
    last_morning_was_lost: bool = False
    """Whether the latest morning counted its own date as lost (R55)."""
    last_publish_was_late: bool = False
    publication_brought_on: bool = False
    """Whether an entry has brought on a publication since the latest one (R62)."""


@dataclass
class Kindergarten:
    """R13."""

    territory: int
    name: str
    open: bool


@dataclass
class Actor:
    """R30. Territory 0 means all; kindergarten 0 means none."""

    role: str
    territory: int
    kindergarten: int


@dataclass
class Bulletin:
    """The places of one queue that one evening published. `stage`: published, then priority, then over."""

    index: int
    queue: Queue
    published_at: int
    places: dict[int, int]
    stage: str = "published"
    calls_due: int = 0
    last_day: Date | None = None
    called: list[int] = field(default_factory=list)
    """The applications that were ever called to it."""

    def free(self) -> int:
        """How many of its places are not taken."""
        return sum(self.places.values())


@dataclass
class Grant:
    """One applicant's access to one bulletin, given by the entry `index`."""

    index: int
    bulletin: Bulletin


@dataclass
class Referral:
    """The right to enrol that a claim gave. Its number is the claim's index."""

    number: int
    place: Place
    by_grant: bool
    last_day: Date
    extended: bool = False


@dataclass
class Lapse:
    """What an application remembers of a referral that lapsed (R56)."""

    kindergarten: int
    date: Date
    queue: Queue
    category: str
    by_grant: bool

    def place(self) -> Place:
        """Returns the place that the referral held."""
        return (self.kindergarten, self.queue[1], self.queue[2])


@dataclass
class Transfer:
    """A single, a pair or a ring that has begun and not yet ended (R49). Its number is the index of its entry."""

    number: int
    territory: int
    destinations: dict[int, int]
    """The kindergarten to which each member goes, by application number, in the order of the entry's fields."""
    last_day: Date
    extended: bool = False
    confirmed: set[int] = field(default_factory=set)

    def is_single(self) -> bool:
        """Returns true if the transfer has one member, which holds a place that was open."""
        return len(self.destinations) == 1


@dataclass
class Application:
    """One child in one queue."""

    number: int
    territory: int
    birth_year: int
    kind: str
    category: str
    child: str
    applied_at: int
    state: str = "waiting"
    owed: bool = False
    unused_grants: int = 0
    grant: Grant | None = None
    referral: Referral | None = None
    pause_last_day: Date | None = None
    wishes: list[int] = field(default_factory=list)
    twin: int = 0
    attends: int = 0
    """The kindergarten that the child attends (R42), or 0."""
    wish_index: int = 0
    """The index of the latest accepted `wish`, which orders the movers (R47)."""
    transfer: Transfer | None = None
    until: Date | None = None
    """The end date of a rest (R51)."""
    lapse: Lapse | None = None
    renewed: bool = False

    def queue(self) -> Queue:
        """The queue that it stands in."""
        return (self.territory, self.birth_year, self.kind)


def by_date(applications: list[Application]) -> list[Application]:
    """R5: by (applied_at, application number)."""
    return sorted(applications, key=lambda a: (a.applied_at, a.number))


@dataclass
class State:
    """Everything that the rules can see."""

    rules: int = 1
    """The version of the rules that judges the next entry."""
    cluster: str | None = None
    """The cluster of the last `membership` entry; None before the first."""
    in_opening: bool = False
    """Whether the next entry is in the opening of a cluster (R41, R64)."""
    calendar: Calendar = field(default_factory=Calendar)
    local_days: dict[tuple[int, Date], bool] = field(default_factory=dict)
    """R53: by territory and date, the `local_calendar` entries that no later entry has replaced."""
    territories: dict[int, Territory] = field(default_factory=dict)
    kindergartens: dict[int, Kindergarten] = field(default_factory=dict)
    actors: dict[int, Actor] = field(default_factory=dict)
    applications: dict[int, Application] = field(default_factory=dict)
    bulletins: list[Bulletin] = field(default_factory=list)
    """In order of index; those of one index in order of queue."""
    reported: dict[Place, int] = field(default_factory=dict)
    open: dict[Place, int] = field(default_factory=dict)
    cycle: dict[Queue, int] = field(default_factory=dict)
    """R7: the cycle position of each queue; 0 where nothing is written."""

    # These indexes only narrow a search, so that a city's ledger can be replayed. Each rule still tests its conditions.
    ever_of_child: dict[str, set[int]] = field(default_factory=dict)
    """The applications that ever had each pseudonym."""
    ever_postponed: set[int] = field(default_factory=set)
    sorted_queues: dict[Queue, list[Application]] = field(default_factory=dict)
    """The cache of `in_date_order`. An entry that sets an application's queue or date must clear it."""

    def in_date_order(self, queue: Queue) -> list[Application]:
        """Returns the applications of one queue, whatever their state, in the order of R5."""
        if queue not in self.sorted_queues:
            self.sorted_queues[queue] = by_date([a for a in self.applications.values() if a.queue() == queue])
        return self.sorted_queues[queue]

    def of_child(self, territory: int, kind: str, child: str) -> list[Application]:
        """Returns the child's applications of one territory and kind."""
        candidates = (self.applications[number] for number in sorted(self.ever_of_child.get(child, ())))
        return [a for a in candidates if (a.territory, a.kind, a.child) == (territory, kind, child)]

    def administrators(self) -> set[int]:
        """The numbers of the administrators of all territories."""
        return {n for n, actor in self.actors.items() if actor.role == "administrator" and actor.territory == 0}

    def waiting(self, queue: Queue) -> list[Application]:
        """The waiting applications of one queue."""
        return [a for a in self.applications.values() if a.state == "waiting" and a.queue() == queue]

    def of_territory(self, territory: int) -> list[Application]:
        """Every application of a territory, in order of number."""
        return [self.applications[n] for n in sorted(self.applications) if self.applications[n].territory == territory]

    def grants(self, bulletin: Bulletin) -> list[Application]:
        """Who holds a grant to that bulletin, in the order in which they were granted."""
        holders = [a for a in self.applications.values() if a.grant is not None and a.grant.bulletin is bulletin]
        return sorted(holders, key=lambda a: a.grant.index)

    def has_grants(self, bulletin: Bulletin) -> bool:
        """Returns true if anybody holds a grant to the bulletin."""
        grants = (self.applications[number].grant for number in bulletin.called)
        return any(grant is not None and grant.bulletin is bulletin for grant in grants)

    def bulletins_of(self, queue: Queue, stage: str) -> list[Bulletin]:
        """The bulletins of one queue at one stage, oldest first."""
        return [b for b in self.bulletins if b.queue == queue and b.stage == stage]

    def calendar_of(self, territory: int) -> Calendar:
        """Returns the working days of one territory (R3, R53)."""
        local = {date: working for (number, date), working in self.local_days.items() if number == territory}
        calendar = Calendar()
        calendar.decided = self.calendar.decided | local
        return calendar

    def transfers(self) -> list[Transfer]:
        """Returns the transfers that have begun and not yet ended."""
        return list({a.transfer.number: a.transfer for a in self.applications.values() if a.transfer}.values())

    def others_of_child(self, application: Application, child: str) -> list[Application]:
        """Returns the other applications of `child` that have the territory and kind of `application`."""
        return [a for a in self.of_child(application.territory, application.kind, child) if a is not application]

    def has_other_place(self, territory: int, kind: str, child: str, except_number: int) -> bool:
        """Returns true if R46 applies, and another application of the child attends an open kindergarten."""
        if not self.territories[territory].transfers:
            return False
        others = (a for a in self.of_child(territory, kind, child) if a.number != except_number)
        return any(other.attends and self.kindergartens[other.attends].open for other in others)

    def has_other_live(self, territory: int, kind: str, child: str, except_number: int) -> bool:
        """R14: whether the child has a live application of that kind and territory, whatever the birth year."""
        return any(a.number != except_number and a.state in LIVE for a in self.of_child(territory, kind, child))
