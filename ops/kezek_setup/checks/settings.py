# SPDX-License-Identifier: Apache-2.0
"""Checks what the operator has to keep in order: keys, witnesses, holidays, deadlines and the mirrors' roles."""
import datetime
import shlex
from collections.abc import Iterator

from kezek_setup.base import paths
from kezek_setup.checks.finding import (CHORE_GRACE_S, ELSEWHERE, UNREACHABLE, Finding, Problem, blocked, here,
                                        service_failed, unknown, verdict)
from kezek_setup.checks.survey import Machine
from kezek_setup.parts import cluster, holidays, log_identity, mirror_keys, portal, recovery, rights, witnesses

ACTORS_SHOWN = 5
UNPUBLISHED_MAX_S = 7 * 86400


def problems_of_administrators(machine: Machine) -> Iterator[Problem]:
    actors = machine.cluster.rows("actor", "list", "--local")
    administrators = {row["key_hash"] for row in actors if cluster.is_administrator([row], row["key_hash"])}
    if machine.state.recovery and cluster.Key.read(paths.MACHINE_KEY).hash not in administrators:
        yield Problem(here("the machine's key is revoked"), "this machine's key is no longer an administrator's",
                      ["sudo kezek-setup invite administrator --key RECOVERY-FILE"])
    if machine.state.recovery and machine.state.recovery.get("key_hash") not in administrators:
        yield Problem("the recovery file is revoked", "the key in the recovery file has been revoked",
                      ["sudo kezek-setup renew"])
    if len(administrators) < 2:
        yield Problem("only one key is an administrator's", "only one key is an administrator's, so losing it means a "
                      "restore", [machine.on_first("sudo kezek-setup invite administrator")], CHORE_GRACE_S, True)


def problems_of_rights(machine: Machine) -> Iterator[Problem]:
    if machine.state.recovery and (found := rights.load(machine.state, machine.cluster).unconfirmed()):
        named = ", ".join(f"actor {grant.number} ({grant.role})" for grant in found[:ACTORS_SHOWN])
        yield Problem("a lost machine has left rights", "rights from a lost machine are unconfirmed: "
                      f"{named}{' and others' if len(found) > ACTORS_SHOWN else ''}", rights.advice())


def check_keys(machine: Machine) -> Finding:
    facts, problems = [], []
    if left := recovery.left_behind(machine.state):
        problems.append(Problem(here("the recovery file is still"), "the recovery file is still on this machine",
                                [f"Copy it to the safe, then: rm {shlex.join(map(str, left))}"], CHORE_GRACE_S))
    if machine.retirement or machine.is_replaced:
        return blocked(*problems) if problems else unknown("not checked on a retired machine")
    if paths.GATEWAY_CONFIG.exists():
        if portal.metric("current") != 1:
            return blocked(*problems) if problems else unknown("cannot be checked until the gateway has the current "
                                                               "ledger")
        if portal.metric("pseudonyms_ready") != 1:
            problems.append(Problem(service_failed(portal.GATEWAY), "the pseudonym keys are not in use: "
                                    f"{portal.status_page('/readyz')[1]}", [f"See {paths.MANUAL}/keys.md"]))
        facts.append("the pseudonym keys match the cluster's fingerprint")
    if machine.client is None:
        return blocked(*problems) if problems else UNREACHABLE
    problems += problems_of_administrators(machine)
    if machine.state.recovery and not machine.has_quorum:
        return blocked(*problems) if problems else UNREACHABLE
    facts.append("only the first machine checks who has access" if machine.state.link else
                 "`sudo kezek-setup keys` lists who has access")
    return verdict([*problems, *problems_of_rights(machine)], "; ".join(facts))


def problem_of_witness(identity: log_identity.Identity, status: witnesses.Status) -> Problem:
    """A silent witness has already had a day's grace."""
    is_fork = status.state == "fork"
    subject = (f"CRITICAL: the witness {status.name} reports a fork of {identity.origin}" if is_fork else
               f"the witness {status.name} does not cosign")
    return Problem(subject, str(status), witnesses.advice(identity, status),
                   0 if is_fork or status.is_silent else CHORE_GRACE_S, is_shared=True)


