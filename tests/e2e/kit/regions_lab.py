# SPDX-License-Identifier: MIT
"""Sites that fail or slow down for single regions. Each region resolves their names to another address of one nginx, as with geographic DNS."""
import os
import uuid
from typing import Any

from kit.names import Unbound
from kit.probes import Joined, add
from lab import Lab, equal, free_port, wait_for, write
from peers import Nginx, run, server

V1 = "/api/v1"
CITIES = ("frankfurt", "tokyo", "virginia", "london", "mumbai", "oregon", "osaka", "paris", "sao-paulo", "singapore", "sydney", "toronto")
ROUTED_ADDRESS = "10.77.0.1"
SITES = ("blog", "checkout", "docs", "search", "shop", "wiki")
RULES = """root "{folder}";
    if (-f $document_root/down-$host-$server_addr) {{ return 503; }}
    if (-f $document_root/slow-$host-$server_addr) {{ set $limit_rate 4000; }}"""  # the page then takes about a second


class Regions:
    """Returns when all SITES are up in all regions. Each is a monitor of the organization that OWNERS names, or of the default one."""

    def __init__(self, lab: Lab, n: int = 3, interval: str = "3s", owners: dict[str, str] = {}, routed: bool = False) -> None:
        """If ROUTED, the probes connect from ROUTED_ADDRESS instead of loopback, which needs a network namespace."""
        if routed:
            lab.declares("netns")
            run("ip", "address", "replace", f"{ROUTED_ADDRESS}/32", "dev", "lo")
        self.lab, self.folder, port, door = lab, lab.file("www"), free_port(), f"{ROUTED_ADDRESS if routed else '127.0.0.1'}:{free_port()}"
        self.addresses = {region: f"127.0.0.{i + 1}" for i, region in enumerate(CITIES[:n])}
        os.makedirs(self.folder)
        write(f"{self.folder}/index.html", "<p>welcome</p>\n" * 400)
        Nginx(lab, "nginx", [server(f"{address}:{port}", RULES.format(folder=self.folder)) for address in self.addresses.values()]).start(("127.0.0.1", port))
        self.c = c = lab.coordinator(door={"listen": door, "addresses": [door]})
        c.configure(url=f"http://127.0.0.1:{c.port}")
        c.start()
        self.probes = {region: self._join(region) for region in self.addresses}
        lab.wait_connected(c, *self.probes.values(), timeout=60)
        for site in SITES:
            c.api.must("POST", f"{V1}/monitors", {
                "name": site, "http": f"http://{site}.example.test:{port}/", "interval": interval, "timeout": "3s", "organization": owners.get(site, "default"),
                "quorum": {"seats": min(n, 9), "gap": "500ms"}, "alert": {"flapping": {"changes": 0}}})
        wait_for(lambda: all(r["succeeded"] >= 5 for site in SITES for r in self.of_monitor(site).values()), "five checks from each region", 180)
        lab.wait_settled(c)

    def _join(self, region: str) -> Joined:
        names = Unbound(self.lab, f"names-{region}", {f"{site}.example.test": self.addresses[region] for site in SITES}).run()
        self.c.api.must("POST", f"{V1}/regions", {"name": region, "title": region.replace("-", " ").title()})
        probe = Joined(self.lab, f"{region}-1", per_destination=100, name_servers=f'["{names.address}"]')
        probe.env = {**(probe.env or {}), "QUORATE_BOOT_ID": str(uuid.uuid5(uuid.NAMESPACE_DNS, region))}
        equal(probe.join(add(self.lab, self.c, probe.name, region)).returncode, 0, f"{probe.name} joins")
        probe.token()
        return probe.start()

    def harm(self, fault: str, sites: tuple[str, ...], *regions: str) -> None:
        """FAULT is down or slow. Without REGIONS, all are affected."""
        for site in sites:
            for region in regions or self.addresses:
                write(f"{self.folder}/{fault}-{site}.example.test-{self.addresses[region]}", "")

    def repair(self) -> None:
        for name in set(os.listdir(self.folder)) - {"index.html"}:
            os.remove(f"{self.folder}/{name}")

    def status(self, **options: Any) -> dict[str, Any]:
        return {r["name"]: r for r in self.c.api.must("GET", f"{V1}/overview/regions", **options)["items"]}

    def of_monitor(self, site: str) -> dict[str, Any]:
        return {r["region"]: r for r in self.c.api.must("GET", f"{V1}/monitors/{site}/regions")["items"]}

    def wait_status(self, member: str, **expected: str) -> None:
        """Until the regions in EXPECTED have these values of MEMBER, and all others their healthy one."""
        wanted = {**dict.fromkeys(self.addresses, {"trouble": "none", "speed": "usual"}[member]), **expected}
        wait_for(lambda: {name: r[member] for name, r in self.status().items()} == wanted, f"the regions to have the {member} {wanted}", 120)
