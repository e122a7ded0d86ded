# SPDX-License-Identifier: MIT
"""The coordinator on virtual time (simulator/main.c). Each of its runs is a process, so only the files survive a restart."""
import contextlib
import json
import os
import pathlib
import signal
import socket
import subprocess
import tempfile
from collections.abc import Iterator

from .logs import judge_exit
from .world import INBOXES, Condition, Json, Reaction, StoreDelays, World, write_private

# 2026-01-05T09:50:00Z, and five minutes before the end of January.
ORIGINS_S = (1767606600, 1769903700)
# LeakSanitizer ignores allocations without a stack.
ENVIRONMENT = {"TZ": "UTC", "UBSAN_OPTIONS": "print_stacktrace=1",
               "ASAN_OPTIONS": "handle_abort=1:detect_odr_violation=0:quarantine_size_mb=16:malloc_context_size=5"}


class Simulated(World):
    process: "subprocess.Popen[bytes]"

    def __init__(self, program: str, directory: str, seed: int) -> None:
        super().__init__()
        self.program, self.directory, self.state_dir = os.path.abspath(program), directory, directory + "/state"
        self.log = pathlib.Path(directory, "log")
        self.origin_s, self.now_ms = ORIGINS_S[seed % len(ORIGINS_S)], 0
        self.settings: dict[tuple[str, int], Json] = {}  # the commands that a new process needs again

    def send(self, command: Json) -> None:
        assert self.process.stdin
        with contextlib.suppress(BrokenPipeError):  # the end of its output follows
            os.write(self.process.stdin.fileno(), json.dumps(command).encode() + b"\n")
        self.read_messages()

    def read_messages(self) -> None:
        for line in self.process.stdout or ():
            if line == b"\n":
                return
            if line.endswith(b"\n"):
                url, body = json.loads(line)
                self.messages.append((url, body))
        self.await_exit()

    def await_exit(self, *accepted: int) -> None:
        self.process.communicate()
        judge_exit("the coordinator", self.process.returncode, accepted, self.log.read_text(errors="replace"))

    def set(self, what: str, number: int, **fields: object) -> None:
        self.settings[what, number] = {"do": what, what: number, **fields}
        self.send(self.settings[what, number])

    def spawn(self) -> None:
        with self.log.open("a") as log:
            self.process = subprocess.Popen([self.program, str(self.origin_s), str(self.now_ms // 1000)], cwd=self.directory, env=ENVIRONMENT,
                                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log)
        self.read_messages()

    def now(self) -> float:
        return self.origin_s + self.now_ms / 1000

    def wait(self, ms: int, connection: socket.socket | None = None) -> None:
        self.now_ms += ms
        self.send({"do": "advance", "until_ms": self.now_ms})

    def configure(self, settings: Json) -> None:
        required = {"state_dir": self.state_dir, "door": {"listen": "127.0.0.1:0", "addresses": ["127.0.0.1:7443"]}}
        write_private(self.directory + "/coordinator.yml", json.dumps({**required, **settings}))

    def reload(self) -> None:
        self.send({"do": "reload"})

    def start(self) -> None:
        self.spawn()
        for inbox in range(INBOXES):
            self.set_inbox(inbox, Reaction())

    def restart(self, kill: bool, downtime_s: int) -> None:
        if kill:
            self.process.kill()
        self.await_exit(-signal.SIGKILL if kill else 0)
        self.now_ms = (self.now_ms // 1000 + 1 + downtime_s) * 1000
        self.spawn()
        for command in self.settings.values():
            self.send(command)

    def stop(self) -> None:
        self.await_exit(0)

    def set_site(self, site: int, condition: Condition) -> None:
        self.set("site", site, **condition._asdict())

    def set_inbox(self, inbox: int, reaction: Reaction) -> None:
        self.set("inbox", inbox, **reaction._asdict(), text=reaction.text(is_call=False), call_text=reaction.text(is_call=True))

    def set_probe(self, probe: int, token: str, conduct: str) -> None:
        self.set("probe", probe, name=f"p{probe}", token=token, conduct=conduct)

    def set_store(self, delays: StoreDelays) -> None:
        self.set("store", 0, **delays._asdict())


@contextlib.contextmanager
def simulated(program: str, seed: int) -> Iterator[Simulated]:
    with tempfile.TemporaryDirectory(prefix="quorate-operations-", dir="/dev/shm" if os.access("/dev/shm", os.W_OK) else "/tmp") as directory:
        world = Simulated(program, directory, seed)
        try:
            yield world
        finally:
            if hasattr(world, "process") and world.process.returncode is None:
                world.process.kill()
                world.process.communicate()
