# SPDX-License-Identifier: MIT
"""curl judges the probe: a page that curl loads is up, and the keyword at its end is found. A broken response that curl rejects is down.

SEED chooses the pages, PAGES their number, and PROBE another quorate-probe."""
import collections
import concurrent.futures
import json
import os
import random
import subprocess
from pathlib import Path
from typing import NamedTuple

from checks.loading_cases import ADDED, KEYWORD, Case, Json, broken_tunnels, draw, full_reads, monitor_of
from checks.loading_servers import HOST, Server, Site
from kit.artifacts import built, native
from kit.checks import PROBE
from kit.names import serve_names
from lab import Lab, check, choose_seed, equal, write
from needs import needs
from peers import Names, Network, Squid, run

BAD_CONTENT_ENCODING = "61"  # an exit code of curl
AT_ONCE = "25"
CURL_VERSIONS = {"http": "--http1.1", "https": "--http1.1", "h2": "--http2", "h2c": "--http2-prior-knowledge"}


class Loaded(NamedTuple):
    """What curl has seen."""
    exit_code: str
    status: str
    version: str
    coding: str
    length: str
    is_whole: bool


def curl_options(site: Site, case: Case, number: int, proxy: str, agent: str) -> str:
    """One transfer in curl's configuration file."""
    headers = {"User-Agent": agent, "Cache-Control": "no-cache", "Accept-Encoding": case.coding, **case.headers}  # an empty value removes the header
    options = {
        # libcurl 7.88 cannot reuse a connection with prior knowledge of HTTP/2, so it cannot follow a redirect there.
        "url": case.url.replace("/moved", "") if case.protocol == "h2c" else case.url,
        "interface": f"127.1.{number >> 8}.{number & 255}",  # gives each transfer a connection of its own, as each check has
        "resolve": f"{HOST}:{case.server.ports[case.protocol]}:{site.address}", "cacert": site.ca, "max-time": case.timeout_s,
        "proxy": proxy * case.proxied, "data": case.upload, "output": write(site.lab.file("loaded", case.name), ""),
        "write-out": case.name + r"|%{exitcode}|%{http_code}|%{http_version}|%header{content-encoding}|%header{content-length}\n"}
    return "\n".join(["--location", "--compressed", CURL_VERSIONS[case.protocol], *(f'--{name} "{value}"' for name, value in options.items() if value),
                      *(f'--header "{name}:{value}"' for name, value in headers.items())])


def load_all(site: Site, cases: list[Case], proxy: str, agent: str) -> list[Loaded]:
    os.mkdir(site.lab.file("loaded"))
    done = subprocess.run(["curl", "--no-progress-meter", "--parallel", "--parallel-immediate", "--parallel-max", AT_ONCE, "--config", "-"],
                          input="\n--next\n".join(curl_options(site, case, i, proxy, agent) for i, case in enumerate(cases)),
                          env=site.lab.env, capture_output=True, text=True)
    seen = {name: facts for name, *facts in (line.split("|") for line in done.stdout.splitlines())}
    equal(len(seen), len(cases), f"transfers of curl: {done.stderr[-2000:]}")
    return [Loaded._make([*seen[case.name], Path(site.lab.file("loaded", case.name)).read_bytes() == case.response.body]) for case in cases]


def added_monitors(lab: Lab, cases: list[Case]) -> dict[str, Json]:
    """What `quorate monitor add` makes of typed names and full URLs, by name. A typed name has no port, so the target gets it afterwards."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    targets = {case.url.replace(case.origin, HOST) if case.kind == "name" else case.url: case for case in cases if case.kind in ADDED}
    for kind in {case.kind for case in targets.values()}:
        done = lab.cli(coordinator, "monitor", "add", *(target for target, case in targets.items() if case.kind == kind), "--contains", KEYWORD)
        equal(done.returncode, 0, f"monitor add: {done.stderr}")
    stored = {m["target"].removeprefix("https://"): {key: m[key] for key in ("type", "request", "expect") if key in m}
              for m in coordinator.api.items("/api/v1/monitors")}
    return {case.name: {**stored[target.removeprefix("https://")], "target": case.url} for target, case in targets.items()}


def check_all(site: Site, cases: list[Case], proxy: str, program: str) -> dict[str, Json]:
    """The results by name. One process runs all checks, so that they reuse libcurl's handles as in a running probe."""
    lab, added = site.lab, added_monitors(site.lab, cases)
    conf = {"state_dir": lab.dir, "per_destination": 1000, "allow": [site.address], "proxies": {"squid": proxy} if proxy else {},
            "name_servers": [serve_names(lab, [HOST], site.address).address]}
    monitors = [{**(added[case.name] if case.kind in ADDED else monitor_of(case, site)), "name": case.name, "timeout": f"{case.timeout_s}s"} for case in cases]

    def results_of(chosen: list[Json]) -> dict[str, Json]:
        done = subprocess.run([program, "check", "-c", write(lab.file("probe.yml"), json.dumps(conf)), "-o", "ndjson", "--concurrency", AT_ONCE, "-f",
                               write(lab.file("monitors.yml"), json.dumps({"monitors": chosen}, indent=1))],
                              env={**lab.env, "SSL_CERT_FILE": site.ca}, capture_output=True, text=True)
        equal(len(done.stdout.splitlines()), len(chosen), f"results; exit status {done.returncode}: {done.stderr[:2000]}")
        return {result["name"]: result for result in map(json.loads, done.stdout.splitlines())}

    results = results_of(monitors)
    # On a busy machine, the short timeout of a stall can end before the probe has reached the proxy.
    early = [{**monitor, "timeout": "10s"} for case, monitor in zip(cases, monitors)
             if case.response.fault == "stall" and results[case.name]["reason"] == "internal.proxy"]
    return results | results_of(early) if early else results


