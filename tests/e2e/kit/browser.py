# SPDX-License-Identifier: MIT
"""Chromium as a person uses it, driven through chromedriver (W3C WebDriver)."""
import base64
import contextlib
import json
import os
import re
import signal
import urllib.error
import urllib.request
from typing import Any

from lab import ROOT, Child, Failure, Lab, free_port, judges_times, read, wait_for

AXE = os.path.join(ROOT, "build/web/node_modules/axe-core/axe.min.js")
ELEMENT = "element-6066-11e4-a52e-4f735466cecf"  # the name that the standard gives to references to elements
# Nothing of the browser's own may ask for hosts outside.
ARGUMENTS = ["--disable-gpu", "--disable-dev-shm-usage", "--disable-quic", "--no-first-run", "--disable-background-networking",
             "--disable-component-update", "--disable-sync", "--force-color-profile=srgb", "--hide-scrollbars"]
# Chromium's engine without its user interface starts much faster. The whole browser is used as the reference for checks, for
# measurements, and with FULL=1.
HEADLESS_SHELL = "/usr/bin/chromium-headless-shell"
# Each answer reaches the page this much later, as over a real network. A test that forgets to wait for one then fails at once, and not
# only on a busy machine.
LATENCY_MS = int(os.environ.get("BROWSER_LATENCY_MS", 100))


class Driver(Child):
    ends = (0, -signal.SIGKILL, -signal.SIGTERM)


AIM = """const aim = window.aim = {};
    if (x.tagName !== 'OPTION') addEventListener('click', (event) => {
        if (window.aim !== aim || [x, ...(x.labels ?? [])].some((one) => event.composedPath().includes(one))) return;
        aim.missed = true;
        event.preventDefault();
        event.stopImmediatePropagation();
    }, { capture: true, once: true });"""


class Replaced(Failure):
    """The page has replaced an element since it was found, so the command had no effect."""


