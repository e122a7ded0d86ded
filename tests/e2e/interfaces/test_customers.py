# SPDX-License-Identifier: MIT
"""Several customers on one coordinator: files with a source, an export, choices of many monitors, quotas."""
from kit.commands import said
from lab import Lab, check, equal, write
from needs import needs

ACME = """
defaults: {{organization: acme, labels: {{tier: gold}}}}
monitors:
{}"""
TEXTS = """
monitors:
  - {name: "007", ping: 192.0.2.1, memo: "two\\nlines: here"}
  - {name: "true", tcp: "192.0.2.1:443", regions: [tokyo], expect: {port: closed}}
  - {name: mail, dns: example.com, request: {record: MX}, parents: ["007"]}
  - {name: shop, http: "https://shop.example.com/", expect: {body_contains: "it's: fine", status: [2xx]}}
  - {name: old, redirect: "http://a.example/", expect: {hops: [{status: 301, location: "https://a.example/"}]}}
"""


def sites(*names: str) -> str:
    return ACME.format("".join(f"  - {{name: {name}, tcp: '192.0.2.1:{i + 1}'}}\n" for i, name in enumerate(names)))


@needs(check=True, seconds=5)
def test_customers(lab: Lab) -> None:
    """A file's monitors go when they leave it; what is exported applies without a change; a filter chooses many monitors; a quota holds."""
    coordinator = lab.coordinator(quotas={"monitors": 4}).start()
    lab.regions(coordinator, ["tokyo"])
    acme, texts, copy = (lab.file(f"{name}.yml") for name in ("acme", "texts", "copy"))

    write(acme, sites("website", "shop", "mail"))
    write(texts, TEXTS)
    check("3 created" in said(lab, coordinator, "apply", "-f", acme, "--source", "git"), "acme's monitors")
    check("5 created" in said(lab, coordinator, "apply", "-f", texts), "those of the operator, two of the same names")

    exported = lab.cli(coordinator, "export").stdout
    write(copy, exported)
    check("0 created, 0 updated, 8 unchanged" in said(lab, coordinator, "apply", "-f", copy), "the export changes nothing")
    equal(lab.cli(coordinator, "export").stdout, exported, "a second export")

    write(acme, sites("website"))
    check("- remove     shop" in said(lab, coordinator, "apply", "-f", acme, "--source", "git", "--prune", "--dry-run"), "a dry run")
    refused = said(lab, coordinator, "apply", "-f", acme, "--source", "git", "--prune", "--prune-max", "1", code=1)
    check("2 of 3 monitors of source 'git' would be removed" in refused, refused)
    check("2 removed" in said(lab, coordinator, "apply", "-f", acme, "--source", "git", "--prune"), "what left the file")
    check("shop.example.com" in said(lab, coordinator, "monitor", "show", "shop"), "the operator's shop stays")

    write(acme, sites("website", "a", "b", "c", "d"))
    check("its quota is 4" in said(lab, coordinator, "apply", "-f", acme, code=1), "the quota")
    check("0 created, 0 updated, 5 unchanged" in said(lab, coordinator, "apply", "-f", texts), "others are not concerned")

    check("1 monitor matches; with --yes it is paused" in said(lab, coordinator, "monitor", "pause", "--label", "tier=gold", code=2), "nothing without --yes")
    said(lab, coordinator, "monitor", "pause", "--label", "tier=gold", "--yes")
    paused = said(lab, coordinator, "monitor", "list", "--state", "paused")
    check("website" in paused and "shop" not in paused, paused)
    said(lab, coordinator, "monitor", "remove", "--org", "default", "--yes")
    equal([m["name"] for m in coordinator.api.items("/api/v1/monitors")], ["website"], "what is left")


@needs(seconds=5)
def test_login_links(lab: Lab) -> None:
    """The login links of customers do not displace the operator's, which works once."""
    c = lab.coordinator().start()
    link = c.api.must("POST", "/api/v1/session/link")["url"].split("#link=")[1]
    for i in range(70):
        other = c.api.must("POST", "/api/v1/keys", {"name": f"key {i}", "organization": f"customer-{i}"})["secret"]
        c.api.must("POST", "/api/v1/session/link", key=other)
    equal([c.api.call("POST", "/api/v1/session", {"link": link}, key=None).status for _ in range(2)], [201, 403], "two uses of the first link")
