# SPDX-License-Identifier: MIT
"""A laboratory of real programs: a coordinator, probes and peers as children in one work folder.

Everything waits for conditions (wait_for), never for time to pass. Whatever a test starts is stopped by Lab.close(),
which also looks at what every test must keep: no sanitizer report, no secret in a log or a command line.
Used by the end-to-end tests and by the demo.
"""
import contextlib
import errno
import functools
import glob
import gzip
import http.client
import json
import os
import random
import shutil
import signal
import socket
import sqlite3
import ssl
import subprocess
import tempfile
import time
from typing import TYPE_CHECKING

import clock

if TYPE_CHECKING:
    from kit.contract import Watcher

# Compares the answers of coordinators with their openapi.json. The runner of the tests sets it; the demo does without.
watcher: "Watcher | None" = None

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
BUILD = os.path.join(ROOT, os.environ.get("BUILD", "build"))
PEERS = os.path.join(ROOT, "build/peers/bin")
SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin"
WAIT_S = 60.0  # a wait only ends what hangs, however busy the machine is
VIRTUAL_WAIT_S = 1200.0  # the same on the virtual clock, where an outage may take eight minutes to page
BOUND = "    bound: "  # begins the line of a Lab.bound()
REGIONS = {"tokyo": "ap-northeast-1", "frankfurt": "eu-central-1", "virginia": "us-east-1"}


class Pace:
    """How time passes for the test of this process."""

    is_virtual = False
    has_defaults = False  # monitors are checked once a minute, and pages wait


class Failure(Exception):
    """A check of a test that did not hold; the message says what."""


class Skip(Exception):
    """This machine lacks what the test needs; never counted as passed."""


class Counter:
    """How many things were asserted: a test that asserts nothing has not tested anything."""

    n = 0


def check(condition, what):
    Counter.n += 1
    if not condition:
        raise Failure(what)
    return condition


def equal(found, expected, what):
    Counter.n += 1
    if found != expected:
        raise Failure(f"{what}: expected {expected!r}, found {found!r}")


def judges_times() -> bool:
    """Whether the machine is said to be idle, as in `make bench-bounds`."""
    return os.environ.get("BOUNDS") == "1"


def patient(timeout: float) -> float:
    """How long to wait for what takes at most TIMEOUT seconds on an idle machine."""
    return timeout if judges_times() else max(timeout, WAIT_S)


def choose_seed() -> int:
    """The seed of a random test, which its output names."""
    seed = int(os.environ.get("SEED") or 1)
    print(f"    SEED={seed}")
    return seed


def pause(waited_s: float) -> None:
    """Between two looks at a condition. Asking costs more than what the tests wait for, so it gets rarer."""
    if Pace.is_virtual:
        time.sleep(min(5 if Pace.has_defaults else 0.5, 0.05 + waited_s / 2))
    else:
        time.sleep(min(0.1, 0.02 + waited_s / 50))


def wait_for(condition, what, timeout=10.0, asserts=True):
    """Polls CONDITION until it is true and returns its value; fails with WHAT and its last value after patient(TIMEOUT) seconds."""
    timeout = max(timeout, VIRTUAL_WAIT_S) if Pace.has_defaults else patient(timeout)
    began = time.monotonic()
    deadline = began + timeout
    while True:
        value = condition()
        if value:
            Counter.n += asserts
            return value
        if time.monotonic() >= deadline:
            raise Failure(f"waited {timeout:g} s for {what}; last seen: {value!r}")
        pause(time.monotonic() - began)


def stays(condition, what, seconds):
    """CONDITION has to hold all the time for SECONDS."""
    began = time.monotonic()
    while time.monotonic() < began + seconds:
        check(condition(), what)
        pause(time.monotonic() - began)


used_ports = set()
reservations = []


