# SPDX-License-Identifier: Apache-2.0
"""Keys and signatures on which implementations of Ed25519 and ECDSA are known to disagree."""
import hashlib

from signing import Key

TEXT = b"text"
P = 2**255 - 19
ORDER = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P)
BASE = (15112221349535400772501151409588531511454012693041857206046113283949847762202, 4 * pow(5, -1, P) % P)
NEUTRAL, OF_ORDER_4 = (0, 1), (pow(2, (P - 1) // 4, P), 0)
P256_ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551


def add(first, second):
    (a, b), (x, y) = first, second
    product = D * a * b * x * y
    return (a * y + b * x) * pow(1 + product, -1, P) % P, (b * y + a * x) * pow(1 - product, -1, P) % P


def encode(x, y):
    return (y | x % 2 << 255).to_bytes(32, "little")


def ed25519_cases():
    """Combines each point as the key with each as R. A point's number is its discrete logarithm, apart from torsion."""
    points = {"ordinary": (1, encode(*BASE)), "mixed-order": (1, encode(*add(BASE, OF_ORDER_4))),
              "neutral": (0, encode(*NEUTRAL)), "small-order": (0, encode(*OF_ORDER_4)),
              "unreduced": (0, encode(0, P + 1)), "negative-zero": (0, encode(1, 1)), "off-curve": (0, encode(0, 2))}
    prefix = Key("Ed25519").spki[:-32]
    for key_name, (secret, key) in points.items():
        for nonce_name, (nonce, point) in points.items():
            name = f"Ed25519 with {key_name} key and {nonce_name} R"
            # Whether the torsion cancels depends on the challenge modulo 4.
            by_remainder = {}
            for text in (bytes([number]) for number in range(64)):
                challenge = int.from_bytes(hashlib.sha512(point + key + text).digest(), "little") % ORDER
                by_remainder[challenge % 4] = text, (nonce + challenge * secret) % ORDER
            for remainder, (text, s) in by_remainder.items():
                yield f"{name} ({remainder})", prefix + key, text, point + s.to_bytes(32, "little")
            yield f"{name} and unreduced S", prefix + key, text, point + (s + ORDER).to_bytes(32, "little")


def p256_cases():
    key = Key("P-256")
    signature = key.sign(TEXT)
    s = int.from_bytes(signature[32:], "big")
    for name, value in {"low": min(s, P256_ORDER - s), "high": max(s, P256_ORDER - s), "zero": 0,
                        "unreduced": P256_ORDER}.items():
        yield f"P-256 with {name} S", key.spki, TEXT, signature[:32] + value.to_bytes(32, "big")
    yield "P-256 with a zero signature", key.spki, TEXT, bytes(64)
    yield "P-256 with a zero key", key.spki[:-64] + bytes(64), TEXT, signature
    parity = key.spki[-1] % 2
    compressed = b"\x30\x39" + key.spki[2:23] + bytes([3, 34, 0, 2 + parity]) + key.spki[-64:-32]
    yield "P-256 with a compressed key", compressed, TEXT, signature
    yield "P-256 with a hybrid key", key.spki[:26] + bytes([6 + parity]) + key.spki[27:], TEXT, signature


def cases():
    """Yields a name, a key, a text and a signature."""
    yield from ed25519_cases()
    yield from p256_cases()
    for algorithm in ("Ed25519", "P-256"):
        key = Key(algorithm)
        spki = key.spki
        for name, changed in {"intact": spki, "longer": spki + b"\0", "shorter": spki[:-1],
                              "changed": spki[:-1] + bytes([spki[-1] ^ 1]),
                              "mislabelled": spki[:8] + b"\x6e" + spki[9:]}.items():
            yield f"{algorithm} with {name} key", changed, TEXT, key.sign(TEXT)
