#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Exactly the right critical alerts fire in each outage, for clusters of several sizes and for two clusters at once."""
import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

RULES = pathlib.Path(__file__).resolve().parents[3] / "ops/prometheus/alarms.yml"
PROMTOOL = shutil.which("promtool")
NODES, GATEWAYS = 'job="kezek"', 'job="kezek-portal"'
CRITICAL = 'severity="critical"'


def target(labels: str, state: str, metrics: dict[str, int]) -> list[dict]:
    """Returns a target's series for half an hour. After ten minutes it stays up (+), goes down (-), or is removed from
    Prometheus (x). A target in the state 0 has never responded."""
    up = {"+": "1x30", "-": "1x9 0x20", "x": "1x9 stale", "0": "0x30"}[state]
    series = [{"series": f"up{{{labels}}}", "values": up}]
    for name, value in metrics.items() if state != "0" else ():
        name, _, own_labels = name.partition(" ")
        series.append({"series": f"{name}{{{labels},{own_labels}}}",
                       "values": f"{value}x30" if state == "+" else f"{value}x9 stale"})
    return series


def nodes(voters: str, standbys: str = "", labels: str = NODES, **metrics: int) -> list[dict]:
    metrics['kezek_members role="voter"'] = len(voters)
    return [series for number, state in enumerate(voters + standbys) for series in target(
        f'{labels},instance="node{number}"', state, metrics | {"kezek_voter": int(number < len(voters))})]


def gateways(states: str, ready: str = "", labels: str = GATEWAYS) -> list[dict]:
    """READY has the value of kezek_gateway_pseudonyms_ready for the first gateways. The others offer no pseudonyms."""
    return [series for number, state in enumerate(states) for series in target(
        f'{labels},instance="gateway{number}"', state, {"kezek_gateway_current": 1}
        | ({"kezek_gateway_pseudonyms_ready": int(ready[number])} if number < len(ready) else {}))]


