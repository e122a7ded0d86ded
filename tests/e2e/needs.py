# SPDX-License-Identifier: MIT
"""What a test can need. Its declaration decides what make builds for it, which set it is in, and where it is skipped."""
import os
from collections.abc import Callable
from typing import NamedTuple, TypeVar

from lab import BUILD, ROOT, read

LIMIT_S = 600  # ends a test that hangs; it says nothing about speed
SETS = ("check", "e2e", "services", "slow", "long", "bounds")
FURTHER_SETS = {"idle": "bounds", "slow": "slow"}

Function = TypeVar("Function", bound=Callable[..., None])


class Need(NamedTuple):
    what: str
    make: str = ""  # the targets that provide it
    file: str = ""  # exists once it is provided
    present: Callable[[], bool] = lambda: True

    def is_met(self) -> bool:
        return os.path.exists(os.path.join(ROOT, self.file)) and self.present()


def is_root() -> bool:
    """The root of a user namespace cannot become another user."""
    return os.geteuid() == 0 and read("/proc/self/uid_map").split() == ["0", "0", "4294967295"]


def has_dashboard() -> bool:
    return os.environ.get("WEB") != "0"


def built(what: str, *files: str) -> Need:
    """FILES of the build that is tested."""
    targets = [os.path.join(os.environ.get("BUILD", "build"), file) for file in files]
    return Need(what, " ".join(targets), os.path.join(BUILD, files[0]))


NEEDS = {
    "netns": Need("network and mount namespaces", present=lambda: os.environ.get("QUORATE_LAB_NAMESPACES") == "1"),
    "root": Need("root", present=is_root),
    "peers": Need("squid, haproxy, nsd, chronyd and others", "build/deps/peers-more", "build/peers/bin/squid"),
    "monitoring": Need("Prometheus and etcd", "build/deps/peers-monitoring", "build/peers-monitoring/bin/prometheus"),
    "exporter": Need("blackbox_exporter", "build/deps/peers-exporter", "build/peers-exporter/bin/prometheus-blackbox-exporter"),
    "quic": Need("Caddy", "build/deps/peers-quic", "build/peers-quic/bin/caddy"),
    "http3": Need("Debian 13's OpenSSL and nginx, and a libcurl with HTTP/3", "http3-libraries", "build/deb/sysroot-http3/.done"),
    "apache": Need("Apache", "build/deps/peers-apache", "build/peers-apache/bin/apache2"),
    "traefik": Need("Traefik, which micromamba installs", "build/traefik/bin/traefik", "build/traefik/bin/traefik"),
    "acme": Need("Pebble", "build/deps/peers-acme", "build/peers-acme/bin/pebble"),
    "kubernetes": Need("the API server of Kubernetes, which micromamba installs", "build/kubernetes/bin/kubectl", "build/kubernetes/bin/kubectl"),
    "servers": Need("mail, directory and database servers", "build/deps/peers-servers", "build/peers-servers/root/usr"),
    "logins": Need("sshd, TigerVNC and fail2ban", "build/deps/peers-logins", "build/peers-logins/root/usr"),
    "dashboard": Need("a coordinator with the dashboard (not WEB=0)", present=has_dashboard),
    "browser": Need("Chromium and the dashboard (not WEB=0)", "build/deps/browser build/web/.packages", "build/web/.packages", has_dashboard),
    "chromium": Need("Chromium and ChromeDriver", "build/deps/browser", "/usr/bin/chromedriver"),
    "xvfb": Need("the X server Xvfb", "build/deps/xvfb", "/usr/bin/Xvfb"),
    "applications": Need("the applications for browser checks", "build/applications/site/react.js", "build/applications/site/react.js"),
    "busybox": Need("BusyBox", "build/deps/busybox"),
    "qemu_shared": Need("a dynamically linked qemu", "build/deps/qemu-shared", "/usr/bin/qemu-arm"),
    "podman": Need("Podman", "build/deps/podman", "/usr/bin/podman"),
    "apprise": Need("Apprise", "build/deps/apprise", "/usr/bin/apprise"),
    "node": Need("Node.js", "build/deps/node"),
    "spreadsheet": Need("Gnumeric", "build/deps/spreadsheet"),
    "client": Need("the generator of API clients", "build/client/.done", "build/client/.done"),
    "providers": Need("the SDKs of notification providers", "build/deps/providers build/providers/.done", "build/providers/.done"),
    "oidc": Need("the OpenID provider oidc-provider", "build/oidc/.done", "build/oidc/.done"),
    "ntfy": Need("the server ntfy, which micromamba installs", "build/ntfy/bin/ntfy", "build/ntfy/bin/ntfy"),
    "mysql": Need("MySQL, which micromamba installs", "build/mysql/bin/mysqld", "build/mysql/bin/mysqld"),
    "pgbouncer": Need("PgBouncer", "build/deps/peers-pgbouncer", "build/peers-pgbouncer/bin/pgbouncer"),
    "victoria": Need("VictoriaMetrics", "build/deps/peers-victoria", "build/peers-victoria/bin/victoria-metrics"),
    "zabbix": Need("Zabbix", "build/deps/peers-zabbix", "build/peers-zabbix/bin/zabbix_server"),
    "manual": Need("the manual as a site", "manual", "build/manual/index.html"),
    "current_postgresql": Need("a current PostgreSQL, which micromamba installs", "build/postgresql/bin/postgres", "build/postgresql/bin/postgres"),
    "uml": Need("User-Mode Linux", "build/deps/long"),
    "released": Need("the previous release", "released", "build/released"),
    "deb": Need("the Debian packages", "deb", "build/deb"),
    "static": Need("the static programs for this machine", "static", "build/static"),
    "images": Need("the container images", "images", "build/images"),
    "docker": Need("a guest system with Docker", "docker-host", "build/docker/.done"),
    "candidate": Need("a release of this tree, and hosts that install it", "candidate-hosts", "build/candidate/build/release"),
    "hosts": Need("the root file system of a bare host", "hosts", "build/hosts/.done"),
    "bare_host": Need("the root file system of a bare host, without packages to install", "build/hosts/.done", "build/hosts/.done"),
    "mutants": Need("coordinators with deliberate mistakes", "mutants", os.path.join(BUILD, "mutants")),
    "store_tests": built("the unit tests of the store", "tests/unit/store_conformance_test", "tests/unit/store_postgres_test"),
    "rebinding_test": built("the unit test of DNS rebinding", "tests/unit/rebinding_test"),
    "next": built("a coordinator with the stored fields of a later release", "tests/e2e/quorate-coordinator"),
    "decoder": built("the coordinator's decoder of results", "tests/e2e/decode_results"),
    "played_probes": built("the benchmark's simulated probes", "tests/bench/played_probes", "tests/bench/turns.so"),
    "virtual": Need("the virtual clock", "build/virtual-clock.so", "build/virtual-clock.so"),
    "fast": Need("a check each second and no wait for a page, in place of the product's defaults, on the virtual clock"),
    # These only choose sets.
    "idle": Need("an idle machine to judge its Lab.bound() calls: it is in SET=bounds as well"),
    "e2e": Need("to be in SET=e2e, although it also needs what the services have"),
    "slow": Need("more time than CI has: it is in SET=slow"),
    "long": Need("many minutes: it is in SET=long"),
    "by_name": Need("a make target of its own: it is in no set"),
}


