# SPDX-License-Identifier: Apache-2.0
"""The scenario of setup_town.py in which a stock witness cosigns a town's ledger through two restores."""
from __future__ import annotations

import contextlib
import http.client
import http.server
import re
import ssl
import threading
from collections.abc import Iterator

import cluster
import machines
import stock_witness
from attack import demand
from outside import Outside
from setup_actors import DOMAIN, EMAIL, TOWN, Administrator, Visitors, kezek, upkeep

NAME = "witness.test"
LOG_KEY = "/etc/kezek/log-key"
SHOW = "sudo kezek-setup witness"


@contextlib.contextmanager
def behind_https(outside: Outside, witness: stock_witness.Witness) -> Iterator[str]:
    """Serves the witness under a name, with TLS, as its operator's web server would. Yields its URL."""
    class Proxy(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", witness.port)) as connection:
                connection.request("POST", self.path, self.rfile.read(int(self.headers["Content-Length"])))
                response = connection.getresponse()
                body = response.read()
            self.send_response_only(response.status)
            self.send_header("Content-Type", response.headers.get("Content-Type", "text/plain"))
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(outside.directory / "server.pem", outside.directory / "server.key")
    outside.point(NAME, machines.OUTSIDE)
    with http.server.ThreadingHTTPServer((machines.OUTSIDE, 0), Proxy) as server:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"https://{NAME}:{server.server_port}"
        finally:
            server.shutdown()


def printed_log(output: str) -> tuple[str, str]:
    """Returns the origin and the log key that the department sends to a witness's operator."""
    return re.findall(r"origin: +(\S+)\n +log key: (\S+)", output)[0]


def demand_cosigning(visitors: Visitors, machine: machines.Machine, origin: str) -> None:
    """Submits an application, and waits until the portal serves a cosigned checkpoint that covers it."""
    visitors.apply()
    size = max(row["commit_index"] for row in kezek(machine, "endpoint status"))

    def is_cosigned() -> bool:
        status, _, note = visitors.outside.https(DOMAIN, "/witnessed/checkpoint")
        lines = note.decode().splitlines()
        return status == 200 and lines[0] == origin and int(lines[1]) >= size and f"— {NAME} " in note.decode()

    cluster.wait_for(is_cosigned, what=f"a cosignature of {size} entries")
    for path in f"/consistency/1/{size}", f"/witnessed/link/{size}":
        demand(visitors.outside.https(DOMAIN, path)[0] == 200, f"the portal does not serve {path}")


def restore(admin: Administrator, visitors: Visitors, backup: machines.Machine,
            recovery_file: bytes) -> tuple[machines.Machine, str]:
    new = admin.new_machine()
    new.put(recovery_file, "recovery.txt")
    visitors.outside.point(DOMAIN, new.address)
    return new, admin.type(new, f"{admin.invite(backup, 'restore')} --recovery-file recovery.txt")


def add_a_witness(admin: Administrator, visitors: Visitors, first: machines.Machine, witness: stock_witness.Witness,
                  add: str) -> tuple[str, str]:
    """Returns the origin and the log key. A further gateway that joined earlier gets the witness too."""
    second = admin.new_machine()
    admin.type(second, admin.invite(first, "gateway"))
    log = printed_log(admin.type(first, SHOW))
    demand(log[0] == DOMAIN and printed_log(admin.mistype(first, add, "does not know this log")) == log,
           "the witness's operator is not told what to add")
    demand("run-a-witness.md" in admin.check(first)["witnesses"], "check accepts a witness that refuses")
    witness.add_log(*log)
    demand(f"{NAME} cosigned" in admin.type(first, add), "the command does not report the cosignature")
    admin.mistype(first, f"{SHOW} restart --yes", "never restored")
    admin.mistype(second, add, "first machine")
    upkeep(first, second)
    for machine in (first, second):
        demand(machine.run(f"stat -c '%U %a' {LOG_KEY}") == "kezek-gateway 600\n", "others can read the log key")
        visitors.outside.point(DOMAIN, machine.address)
        demand_cosigning(visitors, first, DOMAIN)
    second.destroy()
    visitors.outside.point(DOMAIN, first.address)
    return log


def add_to_own_configuration(admin: Administrator, first: machines.Machine, witness: stock_witness.Witness,
                             url: str) -> None:
    """Adds the first witness to a town that has no log key, and whose gateway.conf the operator wrote."""
    add = f"{SHOW} add '{witness.key} {url}'"
    witness.add_log(*printed_log(admin.mistype(first, add, "does not know this log")))
    admin.type(first, add)


def restart_the_history(admin: Administrator, visitors: Visitors, new: machines.Machine,
                        witness: stock_witness.Witness, log_key: str) -> None:
    cluster.wait_for(lambda: "REFUSES" in new.attempt(SHOW)[1], what="the witness to refuse")
    upkeep(new, new)
    alerts = [text for text in visitors.mails_to(EMAIL) if NAME in text]  # The backup reports the lost machine too.
    demand(len(alerts) == 1 and "CRITICAL" in alerts[0], f"the fork raised these alerts: {alerts}")
    demand("witness restart" in admin.check(new)["witnesses"], "check does not lead to the restart")
    log = printed_log(admin.answer(new, f"{SHOW} restart", ("Continue?", "yes")))
    demand(printed_log(admin.type(new, f"{SHOW} restart")) == log, "the history was restarted twice")
    demand(log[1].split("+", 2)[2] == log_key.split("+", 2)[2], "the restart has changed the log key")
    witness.add_log(*log)
    demand_cosigning(visitors, new, log[0])
    first_entry = visitors.request("witnesses")[1]["restart"]["from_entry"]
    demand(log[0] == f"{DOMAIN}/restart-{first_entry - 1}", f"the portal shows a restart from entry {first_entry}")


def keep_a_witness(admin: Administrator, visitors: Visitors) -> None:
    first, backup, outside = admin.new_machine(), admin.new_machine(), visitors.outside
    outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    recovery_file = admin.take_recovery_file(first)
    admin.type(backup, admin.invite(first, "backup"))
    with stock_witness.Witness(outside.directory, NAME) as witness, behind_https(outside, witness) as url:
        add = f"{SHOW} add '{witness.key} {url}'"
        log = add_a_witness(admin, visitors, first, witness, add)
        upkeep(first, backup)

        first.put(recovery_file, "recovery.txt")
        first.run(f"sudo rm {LOG_KEY}")
        admin.mistype(first, "sudo kezek-setup town", "witnesses would refuse a new one")
        upkeep(first, backup)
        admin.type(first, f"{admin.invite(backup, 'restore')} --recovery-file recovery.txt")
        demand(printed_log(admin.type(first, SHOW)) == log, "another log key was put back")

        upkeep(first, backup)
        first.destroy()
        new, output = restore(admin, visitors, backup, recovery_file)
        demand(f"{NAME} cosigned" in output and printed_log(admin.type(new, SHOW)) == log,
               "the witness does not continue after a restore that lost nothing")
        admin.mistype(new, f"{SHOW} restart --yes", "no witness reports a fork")
        demand_cosigning(visitors, new, DOMAIN)

        new.destroy()  # The backup has not joined it, and therefore lacks the entries that were just cosigned.
        new, _ = restore(admin, visitors, backup, recovery_file)
        restart_the_history(admin, visitors, new, witness, log[1])

        # This is the replacement of a leaked key in keys.md.
        replace = f"kezek --key new.key key show && sudo rm {LOG_KEY} && {add} --log-key new.key"
        witness.add_key(*printed_log(admin.mistype(new, replace, "not this log key")))
        admin.type(new, add)
