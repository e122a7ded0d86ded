# SPDX-License-Identifier: MIT
"""Keys in the URLs of a monitor: who may read them, and secrets in their place. The lab fails a test whose logs have one."""
import base64
import http.client
import json
import os
import re
import subprocess
import time
import urllib.parse

from kit.api import MONITORS, V1
from kit.providers import Alertmanager
from kit.released import NOW, Released
from lab import BUILD, check, equal, stays, wait_for, write
from needs import needs
from peers import Receiver, Site

KEYS = {"named": "17|Vq7mK2xR9tLw4ZpB8nYc", "azure": "k3Jd9sLq0XbT%2BwPz7mVeR1aYc5NuHg%3D%3D", "path": "9f2c41d7be03a5586c1e7f90d2b4a638"}
FORMS = {"named": "moved?access_token={}", "azure": "moved?code={}", "path": "moved/{}/health"}
PARTS = ["K2xR9tLw4ZpB", "wPz7mVeR1aYc", "be03a5586c1e", "s1gn3dByTheS1te", "=pin7"]  # what no encoding changes
LINK = "https://meet.example.org/j/1?pwd=AbCdEf123456"
# A login page gets the URL, and shows it.
LOGIN = ('location /moved { return 302 "/login?Signature=s1gn3dByTheS1te&next=$request_uri"; } '
         'location = /login { return 503 "log in for $request_uri"; }')


def add_failing(lab, c, site):
    """Monitors with their keys wherever a person can write one, and objects that name them. Returns their URLs and ids by the form of the key."""
    urls = {form: site.url + FORMS[form].format(key) + "&pw=pin7" * (form == "named") for form, key in KEYS.items()}
    ids = {form: lab.monitor(c, url, "http", url, timeout="10s", interval="10s", service="shop", memo=f"Try {url} with {KEYS[form]}. Call {LINK}",
                             labels={"url": url}, external_id="id of " + KEYS[form]) for form, url in urls.items()}
    lab.monitor(c, "child", "http", site.url, parents=[urls["path"]])
    later = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 86400))
    c.api.must("POST", f"{V1}/maintenances", {"monitors": [*urls.values()], "from": later, "for": "1h"})
    c.api.must("POST", f"{V1}/objectives", {"name": "shop", "target": "99%", "monitors": [*urls.values()]})
    c.api.must("POST", f"{V1}/status-pages", {"name": "shop", "components": [{"name": "Shop", "monitors": [*urls.values()]}]})
    wait_for(lambda: len(c.alerts(kind="down")) == len(urls), "the alerts", 60)
    for alert in c.alerts(kind="down"):
        form = next(form for form, monitor in ids.items() if monitor == alert["monitor"]["id"])
        c.api.must("POST", f"{V1}/alerts/{alert['id']}/comment", {"comment": f"I tried {urls[form]} and joined {LINK}"})
    return urls, ids


def replayed_events(c, key):
    connection = http.client.HTTPConnection("127.0.0.1", c.port, timeout=60)
    connection.request("GET", f"{V1}/alerts/stream?last_event_id=0", headers={"Authorization": "Bearer " + key})
    response, text = connection.getresponse(), ""
    while text.count("I tried") < len(KEYS):
        text += response.readline().decode()
    connection.close()
    return text


def read_everything(c, key, ids):
    """What KEY gets from each operation that reads, by its path."""
    alerts = [alert["id"] for alert in c.alerts(kind="down")]
    values = {"monitor": [*ids.values(), "child"], "alert": alerts, "reference": ["monitor", "label"], "page": ["shop"], "objective": ["shop"],
              "probe": ["tokyo-1"], "region": [r["name"] for r in c.api.items(f"{V1}/regions")], "organization": ["default"]}
    paths = [f"{V1}/alerts?state=any&lang=ja", f"{V1}/export?omissions=true", f"{V1}/overview/figures?regions=true&ids={','.join(ids.values())}",
             f"{V1}/reports/availability?by=label", *(f"{MONITORS}/{url[:-1]}" for url in ("127.0.0.1%2Fmoved", "id%20of%20x"))]
    for path, operations in c.api.must("GET", f"{V1}/openapi.json")["paths"].items():
        names = re.findall(r"{(\w+)}", path)
        if "get" in operations and path.startswith((V1, "/metrics")) and "stream" not in path and "openapi" not in path and len(names) < 2:
            paths += [path.replace("{%s}" % names[0], value) for value in values.get(names[0], [])] if names else [path]
    read = {path: c.api.get(path, key=key) for path in paths}
    read |= {path: c.api.call("POST", path, {}, key=key) for path in (f"{V1}/alerts/{alert}/preview" for alert in alerts)}
    check(sum(response.status == 200 for response in read.values()) > 60, "most requests succeed")
    return {**{path: response.body.decode() for path, response in read.items()}, "events": replayed_events(c, key)}


