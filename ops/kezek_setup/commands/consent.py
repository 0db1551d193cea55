# SPDX-License-Identifier: Apache-2.0
"""Says what a change will do, and asks before one that families or staff will notice."""
import argparse
import sys
import textwrap

from kezek_setup.base.system import Failure, say
from kezek_setup.commands import questions


def add_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--yes", action="store_true", help="Do not ask for confirmation.")


def parse_answer(text: str) -> str:
    if text.lower() not in ("y", "yes", "n", "no"):
        raise questions.Invalid("type yes or no")
    return text.lower()[0]


def announce(consequences: list[str]) -> None:
    for sentences in consequences:
        say(textwrap.fill(sentences, 100, initial_indent="- ", subsequent_indent="  ", break_long_words=False,
                          break_on_hyphens=False))


def require(consequences: list[str], is_confirmed: bool, is_released: bool = False) -> None:
    """Fails unless the operator agrees. Do not hold the lock of the state, because the upkeep would wait too.

    Without a terminal, a command line that IS_RELEASED goes on as it always did, and any other needs --yes.
    """
    announce(consequences)
    if is_confirmed or (is_released and not sys.stdin.isatty()):
        return
    if not sys.stdin.isatty():
        raise questions.Invalid("missing: --yes. On a terminal, this command asks for confirmation")
    if questions.ask("Continue? Type yes or no", parse_answer) != "y":
        raise Failure("nothing was changed")
