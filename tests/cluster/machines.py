# SPDX-License-Identifier: Apache-2.0
"""Freshly installed Debian machines with systemd, on a private network that can be cut.

    machines.enter()                        # first: restarts this program in its own network and mount namespaces
    with machines.Machines(3) as town:      # or enter("trixie") and Machines(3, "trixie")
        town[1].put(package, "kezek_1.deb")
        town[1].run("sudo apt install ./kezek_*.deb")
        code, output = town[1].attempt("kezek member list")
        town[2].put(town[1].get("kezek.cluster"), "kezek.cluster")
        town[1].cut(); town[1].heal(); town[2].reboot(); town[3].destroy()
        fourth = town.add()

Machine N has the address 10.0.0.N and the host name kezekN. systemd-nspawn boots it from a copy in memory of the root
that debian_root.py describes. Scripts run in `bash -e` as a normal user with passwordless sudo, in that user's home
directory. The test itself has the address 10.0.0.254, where outside.py provides DNS, ACME and mail. Nothing else is
reachable. Needs root, systemd-container, debootstrap and dpkg-dev.
"""
from __future__ import annotations

import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import uuid
from typing import Callable

import cluster
import debian_root
from attack import Skip
from debian_root import THIS_RELEASE, USER

ENTERED = "KEZEK_TEST_MACHINES"
HOME = f"/home/{USER}"
OUTSIDE = "10.0.0.254"
HAS_SYSTEMD = pathlib.Path("/run/systemd/system").exists()
CGROUPS = [path.parent for pattern in ("cgroup.procs", "systemd/cgroup.procs", "unified/cgroup.procs")
           for path in pathlib.Path("/sys/fs/cgroup").glob(pattern)]
NETWORK_UNIT = """[Unit]
Before=network.target network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip address add {address}/16 dev host0
ExecStart=ip link set host0 up
ExecStart=ip route add default via {router}
"""


def enter(*releases: str) -> None:
    """Prepares the roots of RELEASES (by default this machine's), and restarts this program in namespaces of its own.
    Returns inside them, or at once if this machine cannot run machines."""
    tools = ("systemd-nspawn", "debootstrap", "dpkg-scanpackages")
    if ENTERED in os.environ or os.geteuid() != 0 or not all(map(shutil.which, tools)):
        return
    for release in releases or [THIS_RELEASE]:
        debian_root.prepare(release)
    os.environ[ENTERED] = "1"
    os.execvp("unshare", ["unshare", "--net", "--mount", sys.executable, *sys.argv])


