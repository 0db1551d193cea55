# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup invite administrator --territory N`.

The administrator of one territory may not replace its own key (R30b), so a one-time link cannot work. Its browser
generates the key instead, and this command gives that key the role.
"""
import re
import sys

from kezek_setup.base import paths
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import consent, keys, questions
from kezek_setup.parts import cluster


def parse_device(text: str) -> str:
    match = re.fullmatch(r"(?:https?://[^#]+#)?([0-9a-f]{64})(?:\W.*)?", "".join(text.split()).lower())
    if match is None:
        raise questions.Invalid('give the whole link that the browser shows after "Register this device". It has 64 '
                                "digits and letters after the #")
    return match[1]


def appoint(administrator: cluster.Cluster, domain: str, territory: int, link: str | None, is_confirmed: bool) -> None:
    names = [row["name"] for row in administrator.rows("territory", "list") if row["territory"] == territory]
    if not names:
        raise Failure(f"there is no territory {territory}. `{cluster.typed_command()} territory list` shows them, and "
                      f"{paths.MANUAL}/setup.md#add-the-territories describes how to add one")
    if link is None:
        say(f"Ask the administrator of {names[0]} to open https://{domain}/kk/staff, to register the device there,\n"
            "and to send you the link that appears.")
        if not sys.stdin.isatty():
            raise questions.Invalid("missing: --device LINK. On a terminal, this command asks for it")
    key_hash = questions.ask("Link", parse_device) if link is None else parse_device(link)
    consent.require([f"The device {keys.portal_digits(key_hash)} becomes an administrator of {names[0]} (territory "
                     f"{territory}). Compare these digits with its owner by telephone."], is_confirmed)
    administrator.run("actor", "add", "--role", "administrator", "--territory", str(territory), "--key-hash", key_hash)
    say(f"That device now administers {names[0]}.")
