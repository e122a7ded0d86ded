# SPDX-License-Identifier: MIT
"""Responses that never end, from a mock behind nginx, which speaks HTTP/2."""
import http.server
import threading

from kit.checks import Checks
from lab import equal, free_port
from needs import needs
from peers import Nginx, certificates, server

# The headers and the pieces of the body for each path. After them the connection stays open and silent.
STREAMS = {
    "/events": ({"Content-Type": "text/event-stream; charset=utf-8"}, [b": hello\n\n" * 300, b"data: al", b"ive 42\n\n"]),
    "/silent": ({"Content-Type": "text/event-stream"}, []),
    "/camera": ({"Content-Type": "multipart/x-mixed-replace; boundary=a"}, [b"--a\r\n"]),
    "/blind": ({"Content-Type": "multipart/x-mixed-replace; boundary=a"}, []),
    "/song": ({"Content-Type": "audio/mpeg", "Content-Length": "100"}, [b"ID3"]),
    "/page": ({"Content-Type": "text/html"}, [b"<p>alive"]),
}


@needs(seconds=8)
def test_http_streams(lab):
    """A stream is up as soon as all that is expected is known. A page or a file that stalls, or a camera without a picture, is not."""
    ended = threading.Event()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            headers, pieces = STREAMS[self.path]
            self.send_response(200)
            for name, value in headers.items():
                self.send_header(name, value)
            self.end_headers()
            try:
                for piece in pieces:
                    self.wfile.write(piece)
            except ConnectionError:  # the check has seen enough
                return
            ended.wait()

        def log_message(self, *_):
            pass

    listener = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=listener.serve_forever, daemon=True).start()
    lab.closers += [listener.shutdown, ended.set]
    plain, port = f"http://127.0.0.1:{listener.server_port}", free_port()
    _, cert, key = certificates(lab)
    proxy = f"listen 127.0.0.2:{port} ssl http2; location / {{ proxy_pass {plain}; proxy_buffering off; }}"
    Nginx(lab, "nginx", [server(f"127.0.0.1:{port}", proxy, (cert, key))]).start(("127.0.0.2", port))
    c = Checks(lab, allow=["127.0.0.0/8"])
    for path, words, reason in [
            ("/silent", [], "ok"), ("/camera", [], "ok"), ("/events", ["--body-contains", "alive"], "ok"),
            ("/events", ["--body-regex", r"alive \d+"], "ok"), ("/events", ["--body-not-contains", "alive"], "content.unwanted"),
            ("/events", ["--body-contains", "dead"], "http.timeout"), ("/events", ["--body-not-contains", "dead"], "http.timeout"),
            ("/blind", [], "http.timeout"), ("/song", [], "http.timeout"), ("/page", ["--body-contains", "alive"], "http.timeout")]:
        timeout = "1s" if reason == "http.timeout" else "20s"
        result, = c.result(plain + path, *words, "--timeout", timeout, status=0 if reason == "ok" else 2)
        equal(result["reason"], reason, f"{path} {words}")
    for words in ([], ["--body-contains", "alive"]):
        result, = c.result(f"https://localhost:{port}/events", "--connect-to", f"127.0.0.2:{port}", *words, status=0)
        equal(result["http_version"], "2", "the version")
