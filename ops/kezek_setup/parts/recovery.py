# SPDX-License-Identifier: Apache-2.0
"""The recovery file. It is an age identity file, which decrypts the backup, with a spare administrator key in a
comment. The town's machines keep only the public halves of both."""
import contextlib
import os
import re
from dataclasses import dataclass
from pathlib import Path

from kezek_setup.base import files, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure
from kezek_setup.parts import cluster

SIZE_MAX = 65536
TEXT = """\
# Kezek recovery file of {domain}
#
# `sudo kezek-setup restore` needs this file to rebuild the town from its backup. It cannot be generated again once
# the town's machines are lost. Anybody who has it can administer the town, and with the backup can read families'
# addresses. Keep two copies in a safe, away from the town's machines and from the backup.
#
# administrator-key: {seed}
{identity}
"""


def read_text(path: Path) -> str:
    with path.open("rb") as file:
        return file.read(SIZE_MAX).replace(b"\0", b"").decode("ascii", errors="ignore")


def has_secrets(path: Path) -> bool:
    """Returns true for a recovery file, even an incomplete one."""
    pattern = r"AGE-SECRET-KEY-1[0-9A-Z]|administrator-key:\s*[0-9a-f]"
    return path.is_file() and re.search(pattern, read_text(path), re.IGNORECASE) is not None


def remember(path: Path | None) -> None:
    """Records where the operator has put a recovery file. A full disk must not prevent the command that needs it."""
    with contextlib.suppress(OSError):
        if path is not None and has_secrets(path) and path.resolve() not in remembered():
            files.make_directory(paths.SETUP)
            files.write(paths.RECOVERY_PATHS, b"\0".join(map(bytes, [*remembered(), path.resolve()])))


def remembered() -> list[Path]:
    names = paths.RECOVERY_PATHS.read_bytes().split(b"\0") if paths.RECOVERY_PATHS.exists() else []
    return [Path(os.fsdecode(name)) for name in names]


def left_behind(state: State) -> list[Path]:
    """Returns the recovery files that a command wrote or was given, and that are still there."""
    known = [Path(state.recovery.get("path", "")).resolve(), *remembered()]
    return list(filter(has_secrets, dict.fromkeys(known)))


@dataclass(frozen=True)
class Recovery:
    identity: str
    administrator: cluster.Key

    @staticmethod
    def read(path: Path) -> "Recovery":
        """Accepts the file with any encoding and line ends that an editor may have given it."""
        text = read_text(path)
        identity = re.search(r"AGE-SECRET-KEY-1[0-9A-Z]{58}\b", text, re.IGNORECASE)
        seed = re.search(r"administrator-key:\s*([0-9a-f]{64})\b", text, re.IGNORECASE)
        if identity is None or seed is None \
                or system.attempt("age-keygen", "-y", stdin=identity[0].upper().encode()).returncode != 0:
            raise Failure(f"{path} is not a complete recovery file. kezek-setup named it kezek-recovery-….txt, and its "
                          "last line begins with AGE-SECRET-KEY")
        return Recovery(identity[0].upper(), cluster.Key(bytes.fromhex(seed[1])))

    def record(self, path: Path) -> dict[str, str]:
        """Returns what the state keeps about this file."""
        return {"path": str(path), "key_hash": self.administrator.hash,
                "recipient": system.run("age-keygen", "-y", stdin=self.identity.encode()).strip()}


def read_administrator_key(path: Path) -> cluster.Key:
    """Returns the key in a key file or in a recovery file."""
    with contextlib.suppress(Failure):
        return Recovery.read(path).administrator
    return cluster.Key.read(path)


def ensure(state: State, administrator: cluster.Cluster, domain: str) -> None:
    """Writes a recovery file into the operator's home directory, unless the town already has one."""
    was_interrupted = "unfinished" in state.recovery and path_on_this_machine(state) is None
    if "recipient" not in state.recovery or was_interrupted:
        recovery = Recovery(system.run("age-keygen").splitlines()[-1], cluster.Key.generate())
        user = system.invoking_user()
        home = Path(user.pw_dir) if Path(user.pw_dir).is_dir() else paths.SETUP
        path = home / f"kezek-recovery-{recovery.administrator.hash[:8]}.txt"
        state.recovery.update(recovery.record(path), unfinished="yes")
        state.save()
        text = TEXT.format(domain=domain or "a town", seed=recovery.administrator.seed.hex(),
                           identity=recovery.identity)
        files.write(path, text.encode(), owner=user.pw_name)
        remember(path)
    if "unfinished" in state.recovery:
        administrator.grant(state.recovery["key_hash"], "administrator")
        if "replaces" in state.recovery:
            administrator.revoke(state.recovery.pop("replaces"))
        del state.recovery["unfinished"]
        state.save()


def correct_heading(state: State, domain: str) -> None:
    if (path := path_on_this_machine(state)) is not None:
        heading, _, rest = files.read_untrusted(path, SIZE_MAX).partition(b"\n")
        if heading.startswith(start := TEXT.partition("{")[0].encode()):
            files.write(path, start + domain.encode() + b"\n" + rest, owner=files.owner_of(path))


def path_on_this_machine(state: State) -> Path | None:
    path = Path(state.recovery.get("path", ""))
    return path if path.is_file() else None


def advise(state: State) -> None:
    path = path_on_this_machine(state)
    if path is not None:
        system.say(f"\nThe recovery file is {path}\nCopy it to two USB sticks for the safe, and then delete it here. "
                   "Without it, the backup cannot be restored.")
