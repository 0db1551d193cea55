# SPDX-License-Identifier: Apache-2.0
"""Ledgers whose voters change, their cluster files and their forgeries, made without a running node."""

import copy
import functools
import hashlib
import json
import subprocess
import tempfile

import audit
from ledger_file import encode
from test_checkpoints import CLUSTER, START, golden, membership, second

STRANGERS = range(100, 120)  # The keys that a forger makes for himself.


@functools.cache
def signer(node):
    return second.Signer(node, hashlib.sha256(b"%d" % node).digest())


@functools.cache
def state_after(count):
    """The ledgers here have no commands, so their state depends only on their length."""
    ledger = Ledger([1])
    ledger.pad(count)
    with tempfile.NamedTemporaryFile(suffix=".ledger") as file:
        file.write(encode(ledger.records))
        file.flush()
        words = [audit.PROGRAM, "digest", "--data", file.name]
        return subprocess.run(words, capture_output=True, text=True, check=True).stdout.split()[0]


def cluster_file(cluster, nodes, history):
    """NODES maps the id of each node to its last entry, or to 0."""
    listed = [{"id": node, "client": f"127.0.0.1:{7000 + node}", "key": signer(node).key.hex()}
              | ({"until": until} if until else {}) for node, until in nodes.items()]
    periods = [period | {"key": signer(period["id"]).key.hex()} for period in history]
    return json.dumps({"cluster": cluster, "nodes": listed} | ({"cluster nodes": periods} if periods else {}))


class Ledger:
    def __init__(self, voters):
        self.records, self.changes, self.proof, self.since = [], [], "", 0
        self.change(voters, (), CLUSTER)
        self.add(type="version", rules=3)

    def copy(self):
        return copy.deepcopy(self)

    def add(self, **line):
        self.records.append(golden.record({"time": START} | line))

    def change(self, voters, standbys=(), cluster=None):
        self.voters, self.standbys, self.cluster = sorted(voters), sorted(standbys), cluster or self.cluster
        self.add(**membership(map(signer, self.voters), self.cluster, map(signer, self.standbys)))
        self.changes.append((len(self.records), self.cluster, self.voters, self.standbys))
        return self

    def pad(self, last):
        while len(self.records) < last:
            self.add(type="barrier")
        return self

    def sign(self, nodes=None):
        self.add(type="barrier")
        at = len(self.records)
        line = {"type": "checkpoint", "at": at, "version": 3, "state": state_after(at), "queues": 0,
                "positions": "00" * 32, "results": hashlib.sha256(bytes(at - self.since)).hexdigest(),
                "root": second.root(self.records).hex()}
        line = second.signed_by(self.cluster, line, map(signer, nodes or self.voters))
        self.add(**line)
        self.since, self.proof = at, second.note(self.cluster, line)
        return self

    def history(self):
        periods = []
        ends = [change[0] - 1 for change in self.changes[1:]] + [len(self.records)]
        for (first, cluster, voters, _), until in zip(self.changes, ends):
            for node in voters:
                same = [one for one in periods
                        if (one["cluster"], one["id"], one["until"]) == (cluster, node, first - 1)]
                if same:
                    same[0]["until"] = until
                else:
                    periods.append({"cluster": cluster, "id": node, "from": first, "until": until})
        return periods

    def file(self, history=None, with_retired=False):
        """Returns a cluster file. A client that has always been connected also lists the retired nodes."""
        nodes = {}
        for index, cluster, voters, standbys in self.changes:
            if cluster == self.cluster:
                nodes = {node: until or index for node, until in nodes.items()} | dict.fromkeys(voters + standbys, 0)
        nodes = {node: until for node, until in nodes.items() if with_retired or not until}
        return cluster_file(self.cluster, nodes, self.history() if history is None else history)


class Town:
    """A cluster of one to five voters and up to two standbys, which changes at random. `copies` has its ledger at each
    checkpoint, and `lost` has the copies that a restore lost."""

    def __init__(self, chance):
        self.chance, self.copies, self.lost, self.node_count = chance, [], [], 0
        self.ledger = Ledger(self.new_nodes(chance.choice((1, 1, 3, 3, 5))))
        self.sign()
        for _ in range(chance.randint(2, 6)):
            self.ledger.pad(len(self.ledger.records) + chance.choice((0, 12)))
            chance.choice((self.grow, self.grow, self.shrink, self.shrink, self.replace, self.replace,
                           self.add_standby, self.sign, self.restore))()

    def new_nodes(self, count):
        self.node_count += count
        return list(range(self.node_count - count + 1, self.node_count + 1))

    def sign(self):
        voters = self.ledger.voters
        quorum = self.chance.sample(voters, len(voters) // 2 + 1)
        self.copies.append(self.ledger.sign(quorum if self.chance.random() < 0.25 else voters).copy())

    def change(self, voters, standbys):
        self.ledger.change(voters, standbys)
        self.sign()

    def add_standby(self):
        if len(self.ledger.standbys) < 2:
            self.change(self.ledger.voters, self.ledger.standbys + self.new_nodes(1))

    def grow(self):
        if len(self.ledger.voters) < 5:
            self.add_standby()
            self.change(self.ledger.voters + self.ledger.standbys[-1:], self.ledger.standbys[:-1])

    def shrink(self):
        voters = self.ledger.voters
        if len(voters) > 1:
            self.change(self.chance.sample(voters, len(voters) - 1), self.ledger.standbys)

    def replace(self):
        for step in self.chance.sample((self.grow, self.shrink), 2):
            step()

    def restore(self):
        kept = self.chance.choice((len(self.copies), self.chance.randint(1, len(self.copies))))
        self.copies, self.lost = self.copies[:kept], self.lost + self.copies[kept:]
        self.ledger = self.copies[-1].copy()
        self.ledger.change(self.new_nodes(self.chance.choice((1, 3))), (), f"{self.node_count:032x}")
        self.sign()

    def forge(self):
        """Returns a second history. Its author has every key but those of more than half of the present voters."""
        voters = self.ledger.voters
        owned = {*range(1, self.node_count + 1), *STRANGERS} - set(self.chance.sample(voters, len(voters) // 2 + 1))
        forgery = None
        while forgery is None:
            forgery = self.try_to_forge(owned)
        return forgery

    def try_to_forge(self, owned):
        chance, now = self.chance, self.ledger
        ledger = chance.choice(self.copies + self.lost + [Ledger(self.copies[0].voters)]).copy()
        ledger.add(type="version", rules=3)  # No genuine ledger has this entry here.
        for step in range(chance.choice((1, 1, 2, 3, 4))):
            own = [node for node in ledger.voters if node in owned]
            fresh = list(STRANGERS[4 * step:][:chance.choice((0, 1, 3))])
            voters = chance.choice((own + fresh, own + fresh, (own + fresh)[-3:],
                                    sorted(owned.intersection(now.voters + now.standbys)) + fresh))[:5]
            standbys = chance.choice(([], [node for node in now.voters + now.standbys if node not in voters]))
            if chance.random() < (0.6 if step else 0.2):
                ledger.pad(len(now.records) + chance.choice((-4, 5)))
            if voters and (2 * len(own) <= len(ledger.voters) or chance.random() < 0.7):
                ledger.change(voters, standbys[:9 - len(voters)], chance.choice((None, None, None, now.cluster)))
            signers = [node for node in ledger.voters if node in owned]
            if 2 * len(signers) <= len(ledger.voters):
                return None
            ledger.sign(signers)
        return ledger
