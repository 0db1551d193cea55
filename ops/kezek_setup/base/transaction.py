# SPDX-License-Identifier: Apache-2.0
"""Makes a change of the portal's configuration complete, or leave no trace.

The files and state.json are copied to an undo log before the change, and deleting that log commits it. After an error
the files are put back at once. After a crash, whoever next takes the lock of the state puts them back, which the upkeep
does within a minute. A ledger entry cannot be undone, so it is the last step of a change.
"""
import contextlib
import json
import stat
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from kezek_setup.base import files, paths, system
from kezek_setup.base.system import Failure, say


def readers() -> dict[Path, str]:
    """Returns the files that a transaction covers, each with the service that reads it."""
    return {paths.STATE: "", paths.LOG_OPTIONS: "", paths.NOTIFIER_CONFIG: "kezek-messages",
            paths.MAIL_LOGIN: "kezek-messages", paths.GATEWAY_CONFIG: "kezek-gateway", paths.LOG_KEY: "kezek-gateway",
            paths.NGINX_SITE: "nginx", paths.CERTBOT_ENVIRONMENT: ""}


def copy_of(path: Path) -> dict[str, Any] | None:
    if not path.exists():
        return None
    return {"content": path.read_bytes().hex(), "mode": stat.S_IMODE(path.stat().st_mode),
            "owner": files.owner_of(path)}


def roll_back() -> None:
    """Restores the files in the undo log, and makes their services read them again."""
    log = json.loads(paths.UNDO_LOG.read_bytes())
    changed = {Path(name): copy for name, copy in log["files"].items() if copy_of(Path(name)) != copy}
    log["units"] = sorted({*log["units"], *(readers().get(path, "") for path in changed)} - {""})
    files.write(paths.UNDO_LOG, json.dumps(log).encode())  # The rollback can be interrupted too.
    for path, copy in changed.items():
        if copy is None:
            path.unlink()
        else:
            files.write(path, bytes.fromhex(copy["content"]), copy["mode"], copy["owner"])
    for unit in log["units"]:
        if system.is_enabled(unit) and system.attempt(
                "systemctl", "reload-or-restart" if unit == "nginx" else "restart", unit).returncode != 0:
            say(f"{unit} does not start with its former configuration either:{system.service_log(unit)}")
    files.remove(paths.UNDO_LOG)


def recover() -> None:
    if paths.UNDO_LOG.exists():
        say("Undoing a change that was interrupted")
        roll_back()


@contextlib.contextmanager
def changing() -> Iterator[None]:
    """Undoes the block if it fails. The caller holds the lock of the state, and must not save that state afterwards."""
    files.make_directory(paths.SETUP)
    copies = {str(path): copy_of(path) for path in readers()}
    files.write(paths.UNDO_LOG, json.dumps({"files": copies, "units": []}).encode())
    try:
        yield
    except BaseException as error:
        roll_back()
        if isinstance(error, Failure):
            raise type(error)(f"{error}\nThe town's configuration is as it was before this command") from error
        say("\nThe change is undone.")
        raise
    files.remove(paths.UNDO_LOG)
