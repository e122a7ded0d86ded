# SPDX-License-Identifier: MIT
"""Saved values in every field of a journey, and the log-ins of web frameworks."""
import http.server
import json
import os
import signal
import sys
import threading

from kit.checks import Checks
from kit.targets import WEBSOCKET_LIBRARY
from lab import Child, check, equal, free_port, wait_for, write
from needs import needs
from peers import Nginx, certificates, port_open, server

ORDER = "a/b.c~(1"  # each syntax needs another escape for it
DOCUMENT = {"id": ORDER, "number": 4711, "text": "4711", "none": None, "price": 19.99, "long": "x" * 1025,
            "orders": {ORDER: {"state": "paid", "total": 5}}, "page": "{{ title }}"}
SAVE = [{"name": name, "json": f"/{name}"} for name in ("id", "number", "text", "price", "long")]

DJANGO = """
import sys
from wsgiref.simple_server import make_server
from django.conf import settings
settings.configure(SECRET_KEY="test", ALLOWED_HOSTS=["localhost"], ROOT_URLCONF=__name__,
                   SECURE_PROXY_SSL_HEADER=("HTTP_X_FORWARDED_PROTO", "https"), MIDDLEWARE=["django.middleware.csrf.CsrfViewMiddleware"])
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.middleware.csrf import get_token
from django.urls import path
def login(request):
    if request.method == "POST":
        return HttpResponse("Welcome")
    return HttpResponse(f'<form><input name="csrfmiddlewaretoken" value="{get_token(request)}"></form>')
urlpatterns = [path("login", login)]
make_server("127.0.0.1", int(sys.argv[1]), get_wsgi_application()).serve_forever()
"""


class Site:
    """A mock that responds with DOCUMENT, and keeps the headers and the body of each request. Its cookies are encoded as Laravel's."""

    def __init__(self, lab):
        self.lab, self.checks, self.requests = lab, Checks(lab, allow=["127.0.0.0/8"]), []
        owner = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                owner.requests.append((self.headers, self.rfile.read(int(self.headers.get("content-length", 0))).decode()))
                self.send_response(200)
                self.send_header("Content-Type", "text/html" if self.path.startswith("/page") else "application/json")
                self.send_header("X-Order", ORDER)
                for name in ("XSRF-TOKEN", "other"):
                    self.send_header("Set-Cookie", f"{name}=dG9r+ZW4%3D; path=/")
                self.end_headers()
                self.wfile.write(json.dumps(DOCUMENT).encode())

            do_POST = do_GET

            def log_message(self, *_):
                pass

        listener = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=listener.serve_forever, daemon=True).start()
        lab.closers.append(listener.shutdown)
        self.url = f"http://127.0.0.1:{listener.server_port}"

    def run(self, *steps, reason="ok", **more):
        return run(self.lab, self.checks, self.url + "/", steps, reason, **more)


def run(lab, checks, target, steps, reason, **more):
    monitor = {"name": "shop", "journey": target, "steps": [{"name": f"s{i}", **step} for i, step in enumerate(steps)], **more}
    status = {"ok": 0, "internal.limit": 3}.get(reason, 2)
    result, = checks.result("-f", write(lab.file("monitors.yml"), json.dumps({"monitors": [monitor]})), status=status)
    equal(result["reason"], reason, f"the reason for {steps}")
    return result


