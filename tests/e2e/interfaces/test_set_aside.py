# SPDX-License-Identifier: MIT
"""What a pruned organization leaves is set aside."""
from kit.api import V1
from kit.past import Site
from lab import Lab, check, equal
from needs import needs

FILE = """
organizations: [{name: acme}]
monitors: [{name: job, organization: acme, heartbeat: 1d}]
channels: [{name: ops, organization: acme, webhook: {secret: acme/hook}, secret: {secret: acme/key}}]
"""
APPLY = "apply -f - --source git --prune"
LEFT = ("secret acme/hook", "secret acme/key", "mute acme/unpaid", "maintenance acme/rebuild")


def owned(site: Site) -> list[int]:
    return [len(site.c.api.items(f"{V1}/{kind}")) for kind in ("secrets", "mutes", "maintenances")]


def pruned(site: Site) -> Site:
    site.quorate("secret set acme/hook", input=site.hook.url)
    site.quorate("secret set acme/key", input=site.hook.secret)
    site.quorate(APPLY, input=FILE)
    site.quorate("mute add --org acme --for 30d --reason unpaid")
    site.quorate("maintenance add --org acme --from 2199-01-05T00:00:00Z --for 1h --reason rebuild")
    for option, left in ((" --dry-run", [2, 1, 1]), ("", [0, 0, 0])):
        said = site.quorate(APPLY + option, input="monitors: []")
        check(all(f"- set aside  {one}\n" in said for one in LEFT) and "they return if source 'git'" in said, said)
        equal(owned(site), left, f"secrets, mutes and windows after apply{option}")
    return site


def restart(site: Site) -> None:
    site.c.kill()
    site.start()


def comes_back(site: Site) -> None:
    restart(site)
    equal(site.removed(), ["acme"], "removed organizations")
    check("acme" not in site.quorate("export --all"), "the export has nothing of it")
    said = site.quorate(APPLY, input=FILE)
    check(all(f"+ restore    {one}\n" in said for one in LEFT), said)
    restart(site)
    site.quorate("channel test acme/ops")  # the receiver verifies the signature
    equal(owned(site), [2, 1, 1], "secrets, mutes and windows after their return")


def is_deleted(site: Site) -> None:
    restart(site)
    equal(owned(site), [0, 0, 0], "secrets, mutes and windows of the namesake")
    site.quorate("org remove acme")
    check("there is no secret 'acme/hook'" in site.quorate(APPLY, input=FILE, status=1), "nothing returns")


def both_ways(site: Site) -> None:
    comes_back(pruned(site))
    site.quorate(APPLY, input="monitors: []")
    site.quorate("org set acme --title Another")
    equal(site.c.api.must("GET", f"{V1}/organizations/acme")["title"], "Another", "the organization that `org set` has created")
    is_deleted(site)


@needs("virtual")
def test_set_aside(lab: Lab) -> None:
    """The objects return with a file that needs them, across restarts, and a namesake gets none."""
    both_ways(Site(lab, False))


@needs("netns", "root", "servers", "slow", seconds=30)
def test_set_aside_postgresql(lab: Lab) -> None:
    """The same on PostgreSQL."""
    both_ways(Site(lab, True))


@needs(seconds=3)
def test_set_aside_secret_removed(lab: Lab) -> None:
    """A secret that is removed after its organization was pruned does not return."""
    site = pruned(Site(lab, False))
    site.quorate("secret remove acme/hook")
    site.quorate("secret remove acme/hook", status=1)
    restart(site)
    said = site.quorate(APPLY, input="organizations: [{name: acme}]")
    check("+ restore    secret acme/key\n" in said and "acme/hook" not in said, said)
