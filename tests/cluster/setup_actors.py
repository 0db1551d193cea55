# SPDX-License-Identifier: Apache-2.0
"""The people in the tests of kezek-setup: the system administrator at a terminal, families, and staff."""
from __future__ import annotations

import dataclasses
import json
import os
import pathlib
import re
import secrets
import select
import shlex
import subprocess
import sys
import time

import cluster
import machines
from attack import demand
from outside import Outside

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "client/gateway"))
import device  # noqa: E402
import portal  # noqa: E402

DOMAIN = "kezek.test"
EMAIL = "sysadmin@kezek.test"
TOWN = (f"sudo kezek-setup town --domain {DOMAIN} --name Көктал --mail-server mail.test --email {EMAIL} "
        f"--acme-server {Outside.acme_url}")
WAIT_FOR_GATEWAY = "curl -sf --retry 60 --retry-all-errors --retry-delay 1 127.0.0.1:8080/readyz"
LONG_S = 300


class Administrator:
    """Types commands on the machines, shows them with their output, and counts those that set the town up."""

    def __init__(self, town: machines.Machines, package: str):
        self.town = town
        self.package = pathlib.Path(package)
        self.command_count = 0

    def show(self, machine: machines.Machine, command: str, output: str) -> None:
        print(f"{machine.name}$ {command}\n{output}", end="", flush=True)

    def type(self, machine: machines.Machine, command: str) -> str:
        self.command_count += 1
        output = machine.run(command, LONG_S)
        self.show(machine, command, output)
        return output

    def mistype(self, machine: machines.Machine, command: str, message: str, exit_code: int = 1) -> str:
        """Types a command that must be refused with MESSAGE."""
        code, output = machine.attempt(command, LONG_S)
        self.show(machine, command, output)
        demand(code == exit_code and message in output and "Traceback" not in output,
               f"expected exit code {exit_code} and {message!r}, but the exit code is {code}")
        return output

    def answer(self, machine: machines.Machine, command: str, *dialogue: tuple[str, str]) -> str:
        """Types a command on a terminal, and answers each question once its text has appeared."""
        self.command_count += 1
        process = machine.start(f"script --quiet --return --command {shlex.quote(command)} /dev/null",
                                stdin=subprocess.PIPE, text=False)
        output, deadline = b"", time.monotonic() + LONG_S
        for question, reply in dialogue:
            seen = len(output)
            while question.encode() not in output[seen:]:
                ready = select.select([process.stdout], [], [], max(0, deadline - time.monotonic()))[0]
                chunk = os.read(process.stdout.fileno(), 4096) if ready else b""
                demand(chunk, f"{command} did not ask {question!r}:\n{output.decode()}")
                output += chunk
            process.stdin.write(f"{reply}\n".encode())
            process.stdin.flush()
        text = (output + process.stdout.read()).decode().replace("\r", "")
        self.show(machine, command, text)
        demand(process.wait() == 0, f"{command} failed")
        return text

    def install(self, machine: machines.Machine) -> machines.Machine:
        machine.put(self.package, self.package.name)
        machine.run("sudo apt install ./kezek_*.deb", LONG_S)
        return machine

    def replace_package_file(self, machine: machines.Machine) -> None:
        machine.run("rm kezek_*.deb")
        machine.put(self.package, self.package.name)

    def new_machine(self) -> machines.Machine:
        return self.install(self.town.add())

    def invite(self, machine: machines.Machine, words: str) -> str:
        return printed_command(self.type(machine, f"sudo kezek-setup invite {words}"))

    def take_recovery_file(self, machine: machines.Machine) -> bytes:
        content = machine.get(machine.run("ls kezek-recovery-*.txt").strip())
        machine.run("rm kezek-recovery-*.txt")
        return content

    def check(self, machine: machines.Machine) -> dict[str, str]:
        """Returns the lines of `check` for each part that needs fixing.

        The machines share the test's clock, so whether it is synchronized says nothing about Kezek.
        """
        code, output = machine.attempt("sudo kezek-setup check", LONG_S)
        self.show(machine, "sudo kezek-setup check", output)
        parts = re.findall(r"^(ok|FIX|-) +(\w+) +(.*(?:\n {20}.*)*)", output, re.MULTILINE)
        demand(len(parts) == 20 and code == any(part[0] == "FIX" for part in parts), "check's output is malformed")
        return {name: text for status, name, text in parts if status == "FIX" and "not synchronized" not in text}

    def demand_clean(self) -> None:
        """Lets the machines exchange their news, which takes the timers two minutes, and checks each of them."""
        first, *others = self.town
        upkeep(*others, first, *others, first)
        for machine in self.town:
            demand(self.check(machine) == {}, f"check finds faults on {machine.name}")