@needs(seconds=8)
def test_journey_values(lab):
    """A saved value is replaced in expectations, in `save`, in names and in the headers of all steps; each field escapes it as it needs."""
    site, first = Site(lab), {"save": SAVE}
    site.run(first, {"expect": {
        "body_contains": ["{{id}}", "{{ title }}"], "body_regex": '"id": "{{id}}"', "body_not_regex": '"text": "{{id}}',
        "headers": [{"name": "X-Order", "equals": "{{id}}"}, {"name": "X-Order", "matches": "^{{id}}$"}],
        "json": [{"pointer": "/orders/{{id}}/state", "equals": "paid"}, {"pointer": "/id", "equals": "{{id}}", "matches": "^{{id}}$"},
                 {"pointer": "/number", "equals": "{{text}}"}, {"pointer": "/text", "equals": "{{number}}"}]}})
    for expect, reason in [({"body_not_contains": "{{id}}"}, "content.unwanted"), ({"body_not_regex": "{{id}}"}, "content.unwanted"),
                           ({"json": [{"pointer": "/orders/{{id}}", "exists": False}]}, "content.json"),
                           ({"json": [{"pointer": "/number", "not_equals": "{{text}}"}]}, "content.json"),
                           ({"body_not_contains": "{{long}}"}, "internal.limit")]:
        result = site.run(first, {"expect": expect}, reason=reason)
        check(ORDER not in result["detail"], f"a saved value is shown: {result['detail']}")
    site.run({"save": [{"name": "token", "json": "/none"}]}, reason="content.unsaved")

    site.requests.clear()
    result = site.run(first, {"form": {"{{number}}": "1"}, "save": [{"name": "state", "json": "/orders/{{id}}/state"}]},
                      {"json": {"{{state}}": "{{price}}", "tax": 0.07}}, expect={"value": {"json": "/orders/{{id}}/total"}},
                      request={"headers": {"X-State": "is {{state}}", "Content-Type": "application/vnd.api+json"}})
    equal(result["value"], 5, "the number")
    equal([(headers["X-State"], headers["Content-Type"], body) for headers, body in site.requests[1:]],
          [(None, "application/x-www-form-urlencoded", "4711=1"), ("is paid", "application/vnd.api+json", '{"paid":19.99,"tax":0.07}')], "the requests")


@needs(seconds=5)
def test_journey_as_a_browser(lab):
    """XSRF-TOKEN is decoded and other cookies on request. Origin and Referer go with forms and after pages, and not to APIs or other sites."""
    site, other = Site(lab), Site(lab)
    save = [{"name": "a", "cookie": "XSRF-TOKEN"}, {"name": "b", "cookie": "XSRF-TOKEN", "decode": "none"},
            {"name": "c", "cookie": "other"}, {"name": "d", "cookie": "other", "decode": "url"}]
    site.run({"save": save}, {"headers": {"X": "{{a}} {{b}} {{c}} {{d}}"}})
    equal(site.requests[-1][0]["X"], "dG9r+ZW4= dG9r+ZW4%3D dG9r+ZW4%3D dG9r+ZW4=", "the cookies")

    page, form = {"url": "/page?a=b"}, {"url": "/login", "form": {"a": "b"}}
    for steps, at, origin, referer in [
            ([form], site, site.url, site.url + "/login"), ([page, {}, form], site, site.url, site.url + "/page?a=b"),
            ([page, {"json": 1}], site, site.url, site.url + "/page?a=b"), ([{}, {"json": 1}], site, None, None),
            ([page, {}], site, None, None), ([page, {"form": {"grant_type": "password"}}], site, None, None),
            ([page, {"url": other.url, "json": 1}], other, None, None),
            ([page, {**form, "headers": {"origin": "null"}}], site, "null", site.url + "/page?a=b")]:
        site.run(*steps)
        headers = at.requests[-1][0]
        equal((headers.get_all("Origin", [None]), headers["Referer"]), ([origin], referer), f"the headers of {steps}")


@needs("peers", seconds=6)
def test_journey_django(lab):
    """Django behind nginx with TLS accepts a form, and JSON with the token of its cookie. It does refuse another origin."""
    port, secured = free_port(), free_port()
    django = Child(lab, "django", [sys.executable, "-c", DJANGO, str(port)], env={"PYTHONPATH": os.path.abspath(WEBSOCKET_LIBRARY)}).start()
    django.ends = (0, -signal.SIGTERM)
    wait_for(lambda: port_open("127.0.0.1", port), "Django to listen")
    _, cert, key = certificates(lab)
    proxy = f"location / {{ proxy_pass http://127.0.0.1:{port}; proxy_set_header Host $http_host; proxy_set_header X-Forwarded-Proto https; }}"
    Nginx(lab, "nginx", [server(f"127.0.0.1:{secured}", proxy, (cert, key))]).start(("127.0.0.1", secured))
    c, target = Checks(lab, allow=["127.0.0.0/8"]), f"https://localhost:{secured}/login"
    page = {"save": [{"name": "field", "regex": 'value="([^"]*)"'}, {"name": "cookie", "cookie": "csrftoken"}]}
    form = {"form": {"csrfmiddlewaretoken": "{{field}}"}, "expect": {"body_contains": "Welcome"}}
    run(lab, c, target, [page, form, {"json": {}, "headers": {"X-CSRFToken": "{{cookie}}"}}], "ok")
    equal(run(lab, c, target, [page, {**form, "headers": {"Referer": "https://other.test/", "Origin": "https://other.test"}}], "http.status")["status"],
          403, "the status for another origin")
