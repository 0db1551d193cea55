# SPDX-License-Identifier: Apache-2.0
"""Trees, checkpoints and proofs once more, from the specifications alone: RFC 6962, C2SP tlog-checkpoint, signed-note
and tlog-proof, and docs/reference/ledger-format.md. It shares nothing with the C code.
"""

import base64
import hashlib
import pathlib
import struct

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

KINDS = ("ordinary", "correctional")


def sha256(data):
    return hashlib.sha256(data).digest()


def b64(data):
    return base64.b64encode(data).decode()


def middle(leaves):
    """The largest power of two below the number of leaves."""
    return 1 << (len(leaves) - 1).bit_length() - 1


def root(leaves):
    """MTH of RFC 6962, section 2.1."""
    if not leaves:
        return sha256(b"")
    if len(leaves) == 1:
        return sha256(b"\0" + leaves[0])
    k = middle(leaves)
    return sha256(b"\1" + root(leaves[:k]) + root(leaves[k:]))


def path(m, leaves):
    """PATH of section 2.1.1, from the leaf up."""
    if len(leaves) == 1:
        return []
    k = middle(leaves)
    if m < k:
        return path(m, leaves[:k]) + [root(leaves[k:])]
    return path(m - k, leaves[k:]) + [root(leaves[:k])]


# ---- Positions: a queue is (territory, birth year, kind, [applications in the order of calling]) ----

def queue_leaf(queue):
    territory, birth_year, kind, applications = queue
    numbers = [struct.pack("<Q", number) for number in applications]
    return struct.pack("<IHBBQ", territory, birth_year, KINDS.index(kind), 0, len(numbers)) + root(numbers)


def in_order(queues):
    """Those with waiting applications, by (territory, birth year, correctional first)."""
    return sorted((queue for queue in queues if queue[3]), key=lambda queue: (*queue[:2], queue[2] == "ordinary"))


# ---- Checkpoints ----

class Signer:
    """A node with an Ed25519 key that follows from its seed of 32 bytes."""

    def __init__(self, node, seed):
        self.node = node
        self.private = Ed25519PrivateKey.from_private_bytes(seed)
        self.key = self.private.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)

    def sign(self, text):
        return self.private.sign(text)


def checkpoint_text(cluster, line):
    """What is signed of the `checkpoint` entry LINE."""
    text = (f"kezek/{cluster}\n{line['at']}\n{b64(bytes.fromhex(line['root']))}\n"
            f"state {line['version']} {line['state']} {line['results']}\n")
    if line["queues"]:
        text += f"positions {line['queues']} {b64(bytes.fromhex(line['positions']))}\n"
    return text.encode()


def signed_by(cluster, line, signers):
    """LINE with the signatures of SIGNERS."""
    text = checkpoint_text(cluster, line)
    signatures = [{"node": signer.node, "key": signer.key.hex(), "signature": b64(signer.sign(text))}
                  for signer in signers]
    return line | {"signatures": signatures}


def note(cluster, line):
    """The checkpoint entry LINE as a signed note."""
    name = f"kezek/{cluster}"
    text = checkpoint_text(cluster, line).decode() + "\n"
    for one in line["signatures"]:
        key_id = sha256(name.encode() + b"\n\1" + bytes.fromhex(one["key"]))[:4]
        text += f"— {name} {b64(key_id + base64.b64decode(one['signature']))}\n"
    return text


# ---- Proofs ----

def hashes(nodes):
    return "".join(b64(node) + "\n" for node in nodes) + "\n"


def entry_proof(cluster, line, records, index):
    """Proves entry INDEX of the ledger RECORDS by the checkpoint LINE."""
    return (f"c2sp.org/tlog-proof@v1\nextra {b64(records[index - 1])}\nindex {index - 1}\n"
            + hashes(path(index - 1, records[:line["at"]])) + note(cluster, line))


def position_proof(cluster, line, queues, application):
    """Proves where APPLICATION stands in QUEUES by the checkpoint LINE."""
    queues = in_order(queues)
    leaves = [queue_leaf(queue) for queue in queues]
    number = next(i for i, queue in enumerate(queues) if application in queue[3])
    applications = queues[number][3]
    place = applications.index(application)
    numbers = [struct.pack("<Q", other) for other in applications]
    return (f"kezek position v1\n{application} {place + 1}\n{number} {b64(leaves[number])}\n"
            + hashes(path(place, numbers)) + hashes(path(number, leaves)) + note(cluster, line))


def cluster_file(cluster, signers, retired=()):
    """RETIRED: pairs of a signer and its last index."""
    nodes = [f'  {{"id": {signer.node}, "client": "127.0.0.1:{7000 + signer.node}", "key": "{signer.key.hex()}"'
             + (f', "until": {until}' if until else "") + "}"
             for signer, until in [(signer, 0) for signer in signers] + list(retired)]
    return f'{{"cluster": "{cluster}", "nodes": [\n' + ",\n".join(nodes) + "]}\n"


def write(path_, text):
    pathlib.Path(path_).write_text(text)