def host(script: str) -> None:
    """Runs a script in the namespaces that hold the machines."""
    done = subprocess.run(["sh", "-ec", script], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode != 0:
        raise Skip(f"no machines in namespaces here: {done.stdout.strip()}")


class Machine:
    """One machine. `root` is its file system, as the test sees it."""

    def __init__(self, number: int, directory: pathlib.Path, release: str):
        self.number = number
        self.name = f"kezek{number}"
        self.address = f"10.0.0.{number}"
        self.port = f"vb-{self.name}"
        self.log = directory / f"{self.name}.log"
        self.disk = directory / self.name
        self.root = self.disk / "root"
        self.process: subprocess.Popen | None = None
        self.init = 0
        # Without a systemd around them that does it, the machines would share their services' cgroups.
        self.cgroups = [] if HAS_SYSTEMD else [group / f"{self.name}-{os.getpid()}" for group in CGROUPS]
        host(f"mkdir {self.disk}; mount -t tmpfs tmpfs {self.disk}; cd {self.disk}; mkdir upper work root\n"
             f"mount -t overlay overlay -o 'lowerdir={debian_root.path(release)},upperdir=upper,workdir=work' root")
        files = {"hostname": self.name, "hosts": f"127.0.0.1 localhost\n127.0.1.1 {self.name}",
                 "machine-id": uuid.uuid4().hex, "resolv.conf": f"nameserver {OUTSIDE}",
                 "systemd/system/network.service": NETWORK_UNIT.format(address=self.address, router=OUTSIDE)}
        for name, text in files.items():
            (self.root / "etc" / name).write_text(text + "\n")
        (self.root / "etc/systemd/system/multi-user.target.wants/network.service").symlink_to("../network.service")

    def power_on(self) -> None:
        for group in self.cgroups:
            group.mkdir()
        move = "".join(f"echo $$ > {group}/cgroup.procs; " for group in self.cgroups)
        with self.log.open("a") as log:
            self.process = subprocess.Popen(
                ["sh", "-ec", f'{move}exec setpriv --pdeathsig TERM "$@"', "sh",
                 "systemd-nspawn", "--quiet", f"--directory={self.root}", "--register=no", "--resolv-conf=off",
                 "--timezone=off", "--link-journal=no", *([] if HAS_SYSTEMD else ["--keep-unit"]),
                 f"--machine={self.name}", "--network-bridge=wire", "--boot", "systemd.unit=multi-user.target"],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                env={**os.environ, "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY": "1"})

    def is_up(self) -> bool:
        if self.process.poll() is not None:
            raise Skip(f"systemd-nspawn ended: {self.log.read_text().strip()}")
        children = pathlib.Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text().split()
        try:  # The first child is a short-lived helper.
            if not children or pathlib.Path(f"/proc/{children[0]}/comm").read_text() != "systemd\n":
                return False
        except OSError:
            return False
        self.init = int(children[0])
        return self.attempt("systemctl is-active network.service && systemctl is-active basic.target")[0] == 0

    def wait_until_up(self) -> None:
        """Waits for the network, but not for the enabled services, which may be waiting for other machines."""
        cluster.wait_for(self.is_up, what=f"machine {self.number} to start")

    def power_off(self) -> None:
        """Kills all processes at once. The disk keeps its data, and power_on() boots from it again."""
        if self.process is None:
            return
        if self.init and self.process.poll() is None:
            os.kill(self.init, signal.SIGKILL)
        else:
            self.process.terminate()
        self.process.wait()
        self.process, self.init = None, 0
        host(f"ip link delete {self.port} || true")
        for group in self.cgroups:
            for inner, _, _ in os.walk(group, topdown=False):
                os.rmdir(inner)

    def reboot(self) -> None:
        """Shuts the machine down in order, and boots it again."""
        self.process.terminate()
        self.process.wait(cluster.PATIENCE_S)
        self.power_off()
        self.power_on()
        self.wait_until_up()

    def destroy(self) -> None:
        """Kills the machine at once, and discards all its data."""
        self.power_off()
        if self.disk.exists():
            host(f"umount --recursive --lazy {self.disk}; rmdir {self.disk}")

    def start(self, script: str, **options) -> subprocess.Popen:
        """Starts a script as the user. OPTIONS are those of Popen; by default stdout and stderr are one text pipe."""
        assert self.init, f"machine {self.number} is not running"
        defaults = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        return subprocess.Popen(
            ["nsenter", "--target", str(self.init), "--all", "/usr/bin/setpriv", f"--reuid={USER}", f"--regid={USER}",
             "--init-groups", "/usr/bin/env", "-i", f"HOME={HOME}", f"USER={USER}", f"LOGNAME={USER}", "LANG=C.UTF-8",
             "PATH=/usr/local/bin:/usr/bin:/bin", "bash", "-ec", f"cd; {script}"],
            start_new_session=True, **{**defaults, **options})

    def attempt(self, script: str, timeout: float = cluster.PATIENCE_S) -> tuple[int, str]:
        """Runs a script as the user. Returns its exit code and its output. Fails only after TIMEOUT seconds."""
        process = self.start(script)
        try:
            output, _ = process.communicate(timeout=timeout)
        except subprocess.TimeoutExpired as late:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()
            raise TimeoutError(f"machine {self.number}: {script}\ndid not end within {timeout:g} s: "
                               f"{(late.output or b'').decode(errors='replace')}") from None
        return process.returncode, output

    def run(self, script: str, timeout: float = cluster.PATIENCE_S) -> str:
        """Runs a script as the user, and fails unless it exits with 0. Returns its output."""
        code, output = self.attempt(script, timeout)
        if code != 0:
            raise AssertionError(f"machine {self.number}: {script}\nexited with {code}: {output}")
        return output

    def put(self, source: str | os.PathLike | bytes, name: str) -> None:
        """Copies a local file, or the given bytes, to NAME as scp would: as the user, relative to the home."""
        self.copy(f"cat > '{name}'", source if isinstance(source, bytes) else pathlib.Path(source).read_bytes())

    def get(self, name: str) -> bytes:
        """Returns the contents of NAME as scp would, so the user must be able to read the file."""
        return self.copy(f"cat '{name}'", b"")

    def copy(self, script: str, data: bytes) -> bytes:
        process = self.start(script, stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=False)
        output, errors = process.communicate(data, timeout=cluster.PATIENCE_S)
        if process.returncode != 0:
            raise AssertionError(f"machine {self.number}: {errors.decode()}")
        return output

    def renumber(self, address: str) -> None:
        """Gives the machine another IP address, at once and for later boots."""
        self.address = address
        self.copy("sudo tee /etc/systemd/system/network.service",
                  NETWORK_UNIT.format(address=address, router=OUTSIDE).encode())
        self.run("sudo ip address flush dev host0; sudo systemctl daemon-reload; sudo systemctl restart network")

    def cut(self) -> None:
        """From here on nothing reaches the machine or leaves it. Its own network stays up, as with a broken switch."""
        host(f"ip link set {self.port} down")

    def heal(self) -> None:
        host(f"ip link set {self.port} up")


class Machines:
    """COUNT machines with Debian's RELEASE, numbered from 1. Iteration yields those that are running."""

    def __init__(self, count: int, release: str = THIS_RELEASE):
        if ENTERED not in os.environ:
            raise Skip("needs root, systemd-nspawn and debootstrap (ops/setup long)")
        assert debian_root.path(release).exists(), f"call machines.enter({release!r}) first"
        self.count = count
        self.release = release
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="kezek-test-"))
        self.machines: list[Machine] = []
        self.preparations: list[Callable[[Machine], None]] = []

    def __enter__(self) -> "Machines":
        # systemd-nspawn keeps state under each machine's name, which another test may be using too.
        host("mount --make-rprivate /; mkdir -p /run/systemd/nspawn; mount -t tmpfs tmpfs /run/systemd/nspawn\n"
             "ip link set lo up; ip link add wire address 02:00:00:00:00:fe type bridge\n"
             f"ip address add {OUTSIDE}/24 dev wire; ip link set wire up")
        try:
            for machine in [self.create() for _ in range(self.count)]:
                machine.wait_until_up()
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        return self

    def create(self) -> Machine:
        self.machines.append(Machine(len(self.machines) + 1, self.directory, self.release))
        self.machines[-1].power_on()
        return self.machines[-1]

    def add(self) -> Machine:
        """Boots one more fresh machine, with the next number."""
        machine = self.create()
        machine.wait_until_up()
        for preparation in self.preparations:
            preparation(machine)
        return machine

    def prepare_each(self, preparation: Callable[[Machine], None]) -> None:
        """Calls PREPARATION for each running machine, and for each that is added later."""
        self.preparations.append(preparation)
        for machine in self:
            preparation(machine)

    def __exit__(self, failure, *_) -> None:
        for machine in self if failure else []:
            _, journal = machine.attempt("sudo journalctl --unit 'kezek*' --no-pager --lines 20")
            print(f"== machine {machine.number}\n{journal}", file=sys.stderr)
        for machine in self.machines:
            machine.destroy()
        host("ip link delete wire; umount --lazy /run/systemd/nspawn")
        if failure is None:
            shutil.rmtree(self.directory)
        else:
            print(f"kept: {self.directory}", file=sys.stderr)

    def __getitem__(self, number: int) -> Machine:
        return self.machines[number - 1]

    def __iter__(self):
        return iter([machine for machine in self.machines if machine.init])
