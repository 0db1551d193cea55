# SPDX-License-Identifier: Apache-2.0
"""An HTTP server on a loopback port, which a test uses as a faulty gateway or as a proxy of a real one."""
import contextlib
import http.client
import http.server
import threading
import typing


class Request(typing.NamedTuple):
    method: str
    path: str
    headers: dict[str, str]
    body: bytes | None


class Reply(typing.NamedTuple):
    status: int
    headers: dict[str, str]
    body: bytes


def forward(request: Request, port: int) -> Reply | None:
    """Returns None if nothing responds at that port."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as connection:
        try:
            connection.request(request.method, request.path, request.body, request.headers)
            response = connection.getresponse()
            headers = {name: value for name, value in response.getheaders() if name != "Transfer-Encoding"}
            return Reply(response.status, headers, response.read())
        except (OSError, http.client.HTTPException):
            return None


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])) if self.command == "POST" else None
        request = Request(self.command, self.path, dict(self.headers), body)
        self.server.requests.append(request)
        if reply := self.server.respond(request):
            with contextlib.suppress(OSError):  # The test may have killed the client.
                self.send_response_only(reply.status)
                for name, value in reply.headers.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(reply.body)

    do_POST = do_GET


class LocalServer(http.server.ThreadingHTTPServer):
    """`respond` returns the reply to a request, or None to close the connection without one."""

    def __init__(self, respond: typing.Callable[[Request], Reply | None]) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.respond, self.url = respond, f"http://127.0.0.1:{self.server_port}"
        self.requests: list[Request] = []
        threading.Thread(target=self.serve_forever, args=(0.01,)).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()
