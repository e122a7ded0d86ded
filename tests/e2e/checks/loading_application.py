# SPDX-License-Identifier: MIT
"""The application behind the real servers of test_loading.py. It is a mock, because the test decides each byte and each pause."""
import contextlib
import http.server
import socket
import ssl
import threading
import time
from typing import NamedTuple

from lab import Lab


class Response(NamedTuple):
    body: bytes
    type: str = "text/html"
    has_length: bool = True
    header_bytes: int = 0  # of additional headers
    pauses: tuple[tuple[int, float], ...] = ()  # offsets in the body, in order, each with the seconds to wait there
    tiny_chunks: bool = False  # each byte is a chunk
    fault: str = ""  # "stall" or "cut", in the middle of the body


def policy(size: int) -> str:
    """The value of a long header. HPACK makes it about a quarter smaller."""
    return ("script-src " + "assets.site.test " * size)[:size].strip()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: "Application"

    def handle(self) -> None:
        with contextlib.suppress(OSError):  # the client may leave at any time
            super().handle()

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path.startswith("/moved/"):
            self.send_response(307)
            self.send_header("Location", self.path.removeprefix("/moved"))
            self.send(Response(b"<p>moved</p>", has_length=False))
        else:
            self.send_response(200)
            self.send(self.server.responses[self.headers.get("X-Page", self.path)])

    do_POST = do_GET

    def send(self, response: Response) -> None:
        chunked = not response.has_length and self.request_version == "HTTP/1.1"
        self.send_header("Content-Type", response.type)
        self.send_header("Connection", "close")
        for start in range(0, response.header_bytes, 4000):
            self.send_header("Content-Security-Policy", policy(min(4000, response.header_bytes - start)))
        if response.has_length:
            self.send_header("Content-Length", str(len(response.body)))
        elif chunked:
            self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()

        def framed(piece: bytes) -> bytes:
            if chunked and response.tiny_chunks:
                return b"".join(b"1\r\n%c\r\n" % byte for byte in piece)
            return b"%x\r\n%s\r\n" % (len(piece), piece) if chunked and piece else piece

        body, sent = response.body[:len(response.body) // 2] if response.fault else response.body, 0
        for offset, seconds in response.pauses:
            self.wfile.write(framed(body[sent:offset]))
            time.sleep(seconds)
            sent = offset
        self.wfile.write(framed(body[sent:]) + (b"0\r\n\r\n" if chunked and not response.fault else b""))
        if response.fault == "stall":
            self.server.released.wait()

    def log_message(self, format: str, *args: object) -> None:
        pass


class Application(http.server.ThreadingHTTPServer):
    """Serves RESPONSES by their paths, and redirects /moved/PATH to /PATH. TLS is a certificate and its key."""
    request_queue_size = socket.SOMAXCONN

    def __init__(self, lab: Lab, address: str, responses: dict[str, Response], tls: tuple[str, str] | None = None) -> None:
        super().__init__((address, 0), Handler)
        self.responses, self.released = responses, threading.Event()
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*tls)
            self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        lab.closers += [self.shutdown, self.released.set]