class Declaration(NamedTuple):
    needs: tuple[str, ...]
    check: bool
    seconds: float
    limit: float

    def sets(self) -> list[str]:
        if "by_name" in self.needs:
            return []
        if "long" in self.needs:
            ordinary = "long"
        elif "e2e" in self.needs:
            ordinary = "e2e"
        elif {"servers", "browser", "chromium", "client", "providers", "oidc", "ntfy"} & set(self.needs):
            ordinary = "services"
        else:
            ordinary = "check" if self.check else "e2e"
        further = [FURTHER_SETS[need] for need in self.needs if need in FURTHER_SETS]
        is_left_out = "slow" in self.needs and os.environ.get("FULL") != "1"
        return further if is_left_out else [ordinary, *further]

    def prerequisites(self) -> list[str]:
        """Targets of make. Outside of `make check`, every test may use the small tools in PACKAGES_e2e."""
        tools = "build/deps/check" if self.check else "build/deps/e2e"
        return [tools, "build/deps/peers-basic", *(target for need in self.needs for target in NEEDS[need].make.split())]

    def missing(self) -> list[str]:
        return [NEEDS[need].what for need in self.needs if not NEEDS[need].is_met()]


def needs(*names: str, check: bool = False, seconds: float = 0, limit: float = LIMIT_S) -> Callable[[Function], Function]:
    """Declares a test that needs NAMES, keys of NEEDS. CHECK puts it into `make check`. SECONDS is about how long it takes (the longest
    start first), and LIMIT is when it counts as hung."""
    def declare(test: Function) -> Function:
        unknown = [name for name in names if name not in NEEDS]
        if unknown:
            raise SystemExit(f"{test.__module__}.py: {test.__name__}: unknown need {unknown[0]!r}; accepted: {', '.join(NEEDS)}")
        beyond_check = [name for name in names if name not in ("idle", "virtual", "fast")]  # a bound is only recorded there
        if check and beyond_check:
            raise SystemExit(f"{test.__module__}.py: {test.__name__}: a test of `make check` cannot need {beyond_check[0]!r}")
        setattr(test, "declared", Declaration(names, check, seconds, limit))
        return test
    return declare