class Browser:
    """One window. Texts are those that a person sees."""

    def __init__(self, lab: Lab, width: int = 1440, height: int = 900, language: str = "en", latency_ms: int = LATENCY_MS) -> None:
        is_reference = "chromium" in (lab.needs or ())
        lab.declares("chromium" if is_reference else "browser")
        port = free_port()
        self.base = f"http://127.0.0.1:{port}"
        self.driver = Driver(lab, "chromedriver", ["env", f"TMPDIR={lab.dir}", "chromedriver", f"--port={port}"]).start()
        wait_for(lambda: self._answers(), "chromedriver", 60, asserts=False)
        arguments = [*ARGUMENTS, f"--window-size={width},{height}", f"--lang={language}"]
        if os.geteuid() == 0:  # Chromium refuses to start as root otherwise
            arguments.append("--no-sandbox")
        options: dict[str, Any] = {"args": [*arguments, "--headless=new"], "prefs": {"intl.accept_languages": language}}
        if lab.needs and not (is_reference or judges_times() or os.environ.get("FULL")):
            options = {"args": [*arguments, f"--accept-lang={language}"], "binary": HEADLESS_SHELL}
        wanted = {"browserName": "chrome", "acceptInsecureCerts": True, "goog:chromeOptions": options, "goog:loggingPrefs": {"browser": "ALL"}}
        self.session, self.counting = "", False
        self.session = "/session/" + self.call("POST", "/session", {"capabilities": {"alwaysMatch": wanted}})["sessionId"]
        lab.closers.append(self.close)
        if latency_ms:
            self.debug("Network.enable")
            self.debug("Network.emulateNetworkConditions", offline=False, latency=latency_ms, downloadThroughput=-1, uploadThroughput=-1)

    def _answers(self) -> bool:
        try:
            return bool(self.call("GET", "/status")["ready"])
        except OSError:
            return False

    def call(self, method: str, path: str, body: dict[str, Any] | None = None) -> Any:
        """One command: its value."""
        data = json.dumps(body or {}).encode() if method == "POST" else None
        request = urllib.request.Request(self.base + path, data, {"Content-Type": "application/json"}, method=method)
        try:
            with urllib.request.urlopen(request, timeout=120) as answer:
                return json.load(answer)["value"]
        except urllib.error.HTTPError as e:
            value = json.load(e)["value"]
            kind = Replaced if value["error"] == "stale element reference" else Failure
            raise kind(f"chromium: {path}: {value['error']}: {value['message'][:500]}") from None

    def close(self) -> None:
        if self.driver.alive():
            self.call("DELETE", self.session)

    def open(self, url: str) -> None:
        self.call("POST", f"{self.session}/url", {"url": url})

    def run(self, script: str, *arguments: Any) -> Any:
        """What SCRIPT, a function's body, returns."""
        return self.call("POST", f"{self.session}/execute/sync", {"script": script, "args": list(arguments)})

    def text(self, selector: str = "body") -> str:
        """What can be read within the first element that SELECTOR finds; empty if there is none."""
        return str(self.run("return document.querySelector(arguments[0])?.innerText ?? ''", selector))

    def wait_text(self, selector: str, words: str, timeout: float = 30) -> None:
        """Until WORDS can be read there."""
        try:
            wait_for(lambda: words in self.text(selector), f"{words!r} in {selector}", timeout)
        except Failure as e:
            raise Failure(f"{e}; the page has {self.text()[:600]!r}") from None

    def wait_run(self, what: str, script: str, *arguments: Any) -> None:
        """Runs SCRIPT until it returns true. A script that finds an element and uses it leaves the page no time to change in between."""
        wait_for(lambda: self.run(script, *arguments), what, 60, asserts=False)

    def _use(self, selector: str, command: str, body: dict[str, Any], prepare: str = "") -> None:
        """Gives COMMAND to the first element that SELECTOR finds, as soon as there is one that is not disabled. The script PREPARE gets it as x."""
        def used() -> bool:
            found = self.run("""const x = document.querySelector(arguments[0]);
                if (document.querySelector('form > .outcome')) x?.scrollIntoView({ block: 'nearest' }); // from under the bar of an editor
                if (!x || x.disabled) return null;""" + prepare + "return x", selector)
            if found:
                with contextlib.suppress(Replaced):
                    self.call("POST", f"{self.session}/element/{found[ELEMENT]}/{command}", body)
                    return True
            return False

        wait_for(used, f"{selector} in the page", 30, asserts=False)

    def click(self, selector: str) -> None:
        """The driver locates the element, and then clicks at that point. If the page has moved in between, as when a bar appears above it,
        the stray click is swallowed, and repeated."""
        def hit() -> bool:
            self._use(selector, "click", {}, AIM)
            return not self.run("const missed = window.aim?.missed; window.aim = null; return missed")

        wait_for(hit, f"a click on {selector}", 30, asserts=False)

    def type(self, selector: str, text: str) -> None:
        self._use(selector, "value", {"text": text})

    def press(self, key: str) -> None:
        """A key, wherever the focus is."""
        strokes = [{"type": "keyDown", "value": key}, {"type": "keyUp", "value": key}]
        self.call("POST", f"{self.session}/actions", {"actions": [{"type": "key", "id": "keyboard", "actions": strokes}]})

    def debug(self, command: str, **parameters: Any) -> Any:
        """A command of the DevTools protocol."""
        return self.call("POST", f"{self.session}/goog/cdp/execute", {"cmd": command, "params": parameters})

    def spent(self) -> dict[str, float]:
        """What the page has used: the processor time of its thread in seconds (ThreadTime), bytes of its heap (JSHeapUsedSize), and more."""
        self.debug("Performance.enable", timeDomain="threadTicks")
        return {m["name"]: m["value"] for m in self.debug("Performance.getMetrics")["metrics"]}

    def calls(self) -> int:
        """How many functions of the page's scripts were called since the last question, the first of which begins to count. This is the same on
        each machine. Scripts are slower meanwhile."""
        if not self.counting:
            self.debug("Profiler.enable")
            self.debug("Profiler.startPreciseCoverage", callCount=True, detailed=False)
            self.counting = True
        scripts = self.debug("Profiler.takePreciseCoverage")["result"]
        return sum(f["ranges"][0]["count"] for script in scripts if "/assets/" in script["url"] for f in script["functions"])

    def resize(self, width: int, height: int = 900) -> None:
        """The size of the page, whatever the smallest window is."""
        self.debug("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)

    def theme(self, name: str) -> None:
        """What the visitor's system prefers: light or dark."""
        media = {"features": [{"name": "prefers-color-scheme", "value": name}]}
        self.call("POST", f"{self.session}/goog/cdp/execute", {"cmd": "Emulation.setEmulatedMedia", "params": media})

    def picture(self, path: str, whole: bool = True) -> None:
        """The WHOLE page, also what lies below the window, or its first screen."""
        width, height = self.run("const page = document.documentElement; return [page.clientWidth, arguments[0] ? page.scrollHeight : innerHeight]", whole)
        clip = {"x": 0, "y": 0, "width": width, "height": height, "scale": 1}
        with open(path, "wb") as f:
            f.write(base64.b64decode(self.debug("Page.captureScreenshot", captureBeyondViewport=True, clip=clip)["data"]))

    def printed_pages(self) -> int:
        """How many sheets of A4 the page takes."""
        paper = base64.b64decode(self.debug("Page.printToPDF", paperWidth=8.27, paperHeight=11.69)["data"])
        return len(re.findall(rb"/Type\s*/Page\b", paper))

    def messages(self) -> list[str]:
        """What the browser has complained about since the last call: errors of scripts, and breaches of the page's policy."""
        entries = self.call("POST", f"{self.session}/se/log", {"type": "browser"})
        return [entry["message"] for entry in entries if entry["level"] == "SEVERE"]

    def faults(self) -> list[str]:
        """What axe finds in the page as it is now: breaches of WCAG 2.2 A and AA, and of good practice."""
        if not self.run("return 'axe' in window"):
            self.run(read(AXE))
        script = """const done = arguments[0];
            axe.run({ runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'] }).then((r) =>
              done(r.violations.flatMap((v) => v.nodes.map((n) => `${v.id}: ${n.target} ${n.failureSummary ?? ''}`))), (e) => done([String(e)]))"""
        return list(self.call("POST", f"{self.session}/execute/async", {"script": script, "args": []}))


def open_details(browser: Browser, words: str) -> None:
    """The form behind the button WORDS."""
    browser.wait_run(f"the form {words!r}", """const found = [...document.querySelectorAll('summary')].find((x) => x.textContent === arguments[0]);
        found?.click(); return Boolean(found)""", words)


def press(browser: Browser, words: str, within: str = "main", row: str = "") -> None:
    """The first button with these WORDS; with ROW, the one in the row of a table that begins with this text."""
    browser.wait_run(f"the button {words!r} {row}".strip(), """const [within, words, row] = arguments;
        const found = [...document.querySelectorAll(within + ' :is(button, a.button)')].find((x) =>
            x.textContent === words && x.checkVisibility() && !x.disabled && (!row || x.closest('tr')?.textContent.startsWith(row)));
        found?.click(); return Boolean(found)""", within, words, row)


def choose(browser: Browser, words: str, within: str = "main", row: str = "") -> None:
    """Opens the first menu that has the entry WORDS, and chooses it. ROW is as for press()."""
    browser.wait_run(f"the menu entry {words!r} {row}".strip(), """const [within, words, row] = arguments;
        const found = [...document.querySelectorAll(within + ' [role=menuitem]')].find((x) =>
            x.textContent === words && !x.disabled && (!row || x.closest('tr')?.textContent.startsWith(row)));
        if (found && !found.checkVisibility()) found.parentElement.previousElementSibling.click();
        if (!found?.checkVisibility()) return false;
        found.click(); return true""", within, words, row)


def confirm(browser: Browser, words: str, within: str = "main", row: str = "") -> None:
    """Presses the button WORDS, and the same in the dialog that asks for confirmation."""
    press(browser, words, within, row)
    press(browser, words, "dialog")


def remove_row(browser: Browser, within: str, row: str) -> None:
    confirm(browser, "Remove", within, row)


def fill(browser: Browser, label: str, value: str) -> None:
    """Writes VALUE into the first field with this LABEL; a switch takes "true" and "false". For a picker, see pick()."""
    browser.wait_run(f"the field {label!r}", """const label = [...document.querySelectorAll('label')].find((x) => x.textContent === arguments[0] && x.checkVisibility());
        if (!label) return false;
        const field = document.getElementById(label.htmlFor);
        if (field.role === 'switch') { if (String(field.checked) !== arguments[1]) field.click(); return true; }
        field.value = arguments[1];
        field.dispatchEvent(new Event(field.matches('select') ? 'change' : 'input', { bubbles: true })); return true""", label, value)


# What a control shows. The unit of a duration is in a second control.
VALUE = "(x) => x?.value && x.value + (x.closest('.duration')?.querySelector('select').value ?? '')"


def value_of(browser: Browser, label: str) -> str | None:
    """That of the first field with this LABEL, if there is one."""
    value: str | None = browser.run(f"return ({VALUE})([...document.querySelectorAll('label')].find((x) => x.textContent === arguments[0])?.control)", label)
    return value


def navigate(browser: Browser, path: str) -> None:
    """Clicks an entry of the main navigation, which on a phone has to be opened first."""
    if browser.run("return document.querySelector('header nav')?.checkVisibility() === false"):
        browser.click("#open-navigation")
    browser.click(f"header nav a[href='{path}']")


def pick(browser: Browser, label: str, *names: str) -> None:
    """Searches the first picker with this LABEL for each of NAMES, and clicks the entry. Fails if the list does not offer it."""
    for name in names:
        fill(browser, label, name)
        browser.wait_run(f"{name!r} in the list of {label!r}", """const [label, name] = arguments;
            const list = [...document.querySelectorAll('[role=listbox]')].find((x) => x.ariaLabel === label);
            const found = [...list?.children ?? []].find((x) => x.firstChild.textContent === name);
            found?.click(); return Boolean(found)""", label, name)
