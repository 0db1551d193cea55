# SPDX-License-Identifier: Apache-2.0
"""The ledger's lasting identity: the log key, the origin and the witnesses, as gateway.conf names them.

Invariants:
1. The origin is chosen once. A later change of the domain does not change it.
2. A key is never generated in place of one that a configured witness may know.
"""
import base64
import hashlib
import re
from dataclasses import dataclass
from pathlib import Path

from kezek_setup.base import files, paths
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import cluster

KEY_OWNER = "kezek-gateway"
KEY_SIZE_MAX = 4096
OPTIONS = ("log-key", "log-origin", "witness")
NOTE_KEY_TYPE, COSIGNATURE_KEY_TYPE = 1, 4
CHOSEN_ORIGIN_SIZE_MAX = 60
"""An origin may have 100 characters. The rest is left for the suffixes of restarts."""


def verifier_key(name: str, key_type: int, public_key: bytes) -> str:
    """Returns a verifier key in the format of C2SP signed-note."""
    typed = bytes([key_type]) + public_key
    key_id = hashlib.sha256(f"{name}\n".encode() + typed).hexdigest()[:8]
    return f"{name}+{key_id}+{base64.b64encode(typed).decode()}"


@dataclass(frozen=True)
class Witness:
    key: str  # Its verifier key.
    url: str
    interval_s: int = 0  # The shortest time between a gateway's submissions, or 0 for no limit of its own.

    @staticmethod
    def of(key: str, url: str, interval: str = "") -> "Witness":
        return Witness(key, url, int(interval) if interval.isdecimal() else 0)

    @property
    def name(self) -> str:
        return self.key.partition("+")[0]

    @property
    def option(self) -> str:
        return f"witness = {self.key} {self.url}" + (f" {self.interval_s}" if self.interval_s else "")


@dataclass(frozen=True)
class Identity:
    key_path: Path
    origin: str
    witnesses: tuple[Witness, ...] = ()

    @staticmethod
    def parse(configuration: str) -> "Identity | None":
        options = files.parse_options(configuration)
        if not options.get("log-key") or not options.get("log-origin"):
            return None
        values = [value.split() for _, name, value in files.parse_settings(configuration) if name == "witness"]
        return Identity(Path(options["log-key"]), options["log-origin"].split()[0],
                        tuple(Witness.of(*words[:3]) for words in values if len(words) > 1))

    @property
    def options(self) -> str:
        lines = [f"log-key = {self.key_path}", f"log-origin = {self.origin}",
                 *(witness.option for witness in self.witnesses)]
        return "".join(f"{line}\n" for line in lines)

    def read_key(self) -> cluster.Key:
        """The gateway may be able to replace the file, so a symbolic link is not followed."""
        if self.key_path.is_symlink():
            raise Failure(f"the log key {self.key_path} is a symbolic link; replace it with the key file itself")
        try:
            return cluster.Key.parse(files.read_untrusted(self.key_path, KEY_SIZE_MAX), self.key_path)
        except (FileNotFoundError, Failure) as error:
            raise Failure(f"the log key {self.key_path} is missing or damaged, and witnesses would refuse a new one. "
                          f"Put it back from the backup: {paths.MANUAL}/keys.md#the-log-key") from error

    def verifier_key(self) -> str:
        return verifier_key(self.origin, NOTE_KEY_TYPE, self.read_key().public)


def without_identity(configuration: str) -> str:
    return files.change_options(configuration, dict.fromkeys(OPTIONS))


def with_identity(configuration: str, identity: Identity | None) -> str:
    """Returns the text of a gateway.conf with this identity. It is unchanged if IDENTITY is None."""
    if identity is None or Identity.parse(configuration) == identity:
        return configuration
    return without_identity(configuration) + identity.options


def read(path: Path) -> Identity | None:
    return Identity.parse(path.read_text(errors="replace")) if path.exists() else None


def configured() -> Identity | None:
    return read(paths.GATEWAY_CONFIG)


def known() -> Identity | None:
    """Returns the configured identity or, if gateway.conf has lost it, the one that remember() saw last."""
    return configured() or read(paths.LOG_OPTIONS)


def remember() -> None:
    if (identity := configured()) is not None:
        files.make_directory(paths.SETUP)
        files.write(paths.LOG_OPTIONS, identity.options.encode())


def choose(domain: str) -> Identity:
    """Returns the identity for a town that has none."""
    is_short = len(domain) <= CHOSEN_ORIGIN_SIZE_MAX
    digits = hashlib.sha256(domain.encode()).hexdigest()[:8]
    return Identity(paths.LOG_KEY, domain if is_short else f"{domain[:CHOSEN_ORIGIN_SIZE_MAX - 9]}/{digits}")


def install_key(state: State, path: Path, key: cluster.Key) -> None:
    """Writes the log key. A different file in its place is kept under another name."""
    if path.exists() and (former := files.read_untrusted(path, KEY_SIZE_MAX)) != key.pem:
        kept = paths.SETUP / f"log-key.{hashlib.sha256(former).hexdigest()[:8]}"
        files.make_directory(paths.SETUP)
        files.write(kept, former)
        say(f"The former log key is kept as {kept}")
    state.written[str(path)] = []  # No digest, so that a restore never replaces this file.
    state.expect_change(paths.LOG_KEY)
    state.save()
    files.write(path, key.pem, owner=KEY_OWNER)


def ensure_key(state: State, identity: Identity) -> None:
    """Generates the key if it is missing and IDENTITY has no witnesses. Fails if it is unusable otherwise."""
    if not identity.witnesses and not identity.key_path.exists() and not identity.key_path.is_symlink():
        if known() is not None:
            say(f"The log key {identity.key_path} is missing. The town has no witnesses, so it gets a new key. If you "
                "have sent the old one to anybody, send them the output of `sudo kezek-setup witness`.")
        install_key(state, identity.key_path, cluster.Key.generate())
    identity.read_key()


def is_valid_name(text: str) -> bool:
    """Returns true for a valid origin or witness's name, as kz_key_name_is_valid() does."""
    return re.fullmatch(r'(?:(?![+"\\])[!-~]){1,100}', text) is not None