def check_witnesses(machine: Machine) -> Finding:
    identity = log_identity.configured()
    if not paths.GATEWAY_CONFIG.exists():
        return ELSEWHERE
    if identity is None and (known := log_identity.known()) is not None and known.witnesses:
        return blocked(Problem(
            here("the witnesses are not configured"),
            f"{paths.GATEWAY_CONFIG} no longer names the log key and the witnesses",
            [f"Add the lines of {paths.LOG_OPTIONS} to it, then: sudo systemctl restart {portal.GATEWAY}",
             f"If that is intended: sudo rm {paths.LOG_OPTIONS}"]))
    if identity is not None:
        identity.read_key()
    if identity is None or not identity.witnesses:
        return Finding("-", "none; `sudo kezek-setup witness` says how to add one")
    statuses = sorted(witnesses.fetch(identity), key=lambda status: status.state != "fork")
    # A witness has recovered only once it cosigns again.
    return verdict((problem_of_witness(identity, status) for status in statuses if status.needs_action),
                   "; ".join(map(str, statuses)), all(status.state in ("cosigned", "fork") for status in statuses))


def check_holidays(machine: Machine) -> Finding:
    if machine.state.cluster_ids and not machine.state.answers and not machine.state.guests:
        return Finding("-", "the town's first machine checks them")
    if not machine.has_quorum:
        return UNREACHABLE
    horizon = datetime.date.today() + datetime.timedelta(days=holidays.HORIZON_DAYS)
    missing = {day.date for day in holidays.missing(machine.cluster) if day.date <= horizon}
    if missing:
        return verdict([Problem(
            "public holidays are missing from the calendar",
            f"{len(missing)} public holidays in the next {holidays.HORIZON_DAYS} days count as working days",
            ["sudo kezek-setup holidays"], CHORE_GRACE_S)])
    return Finding("ok", f"the fixed public holidays of the next {holidays.HORIZON_DAYS} days are entered; "
                         "Kurban Ait and days off that a decree moves are not checked")


def check_deadlines(machine: Machine) -> Finding:
    """The setting is each department's decision, so its absence is never a problem."""
    if not machine.has_quorum:
        return UNREACHABLE
    territories = machine.cluster.rows("territory", "list")
    exposed = [row["territory"] for row in territories if not row["protect_deadlines"]]
    if not exposed:
        return Finding("ok", "every territory extends families' deadlines after an outage of the cluster")
    return Finding("-", f"families can lose places in an outage in {len(exposed)} of {len(territories)} territories")


def check_lists(machine: Machine) -> Finding:
    if not paths.GATEWAY_CONFIG.exists():
        return ELSEWHERE
    metrics = portal.metrics()
    if (age_s := metrics.get("kezek_gateway_unpublished_place_age_seconds")) is None:
        return unknown("cannot be checked until the gateway has the current ledger")
    if age_s <= UNPUBLISHED_MAX_S:
        return Finding("ok", "no free place has waited for its publication for over a week")
    territory = metrics["kezek_gateway_unpublished_place_territory"]
    return verdict([Problem(
        "free places are not published", f"a place in territory {territory} is unpublished after {age_s // 86400} days",
        [f"To resume the lists: {cluster.typed_command()} policy set {territory} --halted false"], is_shared=True)])


def check_reads(machine: Machine) -> Finding:
    if not (services := mirror_keys.services(machine.state)):
        return ELSEWHERE
    if not machine.has_quorum:
        return UNREACHABLE
    watchers = mirror_keys.Watchers.among(machine.cluster.rows("actor", "list"))
    if lacking := sorted(watchers.confined & services.keys()):
        return verdict(Problem(f"the key {key[:16]} cannot mirror the ledger",
                               f"{services[key]} has no role for all territories, which its mirror needs",
                               [f"With an administrator's key: {mirror_keys.command_for(key)}"], is_shared=True)
                       for key in lacking)
    if revoked := sorted(services.keys() - watchers.unconfined):  # The service's own check says what to do.
        return unknown(f"cannot be checked while the key of {services[revoked[0]]} has no role")
    others = sorted(watchers.confined)
    advice = [mirror_keys.OTHERS_ADVICE, *map(mirror_keys.command_for, others[:ACTORS_SHOWN])] if others else []
    if len(others) > ACTORS_SHOWN:
        advice.append("`kezek actor list` shows the others.")
    return Finding("ok", f"{', '.join(services.values())} may mirror the whole ledger", advice)
