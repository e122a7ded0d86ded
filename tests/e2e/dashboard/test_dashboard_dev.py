# SPDX-License-Identifier: MIT
"""The development server of `make web-dev`, on a copy of the dashboard's sources."""
import http.client
import os
import re
import shutil
import signal

from kit.api import V1
from kit.browser import Browser
from lab import ROOT, Child, Lab, check, equal, read, wait_for, write
from needs import needs


class Server(Child):
    ends = (-signal.SIGTERM,)


@needs("browser", "slow", seconds=15)
def test_dashboard_dev_server(lab: Lab) -> None:
    """Logging in, saving, the event stream and status pages work through it, and the page reloads after a change of a script or a text."""
    c = lab.coordinator().start()
    c.api.must("POST", f"{V1}/status-pages", {"name": "shop", "title": "Example Shop", "components": [{"name": "all", "services": ["shop"]}]})
    folder = shutil.copytree(os.path.join(ROOT, "coordinator/web"), lab.file("web"))
    os.symlink(os.path.join(ROOT, "build/web/node_modules"), os.path.join(folder, "node_modules"))
    server = Server(lab, "dev", ["node", f"{folder}/dev.mjs", f"{folder}/src", f"http://127.0.0.1:{c.port}", "0"]).start()
    url, port = wait_for(lambda: re.search(r"(http://127\.0\.0\.1:(\d+))/", server.text()), "the server's address", 60).groups()

    browser = Browser(lab)
    link = c.api.must("POST", f"{V1}/session/link", {})["url"]
    browser.open(f"{url}/#{lab.secret(link.partition('#')[2])}")
    browser.wait_run("the log-in", "return Boolean(document.querySelector('header nav'))")
    browser.run("""new EventSource('/api/v1/stream').onopen = () => { window.streams = true };
        fetch('/api/v1/regions', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"name": "tokyo"}' })""")
    wait_for(lambda: c.api.items(f"{V1}/regions"), "the saved region", 30)
    browser.wait_run("the event stream", "return window.streams")

    write(f"{folder}/src/app.jsx", read(f"{folder}/src/app.jsx") + "window.edited = true;\n")
    browser.wait_run("the changed script", "return window.edited")
    browser.open(f"{url}/reports")
    browser.wait_text("main", "Nothing was measured")
    words = f"{folder}/src/reports/words.en.js"
    write(words, read(words).replace("Nothing was measured", "Nobody measured"))
    browser.wait_text("main", "Nobody measured")
    equal([x for x in browser.messages() if "Content Security Policy" in x], [], "what the policy refuses")
    browser.open(f"{url}/s/shop")
    browser.wait_text("body", "Example Shop")

    def status(host: str) -> int:
        connection = http.client.HTTPConnection("127.0.0.1", int(port), timeout=30)
        lab.closers.append(connection.close)
        connection.request("GET", "/healthz", headers={"Host": host})
        return connection.getresponse().status

    equal((status("localhost"), status("other.example")), (200, 403), "requests for this host, and for another name")
    c.stop(30)
    equal(status("localhost"), 502, "a request while the coordinator is away")
    check(server.alive(), "the server has ended")