def reserve(port: int) -> bool:
    """Keeps other tests in this network namespace off PORT until this process ends, also while nothing listens there: only one
    process can hold the name of an abstract socket."""
    if os.environ.get("QUORATE_LAB_NAMESPACES") == "1":
        return True
    holder = socket.socket(socket.AF_UNIX)
    try:
        holder.bind(f"\0quorate-test-port-{port}")
    except OSError as e:
        holder.close()
        if e.errno != errno.EADDRINUSE:
            raise
        return False
    reservations.append(holder)
    return True


def is_unused(port: int) -> bool:
    with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
        tcp.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            tcp.bind(("127.0.0.1", port))
            udp.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def free_port():
    """A port that no program uses and no other test gets, below the range from which the kernel takes ports for outgoing connections."""
    while True:
        port = random.randrange(15000, 32000)
        if port not in used_ports and reserve(port) and is_unused(port):
            used_ports.add(port)
            return port


def claim_port(port: int) -> None:
    """Takes a PORT that stored data names. If another test has drawn it, that one has to end first."""
    if port not in used_ports:
        wait_for(lambda: reserve(port), f"port {port}", 300, asserts=False)
        used_ports.add(port)


def read(path):
    with open(path, errors="replace") as f:
        return f.read()


def write(path, text, mode=0o644):
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode), "w") as f:
        f.write(text)
    return path


def preserve(work: str, test: str) -> str:
    """Copies the WORK folder of a TEST that failed (without sockets) to where the next run does not look; the copy's path."""
    kept = os.path.join(ROOT, "build/e2e-failed", test, os.path.basename(work))
    special = lambda folder, names: [n for n in names if not os.path.isfile(os.path.join(folder, n)) and
                                     not os.path.isdir(os.path.join(folder, n))]
    try:
        shutil.copytree(work, kept, ignore=special)
    except OSError as e:
        return f"lost ({e})"
    return os.path.relpath(kept, ROOT)


class Child:
    """A program that we started. Its output is one log file over all its starts."""

    ends: tuple[int, ...] = (0, -signal.SIGKILL)  # exit codes that are fine at the end of a test

    def __init__(self, lab, name, argv, env=None, prefix=()):
        self.lab, self.name, self.argv, self.prefix = lab, name, list(argv), list(prefix)
        self.env = {**lab.env, **(env or {})}
        self.log = os.path.join(lab.dir, "log", name + ".log")
        self.process = None
        lab.children.append(self)

    def start(self, stdin=subprocess.DEVNULL):
        with open(self.log, "a") as log:
            try:
                self.process = subprocess.Popen(
                    self.prefix + self.argv, env=self.env, stdin=stdin, stdout=log, stderr=log, cwd=self.lab.dir,
                    start_new_session=True,
                )
            except OSError as e:
                raise Failure(f"cannot start {self.name}: {e}") from None
        return self

    @property
    def pid(self):
        return self.process.pid

    def alive(self):
        return self.process is not None and self.process.poll() is None

    def signal(self, number):
        self.process.send_signal(number)

    def kill(self):
        """kill -9, as a crash would."""
        if self.alive():
            self.signal(signal.SIGKILL)
        self.process.wait()

    def freeze(self):
        self.signal(signal.SIGSTOP)

    def thaw(self):
        self.signal(signal.SIGCONT)

    def stop(self, timeout=5.0):
        """SIGTERM; the exit code, or a failure when it takes longer than patient(TIMEOUT) seconds."""
        timeout = patient(timeout)
        if self.process is None:
            return 0
        if self.alive():
            self.thaw()
            self.signal(signal.SIGTERM)
        try:
            return self.process.wait(timeout)
        except subprocess.TimeoutExpired:
            self.kill()
            raise Failure(f"{self.name} did not end within {timeout:g} s of SIGTERM") from None

    def text(self):
        return read(self.log) if os.path.exists(self.log) else ""


