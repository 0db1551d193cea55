# SPDX-License-Identifier: Apache-2.0
"""Debian's Postfix and Exim as private mail servers for tests and benchmarks.

The two packages conflict, and installing one would start a system service. They are therefore only unpacked into
build/mail-servers. Each server runs in mount and PID namespaces of its own, where its files overlay /usr and /etc.
The caller must be root, and must have called network.enter(), so that no e-mail can leave the machine.

Both servers know the addresses familyN@example.kz, accept only those as senders, relay nothing, and discard what they
deliver.
"""
from __future__ import annotations

import fcntl
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile

PROJECT = pathlib.Path(__file__).resolve().parents[4]
sys.path.append(str(PROJECT / "tests/cluster"))

import cluster  # noqa: E402
import network  # noqa: E402

CACHE = PROJECT / "build/mail-servers"
SENDER = "family0@example.kz"
USER_ID = 64990
MOUNTS = """
mount -t overlay overlay -o "lowerdir=$1/usr:/usr" /usr
mount -t overlay overlay -o "lowerdir=$2/etc:$1/etc:/etc" /etc
mount --bind "$2/var" /var
"""


def obstacle() -> str | None:
    """Returns the reason why the servers cannot run here, or None."""
    if network.ENTERED not in os.environ or "4294967295" not in pathlib.Path("/proc/self/uid_map").read_text():
        return "Postfix and Exim need root and a network namespace"
    return None


def unpack(packages: list[str]) -> pathlib.Path:
    """Returns a folder with PACKAGES and the dependencies that this machine lacks. The first call downloads them."""
    CACHE.mkdir(mode=0o700, parents=True, exist_ok=True)  # Exim is setuid root.
    root = CACHE / packages[0]
    with (CACHE / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not root.exists():
            with tempfile.TemporaryDirectory(dir=CACHE) as work:
                pathlib.Path(work, "partial").mkdir()
                subprocess.run(["apt-get", "-qq", "install", "--download-only", "--reinstall",
                                "--no-install-recommends", "-o", f"Dir::Cache::archives={work}",
                                "-o", "Debug::NoLocking=true", "-o", "APT::Sandbox::User=root", *packages],
                               check=True, stdout=subprocess.DEVNULL)
                for package in pathlib.Path(work).glob("*.deb"):
                    subprocess.run(["dpkg", "-x", package, f"{work}/root"], check=True)
                pathlib.Path(work, "root").rename(root)
    return root


class DebianMailServer:
    packages: list[str]
    users: list[str]
    start_script: str
    log_name: str
    delivery_mark: str  # The log has this text once for each delivered e-mail.

    def files(self) -> dict[str, str]:
        """Returns the configuration files by their paths below /etc."""
        raise NotImplementedError

    def __enter__(self) -> DebianMailServer:
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="kezek-mail-"))
        self.port = cluster.free_ports(1)[0]
        self.url = f"smtp://127.0.0.1:{self.port}"
        users = list(enumerate(self.users, USER_ID))
        accounts = {
            "passwd": "root:x:0:0::/:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n"
                      + "".join(f"{name}:x:{number}:{number}::/:/bin/false\n" for number, name in users),
            "group": "root:x:0:\nnogroup:x:65534:\n" + "".join(f"{name}:x:{number}:\n" for number, name in users)}
        for name, text in (accounts | self.files()).items():
            path = self.directory / "etc" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        for name in "lib", "log", "spool":
            (self.directory / "var" / name).mkdir(parents=True)
        with (self.directory / "output").open("w") as output:
            self.process = subprocess.Popen(
                ["unshare", "--mount", "--pid", "--kill-child", "sh", "-ec", MOUNTS + self.start_script, "sh",
                 unpack(self.packages), self.directory], stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"})
        try:
            cluster.wait_for(self.is_listening, what=self.packages[0])
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        shutil.rmtree(self.directory, ignore_errors=True)

    def is_listening(self) -> bool:
        if self.process.poll() is not None:
            raise RuntimeError((self.directory / "output").read_text() + self.log())
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def log(self) -> str:
        path = self.directory / "var/log" / self.log_name
        return path.read_text() if path.exists() else ""

    def delivered_count(self) -> int:
        return self.log().count(self.delivery_mark)


class Postfix(DebianMailServer):
    """Postfix, which also demands a fully qualified name in EHLO."""

    packages = ["postfix"]
    users = ["postfix", "postdrop"]
    start_script = "mkdir /var/spool/postfix; install -d -o postfix /var/lib/postfix; postfix start-fg"
    log_name = "mail.log"
    delivery_mark = "status=sent"

    def files(self) -> dict[str, str]:
        return {"postfix/families": "/^family[0-9]+@example\\.kz$/ ok\n", "postfix/main.cf": """
compatibility_level = 3.6
myhostname = mail.example.kz
mydestination = example.kz
inet_interfaces = 127.0.0.1
inet_protocols = ipv4
maillog_file = /var/log/mail.log
alias_maps =
local_recipient_maps = regexp:/etc/postfix/families
local_transport = discard
default_transport = discard
smtpd_peername_lookup = no
smtpd_reject_unlisted_sender = yes
smtpd_helo_restrictions = reject_non_fqdn_helo_hostname
smtpd_relay_restrictions = reject_unauth_destination
""", "postfix/master.cf": f"""
{self.port} inet n - n - - smtpd
cleanup unix n - n - 0 cleanup
qmgr unix n - n 300 1 qmgr
rewrite unix - - n - - trivial-rewrite
bounce unix - - n - 0 bounce
defer unix - - n - 0 bounce
trace unix - - n - 0 bounce
proxymap unix - - n - - proxymap
discard unix - - n - - discard
anvil unix - - n - 1 anvil
postlog unix-dgram n - n - 1 postlogd
"""}


class Exim(DebianMailServer):
    """Exim without a queue runner, so an e-mail that it does not deliver at once is never delivered."""

    packages = ["exim4-daemon-light", "exim4-base"]
    users = ["Debian-exim"]
    start_script = "install -d -o Debian-exim -g Debian-exim /var/spool/exim4 /var/log/exim4; exim4 -bdf"
    log_name = "exim4/mainlog"
    delivery_mark = " Completed"

    def files(self) -> dict[str, str]:
        return {"exim4/exim4.conf": f"""
primary_hostname = mail.example.kz
local_interfaces = 127.0.0.1
daemon_smtp_ports = {self.port}
pid_file_path = /var/spool/exim4/pid
tls_advertise_hosts =
keep_environment =
acl_smtp_rcpt = recipient

begin acl
recipient:
  require verify = sender
  require message = relay not permitted
          domains = example.kz
  require verify = recipient
  accept

begin routers
families:
  driver = redirect
  local_parts = ^family[0-9]+
  data = :blackhole:
"""}


def enter(*servers: type[DebianMailServer]) -> None:
    """Downloads SERVERS if necessary, and restarts the program in a network namespace. Exits with 77 if it cannot."""
    if os.getuid() == 0 and network.ENTERED not in os.environ:
        for server in servers:
            unpack(server.packages)
        network.enter()
    if reason := obstacle():
        print(reason, file=sys.stderr)
        sys.exit(77)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
