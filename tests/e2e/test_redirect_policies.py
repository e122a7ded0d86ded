# SPDX-License-Identifier: MIT
"""The options for redirects and credentials (docs/limits.md) on released probes."""
from lab import equal, free_port, wait_for
from needs import needs
from released import NOW, Released, each_version, joined


@needs("older")
def test_redirect_policies_released_probes(lab):
    """A probe that would ignore allow_downgrade or credential_hosts does not vote; without them it does."""
    def test(lab, version):
        port = free_port()
        c = lab.coordinator(door={"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]}).start()
        lab.regions(c)
        joined(lab, c, NOW, Released(version))
        url = f"http://127.0.0.1:{c.port}/"
        downgrade, hosts = {"expect": {"allow_downgrade": True}}, {"request": {"credential_hosts": ["www.example.test"]}}
        steps = {"steps": [{"name": "first"}]}
        cases = [("http", {}, True), ("http", downgrade, False), ("http", hosts, False), ("redirect", downgrade, True), ("redirect", hosts, False),
                 ("journey", steps, True), ("journey", {**steps, **downgrade}, False), ("journey", {**steps, **hosts}, False)]
        if version == "0.1.0":  # it has no journeys
            cases = [case for case in cases if case[0] != "journey"]
        monitors = [lab.monitor(c, f"case {i}", kind, url, **options) for i, (kind, options, _) in enumerate(cases)]
        for monitor, (kind, options, votes) in zip(monitors, cases):
            def as_expected():
                reasons = [v.get("reason") for v in c.explain(monitor)["votes"]]
                return len(reasons) == 3 and all(r in ("ok", "http.status") if votes else r == "internal.unsupported" for r in reasons)

            wait_for(as_expected, f"three results of {kind} with {options}")
        lab.cli(c, "-o", "json", "monitor", "add", "typed", f"127.0.0.1:{c.port}/")
        equal(c.api.must("GET", "/api/v1/monitors/typed")["expect"], {"follow": True}, "the options of a typed target")

    each_version(lab, test, without="request.credential_hosts")