class Response:
    def __init__(self, status, headers, body):
        self.status, self.headers, self.body = status, headers, body

    @property
    def json(self):
        return json.loads(self.body)

    def __repr__(self):
        return f"<{self.status} {self.body[:400]!r}>"


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path, timeout):
        super().__init__("localhost", timeout=timeout)
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


class Api:
    """The REST API as a client sees it."""

    def __init__(self, port=None, key=None, socket_path=None):
        self.port, self.key, self.socket_path = port, key, socket_path

    def call(self, method, path, body=None, raw=None, headers=None, key="own", timeout=WAIT_S):
        """BODY goes as JSON, RAW as it is. KEY "own": the client's, None: none. Never raises for a status."""
        data = raw if raw is not None else None if body is None else json.dumps(body).encode()
        clock.tick()
        key = self.key if key == "own" else key
        send = {"Content-Type": "application/json"} if data is not None else {}
        if key:
            send["Authorization"] = "Bearer " + key
        connection = UnixConnection(self.socket_path, timeout) if self.socket_path else http.client.HTTPConnection(
            "127.0.0.1", self.port, timeout=timeout)
        try:
            connection.request(method, path, body=data, headers={**send, **(headers or {})})
            got = connection.getresponse()
            content = got.read()
            answer = Response(got.status, got.headers, gzip.decompress(content) if got.headers["Content-Encoding"] == "gzip" else content)
        finally:
            connection.close()
        if watcher:
            watcher.answered(self, method, path, answer)
        return answer

    def told(self, event: str, operation: str) -> None:
        """Takes note of an EVENT that a stream of the API has sent."""
        if watcher:
            watcher.event(self, event, operation)

    def get(self, path, **options):
        return self.call("GET", path, **options)

    def must(self, method, path, body=None, **options):
        """The JSON of a request that has to succeed."""
        answer = self.call(method, path, body, **options)
        if answer.status // 100 != 2:
            raise Failure(f"{method} {path}: {answer.status} {answer.body.decode(errors='replace')}")
        return answer.json if answer.body else None

    def items(self, path):
        """All items of a list, page by page."""
        items, cursor = [], None
        while True:
            sep = "&" if "?" in path else "?"
            page = self.must("GET", path if cursor is None else f"{path}{sep}cursor={cursor}")
            items += page["items"]
            cursor = page["next_cursor"]
            if not cursor:
                return items

    def answers(self):
        try:
            return self.call("GET", "/healthz", key=None, timeout=2).status == 200
        except OSError:
            return False
        except http.client.HTTPException:
            return False