def leaks(texts, parts=PARTS):
    return {place: text[max(0, text.index(part) - 150):text.index(part) + 20] for place, text in texts.items() for part in parts if part in text}


def key_of(lab, c, role):
    return lab.secret(c.api.must("POST", f"{V1}/keys", {"name": role, "role": role})["secret"])


@needs("netns", seconds=10)
def test_url_keys_are_redacted(lab):
    """Monitors with keys of each form fail behind a redirect that repeats the key. Only editors read the keys, and other links stay."""
    hook, chat, dead, site = Receiver(lab), Receiver(lab, "chat"), Receiver(lab, "dead"), Site(lab, rules=LOGIN)
    dead.answer = 410
    lab.secrets |= set(PARTS)
    c = lab.coordinator(channels=[hook.channel, dead.channel, {"name": "chat", "slack": chat.url, "digest": "0s"}], log_level="debug").start()
    lab.trio(c)
    urls, ids = add_failing(lab, c, site)
    viewer, responder = key_of(lab, c, "viewer"), key_of(lab, c, "responder")
    wait_for(lambda: sum("I tried" in json.dumps(d.json) for d in chat.deliveries) == len(ids), "the comments in the chat", 60)
    texts = {"webhook": json.dumps([d.json for d in hook.deliveries]), "chat": json.dumps([d.json for d in chat.deliveries])}
    texts |= {link: c.api.get(link, key=None).body.decode() for link in re.findall(r"/ack/[\w-]+", texts["chat"])}
    equal([place for place, text in texts.items() if LINK not in text], [], "places without the link that a person wrote")
    texts |= {f"responder {path}": text for path, text in read_everything(c, responder, ids).items()} | read_everything(c, viewer, ids)
    texts["check"] = json.dumps(c.api.must("POST", f"{MONITORS}/{ids['azure']}/check", key=responder))
    texts["metrics of an editor"] = c.api.get("/metrics").body.decode()
    equal(leaks(texts), {}, "places with a key")
    check(all(LINK in texts[path] for path in (MONITORS, f"{V1}/alerts", "events")), "a viewer reads the link")
    equal({m["target"] for m in c.api.items(MONITORS)}, {*urls.values(), site.url}, "the targets for an editor")

    shown = c.api.must("GET", f"{MONITORS}/{ids['path']}", key=viewer)
    equal((shown["name"], shown["target"]), (f"{shown['target']} ({ids['path'][-8:]})", f"{site.url}moved/9f2c[redacted]/health"), "what is shown")
    equal(json.loads(lab.cli(c, "-o", "json", "monitor", "show", shown["name"]).stdout)["id"], ids["path"], "the monitor with the shown name")
    refused = c.api.call("PUT", f"{MONITORS}/{ids['path']}", shown)
    check(refused.status == 422 and b"in place of a key" in refused.body, f"what a viewer has read: {refused}")

    def guess(key):
        url = urllib.parse.quote(site.url + FORMS["path"].format(key), safe="")
        responses = [c.api.get(path, key=viewer) for path in (
            f"{MONITORS}/{url}", f"{MONITORS}/{url}/results", f"{MONITORS}/{url}/usual-times", f"{MONITORS}/id%20of%20{key}", f"{MONITORS}?name={key}",
            f"{MONITORS}?name={key[:6]}", f"{MONITORS}?label=url={url}", f"{V1}/alerts?monitor={url}", f"{V1}/choices/monitor?search={key}")]
        responses.append(c.api.call("POST", f"{V1}/alerts/{c.alerts(kind='down')[0]['id']}/preview", {"subject": key, "text": "."}, key=viewer))
        return [(response.status, response.body.decode().replace(key, "KEY")) for response in responses]
    equal(guess(KEYS["path"]), guess(KEYS["path"][:4] + "00" + KEYS["path"][6:]), "the responses to a right and a wrong guess")
    etags = [c.api.get(f"{MONITORS}/{ids['path']}", key=key).headers["ETag"] for key in (viewer, "own")]
    check(etags[0] != etags[1], "a viewer's ETag is no hash of the key")

    for monitor in "child", *ids.values():
        c.api.must("DELETE", f"{MONITORS}/{monitor}")
    after = [f"{V1}/alerts?state=any", f"{V1}/reports/availability", f"{V1}/reports/availability?by=label", f"{V1}/status-pages/shop", *(f"{MONITORS}/{m}/results" for m in ids.values())]
    equal(leaks({path: c.api.get(path, key=viewer).body.decode() for path in after}), {}, "places with a key of a removed monitor")
    for i, words in enumerate(([f"{site.url}a?x=1&token=s3"], ["--http", f"{site.url}b?token=s3&x=1"])):
        made = json.loads(lab.cli(c, "-o", "json", "monitor", "add", *words, "--no-wait").stdout)
        equal(made["name"], f"{site.url}{'ab'[i]}?x=1", "the default name")


