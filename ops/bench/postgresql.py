# SPDX-License-Identifier: Apache-2.0
"""Debian's PostgreSQL as a peer for comparison: a primary and two standbys on loopback, driven by pgbench.

As in Kezek, a write is acknowledged when two of the three servers have synced it. The remaining differences favour
PostgreSQL: it does not look for a repeated request or child, and keeps no signed history. Its position query counts
one category after the other, where Kezek's also interleaves them.
"""
from __future__ import annotations

import contextlib
import dataclasses
import os
import pathlib
import pwd
import re
import secrets
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator
from typing import Any

from peer_tls import Certificate

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "tests/cluster"))

import cluster  # noqa: E402

PACKAGES = "postgresql(-client)?-[0-9]+|libpq5|libicu[0-9]+"
WARM_UP_S_MAX = 120
SETTINGS = """
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
max_connections = 1100
shared_buffers = 512MB
max_wal_size = 4GB
wal_keep_size = 1GB
jit = off
ssl_min_protocol_version = 'TLSv1.3'
synchronous_commit = on
synchronous_standby_names = 'ANY 1 (*)'
"""
SCHEMA = """
DROP TABLE IF EXISTS application;
CREATE TABLE application (
    number bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, applied_at timestamptz NOT NULL DEFAULT now(),
    territory integer NOT NULL, birth_year smallint NOT NULL, kind smallint NOT NULL, category smallint NOT NULL,
    request bytea NOT NULL, child bytea NOT NULL, secret_hash bytea NOT NULL);
CREATE INDEX queue ON application (territory, birth_year, kind, category, number);
"""
# Years, kinds and categories have the shares of generate_application() in generators.c. The opaque values are
# constants of the right size, so that the server spends no time on generating them.
INSERT = f"""
INSERT INTO application (territory, birth_year, kind, category, request, child, secret_hash)
SELECT 1 + floor(random() * :territories), 2019 + floor(random() * 6), (random() < 0.1)::integer,
       width_bucket(random(), '{{0.08, 0.33}}'::float8[]), '{"r" * 16}', '{"c" * 16}', '{"s" * 32}'
"""
POSITION = r"""
\set number random(1, :children)
SELECT count(*) FROM application own JOIN application ahead USING (territory, birth_year, kind)
WHERE own.number = :number AND (ahead.category, ahead.number) <= (own.category, own.number);
"""


def find_programs(root: pathlib.Path) -> pathlib.Path | None:
    """Returns the directory with the newest server's programs in a tree of installed or unpacked packages."""
    found = [server.parent for server in root.glob("usr/lib/postgresql/*/bin/postgres")]
    return max(found, key=lambda path: float(path.parent.name)) if found else None


def unpack(root: pathlib.Path, pattern: str) -> pathlib.Path:
    """Downloads the packages whose names match into a tree, once. Nothing is installed and no service starts."""
    if not root.exists():
        unfinished = root.with_suffix(".unfinished")
        shutil.rmtree(unfinished, ignore_errors=True)
        unfinished.mkdir(parents=True)
        if subprocess.run(["apt-get", "download", "-qq", f"^({pattern})$"], cwd=unfinished).returncode != 0:
            raise RuntimeError(f"apt cannot download {pattern}; run `apt-get update`")
        for archive in list(unfinished.glob("*.deb")):
            subprocess.run(["dpkg", "-x", archive, unfinished], check=True)
            archive.unlink()
        unfinished.rename(root)
    return root


@dataclasses.dataclass(frozen=True)
class Result:
    """What the clients of any of the compared systems saw in one run."""

    per_second: float
    p50_ms: float
    p99_ms: float


