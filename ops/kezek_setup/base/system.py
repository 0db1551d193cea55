# SPDX-License-Identifier: Apache-2.0
"""Runs other programs: the Kezek commands, systemctl and apt."""
import hashlib
import os
import pwd
import subprocess
import time
from collections.abc import Callable, Collection
from pathlib import Path

OUTPUT_LINES_SHOWN = 12


class Failure(Exception):
    """An error for the operator. Its text says what failed and what to do next."""


def say(text: str = "") -> None:
    print(text, flush=True)


def last_lines(text: str) -> str:
    return "".join(f"\n    {line}" for line in text.strip().splitlines()[-OUTPUT_LINES_SHOWN:])


def start(*command: str | Path, user: str | None = None,
          variables: dict[str, str] | None = None) -> "subprocess.Popen[bytes]":
    """Starts a command with pipes for its standard streams. The caller's KEZEK_* variables do not apply to it."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("KEZEK_")}
    environment.update(variables or {}, LC_ALL="C.UTF-8", DEBIAN_FRONTEND="noninteractive")
    account = None if user is None else pwd.getpwnam(user)
    if account is not None and account.pw_uid == os.geteuid():
        account = None
    try:
        return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                env=environment, cwd="/", user=account.pw_uid if account else None,
                                group=account.pw_gid if account else None, extra_groups=[] if account else None)
    except OSError as error:
        raise Failure(f"cannot run {command[0]}: {error.strerror}") from error


def attempt(*command: str | Path, user: str | None = None, stdin: bytes = b"",
            variables: dict[str, str] | None = None) -> "subprocess.CompletedProcess[bytes]":
    with start(*command, user=user, variables=variables) as process:
        stdout, stderr = process.communicate(stdin)
    return subprocess.CompletedProcess(command, process.returncode, stdout, stderr)


def complaint(result: "subprocess.CompletedProcess[bytes]") -> str:
    """Returns the end of what a failed command printed, indented."""
    return last_lines((result.stderr or result.stdout).decode(errors="replace"))


def run(*command: str | Path, user: str | None = None, stdin: bytes = b"", allowed: Collection[int] = (0,)) -> str:
    """Returns the command's output. Raises Failure if its exit code is not ALLOWED."""
    result = attempt(*command, user=user, stdin=stdin)
    if result.returncode not in allowed:
        raise Failure(f"`{' '.join(map(str, command))}` failed:{complaint(result)}")
    return result.stdout.decode(errors="replace")


def wait_until(condition: Callable[[], object], timeout_s: float) -> bool:
    deadline = time.monotonic() + timeout_s
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.2)
    return True


def format_time(seconds: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S %Z", time.localtime(seconds))


def is_active(unit: str) -> bool:
    return attempt("systemctl", "is-active", "--quiet", unit).returncode == 0


def is_enabled(unit: str) -> bool:
    return attempt("systemctl", "is-enabled", "--quiet", unit).returncode == 0


def service_log(unit: str) -> str:
    """Returns the last lines that a service itself has logged, without those of systemd."""
    return last_lines(run("journalctl", f"_SYSTEMD_UNIT={unit}.service", "--lines", "3", "--output", "cat"))


def start_service(unit: str, restart: bool = False) -> None:
    """Starts a unit now and at every boot. RESTART also restarts a running one, after its configuration changed."""
    run("systemctl", "enable", "--quiet", unit)
    if attempt("systemctl", "restart" if restart else "start", unit).returncode != 0:
        raise Failure(f"{unit} does not start. Correct the cause, and run this command again:{service_log(unit)}")


def is_installed(package: str) -> bool:
    return attempt("dpkg-query", "--show", "--showformat=${db:Status-Status}", package).stdout == b"installed"


def install_packages(*packages: str) -> None:
    missing = [package for package in packages if not is_installed(package)]
    if not missing:
        return
    say(f"Installing {' and '.join(missing)}, which can take a minute")
    attempt("dpkg", "--configure", "--pending")  # An interrupted installation blocks apt until this has run.
    attempt("apt-get", "update")  # The package lists that the machine already has may be enough.
    run("apt-get", "--yes", "--quiet", "--option", "DPkg::Lock::Timeout=600", "--no-remove", "--no-install-recommends",
        "install", *missing)


def is_package_default(package: str, path: Path) -> bool:
    """Returns true if a configuration file is still exactly as its package installed it."""
    digest = hashlib.md5(path.read_bytes(), usedforsecurity=False).hexdigest()
    return f" {path} {digest}" in run("dpkg-query", "--show", "--showformat=${Conffiles}", package, allowed=(0, 1))


def invoking_user() -> pwd.struct_passwd:
    """Returns the account of the person who typed sudo."""
    return pwd.getpwuid(int(os.environ.get("SUDO_UID", os.getuid())))
