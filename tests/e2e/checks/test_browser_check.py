# SPDX-License-Identifier: MIT
"""Browser checks of one probe, with the real Chromium and nginx. All addresses are those of servers in the test's own network."""
import concurrent.futures
import json
import os
import socket

from kit.browser_checks import FORBIDDEN, LOGIN, PASSWORD, SHOP, Shop, Witness, ends
from kit.browser_socket import BrowserSocket
from lab import BUILD, Child, check, equal, patient, read, wait_for, write
from needs import needs
from peers import certificates, run

DRIVER_PORT = 9515
ACCOUNT = """<div id=app></div><script>const q = new URLSearchParams(location.search);
app.attachShadow({mode: "open"}).innerHTML = `<p class=hello>ようこそ ${q.get("user")} ${q.get("plan")} ${document.cookie}</p>`</script>"""


def failed(result):
    return {request["url"]: request["error"] for request in result.get("failed_requests", [])}


def is_jpeg(path):
    with open(path, "rb") as f:
        data = f.read()
    return data[:3] == b"\xff\xd8\xff" and data[-2:] == b"\xff\xd9" and len(data) <= 100_000


@needs("netns", "root", "chromium", seconds=15)
def test_browser_login(lab):
    """A login with Japanese text succeeds, has steps and measures, and `doctor` finds the browser."""
    shop = Shop(lab, {"login": LOGIN + "<script>alert('cookies?')</script>", "account": ACCOUNT, "app": "<script>document.write(location.search)</script>"})
    result = ends(shop.visit("/login", expect={"body_contains": "ショップ", "body_not_contains": "Unseen"}, steps=[
        {"name": "log in", "fill": {"#user": "山田🍣", "#password": {"secret": "password"}, "#plan": "有料"}, "click": {"text": "ログイン"},
         "expect": {"body_contains": f"ようこそ 山田🍣 p length={len(PASSWORD)}", "visible": ".hello"}},
        {"name": "route", "url": "/app?orders", "expect": {"body_contains": "?orders"}}]), "ok", "2 steps")
    equal([(step["name"], step["status"], step["url"]) for step in result["journey"]],
          [("log in", 200, "http://shop.test/account"), ("route", 200, "http://shop.test/app")], "the steps")
    measures = {measure["name"]: measure["value"] for measure in result["measures"]}
    check(0 < measures["first_byte"] < measures["largest_paint"] and measures["layout_shift"] == 0, f"the measures: {measures}")
    equal((result["address"], failed(result)), (SHOP + ":80", {}), "the address, and the failed requests")
    check(" quorate/" in read(shop.log), "the User-Agent names the probe")
    report = shop.probe("doctor").stdout
    check(any("browser" in line and "Chromium" in line and "starts" in line for line in report.splitlines()), report)


@needs("netns", "root", "chromium", seconds=25)
def test_browser_missing_script(lab):
    """A page whose script is missing is up for `http` and down for `browser`, which names the script and takes a picture within the limit."""
    noise = """<canvas id=c width=1280 height=720></canvas><script>const g = c.getContext("2d"), d = g.createImageData(1280, 720);
        for (let i = 0, x = 1; i < d.data.length; i++) d.data[i] = i % 4 == 3 ? 255 : (x = x * 48271 % 2147483647) >> 8 & 255; g.putImageData(d, 0, 0)</script>"""
    ads = "".join(f"<script src=http://cdn.test/ad{i}.js></script>" for i in range(9))
    shop = Shop(lab, {"shop": f"<p>Loading</p><img src=/logo.png>{ads}<script src='/app.js?session=abc'></script>{noise}"})
    equal(shop.probe("check", "http://shop.test/shop").returncode, 0, "the status of the http check")
    done = shop.probe("check", "browser", "http://shop.test/shop", "--body-contains", "Welcome", "--picture", lab.file("shop.jpg"))
    equal(done.returncode, 2, f"the status of the browser check: {done.stdout}{done.stderr}")
    for part in ("content.missing", "does not show 'Welcome'; http://shop.test/app.js failed: status 404", ".js: not in request.hosts"):
        check(part in " ".join(done.stdout.split()), f"{part!r} is in {done.stdout}")
    check("session=abc" not in done.stdout and "/ad" not in read(shop.log), "the query is not shown, and the other host is not contacted")
    check(is_jpeg(lab.file("shop.jpg")), "the picture is a JPEG of at most 100 kB")