def summarize(transactions: list[tuple[float, float]], begun: float, ended: float) -> Result:
    """Takes the end in seconds and the latency in milliseconds of each transaction, and counts those in a period."""
    latencies = sorted(latency for end, latency in transactions if begun < end <= ended)
    if not latencies:
        raise RuntimeError("no request was completed after the warm-up; use a larger --seconds")
    return Result(len(latencies) / (ended - begun), latencies[len(latencies) // 2],
                  latencies[len(latencies) * 99 // 100])


def await_period(reports: Iterable[str], clients: int, seconds: int) -> tuple[float, float]:
    """Reads pgbench's reports until it has run for `seconds` after the warm-up, and returns that period.

    The reports come each second, once all clients have connected. A client's first transaction is slow, so the warm-up
    lasts until the first report at which there have been two transactions per client.
    """
    output, warm_up_transactions, begun = "", 0.0, 0.0
    for line in reports:
        output += line
        if report := re.match(r"progress: (\S+) s, (\S+) tps", line):
            now = float(report[1])
            if warm_up_transactions < 2 * clients:
                warm_up_transactions += float(report[2])
                begun = now
            elif round(now - begun) >= seconds:
                return begun, now
    raise RuntimeError(f"pgbench exited before the end of the measurement:\n{output}")


class PostgreSQL:
    """Three servers, whose files are created once and serve every start."""

    def __init__(self, root: pathlib.Path, certificate: Certificate, files: contextlib.ExitStack) -> None:
        """`root` is / or a tree with PACKAGES. The servers' files are deleted when `files` is closed."""
        self.directory = pathlib.Path(files.enter_context(tempfile.TemporaryDirectory(prefix="kezek-postgresql-")))
        self.ports: list[int] = cluster.free_ports(3)
        password = secrets.token_hex(16)
        environment = {"PATH": os.environ["PATH"], "PGHOST": "127.0.0.1", "PGPORT": str(self.ports[0]),
                       "PGUSER": "postgres", "PGDATABASE": "postgres", "PGPASSWORD": password}
        self.process_options: dict[str, Any] = {"cwd": self.directory, "env": environment}
        if root != pathlib.Path("/"):  # The user nobody may be unable to reach the original.
            root = shutil.copytree(root, self.directory / "root", symlinks=True)
            environment["LD_LIBRARY_PATH"] = ":".join(map(str, root.glob("usr/lib/*-linux-*")))
        if os.geteuid() == 0:  # The server refuses to run as root.
            nobody = pwd.getpwnam("nobody")
            os.chown(self.directory, nobody.pw_uid, nobody.pw_gid)
            self.process_options |= {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}
        programs = find_programs(root)
        assert programs is not None
        self.programs = programs
        self.run("initdb", "--pgdata=0", "--username=postgres", "--auth=md5", "--pwfile", self.write(password),
                 "--no-locale", "--no-sync")
        with (self.directory / "0/postgresql.conf").open("a") as configuration:
            configuration.write(SETTINGS)
        for file in certificate.path, certificate.key:  # They have the names that the server expects.
            shutil.chown(shutil.copy(file, self.directory / "0"), self.directory.stat().st_uid)

    @contextlib.contextmanager
    def running(self, tls: bool) -> Iterator[None]:
        """Runs the servers. With `tls`, they refuse clients and standbys that do not use TLS 1.3."""
        kind = "hostssl" if tls else "hostnossl"
        (self.directory / "0/pg_hba.conf").write_text(f"{kind} all,replication all 127.0.0.1/32 md5\n")
        with contextlib.ExitStack() as standbys, contextlib.ExitStack() as primary:
            self.start(0, primary, f"--ssl={tls}")
            for standby in (1, 2):
                if not (self.directory / str(standby)).exists():
                    self.run("pg_basebackup", f"--pgdata={standby}", "--write-recovery-conf", "--checkpoint=fast",
                             "--no-sync")
                    os.sync()  # This is faster than a sync of each file.
                self.start(standby, standbys)
            cluster.wait_for(lambda: self.query("SELECT count(*) FROM pg_stat_replication "
                                                "WHERE sync_state = 'quorum' AND state = 'streaming'") == "2",
                             what="two synchronous standbys")
            encrypted = int(self.query("SELECT count(*) FROM pg_stat_ssl WHERE version = 'TLSv1.3'"))
            if encrypted < 3 if tls else encrypted:
                raise RuntimeError(f"PostgreSQL with ssl={tls} uses TLS 1.3 for {encrypted} of its connections, which "
                                   "are those of a client and two standbys")
            yield
            self.query("DROP TABLE IF EXISTS application")  # The shutdown then need not write the table.

    def write(self, text: str) -> pathlib.Path:
        """Returns a file with this text, which the servers' user can read."""
        path = self.directory / "input"
        path.write_text(text)
        path.chmod(0o644)
        return path

    def run(self, program: str, *words: object) -> str:
        done = subprocess.run([self.programs / program, *map(str, words)], capture_output=True, text=True,
                              **self.process_options)
        if done.returncode != 0:
            raise RuntimeError(f"{program} exited with {done.returncode}:\n{done.stdout}{done.stderr}")
        return str(done.stdout)

    def query(self, text: str) -> str:
        return self.run("psql", "-qAtX", "-v", "ON_ERROR_STOP=1", "-f", self.write(text)).strip()

    def start(self, number: int, stack: contextlib.ExitStack, *options: str) -> None:
        log = self.directory / f"{number}.log"
        with log.open("wb") as output:
            server = subprocess.Popen([self.programs / "postgres", "-D", str(number), "-p", str(self.ports[number]),
                                       *options], stdout=output, stderr=output, **self.process_options)
        stack.callback(server.wait)
        stack.callback(server.send_signal, signal.SIGINT)  # A clean shutdown leaves nothing to recover.
        cluster.wait_for(lambda: server.poll() is not None or "ready to accept" in log.read_text(), what="PostgreSQL")
        if server.returncode is not None:
            raise RuntimeError(f"PostgreSQL exited with {server.returncode}:\n{log.read_text()}")

    def drive(self, script: str, clients: int, seconds: int) -> tuple[Result, int]:
        """Runs a script on the primary as a prepared statement. Also returns the count of all its transactions."""
        command = [f"{self.programs}/pgbench", "--no-vacuum", "--protocol=prepared", f"--client={clients}",
                   f"--jobs={min(clients, os.cpu_count() or 1)}", f"--file={self.write(script)}", "--log",
                   "--progress=1", "--progress-timestamp", f"--time={WARM_UP_S_MAX + seconds}"]
        pgbench = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                   **self.process_options)
        period = await_period(pgbench.stdout or [], clients, seconds)
        pgbench.send_signal(signal.SIGALRM)  # This is how its own time limit ends a run.
        output = pgbench.communicate()[0]
        if pgbench.returncode != 0:
            raise RuntimeError(f"pgbench exited with {pgbench.returncode}:\n{output}")
        transactions = []
        for log in list(self.directory.glob("pgbench_log.*")):
            for line in log.read_text().splitlines():
                _, _, latency_us, _, end_s, end_us = map(int, line.split())
                transactions.append((end_s + end_us / 1e6, latency_us / 1000))
            log.unlink()
        return summarize(transactions, *period), len(transactions)

    def insert(self, clients: int, rows: int, seconds: int, territories: int) -> Result:
        """Inserts applications into an empty table, `rows` in each transaction. The rate counts rows."""
        self.query(SCHEMA)
        batch = f"FROM generate_series(1, {rows})" if rows > 1 else ""
        result, count = self.drive(INSERT.replace(":territories", str(territories)) + batch, clients, seconds)
        if int(self.query("SELECT count(*) FROM application")) < count * rows:
            raise RuntimeError("PostgreSQL does not have all acknowledged applications")
        return dataclasses.replace(result, per_second=result.per_second * rows)

    def fill(self, children: int) -> None:
        """Leaves this many children in one territory. After VACUUM, a count reads nothing but the index."""
        self.query(f"{SCHEMA} {INSERT.replace(':territories', '1')} FROM generate_series(1, {children});"
                   "VACUUM (FREEZE, ANALYZE) application;")

    def position(self, clients: int, seconds: int, children: int) -> Result:
        """Queries the positions of random children, after fill()."""
        return self.drive(POSITION.replace(":children", str(children)), clients, seconds)[0]
