# SPDX-License-Identifier: Apache-2.0
"""PostgreSQL as a peer for comparison: a primary and two standbys on loopback, driven by pgbench.

As in Kezek, a write is acknowledged when two of the three servers have synced it. The remaining differences favour
PostgreSQL: it does not look for a repeated request or child, and keeps no signed history. Its position query counts
one category after the other, where Kezek's also interleaves them.
"""
from __future__ import annotations

import dataclasses
import os
import pathlib
import pwd
import re
import secrets
import shutil
import signal
import subprocess
from collections.abc import Iterable
from typing import Any

from nodes import cluster
from systems import TERRITORIES, Result, Shape, System, check_stored, run, stop, summarize

WARM_UP_S_MAX = 120
SETTINGS = """
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
max_connections = 1100
shared_buffers = 512MB
min_wal_size = 1GB
max_wal_size = 4GB
wal_keep_size = 1GB
jit = off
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


class PostgreSQL(System):
    """The servers' files are created once and serve every start, as in a database that has been running for a while."""

    def __init__(self, tools: pathlib.Path, directory: pathlib.Path) -> None:
        super().__init__(tools, directory)
        self.ports: list[int] = cluster.free_ports(3)
        self.password = secrets.token_hex(16)
        environment = {"PATH": os.environ["PATH"], "PGHOST": "127.0.0.1", "PGPORT": str(self.ports[0]),
                       "PGUSER": "postgres", "PGDATABASE": "postgres", "PGPASSWORD": self.password}
        self.process_options: dict[str, Any] = {"cwd": directory, "env": environment}

    def create(self) -> None:
        if os.geteuid() == 0:  # The server refuses to run as root, and the user nobody may not reach the tools.
            self.tools = shutil.copytree(self.tools, self.directory / "tools", symlinks=True)
            nobody = pwd.getpwnam("nobody")
            os.chown(self.directory, nobody.pw_uid, nobody.pw_gid)
            self.process_options |= {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}
        [self.programs] = self.tools.glob("usr/lib/postgresql/*/bin")
        self.run("initdb", "--pgdata=0", "--username=postgres", "--auth=scram-sha-256", "--no-locale", "--no-sync",
                 "--pwfile", self.write_input(self.password))
        with (self.directory / "0/postgresql.conf").open("a") as configuration:
            configuration.write(SETTINGS)

    def start(self) -> None:
        if not (self.directory / "0").exists():
            self.create()
        primary = self.start_server(0)
        for standby in (1, 2):
            if not (self.directory / str(standby)).exists():
                self.run("pg_basebackup", f"--pgdata={standby}", "--write-recovery-conf", "--checkpoint=fast",
                         "--no-sync")
                os.sync()  # This is faster than a sync of each file.
            self.start_server(standby)
        self.callback(stop, primary, signal.SIGINT)  # It stops first, so that the standbys receive its whole log.
        cluster.wait_for(lambda: self.query("SELECT count(*) FROM pg_stat_replication "
                                            "WHERE sync_state = 'quorum' AND state = 'streaming'") == "2",
                         what="two synchronous standbys")
        self.version = self.query("SHOW server_version").split()[0]
        self.query(SCHEMA)

    def start_server(self, number: int) -> subprocess.Popen[bytes]:
        log = self.directory / f"{number}.log"
        server = self.spawn([self.programs / "postgres", "-D", number, "-p", self.ports[number]], log,
                            **self.process_options)
        self.callback(stop, server, signal.SIGINT)  # A clean shutdown leaves nothing to recover.
        cluster.wait_for(lambda: server.poll() is not None or "ready to accept" in log.read_text(), what="PostgreSQL")
        if server.returncode is not None:
            raise RuntimeError(f"PostgreSQL exited with {server.returncode}:\n{log.read_text()}")
        return server

    def write_input(self, text: str) -> pathlib.Path:
        """Returns a file with this text, which the servers' user can read."""
        path = self.directory / "input"
        path.write_text(text)
        path.chmod(0o644)
        return path

    def run(self, program: str, *words: object) -> str:
        return run(self.programs / program, *words, **self.process_options)

    def query(self, text: str) -> str:
        return self.run("psql", "-qAtX", "-v", "ON_ERROR_STOP=1", "-f", self.write_input(text)).strip()

    def drive(self, script: str, clients: int, seconds: int) -> tuple[Result, int]:
        """Runs a script on the primary as a prepared statement. Also returns the count of all its transactions."""
        command = [f"{self.programs}/pgbench", "--no-vacuum", "--protocol=prepared", f"--client={clients}",
                   f"--jobs={min(clients, os.cpu_count() or 1)}", f"--file={self.write_input(script)}",
                   "--log", "--progress=1", "--progress-timestamp", f"--time={WARM_UP_S_MAX + seconds}"]
        pgbench = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                   **self.process_options)
        self.callback(stop, pgbench)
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

    def write(self, shape: Shape, seconds: int) -> Result:
        """Inserts all of a connection's writes in flight with one statement. The rate counts rows."""
        rows = shape.in_flight
        batch = f"FROM generate_series(1, {rows})" if rows > 1 else ""
        result, count = self.drive(INSERT.replace(":territories", str(TERRITORIES)) + batch, shape.connections, seconds)
        check_stored(int(self.query("SELECT count(*) FROM application")), count * rows)
        self.query("DROP TABLE application")  # The shutdown then need not write the table.
        return dataclasses.replace(result, per_second=result.per_second * rows)

    def position(self, shape: Shape, seconds: int, children: int) -> Result:
        """After VACUUM, a count reads nothing but the index."""
        self.query(f"{INSERT.replace(':territories', '1')} FROM generate_series(1, {children});"
                   "VACUUM (FREEZE, ANALYZE) application;")
        return self.drive(POSITION.replace(":children", str(children)), shape.connections, seconds)[0]
