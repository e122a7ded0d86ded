# SPDX-License-Identifier: MIT
"""Messages say what is true, and no more than their readers may know."""
import copy
import http.server
import json
import threading

from kit.api import V1
from lab import Api, Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver, Site, Stream


def mock_alertmanager(lab: Lab) -> tuple[int, list[str]]:
    """A mock that keeps each request as it was sent, which a real Alertmanager does not show. Returns its port and the bodies."""
    bodies: list[str] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            bodies.append(self.rfile.read(int(self.headers["content-length"])).decode())
            self.send_response(200)
            self.end_headers()

        def log_message(self, *_):
            pass

    server = http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Handler)
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    lab.closers.append(server.shutdown)
    return server.server_port, bodies


@needs("virtual")
def test_messages_of_customers(lab: Lab) -> None:
    """The API, the stream and a channel of a customer have the same alert, without the operator's notes; times are in the customer's zone."""
    operator, hook = Receiver(lab, "ops"), Receiver(lab, "hook")
    port, repeated = mock_alertmanager(lab)
    coordinator = lab.coordinator(channels=[operator.channel], receivers={"allow": ["127.0.0.1/32"], "ports": [hook.port, port]}).start()
    must = coordinator.api.must
    equal(lab.cli(coordinator, "org", "add", "acme", "--zone", "Asia/Tokyo").returncode, 0, "exit code of org add")
    customer = copy.copy(coordinator)
    customer.api = Api(coordinator.port, lab.secret(must("POST", f"{V1}/keys", {"name": "acme", "role": "admin", "organization": "acme"})["secret"]))
    customer.api.must("PUT", f"{V1}/secrets/hook", {"value": lab.secret(hook.url)})
    customer.api.must("PUT", f"{V1}/secrets/am", {"value": f"http://127.0.0.1:{port}"})
    channels = [{"name": "hook", "webhook": {"secret": "acme/hook"}}, {"name": "am", "alertmanager": {"secret": "acme/am"}, "repeat": "1s"}]
    customer.api.must("PUT", f"{V1}/receivers/acme", {"channels": channels})
    stream = Stream(customer)
    lab.closers.append(stream.close)
    lab.trio(coordinator)
    site = Site(lab)
    site.down()
    lab.monitor(coordinator, "shop", "http", site.url, organization="acme", memo="Runbook 7")
    case = hook.wait("the alert", 60, kind="down").alert["case"]
    must("POST", f"{V1}/alerts/{case}/ack", {"comment": "the same switch as globex"})

    whole = operator.wait("the acknowledgement", type="alert.acknowledged")
    sent = hook.wait("the acknowledgement", type="alert.acknowledged")
    for note in ("globex", "acknowledged_by", whole.alert["votes"][0]["probe"]):
        check(note in whole.body.decode() and note not in sent.body.decode(), f"only the operator gets '{note}': {sent.body!r}")
    check(" JST\n" in sent.json["text"] and "Memo: Runbook 7" in sent.json["text"], sent.json["text"])
    equal(sent.alert.pop("time_zone"), "Asia/Tokyo", "the zone in the message")
    present = customer.api.must("GET", f"{V1}/alerts/{case}")  # has the regions of now, and not those of the event
    equal({**sent.alert, "regions": None}, {**present, "regions": None}, "the channel and the API")
    equal(sent.alert, stream.wait("the acknowledgement", lambda e: e[2]["type"] == "alert.acknowledged")[2]["data"], "the channel and the stream")
    before = len(repeated)
    wait_for(lambda: len(repeated) >= before + 3, "open alerts to be sent again", 30)
    check(" JST" in repeated[-1] and not any("globex" in body for body in repeated), repeated[-1])


@needs("virtual")
def test_messages_delayed(lab: Lab) -> None:
    """An alert that opens or closes long after its confirmation has the votes that justify it. A change of the monitor is no recovery."""
    hook = Receiver(lab)
    coordinator = lab.coordinator(channels=[hook.channel]).start()
    lab.trio(coordinator)
    site, other = Site(lab), Site(lab, "other")
    late = lab.monitor(coordinator, "late", "http", site.url, alert={"after": "15s", "recovered_after": "15s", "flapping": {"changes": 0}})
    moved = lab.monitor(coordinator, "moved", "http", site.url)
    for monitor in (late, moved):
        lab.wait_state(coordinator, monitor, "up")
    lab.wait_settled(coordinator)

    def message(name: str, state: str):
        return wait_for(lambda: [d for d in hook.messages(kind="down", state=state) if d.alert["monitor"]["name"] == name],
                        f"the {state} alert of {name}", 60)[0]

    site.down()
    opened = message("late", "open")
    check(opened.alert["quorum"]["counted"]["down"] >= 2 and "Seen from" in opened.json["text"], json.dumps(opened.json))
    message("moved", "open")
    path = f"{V1}/monitors/{moved}"
    coordinator.api.must("PUT", path, {**coordinator.api.must("GET", path), "target": other.url})
    text = message("moved", "closed").json["text"]
    check(text.startswith("The alert about moved is closed") and "the monitor was changed" in text, text)
    site.up()
    closed = message("late", "closed")
    check(closed.alert["recovery"]["quorum"]["counted"]["up"] >= 2 and "works again" in closed.json["text"], json.dumps(closed.json))
