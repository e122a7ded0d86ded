# SPDX-License-Identifier: MIT
"""Runs the programs as a user does, and returns what they print."""
import errno
import fcntl
import os
import pty
import re
import select
import struct
import subprocess
import termios
import tty
import unicodedata

from lab import BUILD, Coordinator, Lab, check, equal, patient
from needs import LIMIT_S
from peers import Receiver

QUORATE = os.path.join(BUILD, "quorate")
PROGRAM = os.path.join(BUILD, "quorate-coordinator")
# A line may be too long only if it is one long URL, after its labels, or one command.
UNBREAKABLE = re.compile(r".{,30}https?://\S{74,}|\W*(sudo|quorate|quorate-probe|curl) .*")


def must(lab, coordinator, *argv):
    done = lab.cli(coordinator, *argv)
    check(done.returncode == 0, f"quorate {' '.join(argv)}: status {done.returncode}: {done.stderr}")
    return done.stdout


def coordinator_command(coordinator, command, *args, status=0):
    """One of the commands with the coordinator's configuration; what it prints."""
    found = subprocess.run([PROGRAM, command, "-c", coordinator.path, *args], capture_output=True, text=True, timeout=60)
    equal(found.returncode, status, f"{command} {args}: {found.stdout}{found.stderr}")
    return found.stdout if status == 0 else found.stderr


def run_script(lab: Lab, coordinator: Coordinator, script: str) -> str:
    """Runs SCRIPT as somebody who has copied it from the report."""
    env = {**lab.env, "PATH": f"{BUILD}:{lab.env['PATH']}", "QUORATE_URL": f"http://127.0.0.1:{coordinator.port}",
           "QUORATE_API_KEY": coordinator.api.key}
    done = subprocess.run(["sh", "-ec", script], env=env, cwd=lab.dir, capture_output=True, text=True, timeout=LIMIT_S)
    equal(done.returncode, 0, f"the status of {script!r} ({done.stdout}{done.stderr})")
    return done.stdout + done.stderr


def run_program(lab, program, *args):
    return subprocess.run([os.path.join(BUILD, program), *args], capture_output=True, text=True, env=lab.env, timeout=60)


def said(lab: Lab, coordinator: Coordinator, *argv: str, code: int = 0, given: str = "") -> str:
    done = lab.cli(coordinator, *argv, input=given)
    equal(done.returncode, code, f"exit code of quorate {' '.join(argv)}: {done.stdout}{done.stderr}")
    return str(done.stdout + done.stderr)


def keep_secrets(lab: Lab, coordinator: Coordinator, receiver: Receiver) -> None:
    """The secrets of acme's channel with the receiver's name."""
    said(lab, coordinator, "secret", "set", f"acme/{receiver.name}", given=lab.secret(receiver.url) + "\n")
    said(lab, coordinator, "secret", "set", f"acme/{receiver.name}-key", given=receiver.secret + "\n")


def set_secret(lab, coordinator, name, value):
    done = lab.cli(coordinator, "secret", "set", name, input=value + "\n")
    equal(done.returncode, 0, f"exit status of secret set ({done.stderr})")
    check(value not in done.stdout + done.stderr, "secret set shows the value")
    return done


def on_disk(folder, text):
    """The files below FOLDER that hold TEXT."""
    found = []
    for path, _, names in os.walk(folder):
        for name in (n for n in names if os.path.isfile(os.path.join(path, n))):
            with open(os.path.join(path, name), "rb") as f:
                found += [name] if text.encode() in f.read() else []
    return found


def on_terminal(argv, env, columns):
    """What ARGV writes to a terminal of COLUMNS, without colours."""
    terminal, other = pty.openpty()
    tty.setraw(other)
    fcntl.ioctl(other, termios.TIOCSWINSZ, struct.pack("HHHH", 24, columns, 0, 0))
    process = subprocess.Popen(argv, env={**env, "TERM": "xterm"}, stdin=subprocess.DEVNULL, stdout=other, stderr=other)
    os.close(other)
    screen = bytearray()
    try:
        while select.select([terminal], [], [], patient(30))[0] and (data := os.read(terminal, 65536)):
            screen.extend(data)
        check(False, f"{argv} does not end: {screen}")
    except OSError as error:
        equal(error.errno, errno.EIO, "the end of the output")
    finally:
        process.kill()
        process.wait()
        os.close(terminal)
    return re.sub(r"\033\[[0-9;]*m", "", screen.decode())


def check_fit(argv, screen, columns):
    for line in screen.splitlines():
        width = sum(2 if unicodedata.east_asian_width(c) in "WF" else 1 for c in line)
        check(width <= columns or (line.isascii() and UNBREAKABLE.fullmatch(line)), f"{argv}: {width} of {columns} columns: {line}\n{screen}")


def refusal(coordinator):
    run = subprocess.run(coordinator.argv, env=coordinator.env, capture_output=True, text=True, timeout=90)
    equal(run.returncode, 1, f"the exit status: {run.stderr}")
    return run.stderr
