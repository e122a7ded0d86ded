# SPDX-License-Identifier: MIT
"""The examples of docs/recipes.md and docs/scaling.md."""
import email
import json
import os
import shutil
import subprocess
import urllib.parse
import urllib.request

import yaml

from kit.fronts import LIVE, replace, through
from kit.manual import Page, blocks
from kit.reader import Machine
from lab import BUILD, ROOT, Child, Coordinator, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, Receiver, Site, certificates, port_open


def examples(page: str, language: str) -> list[str]:
    return [text for _, its_language, text in blocks(f"docs/{page}.md") if its_language == language]


@needs("netns", "root", "peers", "slow", seconds=20)
def test_page_recipes(lab: Lab) -> None:
    """The origin is checked, a renamed monitor keeps its ID, and systemd accepts the units of the report. sendmail is a mock that saves its input."""
    m = Machine(lab).start("tokyo", "frankfurt", "virginia")
    Page(m, "docs/recipes.md").follow(skip=["#!/bin/sh"])
    origin, with_id = examples("recipes", "yaml")[:2]
    before = json.loads(m.sh("quorate monitor show 'shop front' -o json", "the monitor"))["id"]
    for text in (origin, with_id, replace(with_id, "shop front", "store")):
        m.sh("quorate apply -f -", "the file", typed=text)
    equal(json.loads(m.sh("quorate monitor show store -o json", "the monitor"))["id"], before, "the ID after two changes of the name")
    wait_for(lambda: " up " in m.sh("quorate monitor list --name origin", "the list"), "the origin to be up", 30)

    for text in (examples("recipes", "sh")[-1], *examples("recipes", "ini")):
        path = next(line[2:] for line in text.splitlines() if line.startswith("# /"))
        write(path, text, 0o755 if text.startswith("#!") else 0o644)
    write("/usr/sbin/sendmail", f"#!/bin/sh\ncat >{m.home}/mail\n", 0o755)
    m.sh("quorate org add acme\nsystemd-analyze verify /etc/systemd/system/quorate-report.timer\nquorate-report", "the report")
    mail = email.message_from_string(read(m.home + "/mail"))
    check(mail["To"] == "ops@acme.example" and mail["Subject"].startswith("Availability in 2") and str(mail.get_payload()).strip(), str(mail))


@needs("slow", seconds=10)
def test_recipe_nginx(lab: Lab) -> None:
    """The API and the event stream work through the recipe's server, whose backend is the one of the inventory."""
    def start(port: int, backend: int, _: str) -> None:
        _, cert, key = certificates(lab)
        text, = examples("recipes", "nginx")
        host, = yaml.safe_load(examples("recipes", "yaml")[-1])["quorate_coordinator"]["hosts"].values()
        for old, new in (("listen 443", f"listen 127.0.0.1:{port}"), (host["quorate_coordinator_settings"]["api"]["listen"], f"127.0.0.1:{backend}"),
                         (f"{LIVE}/fullchain.pem", cert), (f"{LIVE}/privkey.pem", key)):
            text = replace(text, old, new)
        Nginx(lab, "proxy", [text]).start(("127.0.0.1", port))
    through(lab, start, plain=True)


def run_on(lab: Lab, c: Coordinator, script: str) -> str:
    env = {**lab.env, "PATH": f"{BUILD}:{lab.env['PATH']}", "QUORATE_URL": f"http://127.0.0.1:{c.port}", "QUORATE_API_KEY": c.api.key}
    done = subprocess.run(["sh", "-ec", script], env=env, cwd=lab.dir, capture_output=True, text=True, timeout=60)
    equal(done.returncode, 0, f"{script}{done.stderr}")
    return done.stdout


