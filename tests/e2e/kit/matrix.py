# SPDX-License-Identifier: MIT
"""How the conformance matrix runs: each row of matrix_rows.py against the columns of matrix_columns.py and a reference program."""
import json
import threading
from collections.abc import Callable, Iterator, Mapping
from typing import NamedTuple

from kit.browser import Browser
from kit.matrix_columns import COLUMNS, Column, Option, Trait
from kit.matrix_lab import GREETING, PATIENT_S, Json, World, bracketed
from lab import Failure

LAG_TICK_S = 0.05  # the probe samples its delay at this interval
BRIEF_S = 10  # the timeout of a check that must time out; it leaves the lookup enough time on a busy machine
WORKS = ("ok", "http.forbidden_header", "addresses.failing")  # the reasons of a site that works


class Other(NamedTuple):
    """The result of a column that differs from the rest of its row. Another verdict than the row's needs WHY."""
    reason: str
    why: str = ""


class Row(NamedTuple):
    condition: str
    traits: Trait
    host: str
    reference: "Callable[[Matrix, Row], tuple[bool, str]] | None"  # returns whether the site works, and the program's message
    reason: str = "ok"
    path: str = "/"
    why: str = ""  # required if, and only if, the reference disagrees or there is none
    others: Mapping[str, Other] = {}  # by the names of columns, separated by spaces
    without: str = ""  # columns that have the traits, but cannot have the condition
    evidence: str = ""  # the results must contain it
    about: Option = Option(0)  # without this and the next two, monitors have no option but their timeout
    request: Json = {}
    expect: Json = {}
    proxy: str = ""  # the host name under which squid is used
    timeout_s: int = PATIENT_S
    browser: bool = False  # a browser check costs as much as fifty rows, so the other rows get theirs only with FULL=1
    takes_s: Callable[[Column], float] | None = None  # the time that the path costs a column at least; see wrong_times()
    head_start_s: float = 0  # of an attempt that loses

    def columns(self, full: bool) -> list[str]:
        return [name for name, column in COLUMNS.items()
                if self.traits in column.traits and name not in self.without.split() and (name != "browser" or self.browser or full)]

    def outcome(self, name: str) -> Other:
        for names, other in self.others.items():
            if name in names.split():
                return other
        if name == "rdap" and self.reason != "ok":
            return Other("internal.registry", "the failure of a registry is no evidence about the domain")
        return Other(self.reason)

    def url(self) -> str:
        return f"https://{bracketed(self.host)}{self.path}"


def wrong_times(row: Row, column: Column, result: Json) -> Iterator[str]:
    """The law of response times. They include all that the path has cost. They fall short of the check's duration only by the probe's
    measured delay, and by the head start of attempts that lost. A busy machine makes neither bound tighter."""
    if row.takes_s is None:
        return
    took_s = (result["ping"]["max_us"] if column.type == "ping" else result["phases"]["total_us"]) / 1e6
    if took_s < row.takes_s(column) * 0.95:  # the kernel's timers have coarse ticks
        yield f"the response time is {took_s} s, but the path takes {row.takes_s(column)} s"
    lag_s = result.get("loop_lag_us", 0) / 1e6
    allowed_s = lag_s + (row.head_start_s + LAG_TICK_S + lag_s if row.head_start_s else 0)  # the second attempt may start late
    if result["duration_ms"] / 1e3 - result["phases"]["total_us"] / 1e6 > allowed_s + 0.001:
        yield f"the check took {result['duration_ms']} ms, its response time is {took_s} s, and the probe's delay {lag_s} s"


