# SPDX-License-Identifier: MIT
"""Whatever others can write stays text on every page of the dashboard."""
import subprocess

from kit.api import V1
from kit.browser import Browser
from kit.dashboard import log_in
from lab import Lab, equal, free_port, wait_for
from needs import needs
from peers import Nginx, server

EVIL = "<img src=x onerror=owned=1>"
SCRIPT = "<script>owned=1</script>"


def evil_certificate(lab: Lab) -> list[str]:
    """Its own authority, with names that are elements of a page: [certificate, key]."""
    paths = [lab.file("evil.pem"), lab.file("evil.key")]
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "30", "-out", paths[0],
                    "-keyout", paths[1], "-subj", f"/O={EVIL}/CN={EVIL}", "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
    return paths


@needs("browser", seconds=60)
def test_dashboard_hostile(lab: Lab) -> None:
    """Names, memos, comments, bodies and certificates that are elements of a page, or scripts, are shown as they were written, and do nothing."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    port = free_port()
    body = f"default_type text/html; location / {{ return 200 '{EVIL}{SCRIPT}'; }}"
    Nginx(lab, "evil", [server(f"127.0.0.1:{port}", body, evil_certificate(lab))]).start(("127.0.0.1", port))
    lab.trio(coordinator)
    lab.wait_settled(coordinator)
    labels = {"tier": EVIL}
    shop = lab.monitor(coordinator, f"shop {EVIL}", "http", f"https://127.0.0.1:{port}/", request={"verify": False}, memo=SCRIPT, service=EVIL, labels=labels,
                       expect={"body_contains": "welcome"})
    case = wait_for(lambda: coordinator.alerts(kind="down"), "the alert", 90)[0]["case"]
    must("POST", f"{V1}/alerts/{case}/ack", {"comment": SCRIPT})
    must("POST", f"{V1}/maintenances", {"monitors": [shop], "for": "1h", "from": "2099-01-01T00:00:00Z", "reason": EVIL})
    lab.secret(must("POST", f"{V1}/keys", {"name": EVIL, "owner": SCRIPT})["secret"])
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    browser.wait_text("h1", f"shop {EVIL[:27]}", 60)
    pages = {"/": [EVIL], "/?q=shop": [EVIL], "/alerts": [EVIL], f"/alerts/{case}": [EVIL, SCRIPT, f"{EVIL}{SCRIPT}"], f"/monitors/{shop}": [EVIL, SCRIPT],
             "/probes": ["tokyo-1"], "/reports": [EVIL], "/settings/maintenance": [EVIL], "/settings/people": [EVIL], "/settings/log": [EVIL], "/new": ["Add a monitor"]}
    for path, words in pages.items():
        browser.open(f"http://127.0.0.1:{coordinator.port}{path}")
        for text in words:
            browser.wait_text("main", text, 60)
        found = browser.run("return [typeof owned, document.querySelectorAll('body img, body script, main iframe').length]")
        equal(found, ["undefined", 0], f"{path}: whether a script has run, and elements that others have made")
    browser.open(f"http://127.0.0.1:{coordinator.port}/monitors/{shop}")
    browser.wait_text(".chain", EVIL, 60)
    equal(browser.messages(), [], "breaches of the page's policy")