def verdict_of(case: Case, loaded: Loaded) -> str:
    """The verdict that follows from curl's attempt. Empty: none does."""
    if not case.response.fault:
        return "up" if (loaded.exit_code, loaded.status, loaded.is_whole) == ("0", "200", True) else ""
    if loaded.exit_code == "0":  # a server has hidden the fault, or replaced the response
        return ""
    if loaded.exit_code == BAD_CONTENT_ENCODING and case.kind in ("status", "redirect"):  # these do not need the content
        return ""
    return "none" if case.kind == "rdap" else "down"  # a broken registry says nothing about the domain


def compare(site: Site, servers: list[Server], pages: int, proxy: str = "", program: str = PROBE) -> None:
    """The first of SERVERS is nginx."""
    if os.environ.get("QUORATE_LAB_NAMESPACES") == "1":
        run("ip", "link", "set", "lo", "mtu", "1500")
    rng, application = random.Random(choose_seed()), site.application()
    cases = full_reads(rng, servers[0]) + [draw(rng, f"page-{i}", rng.choice(servers) if i % 12 else application, bool(proxy))
                                           for i in range(int(os.environ.get("PAGES") or pages))]
    cases += broken_tunnels(rng, servers[0]) if proxy else []
    # A large page needs many turns of the probe's loop. On a busy machine, they would be too slow while other checks keep starting.
    cases.sort(key=lambda case: len(case.response.body) >> 17)
    for case in cases:
        site.publish(case.path, case.response)
    agent = "quorate/" + run(program, "--version").split()[1].partition("+")[0]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        attempts = pool.submit(load_all, site, cases, proxy, agent)
        results = check_all(site, cases, proxy, program)
    judged = [(case, loaded, verdict_of(case, loaded), results[case.name]) for case, loaded in zip(cases, attempts.result())]
    wrong = [f"\n    {case}\n      {result['verdict']} instead of {verdict}: {result.get('reason')}: {result.get('detail')}; {result.get('bytes')} bytes; {loaded}"
             for case, loaded, verdict, result in judged if verdict not in ("", result["verdict"])]
    counts = collections.Counter(verdict for _, _, verdict, _ in judged)
    print(f"    {len(cases)} checks: curl loaded {counts['up']}, rejected {counts['down'] + counts['none']}, and decided nothing for {counts['']}")
    check(not wrong, f"{len(wrong)} checks disagree with curl:{''.join(wrong[:20])}")

    # A server that is configured wrongly must not make the comparison empty.
    failed = [f"\n    {case}: {loaded}" for case, loaded, verdict, _ in judged if not verdict and not case.response.fault]
    check(len(failed) <= len(cases) // 50, f"curl cannot load {len(failed)} healthy pages:{''.join(failed[:20])}")
    for server in servers:
        seen = [loaded for case, loaded, verdict, _ in judged if case.server == server and verdict == "up"]
        equal({loaded.coding for loaded in seen}, {"", *server.codings}, f"the codings of {server.name}")
        equal({loaded.version for loaded in seen if not loaded.length}, {"1.1", "2"}, f"the versions of {server.name} without a length")
        check(any(loaded.length for loaded in seen), f"{server.name} has sent no length")


def compare_all_servers(lab: Lab, program: str) -> None:
    Network(lab)
    Names(lab, "10.77.0.1")  # for squid
    site = Site(lab, "10.77.0.1")
    squid = Squid(lab, [443], "probe", "password", first="http_access allow all").start()
    compare(site, [site.nginx(), site.apache(), site.caddy(), site.haproxy()], 500, f"http://{site.address}:{squid.port}", program)


@needs(check=True, seconds=5)
def test_loading_nginx(lab: Lab) -> None:
    """The probe agrees with curl about random pages of nginx."""
    site = Site(lab, "127.0.0.1")
    compare(site, [site.nginx()], 100)


@needs("netns", "root", "peers", "apache", "quic", seconds=20)
def test_loading_servers(lab: Lab) -> None:
    """The probe agrees with curl about random pages of nginx, Apache, Caddy and HAProxy, also through squid."""
    compare_all_servers(lab, PROBE)


@needs("netns", "root", "peers", "apache", "quic", "static", "by_name", seconds=20)
def test_loading_static(lab: Lab) -> None:
    """The same for the static probe, which has a libcurl of its own."""
    compare_all_servers(lab, built("quorate-probe", native()))
