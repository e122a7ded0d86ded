# SPDX-License-Identifier: MIT
"""A browser check judges what a visitor sees, and keeps credentials where they belong. With the real Chromium and nginx."""
import concurrent.futures
import re

from kit.browser_checks import CDN, LOGIN, PASSWORD, SHOP, Shop, Witness, ends
from lab import check, equal, read
from needs import needs


def visit_all(shop, cases):
    """Each case has a URL, the options of the monitor, the reason, and parts of the detail."""
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        return [ends(result, *case[2:]) for case, result in zip(cases, pool.map(lambda case: shop.visit(case[0], **case[1]), cases))]


def challenge(path, status, header):
    return f"location = {path} {{ default_type text/html; add_header {header} challenge always; return {status} '<h1>Just a moment</h1>'; }}"


@needs("netns", "root", "chromium", "slow", seconds=30)
def test_browser_blank(lab):
    """A blank page and a challenge are down, unless the page solves the challenge. Only visible text counts."""
    solved = """location = /solved { default_type text/html; add_header x-amzn-waf-action challenge always;
        return 202 '<script>setTimeout(() => location = "/canvas", 500)</script>'; }"""
    shop = Shop(lab, {
        "throws": "<div id=root></div><p style='opacity: 0'>Unseen</p><script>root.textContent = settings.title</script>",
        "canvas": "<canvas></canvas><script>throw Error('harmless')</script>",
        "faded": """<h1>Shop</h1><p style='opacity: 0'>Error</p><div style='height: 0; overflow: hidden'>Error</div>
            <p id=late style='margin-top: 300vh; opacity: 0'>Offers</p><script>onscroll = () => late.style.opacity = 1</script>""",
    }, challenge("/aws", 202, "x-amzn-waf-action") + challenge("/cloudflare", 403, "Cf-Mitigated") + solved)
    visit_all(shop, [
        ("/throws", {}, "content.missing", "the page is blank", "Uncaught ReferenceError: settings is not defined"),
        ("/aws", {}, "http.challenge", "AWS WAF", "status 202"),
        ("/cloudflare", {}, "http.challenge", "Cloudflare", "status 403"),
        ("/solved", {}, "ok", "Uncaught Error: harmless"),
        ("/faded", {"expect": {"body_contains": "Offers", "body_not_contains": "Error"}}, "ok"),
    ])


@needs("netns", "root", "chromium", "slow", seconds=45)
def test_browser_waiting(lab):
    """A foreign script that hangs fails a check only if it keeps the page from being painted. An error that follows a slow request of
    the site is seen, and a long poll is not awaited for ever."""
    script = "<script src=http://cdn.test:8080/tag.js></script>"
    shop = Shop(lab, {
        "end": f"<h1>Offers</h1>{script}", "head": f"{script}<h1>Offers</h1>",
        "app": "<p id=o>Loading</p><script>fetch('/api').then(r => o.textContent = r.ok ? 'Orders' : 'Something went wrong')</script>",
        "poll": "<h1>Orders</h1><script>fetch('http://shop.test:8080/')</script>",
    }, f"location = /api {{ proxy_pass http://{SHOP}:8080; proxy_read_timeout 6s; }}")
    for address in (SHOP, CDN):
        Witness(lab, address, 8080)  # never responds
    cdn, no_error = {"request": {"hosts": ["cdn.test"]}}, {"expect": {"body_not_contains": "went wrong"}}
    visit_all(shop, [
        ("/end", cdn, "ok"),
        ("/poll", no_error, "ok"),
        ("/end", {**cdn, "expect": {"body_contains": "Offers"}}, "ok"),
        ("/app", no_error, "content.unwanted", "http://shop.test/api failed: status 504"),
        ("/head", {**cdn, "timeout": "10s"}, "content.missing", "the page is blank", "tag.js failed: no response"),
    ])


