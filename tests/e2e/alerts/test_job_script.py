# SPDX-License-Identifier: MIT
"""The generated heartbeat script does not change its job: one table of command lines, in each supported shell."""
import os
import shutil
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from kit.api import V1
from kit.jobs import add, start
from lab import Lab, check, equal, free_port, wait_for, write
from needs import needs

TOOLS = ("cat", "mkfifo", "mktemp", "rm", "sleep", "tail", "tee", "tr")
DATA = bytes(range(256)) * 4096  # more than the pipes hold
# Ends only when the row releases it, after the script has exited.
CHILD = "{ read -r _ <gate; echo late >&2; }"
# Starts to read when the job has ended, and reads byte by byte. The job's output fits into the pipes, but not into one.
SLOW_READER = "{ read -r _ <gate; dd bs=1 2>/dev/null; }"


class Row(NamedTuple):
    what: str
    line: str  # `$report` is the script, `data` a binary file, `gate` a FIFO, and `bin` the only directory in the script's PATH
    status: int = 0
    stdout: bytes = b""
    stderr: bytes | None = b""  # None: the wording depends on the shell or its tools
    output: str | None = ""  # in the report, likewise; "…" stands for any beginning
    reported: bool = True
    send: signal.Signals | None = None  # to the process group, once the job has created `ready`


ROWS = [
    Row("the streams stay apart", "$report /bin/sh -c '/bin/cat data; echo notice >&2'", 0, DATA, b"notice\n", "notice"),
    Row("standard input", "cat data | $report /bin/cat", 0, DATA),
    Row("the files themselves are inherited", "$report /bin/sh -c '[ /dev/fd/0 -ef data ] && [ /dev/fd/1 -ef out ]' <data >out"),
    Row("other descriptors", "$report /bin/sh -c '/bin/cat <&3; /bin/cat <&9' 3<data 9<data", 0, DATA * 2),
    Row("arguments", "$report /usr/bin/printf '[%s]' '' 'a  b' '*' --report", 0, b"[][a  b][*][--report]"),
    Row("the environment", "url=a event=b status=c result=d $report /bin/sh -c 'echo $url$event$status$result'", 0, b"abcd\n"),
    Row("a job named like a function of the script", "ln -s /bin/echo bin/send; $report send it", 0, b"it\n"),
    Row("the exit status", "$report /bin/sh -c 'printf why >&2; exit 42'", 42, b"", b"why", "why"),
    Row("a job that does not exist", "$report /missing", 127, stderr=None, output=None),
    Row("an unknown option", "$report --stdout /bin/echo", 2, stderr=None, reported=False),
    Row("a full volume", "$report /bin/cat data >/dev/full", 1, stderr=None, output="…No space left on device"),
    Row("long binary standard error", "$report /bin/sh -c '/bin/cat data >&2; echo end >&2'", 0, b"", DATA + b"end\n", "…end"),
    Row("/dev/stderr is opened again", "$report /bin/sh -c 'echo a >/dev/stderr; echo b >/dev/stderr'", 0, b"", b"a\nb\n", "a\nb"),
    Row("standard error arrives while the job runs", "$report /bin/sh -c 'echo a >&2; read -r _ <gate' 2>&1 | { head -n 1; echo >gate; }",
        0, b"a\n", output="a"),
    Row("standard error is complete at the exit", "$report /bin/sh -c '/bin/cat data >&2' 2>log; cmp data log", output=None),
    Row("a slow reader", f"$report /bin/sh -c '/usr/bin/head -c 90000 data >&2; echo end >&2; echo >gate' 2>&1 | {SLOW_READER}",
        0, DATA[:90000] + b"end\n", output="…end"),
    Row("standard error is full", "$report /bin/sh -c '/bin/cat data >&2; echo out' 2>/dev/full", 0, b"out\n", output=None),
    Row("standard error is closed", "$report /bin/sh -c 'echo a >&2; echo out' 2>&-", 0, b"out\n", output="a"),

    Row("--with-stdout", "$report --with-stdout /bin/sh -c '/bin/cat; echo end' <data", 0, DATA + b"end\n", output="…end"),
    Row("--with-stdout keeps the streams apart", "$report --with-stdout /bin/sh -c 'echo a; echo a >&2; exit 5'", 5, b"a\n", b"a\n", "a\na"),
    Row("--with-stdout on a full volume", "$report --with-stdout /bin/echo a >/dev/full", 1, stderr=None, output=None),
    Row("--with-stdout when the reader exits", "{ $report --with-stdout /usr/bin/head -c 99999999 /dev/zero; echo $? >status; } | true; exit $(cat status)",
        141, stderr=None, output=None),

    Row("a child is left behind", f"$report /bin/sh -c '{CHILD} & echo a >&2; exit 3'; s=$?; echo >gate; exit $s", 3, b"", b"a\nlate\n", "a"),
    Row("a child does not keep standard output open", f"$report /bin/sh -c '{CHILD} >/dev/null &' | cat; echo >gate", stderr=b"late\n"),
    Row("a child with --with-stdout", "$report --with-stdout /bin/sh -c '{ read -r _ <gate; /bin/cat data; } 2>&- & echo a'; echo >gate",
        0, b"a\n" + DATA, output="a"),

    *(Row(f"the job handles {s.name}", f"""exec $report /bin/sh -c 'trap "echo caught >&2; exit 7" {s.name[3:]}; exec 3<>gate; : >ready; read -r _ <&3'""",
          7, b"", b"caught\n", "caught", send=s) for s in (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM, signal.SIGUSR1)),
    *(Row(f"{s.name} kills the job", "exec $report /bin/sh -c 'exec 3<>gate; : >ready; read -r _ <&3'", 128 + s, stderr=None, send=s)
      for s in (signal.SIGINT, signal.SIGTERM)),

    Row("no temporary directory", "TMPDIR=/missing $report /bin/sh -c 'echo a >&2; exit 3'", 3, b"", b"a\n", "a"),
    Row("no file can grow", "ulimit -f 0; $report /bin/sh -c '/bin/cat data >&2; echo end >&2'", 0, b"", DATA + b"end\n", "…end"),
    Row("the job removes temporary files", "$report /bin/sh -c '/bin/rm -r tmp/*; /bin/cat data >&2; exit 3'", 3, b"", DATA),
    *(Row(f"without {tool}", f"rm bin/{tool}; $report /bin/sh -c '/bin/cat data >&2; echo out; exit 3'", 3, b"out\n", DATA, None)
      for tool in ("cat", "mktemp", "mkfifo", "tee", "tail", "tr")),
    Row("tee exits early", "rm bin/tee; ln -s /bin/true bin/tee; $report --with-stdout /bin/sh -c '/bin/cat data >&2 && /bin/cat data'", 0, DATA, DATA, None),
    Row("without curl", "rm bin/curl; $report /bin/sh -c 'echo out; exit 3'", 3, b"out\n", None, reported=False),
    Row("the coordinator rejects the report", "sed -i 's,/beat/,/beat/x,' script; $report /bin/echo out", 0, b"out\n", None, reported=False),
    Row("the coordinator is down", """sed -i "s,:$PORT/,:$CLOSED_PORT/,; s/in 1 2 4 8 16/in 0/" script; $report /bin/echo out""",
        0, b"out\n", None, reported=False),
]