def printed_command(output: str) -> str:
    return re.search(r"^  (sudo kezek-setup (join|restore) .+)$", output, re.MULTILINE)[1]


def printed_link(output: str) -> str:
    return re.search(r"https://\S+#invitation=\S+", output)[0]


def upkeep(*in_order: machines.Machine) -> None:
    """Does at once what the timers do within the next minutes."""
    for machine in in_order:
        # A start would only join a run that the timer has begun, and that run may have read older files.
        machine.run("""while [ "$(systemctl is-active kezek-upkeep)" = activating ]; do sleep 0.1; done
            sudo systemctl start kezek-upkeep""", LONG_S)


def age_alerts(machine: machines.Machine, seconds: int) -> None:
    """Lets the machine's problems last longer, without making any other machine seem silent."""
    machine.run("sudo python3 -c " + shlex.quote(f"""
import fcntl, json, pathlib
fcntl.lockf(lock := open("/run/kezek-setup/alerts.lock", "w"), fcntl.LOCK_EX)
for path in pathlib.Path("/run/kezek-setup").glob("alerts.json"):
    alerts = json.loads(path.read_text())
    for alert in alerts.values():
        for name in alert.keys() & ["since", "explained", "ended", "mailed", "scripted", "attempted"]:
            alert[name] = alert[name] and alert[name] - {seconds}
    path.write_text(json.dumps(alerts))
"""))


def let_time_pass(machine: machines.Machine, seconds: int) -> None:
    """Moves back all the times that kezek-setup has recorded, because the machines' shared clock cannot be set."""
    age_alerts(machine, seconds)
    machine.run("sudo flock /run/kezek-setup/lock python3 -c " + shlex.quote(f"""
import json, os, pathlib
for path in pathlib.Path("/var/lib/kezek-setup").glob("state.json"):
    state = json.loads(path.read_text())
    for guest in state["guests"]:
        guest["expires"] = guest["expires"] and guest["expires"] - {seconds}
    path.write_text(json.dumps(state))
for expires in pathlib.Path("/var/lib/kezek-transfer").glob("*/expires"):
    expires.write_text(str(float(expires.read_text()) - {seconds}))
for report in pathlib.Path("/var/lib/kezek-transfer").glob("*/report"):
    os.utime(report, (report.stat().st_mtime - {seconds},) * 2)
"""))


def kezek(machine: machines.Machine, words: str):
    return json.loads(machine.run(f"sudo kezek {words} -o json 2>/dev/null"))


def roles(machine: machines.Machine) -> list[str]:
    return sorted(actor["role"] for actor in kezek(machine, "actor list") if actor["role"] != "none")


@dataclasses.dataclass
class Child:
    number: int
    code: portal.Code
    application: int

    @property
    def address(self) -> str:
        return f"family{self.number}@example.test"