def start_victoria_metrics(lab: Lab, installations: list[Coordinator]) -> int:
    """With the page's configuration. Returns its port."""
    text, = examples("scaling", "yaml")
    for c in installations:
        write(lab.file(c.name + ".crt"), run_on(lab, c, "quorate door certificate"))
        run_on(lab, c, f"quorate key add prometheus --save {c.name}.key")
        text = replace(text, f"{c.name}.example.net:7443", c.conf["door"]["listen"])
    conf = write(lab.file("scrape.yml"), "global: {scrape_interval: 1s}\n" + text.replace("/etc/prometheus", lab.dir))
    port = free_port()
    Child(lab, "victoria-metrics", [os.path.join(ROOT, "build/peers-victoria/bin/victoria-metrics"), f"-promscrape.config={conf}", "-retentionPeriod=24",
                                    "-promscrape.maxScrapeSize=1GB", "-search.latencyOffset=1s", f"-storageDataPath={lab.file('metrics')}",
                                    f"-httpListenAddr=127.0.0.1:{port}"]).start()
    wait_for(lambda: port_open("127.0.0.1", port), "VictoriaMetrics", 30)
    return port


@needs("victoria", "slow", seconds=30)
def test_page_scaling(lab: Lab) -> None:
    """A customer moves between two installations. A site that the new probes cannot reach at first pages nobody, a later outage pages once,
    and VictoriaMetrics lists the outages of both installations."""
    receiver, shop, blog = Receiver(lab), Site(lab, "shop"), Site(lab, "blog")
    receiver.verify = lambda headers, body: None  # the customer's channel has no key for signatures
    doors = {name: f"127.0.0.1:{free_port()}" for name in ("east", "west")}
    old, new = (lab.coordinator(name=name, door={"listen": door, "addresses": [door]}, receivers={"allow": ["127.0.0.1/32"], "ports": [receiver.port]}).start()
                for name, door in doors.items())
    for c in (old, new):
        lab.trio(c, suffix=c.name)
    lab.monitor(old, "shop", "http", shop.url, organization="acme")
    lab.monitor(old, "blog", "http", blog.url, organization="globex")
    old.api.must("PUT", "/api/v1/secrets/acme%2Fhook", {"value": receiver.url})
    old.api.must("PUT", "/api/v1/receivers/acme", {"channels": [{"name": "hook", "webhook": {"secret": "acme/hook"}}]})
    export, move_in, pause = examples("scaling", "sh")

    run_on(lab, old, export)
    shutil.copy(lab.file("acme.yml"), lab.file("right.yml"))
    write(lab.file("acme.yml"), replace(read(lab.file("acme.yml")), shop.url, f"http://127.0.0.1:{free_port()}/"))
    new.api.must("PUT", "/api/v1/secrets/acme%2Fhook", {"value": receiver.url})
    run_on(lab, new, move_in)
    wait_for(lambda: new.alerts(kind="down"), "the false alert", 60)
    run_on(lab, new, "quorate apply -f right.yml")
    wait_for(lambda: all(a["state"] == "closed" for a in new.alerts()), "its end", 60)
    lab.wait_state(new, "shop", "up")
    run_on(lab, new, "quorate mute remove " + new.api.items("/api/v1/mutes")[0]["id"])
    run_on(lab, old, pause)

    shop.down()
    blog.down()
    receiver.wait("the page", 60, type="alert.opened")
    query, = examples("scaling", "promql")
    url = f"http://127.0.0.1:{start_victoria_metrics(lab, [old, new])}/api/v1/query?" + urllib.parse.urlencode({"query": query, "nocache": 1})

    def down() -> set[tuple[str, str, str]]:
        with urllib.request.urlopen(url, timeout=30) as response:
            return {(m["installation"], m["organization"], m["monitor"]) for m in (r["metric"] for r in json.load(response)["data"]["result"])}

    wait_for(lambda: down() == {("east", "globex", "blog"), ("west", "acme", "shop")}, "both outages", 60)
    equal([(d.type, d.alert["id"]) for d in receiver.messages()], [("alert.opened", a["id"]) for a in new.alerts(state="open")], "the customer's messages")