ATTEMPTS = """<link rel=preconnect href=http://{at}><img src=http://{at}/image><iframe src=http://{at}/frame></iframe>
<script src=http://inside.test:8080/by-name></script><iframe src=file:///tmp/></iframe><a href=file:///tmp/>file</a>
<a href=chrome://version>chrome</a><a href=view-source:http://{at}/>source</a>
<script>
const over = (thing, ...events) => new Promise(done => events.forEach(e => thing.addEventListener(e, done)));
const rtc = new RTCPeerConnection({{iceServers: [{{urls: ["stun:{at}", "turn:{at}?transport=tcp"], username: "u", credential: "c"}}]}});
rtc.createDataChannel("d");
Promise.allSettled([
  fetch("http://127.0.0.1:{driver}/status", {{mode: "no-cors"}}), fetch("http://localhost:{driver}/sessions", {{mode: "no-cors"}}),
  fetch("file:///tmp/"), fetch("/away"), over(new WebSocket("ws://{at}/socket"), "close"),
  over(new Worker(URL.createObjectURL(new Blob(["fetch('http://{at}/worker').finally(() => postMessage(1))"]))), "message"),
  rtc.setLocalDescription(),
]).then(all => document.body.append(all.slice(0, 4).some(a => a.status == "fulfilled") ? "reached" : "all tried"));
</script>"""


@needs("netns", "root", "chromium", seconds=30)
def test_browser_forbidden_address(lab):
    """With every host allowed, nothing reaches a forbidden address, the driver or a local file: not as the target, by redirect, as a
    subresource, from a worker, by WebSocket or by WebRTC."""
    at = FORBIDDEN + ":8080"
    shop = Shop(lab, {"page": ATTEMPTS.format(at=at, driver=DRIVER_PORT)},
                f"location = /away {{ return 302 http://{at}/redirect; }} location = /file {{ return 302 file:///tmp/; }}")
    witnesses = [Witness(lab, FORBIDDEN, 8080), Witness(lab, "127.0.0.1", DRIVER_PORT)]
    everywhere = {"request": {"hosts": ["*"]}}
    stays = {"body_contains": "all tried", "body_not_contains": "quorate-browser"}  # which is in the browser's /tmp
    result = ends(shop.visit("/page", **everywhere, expect=stays, steps=[
        {"name": link, "click": {"text": link}, "expect": stays} for link in ("file", "chrome", "source")]), "ok")
    for url in (f"http://{at}/image", "http://inside.test:8080/by-name", f"http://127.0.0.1:{DRIVER_PORT}/status", f"ws://{at}/socket"):
        check("address policy" in failed(result).get(url, ""), f"{url} is listed as refused: {failed(result)}")
    ends(shop.visit("/away", **everywhere), "dns.forbidden_address", at)
    ends(shop.visit("http://inside.test:8080/"), "internal.policy", FORBIDDEN)
    ends(shop.visit("/file"), "http.redirect_bad")
    check(not any(witness.was_reached() for witness in witnesses), "nothing has reached the forbidden servers")
    socket.create_connection((FORBIDDEN, 8080)).close()
    check(witnesses[0].was_reached(), "the witness notices a connection")


@needs("netns", "root", "chromium", "slow", seconds=30)
def test_browser_secrets(lab):
    """A secret is entered only on the target's host, is redacted from results, and is in no picture."""
    echo = "<input id=password type=password oninput='out.textContent = `Wrong: ${this.value}`; fetch(`/typed`)'><p id=out></p>"
    shop = Shop(lab, {"login": LOGIN, "echo": echo}, "location = /sso { return 302 http://other.test/echo; }")
    picture = lab.file("picture.jpg")

    def fill(path, field, **more):
        return shop.visit(path, "--picture", picture, steps=[{"name": "fill", "fill": {field: {"secret": "password"}}, **more}],
                          request={"hosts": ["other.test"]})

    ends(fill("/login", "#hint"), "ok")
    check(not os.path.exists(picture), "there is no picture of a secret in an ordinary field")
    result = ends(fill("/echo", "#password", expect={"body_not_contains": "Wrong"}), "content.unwanted")
    equal(result["body_excerpt"], "Wrong: [redacted]", "the excerpt")
    check(not os.path.exists(picture), "there is no picture of a secret in the text")
    ends(fill("/login", "#password"), "ok")
    check(is_jpeg(picture), "there is a picture of a password field")
    ends(fill("/sso", "#password"), "browser.foreign_host", "step 'fill'", "http://other.test")
    equal(read(shop.log).count("/typed"), 1, "the pages that got the secret")


