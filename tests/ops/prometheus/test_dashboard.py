#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A Prometheus that watches a real node and a real portal has data for each query of the dashboard and of the alarms."""
import json
import pathlib
import re
import shutil
import subprocess
import sys
import unittest
import urllib.error
import urllib.parse
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/client/gateway"))

import portal  # noqa: E402
from notify.notifying_town import NotifyingTown  # noqa: E402

PROMETHEUS = shutil.which("prometheus")
RULES = ROOT / "ops/prometheus/alarms.yml"
WITNESS_KEY = "witness.example.kz+2faca169+BFDnIeScAT8Axiz1nyFjVCqdjfAkZO/rYV0xBRsP3cMm"
DASHBOARD = json.loads((ROOT / "ops/prometheus/dashboard.json").read_text())


class Dashboard(unittest.TestCase):
    def start(self, town: portal.Town) -> None:
        self.port = portal.cluster.free_ports(1)[0]
        targets = [f"127.0.0.1:{town.nodes[1].admin}", f"127.0.0.1:{town.port}"]
        configuration = town.directory / "prometheus.yml"
        configuration.write_text(json.dumps({
            "global": {"scrape_interval": "500ms", "scrape_timeout": "500ms"}, "rule_files": [str(RULES)],
            "scrape_configs": [{"job_name": "kezek", "static_configs": [{"targets": targets}]}]}))
        with (town.directory / "prometheus.log").open("w") as log:
            town.processes["prometheus"] = subprocess.Popen(
                [PROMETHEUS, f"--config.file={configuration}", f"--storage.tsdb.path={town.directory / 'series'}",
                 f"--web.listen-address=127.0.0.1:{self.port}"], stderr=log)
        town.wait_for(lambda: not portal.cluster.is_free(self.port))

    def has_data(self, query: str) -> bool:
        query = query.replace("$__rate_interval", "10s")
        address = f"http://127.0.0.1:{self.port}/api/v1/query?" + urllib.parse.urlencode({"query": query})
        try:
            with urllib.request.urlopen(address, timeout=60) as answer:
                return bool(json.load(answer)["data"]["result"])
        except urllib.error.HTTPError as error:
            if error.code != 503:  # it still starts
                raise
            return False

    def test_each_query_has_data(self) -> None:
        queries = [target["expr"] for panel in DASHBOARD["panels"] for target in panel.get("targets", [])]
        # An alert's query has no data while all is well, but each of its metrics has.
        # This town has no upkeep, no backup and no second voter.
        queries += sorted(set(re.findall(r"\bkezek_(?!upkeep_|follow_|gateway_voter_)\w+(?:{.*?})?", RULES.read_text())))
        self.assertGreater(len(queries), 20)
        town = NotifyingTown()
        log_key = town.directory / "log-key"
        subprocess.run([portal.KEZEK, "--key", log_key, "key", "show"], check=True, capture_output=True)
        town.options += ["--population-program", "/bin/true", "--log-key", str(log_key), "--log-origin", "kezek.example.kz",
                         "--witness", f"{WITNESS_KEY} http://127.0.0.1:{town.port}"]
        with town:
            town.start_notifier()
            self.start(town)
            for query in queries:
                portal.cluster.wait_for(lambda query=query: self.has_data(query), what=f"data for {query}")


if __name__ == "__main__":
    if PROMETHEUS is None:
        print("prometheus is not installed (apt install prometheus)")
        sys.exit(77)
    unittest.main()