class Matrix:
    def __init__(self, world: World, full: bool) -> None:
        self.world, self.full = world, full
        self.browser: Browser | None = None
        self.one_page, self.two_browsers = threading.Lock(), threading.Semaphore(2)

    def problems(self, row: Row) -> Iterator[str]:
        """Runs the reference and the cells of ROW. Any thread may call it."""
        for problem in (*self._of_reference(row), *self._of_cells(row)):
            yield f"{row.condition}: {problem}"

    def proxy_url(self, row: Row) -> str:
        return f"http://{row.proxy}:{self.world.squid.port}"

    def _of_reference(self, row: Row) -> Iterator[str]:
        if row.reference is None:
            if not row.why:
                yield "the row has neither a reference nor a reason for its expectation"
            return
        works, message = row.reference(self, row)
        if (works != (row.reason in WORKS)) != bool(row.why):
            yield (f"{row.reference.__name__} {'succeeds' if works else 'fails'} ({message.strip()[-200:]}), and the row expects {row.reason} "
                   f"{'with' if row.why else 'without'} a reason to differ")

    def _of_cells(self, row: Row) -> Iterator[str]:
        for name in " ".join([*row.others, row.without]).split():
            if name not in COLUMNS or row.traits not in COLUMNS[name].traits:
                yield f"the row has no column {name}"
        names = row.columns(self.full)
        light = [name for name in names if name != "browser"]
        results = dict(zip(light, self._check(row, light)))
        if "browser" in names:
            with self.two_browsers:
                results["browser"], = self._check(row, ["browser"])
        for name, result in results.items():
            outcome = row.outcome(name)
            if (outcome.reason in WORKS) != (row.reason in WORKS) and not outcome.why:
                yield f"{name} differs from the row without a reason"
            if result["reason"] != outcome.reason:
                yield f"{name}: expected {outcome.reason}, found {result['reason']}: {result.get('detail', '')[:200]}"
            elif outcome.reason == row.reason and row.evidence not in json.dumps(result):
                yield f"{name}: the result lacks {row.evidence}"
            else:
                yield from (f"{name}: {problem}" for problem in wrong_times(row, COLUMNS[name], result))

    def _check(self, row: Row, names: list[str]) -> list[Json]:
        monitors: list[Json] = [COLUMNS[name].monitor(row.host, row.path, row.about) for name in names]
        for monitor in monitors:
            if monitor["type"] != "browser":
                monitor["timeout"] = f"{row.timeout_s}s"
            monitor["request"].update(row.request, **({"proxy": "squid"} if row.proxy else {}))
            monitor["expect"].update(row.expect)
        try:
            return self.world.check(monitors, **({"proxies": {"squid": self.proxy_url(row)}} if row.proxy else {}))
        except Failure as e:
            raise Failure(f"{row.condition}: {e}") from None


# ---- the reference programs
def curl(matrix: Matrix, row: Row) -> tuple[bool, str]:
    done = matrix.world.execute(["curl", "--silent", "--show-error", "--fail", "--globoff", "--location", "--max-redirs", "20", "--compressed",
                                 "--cookie", "", "--max-time", str(row.timeout_s), "--proxy", matrix.proxy_url(row) if row.proxy else "", row.url()])
    return done.returncode == 0 and GREETING in done.stdout, done.stderr


def curl_at_each_host(matrix: Matrix, row: Row) -> tuple[bool, str]:
    found = [curl(matrix, row._replace(host=host)) for host in (row.host, *row.request["other_hosts"])]
    return sum(works for works, _ in found) >= row.expect.get("working_hosts", 1), "".join(message for _, message in found)


def s_client(matrix: Matrix, row: Row) -> tuple[bool, str]:
    name = row.host.lower().rstrip(".")
    done = matrix.world.execute(["openssl", "s_client", "-brief", "-connect", f"{row.host}:443", "-servername", name, "-verify_hostname", name,
                                 "-verify_return_error", "-auth_level", "2"])
    return done.returncode == 0, done.stderr


def fping(matrix: Matrix, row: Row) -> tuple[bool, str]:
    done = matrix.world.execute(["fping", "--retry", "0", "--timeout", str(row.timeout_s * 1000), row.host])
    return done.returncode == 0, done.stdout + done.stderr


def dig(matrix: Matrix, row: Row) -> tuple[bool, str]:
    """For lookups that take longer than the C library waits."""
    done = matrix.world.execute(["dig", "+short", "+tries=1", f"+timeout={row.timeout_s}", row.host])
    return done.returncode == 0 and done.stdout != "", done.stdout


def chromium(matrix: Matrix, row: Row) -> tuple[bool, str]:
    """For responses that curl treats differently than browsers. This browser does not verify certificates."""
    with matrix.one_page:
        browser = matrix.browser = matrix.browser or Browser(matrix.world.lab, latency_ms=0)
        browser.open("about:blank")
        try:
            browser.open(row.url())
        except Failure as e:
            if "net::ERR_" not in str(e):
                raise
            return False, str(e)[:200]
        text = browser.text()
        return GREETING in text, text
