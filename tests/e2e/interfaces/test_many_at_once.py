"""Requests about all monitors, beside the same information read in the plain way."""
import json
import random
import re

from kit.api import V1
from lab import check, equal, free_port, wait_for
from needs import needs
from peers import Taker


def requests(c):
    return int(re.search(r"^quorate_api_requests_total (\d+)", c.api.get("/metrics").body.decode(), re.M)[1])


@needs("virtual", seconds=7)
def test_outages_of_all(lab):
    """Six of 450 monitors in two organizations have two outages each. Every page size gives what the list of each monitor has."""
    c, port = lab.coordinator().start(), free_port()
    lab.regions(c, ["one"])
    lab.wait_connected(c, lab.probe(c, "one-1", "one").start())
    c.api.must("POST", f"{V1}/organizations", {"name": "acme"})
    healthy = Taker(lab, "127.0.0.1").where
    monitors = [{"name": f"m{i}", "organization": "acme" if i % 2 else "default", "tcp": healthy, "interval": "1h"} for i in range(450)]
    for m in monitors[::75]:
        m.update(tcp=f"127.0.0.1:{port}", interval="1s", timeout="1s", alert={"flapping": {"changes": 0}})
    c.api.must("POST", f"{V1}/apply", {"monitors": monitors})
    listed = c.api.items(f"{V1}/monitors?limit=500")
    failing = [m for m in listed if m["target"] != healthy]

    def of(m):
        return c.api.items(f"{V1}/monitors/{m['id']}/outages")

    for n in 1, 2:
        wait_for(lambda: all(len(of(m)) == n for m in failing), "the outages", 30)
        first = c.api.must("GET", f"{V1}/reports/outages?limit={n}")
        seconds = of(failing[0])[0]["seconds"]
        wait_for(lambda: of(failing[0])[0]["seconds"] > seconds, "a later second")
        equal(c.api.must("GET", f"{V1}/reports/outages?cursor={first['next_cursor']}")["items"][0]["to"], None, "the end of an ongoing outage on a later page")
        server = Taker(lab, "127.0.0.1", port)
        wait_for(lambda: all(of(m)[0]["to"] for m in failing), "their ends", 30)
        if n == 1:
            server.close()
    expected = [{**o, "organization": m.get("organization", "default"), "monitor": m["name"], "monitor_id": m["id"]} for m in listed for o in of(m)]
    equal(len(expected), 12, "outages")
    for limit in 1, 2, 3, 12, 500:
        equal(c.api.items(f"{V1}/reports/outages?limit={limit}"), expected, f"in pages of {limit}")
    acme = [o for o in expected if o["organization"] == "acme"]
    equal(c.api.items(f"{V1}/reports/outages?organization=acme&limit=4"), acme, "of one organization")
    customer = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "acme", "role": "viewer", "organization": "acme"})["secret"])
    foreign = next(o for o in expected if o not in acme)["monitor_id"]
    for query, wanted in ("", acme), (f"cursor=99999999999.{foreign}", [o for o in acme if o["monitor_id"] > foreign]):
        equal([o["case"] for o in c.api.get(f"{V1}/reports/outages?{query}", key=customer).json["items"]], [o["case"] for o in wanted],
              f"with its key, and {query!r}")
    equal(c.api.get(f"{V1}/reports/outages?cursor=5").status, 400, "with another list's cursor")
    before = requests(c)
    equal(json.loads(lab.cli(c, "report", "outages", "--output", "json").stdout)["items"], expected, "the command")
    equal(requests(c) - before, 2, "its request, and one for the count")


@needs(seconds=10)
def test_metrics_with_gzip(lab):
    """A large scrape has the same series with gzip, and a viewer reads no key of a URL in either."""
    c, key, rng = lab.coordinator().start(), lab.secret("5f0c1d9be2a84736c1aa"), random.Random(1)
    monitors = [{"name": rng.randbytes(64).hex(), "http": f"http://192.0.2.1:{i + 1}/?api_key={key}",
                 "labels": {"wiki": f"https://wiki.example/?api_key={key}"}}
                for i in range(5000)]
    c.api.must("POST", f"{V1}/apply", {"monitors": monitors}, timeout=60)
    viewer = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "prometheus", "role": "viewer"})["secret"])
    plain, packed = (c.api.get("/metrics", key=viewer, headers={"Accept-Encoding": wanted}) for wanted in ("gzip;q=0", "gzip"))
    equal([r.headers.get("Content-Encoding") for r in (plain, packed)], [None, "gzip"], "the encodings")
    check(len(plain.body) > 1 << 20, "more than one part")
    series = [[line.rpartition(" ")[0] for line in text.decode().splitlines()] for text in (plain.body, packed.body)]
    check(series[0] == series[1], "the series are the same")
    check(any("wiki.example" in line for line in series[1]) and not any(key in line for line in series[1]), "the label, without its key")