@needs("netns", "released", seconds=10)
def test_url_keys_stored(lab):
    """The previous release has stored results and alerts with keys. They are hidden, and those that it hid also after the keys were replaced."""
    site, old = Site(lab, rules=LOGIN), Released()
    c = old.run(lab.coordinator()).start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, old.run(lab.probe(c, "tokyo-1", "tokyo")).start())
    urls, ids = add_failing(lab, c, site)
    viewer = key_of(lab, c, "viewer")
    c.stop()
    NOW.run(c).start()
    equal(leaks(read_everything(c, viewer, ids)), {}, "places with a key")
    c.api.must("PUT", f"{MONITORS}/{ids['named']}", {"name": "renewed", "http": site.url + "moved?access_token=new"})
    equal(leaks(read_everything(c, viewer, ids), PARTS[3:]), {}, "places with a former key")


@needs(check=True)
def test_url_keys_in_a_long_row(lab):
    """A row of a list past the limit of a URL is refused for its length."""
    c = lab.coordinator().start()
    row, = c.api.must("POST", f"{V1}/lists/parse", {"text": "https://a.test/?a=1" + "&key=a" * 40000})["errors"]
    check("240019 bytes long; accepted: at most 2048" in str(row), f"the row: {str(row)[:300]}")


@needs("netns", seconds=5)
def test_url_keys_become_secrets(lab):
    """A key works as a secret: as it stands in its URL, decoded, and by an import. A site that repeats it in base64 reveals nothing."""
    key, page = KEYS["azure"], base64.b64encode(b"xy?code=" + KEYS["azure"].encode()).decode()
    site = Site(lab, rules=f'location = /v3/{KEYS["path"]} {{ if ($arg_code != "{key}") {{ return 403; }} return 200 "{page}"; }}')
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo").start())
    source = write(lab.file("monitors.json"), json.dumps({"monitors": [
        {"type": "external", "name": "imported", "url": f"{site.url}v3/{KEYS['path']}?code={key}", "memo": f"Its key is {key}. Call {LINK}"}]}))
    imported = lab.cli(c, "import", "mackerel", source, "--secrets", lab.file("secrets.sh"))
    check(not leaks({"": imported.stdout + imported.stderr}) and LINK in imported.stdout, f"the import: {imported}")
    subprocess.run(["sh", lab.file("secrets.sh")], check=True, capture_output=True, env={
        **lab.env, "PATH": BUILD + os.pathsep + lab.env["PATH"], "QUORATE_URL": f"http://127.0.0.1:{c.port}", "QUORATE_API_KEY": c.api.key})
    equal(lab.cli(c, "apply", "-f", "-", "--no-wait", input=imported.stdout).returncode, 0, "applying the import")
    lab.wait_state(c, "imported", "up", 90)
    for name, value in ("copied", key), ("decoded", urllib.parse.unquote(key)):
        c.api.must("PUT", f"{V1}/secrets/{name}", {"value": value})
        monitor = lab.monitor(c, name, "http", f"{site.url}v3/{KEYS['path']}?code={{{{secret:{name}}}}}", timeout="10s", interval="10s",
                              expect={"body_contains": "welcome"})
        result = wait_for(lambda: c.api.items(f"{MONITORS}/{monitor}/results"), f"a result of {name}", 60)[0]
        equal((result["status"], page[20:40] in result["body_excerpt"]), (200, False), f"the response to the {name} key")