class Visitors:
    """Families and staff, who use the portal over HTTPS."""

    def __init__(self, outside: Outside):
        self.outside = outside
        self.child_count = 0

    def request(self, path: str, body: object = None, code: portal.Code | None = None, key: str | None = None,
                seen: int = 0):
        headers = {"Content-Type": "application/json", "Idempotency-Key": key or secrets.token_hex(16),
                   **({"Kezek-Index": str(seen)} if seen else {}),
                   **({"Authorization": f"Receipt {code.digits}"} if code else {})}
        status, _, text = self.outside.https(DOMAIN, f"/api/v1/{path}", "GET" if body is None else "POST",
                                             None if body is None else json.dumps(body), headers)
        return status, json.loads(text) if text.startswith((b"{", b"[")) else text

    def submit(self, number: int, code: portal.Code, territory: int):
        return self.request("applications", {"territory": territory, "birth_year": 2022, "kind": "ordinary",
                                             "iin": portal.iin(number), "secret_hash": code.hash})

    def apply(self, territory: int = 1) -> Child:
        self.child_count += 1
        code = portal.Code()
        status, body = self.submit(self.child_count, code, territory)
        demand(status == 201, f"an application got {status}: {body}")
        return Child(self.child_count, code, body["application"])

    def demand_duplicate(self, child: Child) -> None:
        status, body = self.submit(child.number, portal.Code(), 1)
        demand(status == 409 and body["type"] == "duplicate", f"a second application got {status}: {body}")

    def state_of(self, child: Child) -> str:
        status, body = self.request(f"applications/{child.application}", code=child.code)
        demand(status == 200, f"application {child.application} got {status}: {body}")
        return body["state"]

    def mails_to(self, address: str) -> list[str]:
        return [mail.get_content() for mail in self.outside.mails
                if address in mail["To"] and "test of the alert" not in mail["Subject"]]

    def subscribe(self, child: Child) -> None:
        path = f"applications/{child.application}/addresses"

        def try_once():
            """Returns None while the notifier's mirror does not have the application yet."""
            # A further portal passes this request to the first one, whose gateway may not have the application either.
            status, body = self.request(path, {"way": "mail", "address": child.address, "language": "kk"}, child.code,
                                        seen=child.application)
            return None if status == 503 and body["type"] == "busy" else (status, body)

        status, body = cluster.wait_for(try_once, what="the notifier's mirror")
        demand(status == 200, f"a subscription got {status}: {body}")
        [text] = cluster.wait_for(lambda: self.mails_to(child.address), what="the e-mail that asks for confirmation")
        token = re.search(rf"https://{DOMAIN}/kk/n/{child.application}#confirm=(\w+)", text)[1]
        demand(self.request(f"{path}/confirm", {"token": token})[0] == 200, "the confirmation failed")

    def browser(self, person: str, domain: str) -> list:
        return ["node", pathlib.Path(__file__).with_name("staff_browser.mjs"), self.outside.directory / person, domain,
                self.outside.addresses[domain]]

    def use_browser(self, *words: str, person: str = "administrator", domain: str = DOMAIN) -> bool:
        return subprocess.run([*self.browser(person, domain), *words], timeout=LONG_S).returncode == 0

    def register_device(self, person: str) -> str:
        """Returns the link that the person sends to an administrator."""
        return subprocess.check_output([*self.browser(person, DOMAIN), "register"], timeout=LONG_S, text=True).strip()

    def apply_in_browser(self, before_sending) -> None:
        """Applies and opens the position, in a browser that uses the town's name server."""
        self.child_count += 1
        resolver = self.outside.directory / "resolv.conf"
        resolver.write_text(f"nameserver {machines.OUTSIDE}\n")
        with subprocess.Popen(["unshare", "--mount", "sh", "-ec", 'mount --bind "$0" /etc/resolv.conf; exec node "$@"',
                               resolver, pathlib.Path(__file__).with_name("family_browser.mjs"), DOMAIN,
                               "Көктал", portal.iin(self.child_count)],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as browser:
            server = browser.stdout.readline().strip()
            demand(server == self.outside.addresses[DOMAIN], f"the browser got the form from {server or 'nowhere'}")
            before_sending()
            began = time.monotonic()
            application = browser.communicate()[0].strip()
        demand(browser.returncode == 0, "the browser could not apply, or does not show the position")
        print(f"the browser shows application {application} after {time.monotonic() - began:.0f} s", flush=True)

    def enrol(self, head: device.Device, child: Child) -> None:
        cluster.CLUSTER_ID = self.request("cluster")[1]["cluster"]
        body, key = head.command("enrol", application=child.application)
        status, body = self.request(f"applications/{child.application}/enrol", body | {"iin": portal.iin(child.number)},
                                    key=key)
        demand(status == 200 and body["state"] == "enrolled", f"the enrolment got {status}: {body}")


def offset_at(hour: int) -> int:
    """Returns the offset from UTC, in minutes, at which it is now HOUR o'clock."""
    return (60 * hour - int(time.time()) // 60 + 720) % 1440 - 720


def set_village_hour(machine: machines.Machine, territory: int, hour: int) -> None:
    kezek(machine, f"territory set {territory} --name Ауыл --utc-offset-minutes={offset_at(hour)}")


def add_village(machine: machines.Machine, territory: int, places: int = 1) -> None:
    """Creates a territory with free places. It is night there, so nothing has been published today."""
    set_village_hour(machine, territory, 3)
    kezek(machine, f"policy set {territory} --morning 23:58 --evening 23:59")
    kezek(machine, f"kindergarten set {territory} --territory {territory} --name Балапан --open true")
    kezek(machine, f"vacancy --kindergarten {territory} --birth-year 2022 --kind ordinary --places {places}")


def call_first_child(machine: machines.Machine, territory: int) -> None:
    """Lets the village's evening pass, and its next morning come within a minute, by changing its time zone."""
    offset = -840 if 10 < (int(time.time()) // 60 - 840) % 1440 < 1430 else -780
    kezek(machine, f"territory set {territory} --name Ауыл --utc-offset-minutes={offset}")
    kezek(machine, f"policy set {territory} --morning 00:00 --evening 00:01")
    cluster.wait_for(lambda: kezek(machine, f"bulletins {territory}"), what="the publication")
    morning = (int(time.time()) // 60 + offset) % 1440 + 1
    kezek(machine, f"policy set {territory} --morning {morning // 60:02}:{morning % 60:02} --evening 23:59")
    kezek(machine, f"territory set {territory} --name Ауыл --utc-offset-minutes={offset + 1440}")
