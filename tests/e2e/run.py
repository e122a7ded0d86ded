#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Runs end-to-end tests: run.py [--prerequisites] [--jobs N] {--set SET [--subject WORD]... | NAME ... | list}

Each test is a function test_NAME in a file test_*.py of tests/e2e or of one of its directories,
and declares what it needs (needs.py). It runs in a process of its own, in namespaces of its own (network, mounts, processes) where this machine allows that, so that nothing it starts can outlive it or
meet another test's. The work folders of failed tests are kept in build/e2e-failed/NAME until that test runs again.
--prerequisites prints the targets that make has to build for the tests, and runs none.
--subject selects the tests of the set that have WORD in their name, or in that of their file or directory.
"""
import contextlib
import gc
import glob
import importlib
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import traceback
from collections.abc import Callable, Iterator

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, HERE)
gc.set_threshold(50000)  # by default, the collector runs hundreds of times while a test loads its modules and openapi.json
# Each test is a process that loads these files again: what Python makes of them is kept, but not beside them.
sys.pycache_prefix, sys.dont_write_bytecode = os.path.join(os.path.dirname(os.path.dirname(HERE)), "build/pycache"), False

import lab as laboratory
from kit.contract import Watcher
from lab import Counter, Failure, Lab, Skip
from needs import SETS, Declaration

CLOSING_S = 120  # for a test at its time limit to stop its programs, before it is killed
PROCESSOR = "\0processor_s="  # the last that a test's process says


def tests_of(file: str) -> dict[str, Callable[[Lab], None]]:
    """The tests of a file test_….py, whose path is relative to this directory."""
    module, tests = importlib.import_module(file[:-3].replace("/", ".")), {}
    for name, value in vars(module).items():
        if name.startswith("test_") and callable(value) and value.__module__ == module.__name__:
            if not value.__doc__:
                sys.exit(f"{file}: {name} has no docstring that says what it shows")
            if not hasattr(value, "declared"):
                sys.exit(f"{file}: {name} does not declare what it needs: put @needs(…) before it")
            tests[name[5:]] = value
    return tests


def file_of(test: Callable[[Lab], None]) -> str:
    return test.__module__.replace(".", "/") + ".py"


def declared(test: Callable[[Lab], None]) -> Declaration:
    return getattr(test, "declared")


def find_tests() -> dict[str, Callable[[Lab], None]]:
    """name -> function, in the order of the files."""
    files = sorted(glob.glob("test_*.py", root_dir=HERE) + glob.glob("*/test_*.py", root_dir=HERE), key=os.path.basename)
    tests: dict[str, Callable[[Lab], None]] = {}
    for file in files:
        for name, test in tests_of(file).items():
            if tests.setdefault(name, test) is not test:
                sys.exit(f"{file}: {file_of(tests[name])} has a test_{name} too, and only one of them would run")
    return tests


def isolation():
    """The command that puts a test into namespaces of its own; empty when this machine does not allow it."""
    if not shutil.which("unshare"):
        return []
    user = [] if os.geteuid() == 0 else ["--map-root-user"]
    for propagation in ([], ["--propagation", "unchanged"]):  # a chroot's root is no mount point: "private" fails there
        command = ["unshare", *user, "--net", "--mount", *propagation, "--pid", "--fork", "--kill-child", "--mount-proc", "--"]
        if subprocess.run([*command, "ip", "link", "set", "lo", "up"], capture_output=True).returncode == 0:
            return command
    return []


def fail_after(limit: float) -> None:
    """As a failure, a hang names its line, and the test's programs are stopped even without a namespace that ends them."""
    def fail(*_):
        raise Failure(f"not done after {limit:g} s")
    signal.signal(signal.SIGALRM, fail)
    signal.setitimer(signal.ITIMER_REAL, limit)


def run_here(file, name):
    """Runs one test in this process: the exit status."""
    if os.environ.get("QUORATE_LAB_NAMESPACES") == "1":
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        # libfaketime names its shared memory after a process id, which tests have in common. A killed PostgreSQL leaves files there.
        subprocess.run(["mount", "-t", "tmpfs", "-o", "mode=1777", "tmpfs", "/dev/shm"], capture_output=True)
    laboratory.watcher = Watcher()
    try:
        test = tests_of(file)[name]
        missing = declared(test).missing()
        if missing:
            raise Skip(f"needs {'; '.join(missing)}")
        fail_after(declared(test).limit)
        with Lab() as lab:
            lab.declare(declared(test).needs)
            test(lab)
    except Skip as e:
        print(f"    {e}")
        return 3
    except Failure as e:
        where = traceback.extract_tb(e.__traceback__)
        lines = [f"{os.path.basename(f.filename)}:{f.lineno}" for f in where if os.path.basename(f.filename).startswith("test_")]
        print(f"    {' < '.join(reversed(lines)) or 'at its end'}: {e}")
        return 1
    except Exception:
        traceback.print_exc(file=sys.stdout)
        return 1
    if not Counter.n:
        print("    this test asserts nothing")
        return 1
    return 0


def processor_s() -> float:
    """The processor time of this process and of all that it waited for. In its own namespace, orphans such as Chromium's count too."""
    ticks = 0
    for pid in filter(str.isdigit, os.listdir("/proc")) if os.getpid() == 1 else ["self"]:
        with contextlib.suppress(OSError), open(f"/proc/{pid}/stat", "rb") as stat:
            ticks += sum(map(int, stat.read().rpartition(b")")[2].split()[11:15]))  # utime, stime, cutime and cstime in proc(5)
    return ticks / os.sysconf("SC_CLK_TCK")