class Coordinator(Child):
    def __init__(self, lab, channels=(), prefix=(), name="coordinator", **conf):
        self.dir = os.path.join(lab.dir, name)
        os.makedirs(self.dir, mode=0o700, exist_ok=True)
        self.path = os.path.join(lab.dir, name + ".yml")
        self.port, self.report_port, self.orders_port = free_port(), free_port(), free_port()
        self.conf = {
            "store": "sqlite:" + os.path.join(self.dir, "store"), "state_dir": self.dir,
            "link": {"report": f"tcp://127.0.0.1:{self.report_port}", "orders": f"tcp://127.0.0.1:{self.orders_port}"},
            "api": {"listen": f"127.0.0.1:{self.port}", "socket": os.path.join(self.dir, "api.sock")},
            "url": f"http://127.0.0.1:{self.port}", "channels": list(channels), "per_target": 100000,
            **({} if Pace.has_defaults else {"wake_after": "0s"}), **conf,
        }
        self.configure()
        super().__init__(lab, name, [os.path.join(BUILD, "quorate-coordinator"), "-c", self.path], prefix=prefix)
        self.api = Api(self.port)

    def configure(self, **changes):
        self.conf.update(changes)
        write(self.path, json.dumps(self.conf, indent=1) + "\n", 0o600)

    def start(self, timeout=10):
        super().start()
        def up():
            if not self.alive():
                raise Failure(f"the coordinator ended at its start with {self.process.returncode}:\n{self.text()[-3000:]}")
            return self.api.answers()
        wait_for(up, "the coordinator's /healthz", timeout, asserts=False)
        if watcher:
            watcher.started(self)
        self.api.key = read(os.path.join(self.dir, "admin.key")).strip()
        self.lab.secret(self.api.key)
        return self

    def databases(self):
        return sorted(glob.glob(self.dir + "/**/*.db", recursive=True) + glob.glob(self.dir + "/**/*.sqlite*", recursive=True))

    def ask_results(self, sql):
        """The rows that SQL finds in results.db. It reads a backup, in which the results of the present hour are rows too."""
        with tempfile.TemporaryDirectory(dir=self.lab.dir) as folder:
            done = subprocess.run([self.argv[0], "backup", "-c", self.path, folder + "/backup"], env=self.lab.env, capture_output=True, text=True)
            if done.returncode:
                raise Failure(f"backup: {done.stderr}")
            with contextlib.closing(sqlite3.connect(folder + "/backup/results.db")) as db:
                return db.execute(sql).fetchall()

    def check_integrity(self):
        """While it does not run: every database file is whole."""
        found = [p for p in self.databases() if not p.endswith(("-wal", "-shm"))]
        check(found, f"no database below {self.dir}: {os.listdir(self.dir)}")
        for path in found:
            with sqlite3.connect(path) as db:
                equal(db.execute("PRAGMA integrity_check").fetchall(), [("ok",)], f"integrity of {os.path.basename(path)}")
            db.close()

    def alerts(self, **match):
        """All alerts, open or not, of which the fields in MATCH are as given."""
        return [a for a in self.api.items("/api/v1/alerts?state=any") if all(a.get(k) == v for k, v in match.items())]

    def explain(self, monitor):
        return self.api.must("GET", f"/api/v1/monitors/{monitor}/explain")

    def state(self, monitor):
        return self.api.must("GET", f"/api/v1/monitors/{monitor}")["state"]

    def status(self):
        return self.api.must("GET", "/api/v1/status")


@functools.cache
def one_root() -> str:
    """One of the system's certificate authorities. To load all of them would be three quarters of the work of a probe in most tests."""
    bundle = read(ssl.get_default_verify_paths().cafile)
    return bundle[:bundle.index("-----END CERTIFICATE-----")] + "-----END CERTIFICATE-----\n"


class Probe(Child):
    def __init__(self, lab, name, token, link, prefix=(), env=None, **conf):
        self.dir = os.path.join(lab.dir, name)
        os.makedirs(self.dir, mode=0o700, exist_ok=True)
        self.token_file = write(os.path.join(self.dir, "token"), token + "\n", 0o600)
        self.path = os.path.join(self.dir, "probe.yml")
        self.conf = {
            "name": name, "link": link, "token_file": self.token_file, "state_dir": self.dir,
            "allow": ["127.0.0.0/8", "10.77.0.0/16"], "min_interval": "1s", "per_destination": 1000, "per_second": 1000, **conf,
        }
        write(self.path, json.dumps(self.conf, indent=1) + "\n")
        super().__init__(lab, name, [os.path.join(BUILD, "quorate-probe"), "-c", self.path], env=env, prefix=prefix)
        self.env.setdefault("SSL_CERT_FILE", write(os.path.join(lab.dir, name + "-root.pem"), one_root()))