@needs("netns", "root", "chromium", "slow", seconds=50)
def test_browser_failures(lab):
    """Failures of the target have their reasons, and mistakes in the monitor are no vote."""
    shop = Shop(lab, {"login": LOGIN, "covered": "<button>Buy</button><div id=banner style='position: fixed; inset: 0'></div>", "loop": "<script>for (;;);</script>",
                      "next": "<a href=http://shop.test:8080/>Next</a>", "scheme": "<script>document.write(location.protocol + '!')</script>"},
                "location = /away { return 302 http://other.test/login; }")
    Witness(lab, SHOP, 8080)  # never responds
    cases = [
        ("http://shop.example.com/scheme", {"request": {"verify": False}, "expect": {"body_contains": "http:!"}}, "ok", "loaded"),
        ("/next", {"timeout": "20s", "steps": [{"name": "next", "click": "a", "expect": {"body_not_contains": "Error"}}]}, "browser.timeout"),
        ("/nothing", {}, "http.status", "status 404"),
        ("http://shop.test:81/", {}, "tcp.refused", SHOP + ":81"),
        ("https://shop.test/login", {}, "tls.unknown_issuer", "ERR_CERT_AUTHORITY_INVALID"),
        ("https://shop.test/login", {"request": {"verify": False}}, "ok", "loaded"),
        ("/away", {}, "http.redirect_foreign", "http://other.test/login: not in request.hosts"),
        ("/loop", {"timeout": "3s"}, "browser.timeout", "did not load"),
        ("/covered", {"steps": [{"name": "buy", "click": {"text": "Buy"}}]}, "browser.element", "step 'buy': 'Buy' is covered by div#banner"),
        ("/login", {"steps": [{"name": "upload", "fill": {"#upload": "/tmp/quorate-browser"}}]}, "browser.element", "of type file"),
        ("/nothing", {"steps": [{"name": "typo", "click": "#a:nope"}]}, "internal.selector", "#a:nope"),
    ]
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        for case, result in zip(cases, pool.map(lambda case: shop.visit(case[0], **case[1]), cases)):
            ends(result, *case[2:])

    # A private CA, as quorate-browser(8) describes it.
    run("mount", "-t", "tmpfs", "tmpfs", "/etc/chromium")
    os.makedirs("/etc/chromium/policies/managed")
    write("/etc/chromium/policies/managed/ca.json", json.dumps({"CACertificates": ["".join(read(certificates(lab)[0]).splitlines()[1:-1])]}))
    ends(shop.visit("https://shop.test/login"), "ok")


def processes(*names):
    """The live processes of this test with one of NAMES."""
    rows = [line.split(None, 2) for line in run("ps", "-e", "-o", "pid=,stat=,comm=").splitlines()]
    return [int(pid) for pid, state, name in rows if name in names and not state.startswith("Z")]


@needs("netns", "root", "chromium", seconds=15)
def test_browser_faults(lab):
    """A browser that crashes, is missing, or has a network is no vote. A probe that stops leaves no browser behind."""
    shop = Shop(lab, {"page": "<script>fetch('/loaded'); fetch('http://shop.test:8080/')</script>"})
    Witness(lab, SHOP, 8080)  # keeps the page busy

    def start(name):
        write(shop.log, "")
        probe = Child(lab, name, [os.path.join(BUILD, "quorate-probe"), "check", "-c", shop.conf, "browser", "http://shop.test/page", "--body-contains", "x"])
        probe.ends = (3, -9)
        probe.start()
        wait_for(lambda: "/loaded" in read(shop.log), "the page to be loaded")
        return probe

    probe = start("crash")
    renderers = [pid for pid in processes("chromium") if "--type=renderer" in read(f"/proc/{pid}/cmdline")]
    driver = processes("chromedriver")[0]
    check(renderers and all(os.readlink(f"/proc/{pid}/ns/user") != os.readlink(f"/proc/{driver}/ns/user") for pid in renderers),
          "the renderers are in Chromium's sandbox")
    for pid in renderers:
        os.kill(pid, 9)
    equal(probe.process.wait(patient(60)), 3, f"the status after a crash: {probe.text()}")
    check("internal.browser" in probe.text() and "has failed" in probe.text(), probe.text())

    start("killed").kill()
    wait_for(lambda: not processes("chromium", "chromedriver", "quorate-browser"), "the browser to exit", timeout=30)

    shop.network.site("elsewhere")  # gives this network an interface
    for options, detail in (({"isolated": False}, "has access to a network"), ({"path": "/nowhere"}, "chromedriver could not be started")):
        write(shop.conf, json.dumps({"allow": ["10.77.0.0/16"], "browser_socket": BrowserSocket(lab, next(iter(options)), **options).path}))
        ends(shop.visit("/page"), "internal.browser", detail)