def run_child(command, file, name, timeout, seed):
    began = time.monotonic()
    folder = tempfile.mkdtemp(prefix="quorate-", dir="/tmp")  # ours, so that a killed test leaves nothing behind
    env = {**os.environ, "QUORATE_LAB_NAMESPACES": "1" if command else "0", "QUORATE_LAB_DIR": folder, "QUORATE_LAB_TEST": name,
           "SEED": str(seed)}
    argv = [*command, sys.executable, os.path.join(HERE, "run.py"), "--here", file, name]
    try:
        done = subprocess.run(argv, timeout=timeout, env=env, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              errors="replace")
        code, out = done.returncode, done.stdout
    except subprocess.TimeoutExpired as e:
        code, out = 1, f"{(e.stdout or b'').decode(errors='replace')}    not done after {timeout} s\n"
        out += f"    logs: {laboratory.preserve(folder, name)}\n"
    finally:
        shutil.rmtree(folder, ignore_errors=True)
    out, _, rest = out.partition(PROCESSOR)
    processor, _, late = rest.partition("\n")  # a thread of a failed test may print after it
    return name, code, out + late, time.monotonic() - began, float(processor or 0)


def run_all(tests: dict[str, Callable[[Lab], None]], names: list[str], jobs: int) -> Iterator[tuple[str, int, str, float, float]]:
    """Name, exit status, output, seconds and processor time of each test, as they end."""
    import concurrent.futures  # takes a third of the time that a test needs to start, and only this process uses it
    command, seed = isolation(), int(os.environ.get("SEED") or 1)  # each repetition of a test gets the next seed
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        futures = [pool.submit(run_child, command, file_of(tests[n]), n, declared(tests[n]).limit + CLOSING_S,
                               seed + names[:i].count(n)) for i, n in enumerate(names)]
        yield from (future.result() for future in concurrent.futures.as_completed(futures))


def jobs_for(tests: list[Declaration]) -> int:
    """Tests wait more than they work, which browsers and databases do less. Times are judged with nothing else running."""
    if laboratory.judges_times():
        return 1
    return (2 if any({"services", "slow"} & set(test.sets()) for test in tests) else 3) * (os.cpu_count() or 1)


def main():
    os.environ["PATH"] = f"{os.environ.get('PATH', os.defpath)}:{laboratory.SYSTEM_PATH}"  # Debian gives only root /usr/sbin
    argv, jobs, chosen_set, only_prerequisites = sys.argv[1:], 0, None, False
    subjects = []
    if argv[:1] == ["--here"]:
        code = run_here(*argv[1:])
        print(end=f"{PROCESSOR}{processor_s():.2f}\n", flush=True)
        return code
    while argv and argv[0].startswith("-"):
        option = argv.pop(0)
        if option == "--prerequisites":
            only_prerequisites = True
        elif option == "--set" and argv:
            chosen_set = argv.pop(0)
            if chosen_set not in SETS:
                sys.exit(f"no set {chosen_set!r}; accepted: {', '.join(SETS)}")
        elif option == "--subject" and argv:
            subjects.append(argv.pop(0))
        elif option == "--jobs" and argv and argv[0].isdigit():
            jobs = max(1, int(argv.pop(0)))
        else:
            sys.exit(__doc__.strip())
    if bool(argv) == bool(chosen_set):
        sys.exit(__doc__.strip())
    sys.stdout.reconfigure(line_buffering=True, write_through=False)  # whole lines, since other runners write to the same pipe
    tests = find_tests()
    if argv == ["list"]:
        for name, test in {} if only_prerequisites else tests.items():
            print(f"  {name:31} {','.join(declared(test).sets()) or '-':15} {test.__doc__.splitlines()[0]}")
        return 0
    unknown = [n for n in argv if n not in tests]
    if unknown:
        sys.exit(f"no such test: {', '.join(unknown)}; `make e2e TEST=list` names all of them")
    names = argv or [n for n, test in tests.items() if chosen_set in declared(test).sets()]
    names = [n for n in names if any(word in f"{n} {tests[n].__module__}" for word in subjects or [""])]
    if not names:
        sys.exit(f"no such test has {' or '.join(subjects)} in its name or in that of its file; `make e2e TEST=list` names all tests")
    if only_prerequisites:
        print(*sorted({target for n in names for target in declared(tests[n]).prerequisites()}))
        return 0
    if chosen_set == "bounds":
        os.environ["BOUNDS"] = "1"
    names.sort(key=lambda n: -declared(tests[n]).seconds)  # the longest first: the cores end together
    for name in names:
        shutil.rmtree(os.path.join(laboratory.ROOT, "build/e2e-failed", name), ignore_errors=True)
    counts = {0: 0, 3: 0}
    for name, code, out, seconds, processor in run_all(tests, names, jobs or jobs_for([declared(tests[n]) for n in names])):
        counts[code] = counts.get(code, 0) + 1
        if code == 3:
            print(f"  SKIP  {name:28} {' '.join(out.split())}")
            continue
        print(f"  {'FAIL' if code else 'ok':4}  {name:28} {processor:6.1f} s CPU {seconds:6.1f} s")
        # What was measured is for whoever asks for a test by name; bounds are also shown when they are enforced.
        shown = [line for line in out.rstrip().splitlines() if code or argv or (laboratory.judges_times() and line.startswith(laboratory.BOUND))]
        if shown:
            print("\n".join(shown))
    failed = len(names) - counts[0] - counts[3]
    if counts[3]:
        print(f"{counts[3]} skipped: this machine cannot run them")
    print(f"{counts[0]} passed, {failed} failed")
    return 1 if failed or not counts[0] else 0


if __name__ == "__main__":
    sys.exit(main())
