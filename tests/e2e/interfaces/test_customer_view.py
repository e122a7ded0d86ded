# SPDX-License-Identifier: MIT
"""What the key of an organization reads about the operator's probes and people (docs/monitors.md)."""
import json
import re
from types import SimpleNamespace

from kit.api import V1
from lab import Api, Lab, equal, wait_for
from needs import needs
from peers import Site, Stream

# Clients such as `quorate rehearse` match results with probes by name, and dashboards use the label `probe` of the metrics.
NAME_SHARED_PROBES = {"listProbes", "getProbe", "listResults", "getMetrics"}


@needs("virtual")
def test_customer_view(lab: Lab) -> None:
    """Of all GET operations, only those of probes and raw results name shared probes, and none has what the operator did with an alert."""
    c, site = lab.coordinator().start(), Site(lab)
    must, probes = c.api.must, lab.trio(c, suffix="rack")
    key = lab.secret(must("POST", f"{V1}/keys", {"name": "acme", "role": "admin", "organization": "acme"})["secret"])
    responder = lab.secret(must("POST", f"{V1}/keys", {"name": "Ken Night", "role": "responder"})["secret"])
    shop = lab.monitor(c, "shop", "http", site.url, organization="acme", memo="restart the cart", expect={"body_contains": "absent"})
    slo = must("POST", f"{V1}/objectives", {"name": "shop", "organization": "acme", "target": 50})["id"]
    case = wait_for(lambda: c.alerts(kind="down"), "the alert", 90)[0]["case"]
    must("POST", f"{V1}/alerts/{case}/ack", {"comment": "our own fault"}, key=responder)
    known = {"monitor": shop, "alert": case, "probe": probes[0].name, "region": must("GET", f"{V1}/probes/{probes[0].name}")["region"],
             "organization": "acme", "objective": slo}
    read: dict[str, str] = {}
    for path, methods in must("GET", f"{V1}/openapi.json")["paths"].items():
        if "get" in methods and not path.endswith("/stream"):
            response = c.api.get(re.sub(r"\{(\w+)\}", lambda name: known.get(name[1], "none"), path), key=key)
            read[methods["get"]["operationId"]] = response.body.decode(errors="replace")
    as_customer = SimpleNamespace(port=c.port, api=Api(c.port, key))
    for path in ("/stream", "/alerts/stream"):
        stream = Stream(as_customer, 0, V1 + path)
        stream.wait("the acknowledgement", lambda event: "alert.acknowledged" in str(event))
        read[path] = json.dumps(stream.events)
        stream.close()

    def having(*words: str) -> set[str]:
        return {operation for operation, text in read.items() if any(word in text for word in words)}

    equal(having(*(p.name for p in probes)), NAME_SHARED_PROBES, "the operations that name shared probes")
    equal(having("Ken Night", "our own fault"), set(), "the operations that have the responder or the comment")
    equal({"getMonitor", "getAlert"} - having("restart the cart"), set(), "the operations that lack the memo")
