# SPDX-License-Identifier: MIT
"""What a status page does in a visitor's browser, and the settings that it follows."""
import base64
import datetime
import functools
import http.server
import os
import re
import threading

from kit.api import V1
from kit.browser import Browser
from kit.status_pages import GIF, cli, page, visit
from lab import Lab, check, equal, wait_for, write
from needs import needs

WIDE_GIF = "R0lGODlhAgABAIAAAAAAAP///yH5BAEAAAAALAAAAAACAAEAAAICRAoAOw=="
# The test decides when the minute is over.
TIMER = """const wait = setTimeout;
    window.setTimeout = (f, ms, ...more) => ms === 60000 ? void (window.minute = f) : wait(f, ms, ...more)"""


class Files(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


def serve(lab: Lab, folder: str) -> str:
    """Returns the origin of a web server for FOLDER."""
    os.makedirs(folder, exist_ok=True)
    write(f"{folder}/favicon.ico", "")
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Files, directory=folder))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    lab.closers += [server.shutdown]
    return f"http://127.0.0.1:{server.server_port}"


def pass_a_minute(browser: Browser) -> None:
    browser.run("const f = window.minute; window.minute = null; f()")


@needs(seconds=5)
def test_status_page_settings(lab: Lab) -> None:
    """Groups, links, images, language, zone and embedding pass from the command line through export and apply to the page."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    with open(image := lab.file("image.gif"), "wb") as f:
        f.write(base64.b64decode(GIF))
    cli(lab, coordinator, "add", "acme", "--component", "Shop=service:shop", "--component", "API=service:api")
    plain = must("GET", f"{V1}/status-pages/acme")
    check("frame-ancestors 'none'" in visit(coordinator, "/s/acme/").headers["content-security-policy"], "no embedding by default")
    style = check(re.search(r'page\.css\?v=\w+', page(coordinator, "acme")), "the style sheet")[0]
    equal([visit(coordinator, f"/s/acme/{file}").headers["cache-control"] for file in (style, "page.css", "page.css?v=0")],
          ["max-age=31536000, immutable", "max-age=10", "max-age=10"], "only the present version is kept for long")
    cli(lab, coordinator, "set", "acme", "--group", "For <developers>=API", "--dark-logo", image, "--icon", image, "--language", "ja", "--zone", "Asia/Tokyo",
        "--link", "Terms & more=https://acme.example/?a=1&b", "--link", "Mail=mailto:help@acme.example",
        "--embed", "https://*.acme.example", "--embed", "http://localhost:8080")
    text = page(coordinator, "acme")
    for part in ("lang=ja", "JST", "For &lt;developers&gt;", '"https://acme.example/?a=1&amp;b">Terms &amp; more<', '"mailto:help@acme.example"'):
        check(part in text, f"{part} in {text}")
    check(style not in text and GIF not in text and GIF.encode() in visit(coordinator, "/s/acme/icon.svg").body, "the images are in files of a new version")
    policy = visit(coordinator, "/s/acme/").headers["content-security-policy"]
    check(policy.endswith("frame-ancestors https://*.acme.example http://localhost:8080"), policy)
    status = visit(coordinator, "/s/acme/status.json").json
    equal([status["time_zone"], *(one.get("group") for one in status["components"])], ["Asia/Tokyo", None, "For <developers>"], "status.json")

    full = must("GET", f"{V1}/status-pages/acme")
    exported = write(lab.file("all.yml"), lab.cli(coordinator, "export", "--all").stdout)
    cli(lab, coordinator, "set", "acme", *(word for name in ("group", "dark-logo", "icon", "language", "zone", "link", "embed") for word in (f"--{name}", "")))
    equal(must("GET", f"{V1}/status-pages/acme"), plain, "the page after empty values")
    equal(lab.cli(coordinator, "apply", "-f", exported).returncode, 0, "the exit status of apply")
    equal({**must("GET", f"{V1}/status-pages/acme"), "source": None}, {**full, "source": None}, "the page after export and apply")

    origins = ("*", "acme.example", "https://", "https://*", "https://acme.example/", "https://a.example https://b.example", "https://a.example;", "http://a:0")
    for option, value, words in [*(("--embed", origin, "is no origin") for origin in origins), ("--link", "Terms", "TEXT=URL"), ("--link", "A=ftp://a.example", "mailto"),
                                 ("--group", "A=Shopp", "GROUP=COMPONENT"), ("--zone", "Tokyo", "IANA"), ("--language", "de", "ja")]:
        done = lab.cli(coordinator, "status-page", "set", "acme", option, value)
        check(done.returncode != 0 and words in done.stderr, f"{option} {value}: {done}")


@needs("browser", seconds=20)
def test_status_page_script(lab: Lab) -> None:
    """Times are in the visitor's zone, an update disturbs no input, a failed one is announced, and the page is whole without the script."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    must("PUT", f"{V1}/secrets/default%2Fto", {"value": "ops@acme.example"})
    mail = {"name": "mail", "email": [{"secret": "default/to"}], "from": "status@acme.example", "server": f"127.0.0.1:{coordinator.port}"}
    must("PUT", f"{V1}/receivers/default", {"channels": [mail]})
    must("POST", f"{V1}/monitors", {"name": "job", "service": "shop", "heartbeat": "1d"})
    components = [{"name": f"Part {i}", "group": f"Group {i // 3}", "services": ["shop"]} for i in range(9)]
    body = {"time_zone": "Asia/Tokyo", "components": components, "email_channel": "default/mail", "logo": f"data:image/gif;base64,{GIF}"}
    must("PUT", f"{V1}/status-pages/acme", body)
    url = f"http://127.0.0.1:{coordinator.port}/s/acme/"
    browser = Browser(lab, height=700, latency_ms=0)
    browser.debug("Page.addScriptToEvaluateOnNewDocument", source=TIMER)
    browser.debug("Emulation.setTimezoneOverride", timezoneId="America/Bogota")
    browser.debug("Emulation.setScriptExecutionDisabled", value=True)
    browser.open(url)
    check("JST" in browser.text("#banner") and "Part 8" in browser.text() and "Times are in Asia/Tokyo." in browser.text(), f"without scripts: {browser.text()}")
    days = visit(coordinator, "/s/acme/status.json").json["components"][0]["days"]
    for i in (0, 40, 88):
        x, y = browser.run("const r = document.querySelector('.days').children[arguments[0]].getBoundingClientRect(); return [r.x + 2, r.y + 9]", i)
        browser.debug("Input.dispatchMouseEvent", type="mouseMoved", x=x, y=y)
        drawn = browser.debug("DOMSnapshot.captureSnapshot", computedStyles=[])
        date = datetime.date.fromisoformat(days[i]["date"])
        check(f"{date.day} {date:%B}: No data" in "".join(drawn["strings"][k] for k in drawn["documents"][0]["layout"]["text"] if k >= 0), f"the date of bar {i}")
    browser.debug("Emulation.setScriptExecutionDisabled", value=False)
    browser.open(url)

    def check_zone() -> None:
        at, text = browser.run("const time = document.querySelector('#banner time'); return [time.dateTime, time.textContent]")
        check(text.endswith(f"{(int(at[11:13]) - 5) % 24:02}:{at[14:16]} GMT-5") and "America/Bogota" in browser.text("footer"), f"{at} in Bogota: {text}")

    check_zone()
    logo = "const logo = document.querySelector('.logo'), s = getComputedStyle(logo); return [s.width, s.backgroundColor]"
    browser.theme("dark")
    equal(browser.run(logo), ["1px", "rgb(255, 255, 255)"], "the background of the only logo in dark mode")
    browser.click(".group summary")
    browser.type("#email", "anna@exam")
    place = """const input = document.querySelector('#email');
        return [input.value, document.activeElement === input, Math.round(input.getBoundingClientRect().top / 3),
            [...document.querySelectorAll('.group > details')].map((one) => one.open), scrollY > 0]"""
    before = browser.run(place)
    equal(before[:2] + before[3:], ["anna@exam", True, [False, True, True], True], "the visitor's input")
    must("POST", f"{V1}/status-pages/acme/notices", {"title": "Orders fail", "text": "We are investigating."})
    pass_a_minute(browser)
    browser.wait_text("main", "We are investigating.")
    equal(browser.run(place), before, "the input after an update")
    check_zone()

    browser.run("getSelection().selectAllChildren([...document.querySelectorAll('h4')].at(-1))")
    must("PUT", f"{V1}/status-pages/acme", {**body, "components": [{"name": "New", "services": ["shop"]}, *components], "dark_logo": f"data:image/gif;base64,{WIDE_GIF}"})
    pass_a_minute(browser)
    browser.wait_text("#components", "New")
    equal(browser.run("return getSelection().toString()"), "Part 8", "the selection after an update")
    wait_for(lambda: browser.run(logo) == ["2px", "rgba(0, 0, 0, 0)"], "the dark logo")
    equal(browser.messages(), [], "what the browser complains about")

    cli(lab, coordinator, "export", lab.file("www"), "acme")
    coordinator.kill()
    pass_a_minute(browser)
    browser.wait_text("#old", "cannot be updated")
    coordinator.start()
    pass_a_minute(browser)
    wait_for(lambda: "cannot" not in browser.text("#old"), "the end of the warning")
    equal(browser.run("return [document.body.className, document.querySelector('#email').value]"), ["", "anna@exam"], "the page after a failed update")

    # An exported page on another server is updated too, but files that nobody renews do not put the warning off.
    listed, other = serve(lab, lab.file("www")), serve(lab, lab.file("www"))
    browser.open(listed)
    check_zone()
    browser.run("for (const a of document.getAnimations()) a.currentTime = 300001")
    for old, new, visibility in (("Part 8", "Part 9", "visible"), ("Part 9", "Part 10", "hidden")):
        with open(index := lab.file("www/index.html"), "r+") as f:
            text = f.read().replace(old, new)
            f.seek(0)
            f.write(text if visibility == "visible" else text.replace("data-minute=", "data-minute=0"))
        os.utime(index, (0, os.stat(index).st_mtime + 10 * len(new)))
        pass_a_minute(browser)
        browser.wait_text("#components", new)
        equal(browser.run("return getComputedStyle(document.querySelector('#old span')).visibility"), visibility, f"the warning beside {new}")

    must("PUT", f"{V1}/status-pages/acme", {**body, "embed_origins": [listed]})
    write(lab.file("www/frame.html"), f'<iframe src="{url}?framed"></iframe>')
    for origin, shown in ((listed, True), (other, False)):
        browser.open(f"{origin}/frame.html")
        browser.call("POST", f"{browser.session}/frame", {"id": 0})
        equal("Part 8" in browser.text(), shown, f"the page in a frame of {origin}")
