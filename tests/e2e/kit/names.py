# SPDX-License-Identifier: MIT
"""Debian's unbound on a port of loopback, for probes with `name_servers`. Needs no root."""
import os
import socket
from collections.abc import Iterable, Mapping

from lab import PEERS, Child, Failure, Lab, free_port, wait_for, write
from peers import port_open


class Unbound(Child):
    """Serves RECORDS (name -> IPv4 address). FORWARD maps zones to other servers (ADDRESS or ADDRESS@PORT). Unless "." is among
    them, every other name does not exist: the server never contacts the root servers."""

    def __init__(self, lab: Lab, name: str = "unbound", records: Mapping[str, str] = {}, forward: Mapping[str, Iterable[str]] = {}) -> None:
        self.port = free_port()
        self.address, self.upstream = f"127.0.0.1:{self.port}", f"127.0.0.1@{self.port}"  # for probe.yml, and for FORWARD
        folder = lab.file(name)
        os.makedirs(folder, exist_ok=True)
        lines = ["server:", f'directory: "{folder}"', 'chroot: ""', 'username: ""', 'pidfile: ""', "use-syslog: no",
                 f"interface: {self.upstream}", "do-not-query-localhost: no", 'module-config: "iterator"', "cache-max-ttl: 0",
                 'local-zone: "test." nodefault']
        lines += [] if "." in forward else ['local-zone: "." static']
        lines += [f'local-zone: "{zone}" transparent' for zone in forward if zone != "."]
        self.records_file = os.path.join(folder, "records.conf")
        self.write_records({host: [address] for host, address in records.items()})
        lines += ["rrset-roundrobin: no", f'include: "{self.records_file}"']
        for zone, servers in forward.items():
            lines += ["forward-zone:", f'name: "{zone}"', *(f"forward-addr: {server}" for server in servers)]
        conf = write(os.path.join(folder, "unbound.conf"), "\n".join([*lines, "remote-control:", "control-enable: no", ""]))
        super().__init__(lab, name, [os.path.join(PEERS, "unbound"), "-d", "-c", conf])

    def write_records(self, records: Mapping[str, Iterable[str]]) -> None:
        """RECORDS has the addresses of each name, of both families. A running server reads them at SIGHUP."""
        write(self.records_file, "".join(f'local-data: "{host} 0 {"AAAA" if ":" in address else "A"} {address}"\n'
                                         for host, addresses in records.items() for address in addresses))

    def run(self) -> "Unbound":
        """Starts the server, and waits until it listens."""
        self.start()
        wait_for(lambda: not self.alive() or port_open("127.0.0.1", self.port), f"{self.name} at {self.address}", asserts=False)
        if not self.alive():
            raise Failure(f"{self.name} exited at its start: {self.text()[-2000:]}")
        return self


def serve_names(lab: Lab, hosts: Iterable[str], address: str = "127.0.0.1") -> Unbound:
    """A running name server that gives all HOSTS one ADDRESS."""
    return Unbound(lab, records=dict.fromkeys(hosts, address)).run()


def silent_server(lab: Lab) -> str:
    """ADDRESS@PORT of a UDP socket that accepts queries and never responds."""
    s = socket.socket(type=socket.SOCK_DGRAM)
    s.bind(("127.0.0.1", 0))
    lab.closers.append(s.close)
    return f"127.0.0.1@{s.getsockname()[1]}"