@needs("netns", "root", "chromium", seconds=25)
def test_browser_ordinary_sites(lab):
    """A redirect to www, a banner that is not always shown, and a login at an identity provider that the monitor names."""
    banner = "<div id=b style='position: fixed; inset: 0'><button onclick='b.remove()'>Accept</button></div>"
    shop = Shop(lab, {"plain": "<a href=/sso>Log in</a>", "banner": "<a href=/sso>Log in</a>" + banner, "login": LOGIN, "account": "Welcome"},
                "location = /apex { return 301 http://www.shop.test/plain; } location = /sso { return 302 http://other.test/login; }"
                "location = /down { return 302 http://other.test/login; } location = /up { return 302 https://shop.test/down; }")
    log_in = {"name": "log in", "fill": {"#password": {"secret": "password"}}, "click": {"text": "ログイン"}, "expect": {"body_contains": "Welcome"}}
    named = {"request": {"credential_hosts": ["other.test"], "verify": False}}
    steps = [{"name": "banner", "optional": True, "click": {"text": "Accept"}}, {"name": "open", "click": {"text": "Log in"}}, log_in]
    visit_all(shop, [
        ("/up", {**named, "steps": [log_in]}, "browser.foreign_host", "from https to http"),
        ("/banner", {**named, "steps": steps}, "ok", "3 steps done"),
        ("/apex", {**named, "steps": steps}, "ok", "2 of 3 steps done, 1 skipped"),
    ])


FETCHES = """<h1>Shop</h1><img src=/own-image><iframe src=//cdn.test/foreign-frame></iframe><script>
const over = (thing, event) => new Promise(done => thing.addEventListener(event, done));
Promise.allSettled([
  ...["/own", "//other.test/named", "//cdn.test/foreign", "//www.shop.test/www", "//sub.other.test/below", "//shop.test:8443/port",
      "/hop", "//cdn.test/back"].map(url => fetch(url, {mode: "no-cors"})),
  over(new WebSocket("wss://shop.test/own-socket"), "close"), over(new WebSocket("wss://cdn.test/foreign-socket"), "close"),
  over(new Worker(URL.createObjectURL(new Blob(["fetch('https://shop.test/own-worker').finally(() => postMessage(1))"]))), "message"),
]).then(() => document.body.append("all tried"));
</script>"""


@needs("netns", "root", "chromium", "slow", seconds=30)
def test_browser_headers(lab):
    """request.headers go to the target's origin and to request.credential_hosts, at each hop of each request, and never after a downgrade."""
    redirects = {"/hop": "https://cdn.test/foreign-hop", "/back": "https://shop.test/own-hop", "/down": "http://shop.test/plain",
                 "/plain": "https://shop.test/after", "/up": "https://other.test/down"}
    keyed = lab.file("keyed.log")
    shop = Shop(lab, {"page": FETCHES, "after": "Arrived"}, f"access_log {keyed} combined if=$http_x_key;" +
                "".join(f"location = {path} {{ return 302 {to}; }}" for path, to in redirects.items()) +
                "location = /echo { default_type text/html; return 200 '<meta charset=utf-8><script>throw Error(\"$http_x_key\")</script>Hello'; }")
    request = {"headers": {"X-Key": {"secret": "password"}}, "hosts": ["*"], "credential_hosts": ["other.test"], "verify": False}

    def paths(log):
        found = set(re.findall(r'"GET (\S+)', read(log))) - {"/favicon.ico"}
        open(log, "w").close()
        return found

    def visit(url, reason, with_key, without, **expect):
        result = ends(shop.visit(url, request=request, expect=expect), reason)
        sent = paths(keyed)
        equal((sent, paths(shop.log) - sent), (set(with_key.split()), set(without.split())), f"the requests of {url} with and without the header")
        return result

    visit("https://shop.test/page", "ok", "/page /own /own-image /own-socket /own-worker /named /hop /own-hop",
          "/foreign /foreign-frame /foreign-socket /foreign-hop /www /below /port /back", body_contains="all tried")
    ends(visit("https://shop.test/down", "http.redirect_downgrade", "/down", ""), "http.redirect_downgrade", "expect.allow_downgrade")
    visit("https://shop.test/down", "ok", "/down", "/plain /after", body_contains="Arrived", allow_downgrade=True)
    visit("http://shop.test/up", "ok", "/up /down", "/plain /after", body_contains="Arrived", allow_downgrade=True)
    detail = visit("http://shop.test/echo", "ok", "/echo", "")["detail"]
    check("Uncaught" in detail and PASSWORD[:3] not in detail, detail)