def is_running(session: int) -> bool:
    states = subprocess.run(["ps", "-o", "state=", "-s", str(session)], capture_output=True, text=True).stdout.split()
    return any(state != "Z" for state in states)


@needs("busybox", "slow", seconds=60)
def test_job_script_shells(lab: Lab) -> None:
    """In dash, bash and BusyBox, the job keeps its streams, status and signals, and runs although the script's own work fails."""
    c = start(lab)
    closed_port = free_port()

    def run(shell: str, number: int, row: Row) -> None:
        name = f"{shell}-{number}"
        port = add(lab, c, name, "1d")["address"].split("/")[2].rpartition(":")[2]
        home = lab.file(name)
        for directory in ("bin", "tmp"):
            os.makedirs(f"{home}/{directory}")
        for tool in ("curl", *TOOLS):
            os.symlink(str(shutil.which("busybox" if shell == "busybox" and tool != "curl" else tool)), f"{home}/bin/{tool}")
        os.symlink(str(shutil.which(shell)), f"{home}/sh")
        os.symlink(lab.file("data"), f"{home}/data")
        os.mkfifo(f"{home}/gate")
        write(f"{home}/script", lab.cli(c, "monitor", "heartbeat", name, "--script").stdout)
        env = {"PATH": os.environ["PATH"], "TMPDIR": f"{home}/tmp", "PORT": port, "CLOSED_PORT": str(closed_port),
               "report": f"env --default-signal PATH={home}/bin ./sh script"}
        with subprocess.Popen(["sh", "-c", row.line], cwd=home, env=env, start_new_session=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            try:
                if row.send:
                    wait_for(lambda: os.path.exists(f"{home}/ready"), "the job", 60)
                    os.killpg(process.pid, row.send)
                stdout, stderr = process.communicate(timeout=60)
            except BaseException:
                os.killpg(process.pid, signal.SIGKILL)
                raise
            finally:
                os.remove(f"{home}/script")  # it has the secret address
                os.remove(f"{home}/gate")
        equal(process.returncode, row.status, f"the exit status (standard error: {stderr[-200:]!r})")
        check(stdout == row.stdout, f"standard output has {len(stdout)} bytes, ending with {stdout[-100:]!r}")
        check(row.stderr in (None, stderr), f"standard error has {len(stderr)} bytes, ending with {stderr[-100:]!r}")
        wait_for(lambda: not is_running(process.pid), "the end of the script's processes", 30)
        equal(os.listdir(f"{home}/tmp"), [], "temporary files")
        job = c.api.must("GET", f"{V1}/monitors/{name}/heartbeat")
        equal((job["ran_ms"] is not None, job["exit_status"]), (row.reported, row.status if row.reported else None), "the start and the end")
        output = job["output"] or ""
        if row.output is not None:
            check(output.endswith(row.output[1:]) if row.output.startswith("…") else output == row.output, f"the report ends with {output[-100:]!r}")

    with open(lab.file("data"), "wb") as f:
        f.write(DATA)
    with ThreadPoolExecutor(3) as pool:
        runs = {f"{shell}: {row.what}": pool.submit(run, shell, number, row) for number, row in enumerate(ROWS) for shell in ("dash", "bash", "busybox")}
    failures = [f"{what}: {done.exception()}" for what, done in runs.items() if done.exception()]
    check(not failures, f"{len(failures)} of {len(runs)} cases failed:\n" + "\n".join(failures))
