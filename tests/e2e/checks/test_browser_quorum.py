# SPDX-License-Identifier: MIT
"""A browser monitor from end to end: three probes with Chromium, a coordinator, a chat and the command line."""
import http.server
import struct
import threading

from kit.api import V1
from kit.browser_checks import link_in, picture_of, pictures_behind
from kit.browser_socket import BrowserSocket
from kit.names import Unbound
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Receiver


class Files(http.server.ThreadingHTTPServer):
    """Serves `files` at ADDRESS, and counts connections."""

    def __init__(self, lab: Lab, address: str) -> None:
        self.files: dict[str, tuple[str, str]] = {}
        self.connections = 0
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def setup(self) -> None:
                outer.connections += 1
                super().setup()

            def do_GET(self) -> None:
                kind, text = outer.files.get(self.path, ("text/plain", ""))
                self.send_response(200 if text else 404)
                self.send_header("Content-Type", kind)
                self.end_headers()
                self.wfile.write(text.encode())

            def log_message(self, *_: object) -> None:
                pass

        super().__init__((address, 0), Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()
        lab.closers.append(self.shutdown)


def size_of(jpeg: bytes) -> tuple[int, int]:
    """Height and width, from the segment that starts the frame."""
    at = 2
    while jpeg[at + 1] not in (0xc0, 0xc2):
        at += 2 + struct.unpack_from(">H", jpeg, at + 2)[0]
    height, width = struct.unpack_from(">HH", jpeg, at + 5)
    return height, width


@needs("netns", "root", "chromium", "slow", seconds=90)
def test_browser_quorum(lab: Lab) -> None:
    """A page whose script is missing is up for http and down for browser. The alert has the screenshot. The page reaches an allowed
    host, and not one at an address that the probes forbid. The alert closes when the script is back."""
    shop, cdn, intranet = (Files(lab, f"127.0.0.{n}") for n in (1, 2, 3))
    names = Unbound(lab, records={"shop.test": "127.0.0.1", "cdn.test": "127.0.0.2", "intranet.test": "127.0.0.3"}).run()
    images = (f"cdn.test:{cdn.server_port}", f"intranet.test:{intranet.server_port}", f"127.0.0.3:{intranet.server_port}")
    cdn.files["/a.svg"] = intranet.files["/a.svg"] = ("image/svg+xml", '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>')
    shop.files["/"] = ("text/html", '<!doctype html><link rel=icon href="data:,"><h1>Shop</h1><p id=app>Loading</p><script src=/app.js></script>' +
                       "".join(f"<img src=http://{host}/a.svg>" for host in images))
    chat = Receiver(lab, "chat")
    c = lab.coordinator(channels=[{"name": "chat", "slack": chat.url, "digest": "0s"}]).start()
    lab.trio(c, browser_socket=BrowserSocket(lab).path, allow=["127.0.0.1/32", "127.0.0.2/32"], name_servers=[names.address])
    url = f"http://shop.test:{shop.server_port}/"
    plain = lab.monitor(c, "plain", "http", url, interval="10s", timeout="10s")
    page = c.api.must("POST", f"{V1}/monitors", {
        "name": "page", "browser": url + "#/today", "interval": "1m", "quorum": {"seats": 3}, "request": {"hosts": ["*"]},
        "steps": [{"name": "offers", "expect": {"body_contains": "Offers #/today"}},
                  {"name": "more", "url": "#/all", "expect": {"body_contains": "Offers #/all"}}]})["id"]

    alert = wait_for(lambda: next((a for a in c.alerts(kind="down") if a["monitor"]["id"] == page), None), "the alert", 240)
    equal((c.state(page), c.state(plain)), ("down", "up"), "the states")
    equal(alert["reason"]["code"], "content.missing", "the reason")
    check(alert["reason"]["text"].startswith("step 'offers': "), f"the step in {alert['reason']}")
    check("app.js" in alert["reason"]["text"], f"the script, and not a refused image, in {alert['reason']}")
    failed = {r["url"]: r["error"] for r in alert["observed"]["failed_requests"]}
    equal(sorted(failed), sorted([f"{url}app.js", *(f"http://{host}/a.svg" for host in images[1:])]), "the failed requests")
    equal(failed[f"{url}app.js"], "status 404", "the error of the script")
    check("127.0.0.3" not in failed[f"http://{images[1]}/a.svg"], f"customers do not learn internal addresses: {failed}")

    jpeg = picture_of(c, alert["case"]).body
    check(min(size_of(jpeg)) >= 400 and jpeg.endswith(b"\xff\xd9"), f"a whole screenshot: {size_of(jpeg)}")
    equal(pictures_behind(c, link_in(lab, chat, alert["case"])), [jpeg], "the screenshot behind the message's link")
    check("app.js" in chat.deliveries[0].json["text"].replace("\u200b", ""), "the message names the script")
    print(lab.cli(c, "alert", "show", alert["case"]).stdout)

    shop.files["/app.js"] = ("text/javascript", "(onhashchange = () => app.textContent = 'Offers ' + location.hash)()")
    lab.wait_state(c, page, "up", 240)
    check(cdn.connections > 0, "the page has reached the allowed host")
    equal(intranet.connections, 0, "connections to the forbidden address")
    check('name="largest_paint"' in c.api.get("/metrics").body.decode(), "the paint time in the metrics")
