# SPDX-License-Identifier: MIT
"""Keys in the query of a target: who may read them, and secrets in their place. The lab fails a test whose logs have one."""
import json
import secrets

from kit.api import MONITORS
from kit.providers import Alertmanager
from kit.released import NOW, Released
from lab import Lab, check, equal, stays, wait_for
from needs import needs
from peers import Receiver, Site

LOGIN = 'location = /moved { return 302 /login?next=$arg_api_key; } location = /login { return 503; }'


@needs("netns")
def test_url_keys_are_redacted(lab: Lab) -> None:
    """Two monitors whose names differ only by their keys fail behind a redirect that repeats the key. Only editors read the keys."""
    keys, hook, site = [lab.secret(secrets.token_hex(10)) for _ in range(2)], Receiver(lab), Site(lab, rules=LOGIN)
    c = lab.coordinator(channels=[hook.channel], log_level="debug").start()
    lab.trio(c)
    urls = [f"{site.url}moved?api_key={key}" for key in keys]
    ids = [lab.monitor(c, url, "http", url) for url in urls]
    hook.wait("both alerts", count=2, type="alert.opened")
    viewer = lab.secret(c.api.must("POST", "/api/v1/keys", {"name": "wall", "role": "viewer"})["secret"])
    paths = [MONITORS, "/api/v1/alerts", "/api/v1/overview", "/api/v1/export", f"{MONITORS}/{ids[0]}/explain", f"{MONITORS}/{ids[0]}/results"]
    read = {path: c.api.call("GET", path, key=viewer) for path in paths}
    equal({path: response.status for path, response in read.items()}, dict.fromkeys(paths, 200), "a viewer's requests")
    metrics = c.api.get("/metrics").body.decode()
    texts = {**{path: r.body.decode() for path, r in read.items()}, "metrics": metrics, "messages": json.dumps([d.json for d in hook.deliveries])}
    equal([place for place, text in texts.items() if any(key in text for key in keys)], [], "places with a key")
    equal(len({line for line in metrics.splitlines() if line.startswith("quorate_monitor_info{")}), 2, "series of the two monitors")
    equal(sorted(m["target"] for m in c.api.items(MONITORS)), sorted(urls), "the targets for an editor")
    refused = c.api.call("PUT", f"{MONITORS}/{ids[0]}", c.api.call("GET", f"{MONITORS}/{ids[0]}", key=viewer).json)
    check(refused.status == 422 and b"in place of a key" in refused.body, f"what a viewer has read: {refused}")
    for i, words in enumerate(([f"{site.url}a?x=1&token={keys[0]}"], ["--http", f"{site.url}b?token={keys[0]}&x=1"])):
        made = json.loads(lab.cli(c, "-o", "json", "monitor", "add", *words).stdout)
        equal(made["name"], f"{site.url}{'ab'[i]}?x=1", "the default name")


@needs("netns", "released")
def test_url_secrets(lab: Lab) -> None:
    """nginx gets the value percent-encoded, and a new one at once. So it does from a probe of the previous release."""
    value = lab.secret("a+b/" + secrets.token_hex(8))
    site = Site(lab, rules=f'location = /health {{ if ($arg_key != "a%2Bb%2F{value[4:]}") {{ return 403; }} return 200; }}')
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo", "osaka"])
    lab.wait_connected(c, lab.probe(c, "new", "tokyo").start(), Released().run(lab.probe(c, "old", "osaka")).start())
    target = site.url + "health?key={{secret:door}}"
    check(b"there is no secret 'door'" in c.api.call("POST", MONITORS, {"name": "shop", "http": target}).body, "a missing secret")
    c.api.must("PUT", "/api/v1/secrets/door", {"value": value})
    made = c.api.must("POST", MONITORS, {"name": "shop", "http": target, "interval": "1s", "quorum": {"seats": 2}})
    equal((made["target"], [w for w in made.get("warnings", []) if w["path"] == "target"]), (target, []), "the stored target")
    lab.wait_state(c, made["id"], "up")
    wait_for(lambda: [vote.get("verdict") for vote in c.explain(made["id"])["votes"]] == ["up", "up"], "the votes of both probes")
    steps = [{"name": "home"}, {"name": "health", "url": "/health?key={{secret:door}}"}]
    journey = c.api.must("POST", MONITORS, {"name": "steps", "journey": site.url, "steps": steps, "interval": "1s", "quorum": {"seats": 1}})
    lab.wait_state(c, journey["id"], "up")
    c.api.must("DELETE", f"{MONITORS}/steps")
    check(value[4:] not in json.dumps(c.api.items(f"{MONITORS}/shop/results")), "results have the value")
    equal(c.api.call("DELETE", "/api/v1/secrets/door").status, 422, "the removal of the secret")
    c.api.must("PUT", "/api/v1/secrets/door", {"value": "another one"})
    lab.wait_state(c, made["id"], "down")


@needs("netns", "peers", "released", "slow", seconds=20)
def test_url_keys_of_an_open_alert(lab: Lab) -> None:
    """An alert of the previous release stays one alert in Alertmanager after the upgrade. The next one has no key."""
    key, site, manager = secrets.token_hex(10), Site(lab), Alertmanager(lab, Receiver(lab, "people"), resolve_seconds=3600)
    manager.up()
    c = Released().run(lab.coordinator(channels=[{"name": "am", "alertmanager": manager.url, "repeat": "1s", "kinds": ["down"]}])).start()
    lab.trio(c)
    url = f"{site.url}?api_key={key}"
    shop = lab.monitor(c, url, "http", url)
    lab.wait_state(c, shop, "up")
    site.down()

    def instances() -> list[str]:
        return [alert["labels"]["instance"] for alert in manager.firing()]
    opened = wait_for(instances, "the alert", 60)
    c.stop()
    NOW.run(c).start()
    lab.wait_settled(c)
    stays(lambda: instances() == opened, "the same alert", 3)
    site.up()
    wait_for(lambda: not instances(), "its end", 60)
    site.down()
    wait_for(instances, "the next alert", 60)
    check(key not in json.dumps(manager.firing()), f"the next alert has the key: {manager.firing()}")
