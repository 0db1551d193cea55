# SPDX-License-Identifier: Apache-2.0
"""Runs a function in a transient systemd unit, in which this machine looks new and has no network.

Invariants:
1. The unit has its own loopback interface and no other. /run and /var are empty, so no local socket is reachable.
2. It can write only to memory that is never swapped or dumped, to DISK, and to the backup's mirror, whose readers must
   register there.
3. The unit ends when its caller does. systemd then kills its processes, and deletes DISK.
"""
import json
import os
import sys
import threading
from collections.abc import Callable
from pathlib import Path

from kezek_setup.base import files, paths, system
from kezek_setup.base.system import Failure, say

UNIT = "kezek-rehearsal"
DISK = Path("/var/tmp")
TIMEOUT_S = 6 * 3600
OUTCOME = "outcome: "
"""The unit's last line begins with this. The text of its failure follows as a JSON string, which may be empty."""


def hidden_directories() -> list[Path]:
    return [Path("/run"), Path("/var"), paths.CONFIG]


def properties() -> list[str]:
    return ["Type=oneshot", f"TimeoutStartSec={TIMEOUT_S}", "KillSignal=SIGKILL", "PrivateNetwork=yes",
            "PrivateIPC=yes", "PrivateTmp=yes", "PrivateDevices=yes", "ProtectSystem=strict", "ProtectHome=yes",
            "NoNewPrivileges=yes", *(f"TemporaryFileSystem={path}" for path in hidden_directories()),
            f"BindPaths={paths.BACKUP_LEDGER}", f"BindReadOnlyPaths={paths.BACKUP_ARCHIVES}", "MemorySwapMax=0",
            "LimitCORE=0", "CoredumpFilter=0", "OOMScoreAdjust=1000", "Nice=5", "LimitNOFILE=65536",
            f"Environment=TMPDIR=/run/tmp PYTHONUTF8=1 PYTHONPATH={Path(__file__).parents[2]}"]


def surroundings() -> dict[str, int]:
    """Identifies this process's network, and the file system of each directory that the unit must not share."""
    return {"network": os.stat("/proc/self/ns/net").st_ino,
            **{str(path): path.stat().st_dev for path in hidden_directories()}}


def require_isolation(outside: dict[str, int]) -> None:
    """systemd skips a protection that the kernel or a container does not allow."""
    if shared := [name for name, identity in surroundings().items() if outside[name] == identity]:
        raise Failure(f"systemd cannot isolate the copy from this machine's {', '.join(shared)}, so it was not "
                      "started. If this is a container, allow it to create network and mount namespaces")


def call(module: str, arguments: dict[str, str]) -> None:
    """Runs MODULE, which calls serve(), in the unit. Prints its output, and raises its failure.

    The unit opens this process's pipes by name, because `systemd-run --pipe` needs D-Bus, which Debian may lack.
    """
    system.attempt("systemctl", "stop", UNIT)  # That of a killed caller may still be ending.
    (its_input, requests), (replies, its_output) = os.pipe(), os.pipe()
    streams = [f"StandardInput=file:/proc/{os.getpid()}/fd/{its_input}", "StandardError=inherit",
               f"StandardOutput=file:/proc/{os.getpid()}/fd/{its_output}"]
    os.write(requests, json.dumps([surroundings(), arguments]).encode() + b"\n")
    unit = system.start("systemd-run", "--quiet", "--collect", f"--unit={UNIT}",
                        *(f"--property={setting}" for setting in properties() + streams),
                        sys.executable, "-B", "-m", module)

    def end_output() -> None:
        unit.wait()
        os.close(its_output)

    threading.Thread(target=end_output, daemon=True).start()
    failure = None
    try:
        with open(replies, encoding="utf-8", errors="replace") as lines:
            for line in lines:
                if line.startswith(OUTCOME):
                    failure = json.loads(line.removeprefix(OUTCOME))
                else:
                    say(line.rstrip())
    finally:
        os.close(requests)
        os.close(its_input)
    complaint = system.last_lines(unit.communicate()[1].decode(errors="replace"))
    if failure is None:
        raise Failure(f"the copy ended without a result; see `sudo journalctl -e -u {UNIT}`{complaint}")
    if failure:
        raise Failure(failure)


def serve(function: Callable[[dict[str, str]], None]) -> None:
    """In the unit, calls FUNCTION with the caller's arguments."""
    def end_with_caller() -> None:
        os.read(0, 1)
        os._exit(1)

    outside, arguments = json.loads(sys.stdin.readline())
    threading.Thread(target=end_with_caller, daemon=True).start()
    failure = ""
    try:
        require_isolation(outside)
        files.make_directory(paths.RUNTIME)
        files.make_directory(Path(os.environ["TMPDIR"]), 0o1777)
        function(arguments)
    except (Failure, OSError) as error:
        failure = str(error)
    say(OUTCOME + json.dumps(failure))
