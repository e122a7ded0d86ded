# SPDX-License-Identifier: MIT
"""The title of an error page reaches the operators' channels, unless it may be private."""
from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Nginx, Receiver, server

TITLE = "Database Error"


@needs("virtual")
def test_page_title(lab: Lab) -> None:
    """Two monitors get the same error page, and one of them logs in. Each channel has the title only if it may."""
    port = free_port()
    Nginx(lab, "nginx", [server(f"127.0.0.1:{port}", f"return 503 '<html><head><title>{TITLE}</title></head><body>db2 is gone</body>';")]).start(("127.0.0.1", port))
    settings: dict[str, tuple[str, dict[str, object], bool]] = {
        "chat": ("mattermost", {}, True), "push": ("ntfy", {}, True), "program": ("webhook", {}, True), "tool": ("webhook", {"format": "pager"}, True),
        "customer": ("mattermost", {"audience": "customer"}, False), "quiet-chat": ("mattermost", {"page_title": False}, False),
        "quiet-program": ("webhook", {"page_title": False}, False), "quiet-tool": ("webhook", {"format": "pager", "page_title": False}, False)}
    receivers = {name: Receiver(lab, name) for name in settings}
    c = lab.coordinator(channels=[{"name": name, kind: receivers[name].url, "digest": "0s", **keys} for name, (kind, keys, _) in settings.items()], wake_after="0s").start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo").start())
    lab.monitor(c, "public", "http", f"http://127.0.0.1:{port}/public")
    lab.monitor(c, "private", "http", f"http://127.0.0.1:{port}/private", request={"headers": {"X-Api-Key": "k3y-0123456789"}})

    for name, (_, _, has_title) in settings.items():
        for monitor in "public", "private":
            body = wait_for(lambda name=name, monitor=monitor: next((d.body.decode() for d in receivers[name].deliveries if f"/{monitor}".encode() in d.body), None),
                            f"the message about {monitor} in {name}", 60)
            equal(f"Page title: {TITLE}" in body, has_title and monitor == "public", f"the title of {monitor} in {name}")
            check("program" in name or "is gone" not in body, f"another part of the body in {name}")
    equal({a["monitor"]["name"]: TITLE in a["observed"]["body_excerpt"] for a in c.alerts(state="open")}, {"public": True, "private": True}, "the excerpts")
