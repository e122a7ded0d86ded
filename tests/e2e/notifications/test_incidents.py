# SPDX-License-Identifier: MIT
"""Problems of the coordinator are reported, and resolved also after a restart. Scripted receivers stand in for PagerDuty and Slack."""
import socketserver
import threading

from kit.commands import keep_secrets, said
from lab import Lab, check, equal, free_port, stays, wait_for
from needs import needs
from peers import Receiver, Site


@needs("virtual")
def test_incidents(lab: Lab) -> None:
    """Channels that reject everything are reported to PagerDuty. After a kill -9, an incident is resolved when its channel is gone or works."""
    pager, chat, site = Receiver(lab, "pager"), Receiver(lab, "chat"), Site(lab)
    chat.answer = 413
    channels = [{"name": "pager", "pagerduty": "0123456789abcdef" * 2, "events_url": pager.url, "kinds": ["coordinator"]},
                *({"name": name, "slack": chat.url, "digest": "0s", "kinds": ["down", "regional"]} for name in ("kept", "removed"))]
    c = lab.coordinator(channels=channels).start()
    lab.trio(c)
    site.down()
    for i in range(3):
        lab.monitor(c, f"shop {i}", "http", f"{site.url}{i}")

    def incidents() -> dict[str, str]:
        return {d.json["dedup_key"].removeprefix("quorate-channel-"): d.json["event_action"] for d in pager.deliveries}

    def failing() -> set[str]:
        return {channel["name"] for channel in c.status()["outbox"]["channels"] if channel["problem"]}

    wait_for(lambda: incidents() == {"kept": "trigger", "removed": "trigger"}, "an incident for each channel", 60)
    equal(failing(), {"kept", "removed"}, "failing channels")
    status = lab.cli(c, "status").stdout
    check("HTTP status 413" in status, status)
    wait_for(lambda: c.status()["outbox"]["pending"] == 0, "an empty outbox")
    c.kill()
    c.configure(channels=channels[:2])
    c.start()
    wait_for(lambda: incidents()["removed"] == "resolve", "the end of the removed channel's incident", 60)
    stays(lambda: incidents()["kept"] == "trigger" and failing() == {"kept"}, "a restart does not repair a channel", 1)
    chat.answer = 200
    equal(lab.cli(c, "channel", "test", "kept").returncode, 0, "a test message")
    wait_for(lambda: incidents()["kept"] == "resolve", "the end of the repaired channel's incident")
    equal(failing(), set(), "failing channels")


class RejectsMail(socketserver.StreamRequestHandler):
    """A scripted mail server that answers 554 to every DATA command."""

    def handle(self) -> None:
        self.wfile.write(b"220 mail.example.test\r\n")
        for line in self.rfile:
            self.wfile.write({b"DATA": b"554 5.7.1 rejected\r\n", b"QUIT": b"221 bye\r\n"}.get(line[:4].upper(), b"250 ok\r\n"))


@needs("virtual")
def test_rejecting_channels(lab: Lab) -> None:
    """A mail channel that rejects everything is reported to the operator, and a chat of an organization to its other channel, too."""
    operator, chat, other, site = Receiver(lab), Receiver(lab, "chat"), Receiver(lab, "other"), Site(lab)
    chat.answer = 400
    server = socketserver.ThreadingTCPServer(("127.0.0.1", free_port()), RejectsMail)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    lab.closers.append(server.shutdown)
    mail = {"name": "mail", "email": ["ops@example.test"], "from": "quorate@example.test", "server": f"127.0.0.1:{server.server_address[1]}",
            "tls": "none", "digest": "0s"}
    c = lab.coordinator(channels=[operator.channel, mail], receivers={"allow": ["127.0.0.1/32"], "ports": [chat.port, other.port]}).start()
    for receiver in (chat, other):
        keep_secrets(lab, c, receiver)
    said(lab, c, "channel", "add", "chat", "slack={secret: acme/chat}", "digest=0s", "--org", "acme")
    said(lab, c, "channel", "add", "other", "webhook={secret: acme/other}", "secret={secret: acme/other-key}", "--org", "acme")
    lab.trio(c)
    site.down()
    for i in range(3):
        lab.monitor(c, f"shop {i}", "http", f"{site.url}{i}", organization="acme")
    for receiver, channel in ((operator, "mail"), (operator, "acme/chat"), (other, "acme/chat")):
        receiver.wait(f"the report about {channel}", 60, type="coordinator.degraded", channel=channel)
    equal(other.messages(channel="mail"), [], "reports about the operator's channel to an organization")
    equal({channel["name"] for channel in c.status()["outbox"]["channels"] if channel["problem"]}, {"mail", "acme/chat"}, "failing channels")
