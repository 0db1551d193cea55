# SPDX-License-Identifier: Apache-2.0
"""The exceptions of this package. Only `Refused` is final: after any other, a write may have taken effect."""
from typing import Any


class Error(Exception):
    """The base class of this package's exceptions."""


class SetupError(Error):
    """The URL or the key is wrong, or the key lacks its role. An operator must correct this."""


class Unavailable(Error):
    """No attempt got a final response. Repeat the request after `retry_after_s`, with the same request id."""

    def __init__(self, message: str, retry_after_s: int = 1) -> None:
        super().__init__(message)
        self.retry_after_s = retry_after_s


class RateLimited(Unavailable):
    """A rate limit lasts longer than the client waits. It may concern only one child or application."""


class Refused(Error):
    """The gateway's final refusal. A corrected write needs a new request id.

    Programs read `type`, and users read `title`. `problem` is the whole response, such as `now` after a 412.
    """

    def __init__(self, problem: dict[str, Any]) -> None:
        super().__init__(problem)
        self.problem = problem
        self.status: int = problem["status"]
        self.type: str = problem["type"]
        self.title: str = problem["title"]

    def __str__(self) -> str:
        return f"{self.status} {self.type}: {self.problem.get('detail', self.title)}"


class StartAgain(Refused):
    """A feed's cursor is no longer valid, usually because the ledger was restored from a backup."""

    @property
    def kept(self) -> int | None:
        """The last entry that the restore kept, or None if any entry may be lost."""
        kept: int | None = self.problem["now"]["kept"]
        return kept
