# SPDX-License-Identifier: MIT
"""What the dashboard shows of checks that do more than one thing: steps of a journey, values of a program, paths, and screenshots."""
import base64

from kit.api import edit
from kit.browser import Browser
from kit.browser_checks import MockProbe, fail, link_in, next_request, picture_of
from kit.checks import script
from kit.commands import set_secret
from kit.coordinators import ipc
from kit.dashboard import log_in, look
from kit.names import Unbound
from kit.paths import TARGET, Behind
from kit.shop import Shop, journey
from lab import REGIONS, Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Network, Nginx, Receiver, Taker, certificates, in_namespace, server


@needs("browser", "slow", seconds=60)
def test_dashboard_steps_and_values(lab: Lab) -> None:
    """A monitor shows the steps of its journey, and an alert the one that failed; a program's values stand beside its limits."""
    shop = Shop(lab, lab.secret("pass word"))
    c = lab.coordinator().start()
    lab.env["SSL_CERT_FILE"] = certificates(lab)[0]
    disk = "echo 'DISK WARNING - free space: /data 9 GiB (9%) | /data=91GB;80;95;0;100 inodes=12%;90;99 time=0.0042s'; exit 1"
    lab.trio(c, programs=[script("disk", disk)])
    set_secret(lab, c, "shop", "pass word")
    checkout = lab.monitor(c, "checkout", "journey", shop.url + "/login", steps=journey(shop.url, {"secret": "shop"})["steps"], interval="2s", timeout="2s")
    program = lab.monitor(c, "disks of the probes", "program", "disk", interval="2s", timeout="2s")
    lab.wait_state(c, checkout, "up", 40)
    lab.wait_state(c, program, "degraded", 40)
    browser = Browser(lab)
    log_in(lab, c, browser)
    page = f"http://127.0.0.1:{c.port}"

    browser.open(f"{page}/monitors/{program}")
    browser.wait_text("[aria-labelledby=measures]", "91 GB", 60)
    measures = browser.text("[aria-labelledby=measures]")
    check(all(words in measures for words in ("/data", "warning 80, critical 95", "inodes", "12 %", "4.2 ms")), f"what the program measures: {measures}")
    look(browser, "program")

    browser.open(f"{page}/monitors/{checkout}")
    browser.wait_text("[aria-labelledby=steps]", "read the total", 60)
    look(browser, "journey")
    shop.broken = {"cart"}
    alert = wait_for(lambda: next(iter(c.alerts(kind="down", state="open")), None), "the alert", 40)
    browser.wait_text(".chain .bad", "fill the cart", 60)
    check("read the total" not in browser.text("[aria-labelledby=steps]"), "no step comes behind the one that failed")
    browser.open(f"{page}/alerts/{alert['case']}")
    browser.wait_text(".chain .bad", "fill the cart", 60)
    equal(browser.run("return document.querySelectorAll('.chain .bad').length"), 1, "steps that are marked as failed")
    look(browser, "journey-alert")


@needs("browser", "slow", seconds=25)
def test_dashboard_diagnosis(lab: Lab) -> None:
    """The page of an alert says what changed, which region works, and which server responded."""
    port = free_port()
    failure = 'add_header X-Request-Id 7f3a9c1e always; return 502 "no live upstreams";'
    Nginx(lab, "nginx", [server(f"127.0.5.1:{port}", "return 200;"),
                         server(f"127.0.5.2:{port}", f"location / {{ return 200; }} location /cart {{ {failure} }}")]).start(("127.0.5.1", port))
    good, bad = (Unbound(lab, f"unbound-{i}", records={"shop.test": f"127.0.5.{i}"}).run() for i in (1, 2))
    c = lab.coordinator().start()
    lab.regions(c)
    lab.wait_connected(c, *[lab.probe(c, city, region, name_servers=[resolver.address]).start()
                            for (city, region), resolver in zip(REGIONS.items(), (bad, bad, good))])
    lab.monitor(c, "shop", "http", f"http://shop.test:{port}/", interval="2s", timeout="2s")
    lab.wait_state(c, "shop", "up", 40)
    edit(c, "shop", target=f"http://shop.test:{port}/cart")
    alert = wait_for(lambda: next(iter(c.alerts(kind="down", state="open")), None), "the alert", 60)
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.open(f"http://127.0.0.1:{c.port}/alerts/{alert['case']}")
    for words in "What changed: the monitor was edited", "Works from us-east-1", "X-Request-Id: 7f3a9c1e":
        browser.wait_text(".summary", words, 60)
    look(browser, "diagnosis")


@needs("netns", "browser", "slow", seconds=60)
def test_dashboard_paths(lab: Lab) -> None:
    """An alert of one region shows how its packets go to the target, beside those of a region that reaches it."""
    network = Network(lab)
    behind = Behind(lab, network)
    in_namespace(behind.far.holder.pid, lambda: Taker(lab, TARGET, 80))
    c = lab.coordinator(**ipc(lab, "traces")).start()
    cities = ["tokyo", "frankfurt", "virginia"]
    lab.regions(c, cities)
    sites = {city: network.site(city) for city in cities}
    lab.wait_connected(c, *[lab.probe(c, f"{city}-1", city, prefix=site.prefix, allow=["10.78.0.0/24"]).start() for city, site in sites.items()])
    lab.wait_settled(c)
    lab.monitor(c, "far", "tcp", f"{TARGET}:80")
    lab.wait_state(c, "far", "up", 40)
    behind.cut(sites["tokyo"])
    alert = wait_for(lambda: next((a for a in c.alerts(state="open") if a.get("paths")), None), "an alert with the paths", 90)
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.open(f"http://127.0.0.1:{c.port}/alerts/{alert['case']}")
    browser.wait_text("main", f"The last router on both paths is {behind.core.address}.", 60)
    browser.wait_text("main", f"from tokyo, the last router that responds is {behind.core.address} (hop 2)", 60)
    rows = browser.run("return [...document.querySelectorAll('[aria-labelledby=paths] tbody tr')].map((x) => [...x.cells].map((y) => y.innerText.split('\\n')[0]))")
    equal((rows[-1][1], rows[-1][2]), ("no response", TARGET), f"how both paths end: {rows}")
    look(browser, "paths")


@needs("browser", "slow", seconds=20)
def test_dashboard_picture(lab: Lab) -> None:
    """The alert of a browser monitor shows its screenshot and the failed requests, and so does the page of its link."""
    chat = Receiver(lab, "chat")
    c = lab.coordinator(channels=[{"name": "chat", "slack": chat.url}]).start()
    probe, browser = MockProbe(lab, c, "tokyo", browser_checks_per_minute=1), Browser(lab)
    log_in(lab, c, browser)
    jpeg = browser.run("const c = Object.assign(document.createElement('canvas'), {width: 1280, height: 720}), g = c.getContext('2d');"
                       "g.fillStyle = '#eef'; g.fillRect(0, 0, 1280, 720); return c.toDataURL('image/jpeg').split(',')[1]")
    case = fail(c, [probe], "shop")["case"]
    probe.send(next_request([probe])[1], base64.b64decode(jpeg))
    picture_of(c, case)
    for path in (f"/alerts/{case}", link_in(lab, chat, case)):
        browser.open(f"http://127.0.0.1:{c.port}{path}")
        browser.wait_text("main", "<app>.js", 60)
        browser.wait_run("the screenshot", "return document.querySelector('main img')?.naturalWidth === 1280")
        if path.startswith("/alerts"):
            look(browser, "picture")
    equal(browser.faults(), [], "faults of the link's page")