@needs("netns", "released")
def test_url_secrets(lab):
    """nginx gets the value percent-encoded, and a new one at once. So it does from a probe of the previous release."""
    value = lab.secret("a+b/5d1e0c7b9a3f6248")
    site = Site(lab, rules=f'location = /health {{ if ($arg_key != "a%2Bb%2F{value[4:]}") {{ return 403; }} return 200; }}')
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo", "osaka"])
    lab.wait_connected(c, lab.probe(c, "new", "tokyo").start(), Released().run(lab.probe(c, "old", "osaka")).start())
    target = site.url + "health?key={{secret:door}}"
    check(b"there is no secret 'door'" in c.api.call("POST", MONITORS, {"name": "shop", "http": target}).body, "a missing secret")
    c.api.must("PUT", "/api/v1/secrets/door", {"value": value})
    made = c.api.must("POST", MONITORS, {"name": "shop", "http": target, "interval": "3s", "quorum": {"seats": 2}})
    equal((made["target"], [w for w in made.get("warnings", []) if w["path"] == "target"]), (target, []), "the stored target")
    lab.wait_state(c, made["id"], "up")
    wait_for(lambda: [vote.get("verdict") for vote in c.explain(made["id"])["votes"]] == ["up", "up"], "the votes of both probes")
    steps = [{"name": "home"}, {"name": "health", "url": "/health?key={{secret:door}}"}]
    journey = c.api.must("POST", MONITORS, {"name": "steps", "journey": site.url, "steps": steps, "interval": "3s", "quorum": {"seats": 1}})
    lab.wait_state(c, journey["id"], "up")
    c.api.must("DELETE", f"{MONITORS}/steps")
    check(value[4:] not in json.dumps(c.api.items(f"{MONITORS}/shop/results")), "results have the value")
    equal(c.api.call("DELETE", "/api/v1/secrets/door").status, 422, "the removal of the secret")
    c.api.must("PUT", "/api/v1/secrets/door", {"value": "another one"})
    lab.wait_state(c, made["id"], "down")


@needs("netns", "peers", "released", "slow", seconds=20)
def test_url_keys_of_an_open_alert(lab):
    """An alert of the previous release stays one alert in Alertmanager after the upgrade. The next one has no key."""
    key, site, manager = KEYS["path"], Site(lab), Alertmanager(lab, Receiver(lab, "people"), resolve_seconds=3600)
    manager.up()
    c = Released().run(lab.coordinator(channels=[{"name": "am", "alertmanager": manager.url, "repeat": "1s", "kinds": ["down"]}])).start()
    lab.trio(c)
    url = f"{site.url}?code={key}"
    shop = lab.monitor(c, url, "http", url)
    lab.wait_state(c, shop, "up")
    site.down()

    def instances():
        return [alert["labels"]["instance"] for alert in manager.firing()]
    opened = wait_for(instances, "the alert", 60)
    c.stop()
    NOW.run(c).start()
    lab.wait_settled(c)
    stays(lambda: instances() == opened == [url], "the same alert", 3)
    site.up()
    wait_for(lambda: not instances(), "its end", 60)
    site.down()
    wait_for(instances, "the next alert", 60)
    check(key not in json.dumps(manager.firing()), f"the next alert has the key: {manager.firing()}")
