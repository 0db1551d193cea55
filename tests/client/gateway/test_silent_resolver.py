#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that the notifier blames a silent name server, and neither the push service nor the subscriber."""
import os
import unittest
from unittest import mock

from test_push_channel import KEYS, NotifyingTown

# isort: split
import names


class SilentResolver(unittest.TestCase):
    def test_the_name_server_is_named_whether_the_resolver_or_libcurl_gives_up_first(self) -> None:
        for options in "timeout:2 attempts:1", "timeout:30":
            with self.subTest(options), NotifyingTown() as town, names.silence():
                with mock.patch.dict(os.environ, RES_OPTIONS=options):
                    town.start_notifier("--push-services", "*.push.invalid")
                town.subscribe("push", "https://a.push.invalid/1", keys=KEYS)
                town.call_everybody()
                town.wait_for(lambda: "push_failed" in town.log())
                self.assertRegex(town.log(), "push_failed .*the name server")


if __name__ == "__main__":
    names.enter()
    unittest.main()
