#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Each alarm of ops/prometheus comes when it should and not before, by promtool, and the guide says what to do."""
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
RULES = ROOT / "ops/prometheus/alarms.yml"
PROMTOOL = shutil.which("promtool")
NODE = '{job="kezek",instance="node1"}'

# Alarm: a series, and its values for half an hour when all is well, and when it is not.
ALARMS = {
    "KezekNoLeader": ("kezek_leader_id", "3x30", "0x30"),
    "KezekNoWrites": ("kezek_ready", "0 1x29", "0x30"),
    "KezekNoGatewayWrites": ("kezek_gateway_writable", "0 1x29", "0x30"),
    "KezekGatewayCannotWrite": ("kezek_gateway_writable", "0 1x29", "0x30"),
    "KezekVoterUnreachable": ("kezek_gateway_voter_reachable", "0 1x29", "0x30"),
    "KezekDiskStalled": ("kezek_disk_stalled", "1 0x29", "1x30"),
    "KezekUpkeepStopped": ("kezek_upkeep_time_seconds", "0+60x30", "0+60x5 300x24"),
    "KezekCheckFailing": ("kezek_upkeep_check_failing", "0x10 1x19", "1x30"),
    "KezekBackupBehind": ("kezek_follow_confirmed_time_seconds", "0+60x30", "0+60x3 180x26"),
    "KezekPlacesUnpublished": ("kezek_gateway_unpublished_place_age_seconds", "603600+60x30", "603700+60x30"),
    "KezekLate": ("kezek_due", "1 0x29", "1x30"),
    "KezekClock": ("kezek_clock_trusted", "1x30", "0x30"),
    "KezekClockOff": ("kezek_clock_off_seconds", "0x30", "-3600x30"),
    "KezekLedgerAhead": ("kezek_ledger_ahead_seconds", "0x30", "43200-60x30"),
    "KezekDiskFull": ("kezek_disk_full", "0x30", "1x30"),
    "KezekMemoryFull": ("kezek_memory_full", "0x30", "1x30"),
    "KezekPortalBehind": ("kezek_gateway_current", "0 1x29", "0x30"),
    "KezekDown": ("up", "0 1x29", "0x30"),
    "KezekQuorumLost": ("up", "0 1x29", "0x30"),
    "KezekNoApplications": ("kezek_gateway_pseudonyms_ready", "0 1x29", "0x30"),
    "KezekPseudonymsNotReady": ("kezek_gateway_pseudonyms_ready", "0 1x29", "0x30"),
    "KezekNotifierDown": ("kezek_gateway_notifier_up", "1x17 0x12", "0x30"),
    "KezekNotifierStalled": ("kezek_notifier_sending", "1x14 0x15", "0x30"),
    "KezekNotifierStoreDamaged": ("kezek_notifier_store_damage", "1x5 0x24", "0x10 1x19"),
    "KezekAddressesLost": ("kezek_notifier_subscriptions", "900x10 300x19", "12x10 0x19"),
    "KezekNotificationsRefused": ("kezek_notifier_failing", "0x10 1x19", "1x30"),
    "KezekNotificationBacklog": ("kezek_notifier_backlog", "24000x5 3x24", "21x30"),
    "KezekPopulationRegisterDown": ("kezek_gateway_population_register_up", "1x14 0x5 1x9", "0x30"),
    "KezekWitnessSilent": ("kezek_gateway_witness_silent_seconds", "80000+60x30", "86000+60x30"),
    "KezekWitnessFork": ("kezek_gateway_witness_fork", "1x5 0x24", "0x17 1x12"),
    "KezekNotReady": ("kezek_ready", "0 1x29", "0x30"),
    "KezekDamaged": ("kezek_damaged_index", "7x3 0x26", "7x30"),
    "KezekDiffers": ("kezek_digest_differs", "0x30", "1x30"),
    "KezekDiskErrors": ("kezek_append_failures_total", "3x30", "0x10 1x19"),
    "KezekDiskFailedEarlier": ("kezek_disk_failed_before_start", "0x30", "0x10 1x19"),
    "KezekImageNotSaved": ("kezek_image_failures_total", "3x30", "0x10 1x19"),
    "KezekSlowDisk": ("kezek_slow_syncs_total", "5x30", "5+3x30"),
    "KezekLedgerHeld": ("kezek_ledger_held_bytes", "4096x5 0x24", "4096x30"),
    "KezekAskersRefused": ("kezek_askers_refused_total", "900+1x30", "0+50x30"),
    "KezekLedgerLarge": ("kezek_ledger_large", "0x30", "1x30"),
}
ONE_FOR_ALL = {"KezekNoLeader", "KezekQuorumLost", "KezekNoApplications", "KezekNoWrites", "KezekNoGatewayWrites",
               "KezekPlacesUnpublished"}
# These need several series, and test_outages.py covers them.
OF_SEVERAL_SERIES = {"KezekRecipientsUnknown", "KezekAllGatewaysDown", "KezekNodesAbsent", "KezekGatewaysAbsent",
                     "KezekGatewayErrors", "KezekCertificate"}


class Alarms(unittest.TestCase):
    def setUp(self) -> None:
        self.rules = dict(re.findall(r"- alert: (\w+)\n(.*?)(?=\n\n|\n      - |\Z)", RULES.read_text(), re.DOTALL))

    def case(self, alarm: str, series: str, values: str, comes: bool) -> dict:
        severity, summary = re.search(r'severity: (\w+)}.*summary: "(.*)"', self.rules[alarm], re.DOTALL).groups()
        labels = {"job": "kezek", "severity": severity} | ({} if alarm in ONE_FOR_ALL else {"instance": "node1"})
        expected = [{"exp_labels": labels, "exp_annotations": {"summary": summary}}] if comes else []
        return {"interval": "1m", "input_series": [{"series": series + NODE, "values": values}],
                "alert_rule_test": [{"eval_time": "20m", "alertname": alarm, "exp_alerts": expected}]}

    def test_each_comes_when_it_should(self) -> None:
        self.assertEqual(set(self.rules), set(ALARMS) | OF_SEVERAL_SERIES)
        cases = [self.case(alarm, series, values, comes) for alarm, (series, well, ill) in ALARMS.items()
                 for values, comes in ((well, False), (ill, True))]
        cases += [self.case("KezekNotReady", "kezek_ready", "0 1 " * 15, True),
                  self.case("KezekNotReady", "kezek_ready", "1x12 0 1 1 0 1x13", False)]
        # A file vanishes. A mirror restarts and catches up, or it never reaches a node.
        confirmed = ALARMS["KezekBackupBehind"][0]
        cases += [self.case("KezekUpkeepStopped", "kezek_upkeep_time_seconds", "0+60x3 stale", True),
                  self.case("KezekBackupBehind", confirmed, "0+60x3 stale", True),
                  self.case("KezekBackupBehind", confirmed, "0+60x14 0x15", False),
                  self.case("KezekBackupBehind", confirmed, "0x30", True)]
        with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
            json.dump({"rule_files": [str(RULES)], "evaluation_interval": "1m", "tests": cases}, file)
            file.flush()
            done = subprocess.run([PROMTOOL, "test", "rules", file.name], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_guide_explains_each(self) -> None:
        guide = (ROOT / "docs/reference/alerts.md").read_text()
        self.assertEqual([alarm for alarm in self.rules if f"### `{alarm}`" not in guide], [])


if __name__ == "__main__":
    if PROMTOOL is None:
        print("promtool is not installed (apt install prometheus)")
        sys.exit(77)
    unittest.main()