class Lab:
    """One work folder and all that runs in it. Use as a context manager."""

    def __init__(self, folder=None, keep=False):
        self.dir = folder or os.environ.get("QUORATE_LAB_DIR") or tempfile.mkdtemp(prefix="quorate-", dir="/tmp")
        self.keep = keep
        self.needs = None  # what the test has declared; the runner of the tests sets it
        self.exceeded = []
        self.children, self.closers, self.secrets = [], [], set()
        for sub in ("log", "sanitizer"):
            os.makedirs(os.path.join(self.dir, sub), exist_ok=True)
        report = os.path.join(self.dir, "sanitizer", "report")
        self.env = {
            "PATH": SYSTEM_PATH, "HOME": self.dir, "LANG": "C.UTF-8", "RUNTIME_DIRECTORY": self.dir,
            # With the default quarantine of 256 MB, a short test never reuses memory, and pays for each new page.
            # Long stacks of allocations cost a tenth of the time.
            "ASAN_OPTIONS": f"log_path={report}:exitcode=77:quarantine_size_mb=16:malloc_context_size={30 if os.environ.get('FULL') else 5}",
            "LSAN_OPTIONS": f"log_path={report}:exitcode=77:print_suppressions=0:suppressions={ROOT}/tests/e2e/leaks.suppress",
            "TSAN_OPTIONS": f"log_path={report}",
            "UBSAN_OPTIONS": f"log_path={report}:print_stacktrace=1:halt_on_error=1",
        }

    def __enter__(self):
        return self

    def __exit__(self, kind, error, trace):
        self.close(failed=kind is not None)

    def secret(self, text):
        self.secrets.add(text)
        return text

    def file(self, *parts):
        return os.path.join(self.dir, *parts)

    def declare(self, needs: tuple[str, ...]) -> None:
        """Takes note of the NEEDS of the test, and starts the virtual clock if that is one."""
        self.needs = needs
        Pace.is_virtual = "virtual" in needs and not judges_times()
        Pace.has_defaults = Pace.is_virtual and "fast" not in needs
        if Pace.is_virtual:
            self.env.update(clock.start(ROOT, self.dir))
            self.env["ASAN_OPTIONS"] += ":verify_asan_link_order=0"

    def declares(self, need: str) -> None:
        """Fails in a test that uses something without having declared the NEED for it."""
        if self.needs is not None and need not in self.needs:
            raise Failure(f'this test has to declare @needs("{need}")')

    def bound(self, what: str, value: float, *, at_most: float) -> None:
        """Records a VALUE that depends on the speed of the machine. Only with BOUNDS=1 (`make bench-bounds`) is one above AT_MOST a
        failure, at the end of the test, so that all of its figures are shown."""
        if self.needs is None or "by_name" not in self.needs:
            self.declares("idle")
        print(f"{BOUND}{what}: {value:g} (at most {at_most:g}){'' if value <= at_most else ', exceeded'}", flush=True)
        if not value <= at_most and judges_times():
            self.exceeded.append(f"{what}: {value:g} is more than {at_most:g}")

    # ---- the system
    def coordinator(self, **options):
        return Coordinator(self, **options)

    def regions(self, coordinator, names=REGIONS.values()):
        for name in names:
            coordinator.api.must("POST", "/api/v1/regions", {"name": name})

    def probe(self, coordinator, name, region, /, link=None, **options):
        """Registers and makes a probe; it is not started."""
        made = coordinator.api.must("POST", "/api/v1/probes", {"name": name, "region": region})
        link = link or coordinator.conf["link"]
        return Probe(self, name, self.secret(made["token"]), link, **options)

    def trio(self, coordinator, /, suffix="1", **options):
        """Three probes in three regions, running and connected."""
        self.regions(coordinator)
        probes = [self.probe(coordinator, f"{city}-{suffix}", region, **options).start() for city, region in REGIONS.items()]
        self.wait_connected(coordinator, *probes)
        return probes

    def wait_connected(self, coordinator, *probes, timeout=10):
        names = {p.name for p in probes}
        wait_for(lambda: names <= {p["name"] for p in coordinator.api.items("/api/v1/probes") if p["standing"] == "voting"},
                 f"{', '.join(sorted(names))} to be connected", timeout)

    def monitor(self, coordinator, name, type, target, **more):
        """Registers a monitor; its id. It is a fast one, unless the test has the defaults."""
        seats = {"seats": 3} if len(coordinator.api.items("/api/v1/probes")) >= 3 else {}  # as many as there are
        period = "1s" if Pace.is_virtual or judges_times() else "3s"  # a busy machine can delay a response by a second
        fast = {"interval": period, "timeout": "2s" if period == "3s" and more.get("interval") == "2s" else period, "quorum": {**seats, "rounds": 2, "gap": "500ms"},
                "alert": {"flapping": {"changes": 0}}}  # many outages in a minute
        body = {"name": name, "type": type, "target": target, **({"quorum": seats} if Pace.has_defaults else fast), **more}
        return coordinator.api.must("POST", "/api/v1/monitors", body)["id"]

    def wait_state(self, coordinator, monitor, state, timeout=20):
        wait_for(lambda: coordinator.state(monitor) == state or None, f"monitor {monitor} to be {state}", timeout)
        # A quorum makes it up before the last seat has reached the target. A fault that the test begins then would leave that seat unproven.
        # The wait is no assertion, because some tests have a seat that never votes.
        began = time.monotonic()
        while (state == "up" and time.monotonic() < began + (65 if Pace.has_defaults else 5)
               and any(v["fate"] == "absent" for v in coordinator.explain(monitor).get("votes") or [])):
            pause(time.monotonic() - began)

    def wait_all_votes(self, coordinator: Coordinator, monitor: str, timeout: float = 20) -> None:
        """Until the vote of every seat counts. A monitor is "up" earlier than that, as soon as a quorum says so."""
        wait_for(lambda: {v["fate"] for v in coordinator.explain(monitor)["votes"]} == {"counted"}, f"all votes on monitor {monitor}", timeout)

    def wait_settled(self, coordinator, timeout=40):
        """Until the coordinator opens and closes alerts again after its start."""
        wait_for(lambda: coordinator.status()["hold"] is False, "the end of the hold after the coordinator's start", timeout)

    def cli(self, coordinator, *argv, timeout=20, **options):
        """Runs `quorate ARGV`: its CompletedProcess."""
        env = {**self.env, "QUORATE_URL": f"http://127.0.0.1:{coordinator.port}", "QUORATE_API_KEY": coordinator.api.key}
        return subprocess.run([os.path.join(BUILD, "quorate"), *argv], env=env, capture_output=True, text=True,
                              timeout=patient(timeout), cwd=ROOT, **options)

    # ---- the end
    def sanitizer_reports(self):
        return [read(p) for p in sorted(glob.glob(self.file("sanitizer", "*")))]

    def leaks(self):
        """Secrets seen where others could read them: in a log or on a command line."""
        found = []
        for path in glob.glob(self.file("log", "*")):
            text = read(path)
            found += [f"a secret ({s[:6]}…) is in {os.path.basename(path)}" for s in self.secrets if s in text]
        for child in self.children:
            if child.alive():
                line = read(f"/proc/{child.pid}/cmdline")
                found += [f"a secret ({s[:6]}…) is on {child.name}'s command line" for s in self.secrets if s in line]
        return found

    def close(self, failed=False):
        problems = self.exceeded + self.leaks() + (list(watcher.complaints) if watcher else [])
        for closer in reversed(self.closers):
            closer()
        for child in reversed(self.children):
            try:
                code = child.stop() if child.process else 0
                if child.process and code not in child.ends:
                    problems.append(f"{child.name} ended with {code}")
            except Failure as e:
                problems.append(str(e))
        problems = self.sanitizer_reports() + problems
        if (failed or problems) and not self.keep:
            print(f"    logs: {preserve(self.dir, os.environ.get('QUORATE_LAB_TEST', ''))}")
        if not self.keep:
            shutil.rmtree(self.dir, ignore_errors=True)
        if problems and not failed:
            raise Failure("; ".join(problems))
        for problem in problems:
            print("    also:", problem)
