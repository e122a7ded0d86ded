# SPDX-License-Identifier: MIT
"""A site that works for its visitors is up for every check type, and one that does not is down."""
import os
import re

from kit.matrix import Matrix
from kit.matrix_columns import COLUMNS, NAME, OTHERS, PAGE, PROXY, TLS
from kit.matrix_lab import ALIVE, GREETING, NEEDS, SILENT, SILENT6, World, in_parallel, require_none
from kit.matrix_rows import AAAA_FIRST, SIGN_ON, all_rows
from lab import ROOT, check, equal, read, wait_for
from needs import needs
from peers import Nginx, Receiver, server

# A type that accepts the option needs a column with the trait, or it would miss the rows for that trait.
TRAIT_OF_OPTION = {"request.verify": TLS, "request.proxy": PROXY, "request.other_hosts": OTHERS, "expect.allow_downgrade": PAGE}


def types_with(trait):
    return {column.type for column in COLUMNS.values() if trait in column.traits}


def types_accepting(option):
    reference = read(os.path.join(ROOT, "docs/reference/monitor-options.md"))
    return set(re.search(rf"^\| `{re.escape(option)}` .*?\*Only for (.*?)\.\*", reference, re.M)[1].split(", "))


@needs(*NEEDS, "chromium", "apache", "decoder", seconds=70, limit=1800)
def test_matrix(lab):
    """Each condition of a target gives every check type the verdict of a reference program. ROWS=REGEX selects conditions."""
    world = World(lab)
    rows = [row for row in all_rows(world) if re.search(os.environ.get("ROWS", ""), row.condition)]
    check(rows, "ROWS matches no condition")
    matrix = Matrix(world.start(browser=True), full=os.environ.get("FULL") == "1")
    equal(types_with(NAME), set(world.types()), "the check types that have a column")
    for option, trait in TRAIT_OF_OPTION.items():
        equal(types_accepting(option) - types_with(trait), set(), f"the types that accept {option} and have no column with {trait}")
    print(f"    {len(rows)} rows, {sum(len(row.columns(matrix.full)) for row in rows)} cells")
    require_none(in_parallel(matrix.problems, rows, 20) + world.invalid_results())


@needs(*NEEDS, "slow", seconds=70)
def test_awkward_site(lab):
    """An HTTPS site whose IPv6 and first IPv4 address are silent, and which redirects to a URL of 8 kB, stays up for three probes.
    When it stops, exactly one alert opens."""
    world = World(lab)
    host = world.name("awkward", SILENT6, SILENT, ALIVE, fault=AAAA_FIRST)
    world.start()
    site = Nginx(lab, "site", [server(f"{ALIVE}:8443", f'large_client_header_buffers 4 16k; {SIGN_ON} location = / {{ return 200 "{GREETING}"; }}', world.good)])
    site.start((ALIVE, 8443))
    receiver = Receiver(lab)
    c = lab.coordinator(channels=[receiver.channel]).start()
    probes = lab.trio(c, env=world.env, allow=world.conf["allow"])
    lab.wait_settled(c)
    # The quorum and the alert have their defaults. Each check of the stopped site waits for its timeout, because of the silent addresses.
    monitor = c.api.must("POST", "/api/v1/monitors", {"name": "shop", "type": "http", "target": f"https://{host}:8443/account", "interval": "10s",
                                                      "timeout": "10s", "expect": {"follow": True, "body_contains": GREETING}})["id"]

    def results():
        return c.api.items(f"/api/v1/monitors/{monitor}/results")

    def each_has(count, wanted):
        found = [r["probe"] for r in results() if wanted(r)]
        return all(found.count(probe.name) >= count for probe in probes)

    wait_for(lambda: each_has(3, lambda r: True), "three results of each probe", 120)
    equal({(r["verdict"], r["address"]) for r in results()}, {("up", f"{ALIVE}:8443")}, "the results while the site works")
    check(any(SILENT in r["detail"] and SILENT6 in r["detail"] for r in results()), f"the silent addresses are in the evidence: {results()[0]}")
    equal((c.state(monitor), c.alerts(), receiver.deliveries), ("up", [], []), "the state, the alerts and the notifications")

    site.stop()
    receiver.wait("the alert", 120, type="alert.opened")
    wait_for(lambda: each_has(3, lambda r: r["verdict"] == "down"), "three failures of each probe", 120)
    equal([(a["kind"], a["severity"]) for a in c.alerts()], [("down", "critical")], "the alerts")
    equal([(d.type, d.alert["kind"]) for d in receiver.messages()], [("alert.opened", "down")], "the notifications")
