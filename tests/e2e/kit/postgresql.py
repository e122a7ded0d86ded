# SPDX-License-Identifier: MIT
"""A PostgreSQL server of a test: Debian's, unpacked by tests/systems/peers.sh, on a unix socket in its own folder, as an unprivileged user."""
from __future__ import annotations

import os
import select
import shutil
import signal
import socket
import subprocess
import threading
from collections.abc import Sequence

from kit.tls_servers import POSTGRESQL, Servers
from lab import ROOT, Child, Failure, Lab, wait_for, write

PROGRAMS = POSTGRESQL
NOBODY = ("setpriv", "--reuid", "nobody", "--regid", "nogroup", "--clear-groups")
READY = "database system is ready to accept"  # "connections", or "read-only connections" of a standby


class Postgresql(Child):
    """Its user is quorate, with PASSWORD. Data is safe against the end of the server, not of the machine."""

    ends = (*Child.ends, -signal.SIGTERM)
    programs = PROGRAMS

    def __init__(self, lab: Lab, name: str = "postgresql", servers: Servers | None = None, listen: str = "", prefix: Sequence[str] = ()) -> None:
        """SERVERS has to be given from the second server of a test on. LISTEN: an address beside the socket."""
        servers = servers or Servers(lab)
        self.folder = servers.folder(name)
        self.password = lab.secret("Sesame-öffne-dich")
        self.password_file = write(os.path.join(self.folder, "password"), self.password + "\n", 0o600)
        os.chmod(self.folder, 0o755)
        for path in (self.folder, self.password_file):
            shutil.chown(path, "nobody")
        self.inside = ("unshare", "-m", "sh", self.mounts(servers), *NOBODY)
        self.data = self.folder + "/data"
        self.make_data()
        shutil.chown(self.password_file, "root")
        super().__init__(lab, name, [*self.inside, self.programs + "postgres", "-D", self.data, "-h", listen, "-k", self.folder, "-c", "fsync=off"],
                         prefix=prefix)
        self.address = f"postgresql://quorate@/postgres?host={self.folder}"

    def mounts(self, servers: Servers) -> str:
        """The script that makes the programs available in a mount namespace."""
        return str(servers.inside)

    def make_data(self) -> None:
        self.run("initdb", "-D", self.data, "-U", "quorate", "-A", "scram-sha-256", "-E", "UTF8", "--locale=C.UTF-8",
                 "--pwfile", self.password_file, "--no-sync")

    def run(self, program: str, *argv: str, timeout: float = 60) -> str:
        """What one of PostgreSQL's programs prints."""
        done = subprocess.run([*self.inside, self.programs + program, *argv], env={**os.environ, "PGPASSWORD": self.password}, capture_output=True,
                              text=True, timeout=timeout)
        if done.returncode:
            raise Failure(f"{program} {argv}: {done.stderr}")
        return done.stdout

    def ask(self, sql: str) -> list[list[str]]:
        """The rows that SQL returns, as texts."""
        out = self.run("psql", "-XAtq", "-F", "\t", "-v", "ON_ERROR_STOP=1", "-h", self.folder, "-U", "quorate", "-d", "postgres", "-c", sql)
        return [line.split("\t") for line in out.splitlines()]

    def start(self, stdin: int = subprocess.DEVNULL) -> "Postgresql":
        before = self.text().count(READY)
        super().start(stdin)
        wait_for(lambda: not self.alive() or self.text().count(READY) > before, "the PostgreSQL server", 60, asserts=False)
        return self

    def crash(self) -> None:
        """All sessions end at once, and nothing is written any more."""
        self.signal(signal.SIGQUIT)
        self.process.wait()


class CurrentPostgresql(Postgresql):
    """The build of conda-forge."""

    def mounts(self, servers: Servers) -> str:
        place = servers.folder("current")  # the user nobody may have no access to the source tree
        self.programs = place + "/bin/"
        return str(write(os.path.join(self.folder, "inside.sh"), f'set -e\nmount --bind {ROOT}/build/postgresql {place}\nexec "$@"\n'))


class LaggingStandby(Postgresql):
    """An asynchronous standby of PRIMARY, whose address names both servers from now on."""

    def __init__(self, lab: Lab, primary: Postgresql, servers: Servers) -> None:
        self.primary = primary
        super().__init__(lab, "standby", servers)
        primary.address += "," + self.folder

    def make_data(self) -> None:
        self.run("pg_basebackup", "-D", self.data, "-h", self.primary.folder, "-U", "quorate", "-R", "-c", "fast", "--no-sync")

    def fall_behind(self) -> None:
        """The standby has all commits until now, and gets no later one."""
        position = self.primary.ask("SELECT pg_current_wal_flush_lsn()")[0][0]
        wait_for(lambda: self.ask(f"SELECT pg_last_wal_replay_lsn() >= '{position}'") == [["t"]], "the standby to catch up", 60, asserts=False)
        self.ask("ALTER SYSTEM SET primary_conninfo = ''")
        self.ask("SELECT pg_reload_conf()")
        wait_for(lambda: not self.primary.ask("SELECT pid FROM pg_stat_replication"), "the end of the replication", 60, asserts=False)

    def take_over(self) -> None:
        self.primary.crash()
        self.ask("SELECT pg_promote()")


class Way:
    """A coordinator's own way to SERVER, which can be cut: then bytes of both directions vanish, and nobody is told."""

    def __init__(self, lab: Lab, server: Postgresql, name: str) -> None:
        self.target, self.is_cut, self.closed = os.path.join(server.folder, ".s.PGSQL.5432"), False, False
        self.pairs: dict[socket.socket, socket.socket] = {}
        folder = lab.file(name)
        os.makedirs(folder)
        self.address = f"postgresql://quorate@/postgres?host={folder}"
        self.listener = socket.socket(socket.AF_UNIX)
        self.listener.bind(os.path.join(folder, ".s.PGSQL.5432"))
        self.listener.listen(64)
        lab.closers.append(self.close)
        threading.Thread(target=self.run, daemon=True).start()

    def close(self) -> None:
        self.closed = True
        self.listener.close()

    def accept(self) -> None:
        far = socket.socket(socket.AF_UNIX)
        try:
            near = self.listener.accept()[0]
        except OSError:  # it was closed meanwhile
            return
        try:
            far.connect(self.target)
        except OSError:  # the server does not run
            near.close()
            far.close()
            return
        self.pairs[near], self.pairs[far] = far, near

    def move(self, one: socket.socket) -> None:
        other = self.pairs[one]
        try:
            if data := one.recv(65536):
                other.sendall(data)
                return
        except OSError:
            pass
        for end in (one, other):
            del self.pairs[end]
            end.close()

    def run(self) -> None:
        while not self.closed:
            try:
                ready = select.select([] if self.is_cut else [self.listener, *self.pairs], [], [], 0.02)[0]
            except (OSError, ValueError):  # it was closed meanwhile
                continue
            for one in ready:
                if one is self.listener:
                    self.accept()
                elif one in self.pairs:
                    self.move(one)