class Outages(unittest.TestCase):
    def setUp(self):
        self.cases = []

    def expect(self, series: list[dict], *alerts: tuple[str, str], among: str = CRITICAL) -> None:
        """Adds the case that exactly ALERTS fire. Each is a name, and the labels of its cluster."""
        query = f'count by (alertname, job, cluster) (ALERTS{{alertstate="firing",{among}}})'
        samples = [{"labels": f'{{alertname="{name}",{labels}}}', "value": 1} for name, labels in alerts]
        self.cases.append({"name": f"case {len(self.cases) + 1}", "interval": "1m", "input_series": series,
                           "promql_expr_test": [{"expr": query, "eval_time": "28m", "exp_samples": samples}]})

    def tearDown(self):
        with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
            json.dump({"rule_files": [str(RULES)], "evaluation_interval": "1m", "tests": self.cases}, file)
            file.flush()
            done = subprocess.run([PROMTOOL, "test", "rules", file.name], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_quorum_is_lost_with_half_of_the_voters(self):
        for voters in "+", "++", "++-", "+++-", "+++--", "++x":
            self.expect(nodes(voters) + gateways("+"))
        for voters in "-", "0", "+-", "+--", "---", "000", "++--", "++---", "+-x", "+xx":
            self.expect(nodes(voters) + gateways("+"), ("KezekQuorumLost", NODES))

    def test_standbys_do_not_count(self):
        self.expect(nodes("++-", "--") + gateways("+"))
        self.expect(nodes("+", "--") + gateways("+"))
        self.expect(nodes("+--", "++") + gateways("+"), ("KezekQuorumLost", NODES))
        self.expect(nodes("-", "++") + gateways("+"), ("KezekQuorumLost", NODES))

    def test_nodes_without_the_newer_metrics_count_as_voters(self):
        for voters, alerts in ("++-", []), ("+--", [("KezekQuorumLost", NODES)]):
            self.expect([series for series in nodes(voters) + gateways("+") if series["series"].startswith("up")],
                        *alerts)

    def test_a_ready_node_proves_the_quorum(self):
        self.expect(nodes("+--", kezek_ready=1) + gateways("+"))
        self.expect(nodes("+--", kezek_ready=0) + gateways("+"), ("KezekQuorumLost", NODES), ("KezekNoWrites", NODES))

    def test_a_node_that_is_not_ready_is_critical_only_while_it_leads(self):
        for leader, alerts in (0, [("KezekNoWrites", NODES)]), (1, []):
            series = [one for number in range(3) for one in target(f'{NODES},instance="node{number}"', "+", {
                "kezek_ready": int(number != 0), 'kezek_role role="leader"': int(number == leader)})]
            self.expect(series + gateways("+"), *alerts)

    def test_the_wait_after_a_boot_raises_no_alert(self):
        gateway = target(GATEWAYS, "+", {"kezek_gateway_writable": 0})
        alerts = [("KezekNoWrites", NODES), ("KezekNotReady", NODES), ("KezekNoGatewayWrites", GATEWAYS),
                  ("KezekGatewayCannotWrite", GATEWAYS)]
        for waits in 0, 1:
            self.expect(nodes("+", kezek_ready=0, kezek_clock_boot_wait=waits) + gateway, *alerts * (1 - waits),
                        among='severity!=""')
        self.expect(nodes("+", kezek_ready=0) + gateway
                    + nodes("+", labels=NODES + ',cluster="b"', kezek_ready=0, kezek_clock_boot_wait=1)
                    + target(GATEWAYS + ',cluster="b"', "+", {"kezek_gateway_writable": 0}),
                    *alerts, among='severity!=""')

    def test_it_is_critical_when_no_gateway_can_write(self):
        stuck = nodes("+") + target(f'{GATEWAYS},instance="stuck"', "+", {"kezek_gateway_writable": 0})
        for state, alerts in ("+", []), ("-", [("KezekNoGatewayWrites", GATEWAYS)]):
            self.expect(stuck + target(f'{GATEWAYS},instance="other"', state, {"kezek_gateway_writable": 1}), *alerts)

    def test_the_upkeep_reports_each_failing_check_once_and_is_not_a_node(self):
        job = 'job="kezek-upkeep"'
        self.expect(nodes("+") + gateways("+") + target(job, "-", {}) + target('job="kezek-backup"', "-", {}))
        for check in "certificate", "backup", "disks", "holidays", "added_later":
            alert = "KezekCertificate" if check == "certificate" else "KezekCheckFailing"
            for fails in 0, 1:
                self.expect(target(job, "+", {f'kezek_upkeep_check_failing check="{check}"': fails}),
                            *[(alert, job)] * fails, among='severity="warning"')

    def test_the_loss_of_all_gateways_is_critical(self):
        self.expect(nodes("+") + gateways("+-"))
        for states in "-", "0", "--", "-x":
            self.expect(nodes("+") + gateways(states), ("KezekAllGatewaysDown", GATEWAYS))
        self.expect(nodes("---") + gateways("-"), ("KezekQuorumLost", NODES), ("KezekAllGatewaysDown", GATEWAYS))
        self.expect(nodes("+") + gateways("--", labels=NODES), ("KezekAllGatewaysDown", NODES))

    def test_absent_targets_are_critical(self):
        self.expect([], ("KezekNodesAbsent", ""), ("KezekGatewaysAbsent", ""))
        self.expect(nodes("xxx") + gateways("x"), ("KezekNodesAbsent", NODES), ("KezekGatewaysAbsent", GATEWAYS))

    def test_pseudonyms_are_critical_when_no_gateway_has_them(self):
        for states, ready in ("++", "01"), ("++", ""), ("+-", "10"):
            self.expect(nodes("+") + gateways(states, ready))
        for states, ready in ("+", "0"), ("++", "00"), ("++", "0"), ("+-", "01"):
            self.expect(nodes("+") + gateways(states, ready), ("KezekNoApplications", GATEWAYS))

    def test_a_healthy_cluster_does_not_mask_another(self):
        healthy = nodes("+++++", kezek_ready=1, kezek_leader_id=1) + gateways("+", "1")
        for its_nodes, its_gateways in (('job="kezek-b"', 'job="kezek-b-portal"'),
                                        (NODES + ',cluster="b"', GATEWAYS + ',cluster="b"')):
            self.expect(healthy + nodes("++-", labels=its_nodes) + gateways("+", labels=its_gateways))
            self.expect(healthy + nodes("+--", labels=its_nodes, kezek_leader_id=0) + gateways("-", "", its_gateways),
                        ("KezekQuorumLost", its_nodes), ("KezekNoLeader", its_nodes),
                        ("KezekAllGatewaysDown", its_gateways))
            self.expect(healthy + nodes("x", labels=its_nodes) + gateways("+", "0", its_gateways),
                        ("KezekNodesAbsent", its_nodes), ("KezekNoApplications", its_gateways))
            self.expect(healthy + gateways("x", labels=its_gateways), ("KezekGatewaysAbsent", its_gateways))

    def test_only_a_lasting_share_of_server_errors_raises_an_alert(self):
        for good, bad, fires in (("0+100x30", "0+10x30", True), ("0x30", "0+1x30", True), ("0x30", "0x30", False),
                                 ("0+100x30", "0+2x30", False), ("0+100x30", "0x22 9000x7", False)):
            series = [{"series": f'kezek_gateway_answers_total{{{GATEWAYS},status="{status}"}}', "values": values}
                      for status, values in (("2xx", good), ("5xx", bad))]
            self.expect(series, *[("KezekGatewayErrors", GATEWAYS)] * fires, among='alertname="KezekGatewayErrors"')

    def test_unknown_recipients_raise_an_alert_only_if_they_are_many_and_the_majority(self):
        alert = "KezekRecipientsUnknown"
        for accepted, unknown, fires in (("0x30", "0+1x30", True), ("0+9x30", "0+1x30", False),
                                         ("0x30", "0x9 3x20", False)):
            series = [{"series": f'kezek_notifier_attempts_total{{{GATEWAYS},channel="mail",result="{result}"}}',
                       "values": values}
                      for result, values in (("accepted", accepted), ("no_recipient", unknown))]
            self.expect(series, *[(alert, GATEWAYS)] * fires, among=f'alertname="{alert}"')


if __name__ == "__main__":
    if PROMTOOL is None:
        print("promtool is not installed (apt install prometheus)")
        sys.exit(77)
    unittest.main()
