# SPDX-License-Identifier: MIT
"""Imported monitors in the laboratory of the conformance matrix: one table of sites, and a configuration of each system for them.

blackbox_exporter runs here, and has to give the expected verdict too. Gatus, Uptime Kuma and Zabbix do not run: their verdicts follow
from their HTTP clients, which are net/http of Go, axios with follow-redirects, and libcurl.
"""
import dataclasses
import json
import os
import re
import signal
import urllib.parse
import urllib.request

from kit import matrix_lab, pki
from kit.importing import EXPORTER
from kit.matrix_lab import ALIVE, ALIVE6, REFUSED, REFUSED6, SILENT, SILENT6, ZONE, World, in_parallel, require_none
from lab import BUILD, Child, Lab, equal, read, wait_for
from needs import needs
from peers import port_open

EXPORTER_PORT = 9115
KEY = "key-of-a-test"
RULES = f"""
    location = /docs {{ return 301 http://$host/docs/; }}
    location = /docs/ {{ if ($scheme = http) {{ return 301 https://$host/docs/; }} return 200; }}
    location = /plain {{ if ($scheme = https) {{ return 302 http://$host/plain; }} return 200; }}
    location = /secure {{ if ($scheme = http) {{ return 302 https://$host/secure; }} return 200; }}
    location = /loop {{ return 302 /loop; }}
    location = /long {{ return 302 /?state={"x" * 4000}; }}
    location = /broken {{ return 503; }}
    location = /key {{ if ($host !~ ^www) {{ return 301 https://www.$host/key; }} if ($http_x_api_key != {KEY}) {{ return 401; }} return 200; }}
    location = /token {{
      if ($host !~ ^www) {{ return 301 https://www.$host/token; }} if ($http_authorization != "Bearer {KEY}") {{ return 401; }} return 200;
    }}
    location = /apex {{ if ($host ~ ^www) {{ return 301 https://{ZONE}/apex; }} if ($http_x_api_key != {KEY}) {{ return 401; }} return 200; }}
    location = /no-token {{ if ($host ~ ^www) {{ return 301 https://{ZONE}/no-token; }} if ($http_authorization) {{ return 403; }} return 200; }}
"""


@dataclasses.dataclass
class Row:
    """A site, and whether the systems call it up. DIFFERENT names the systems whose verdict is the opposite."""
    name: str
    url: str
    up: bool = True
    different: tuple[str, ...] = ()
    headers: dict[str, str] = dataclasses.field(default_factory=dict)
    insecure: bool = False
    only: tuple[str, ...] = ()  # empty: all systems
    module: dict = dataclasses.field(default_factory=dict)  # more options of blackbox_exporter's prober
    gatus: dict = dataclasses.field(default_factory=dict)  # more options of the endpoint


def rows(world):
    shop, ip4 = f"https://{world.host}", {"preferred_ip_protocol": "ip4"}
    expired = world.site("expired", RULES, certificate=world.certificate(start=-90 * pki.DAY, end=-pki.DAY))
    dead6, dead4 = world.name("dead6", SILENT6, ALIVE), world.name("dead4", REFUSED, ALIVE6)
    token = {"Authorization": f"Bearer {KEY}"}
    return [
        Row("healthy", shop + "/"),
        Row("status 503", shop + "/broken", False),
        Row("refused", f"https://{world.name('refused', REFUSED, REFUSED6)}/", False),
        Row("downgrade and back", shop + "/docs"),
        Row("downgrade", shop + "/plain"),
        Row("downgrade where TLS is required", shop + "/plain", False, only=("blackbox",), module={"fail_if_not_ssl": True}),
        Row("redirect loop", shop + "/loop", False),
        Row("long redirect", shop + "/long"),
        Row("expired certificate", f"https://{expired}/", False),
        Row("expired certificate, not verified", f"https://{expired}/", insecure=True),
        Row("expired certificate after a redirect, not verified", f"http://{expired}/secure", insecure=True),
        Row("API key to www", f"https://{ZONE}/key", headers={"X-Api-Key": KEY}),
        Row("API key to the domain", f"https://www.{ZONE}/apex", headers={"X-Api-Key": KEY}),
        Row("token to www", f"https://{ZONE}/token", headers=token, different=("blackbox", "zabbix")),
        Row("no token to the domain", f"https://www.{ZONE}/no-token", headers=token),
        Row("dead IPv6", f"https://{dead6}/", module=ip4),
        Row("dead IPv4, which is preferred", f"https://{dead4}/", False, only=("blackbox",), module=ip4),
        Row("first address silent", f"https://{world.name('two', SILENT, ALIVE)}/", only=("gatus", "zabbix")),
        Row("network is only for pings", f"https://{dead6}/", only=("gatus",), gatus={"client": {"network": "ip6"}}),
        Row("condition with &&", shop + "/moved", only=("gatus",), gatus={"conditions": ["[STATUS] >= 300 && [STATUS] < 400"]}),
        Row("ping, dead IPv6", f"icmp://{dead6}", only=("blackbox",), module=ip4),
        Row("ping of IPv4 only", f"icmp://{dead6}", only=("gatus",), gatus={"client": {"network": "ip4"}, "conditions": ["[CONNECTED] == true"]}),
        Row("port, dead IPv6", f"tcp://{dead6}:7", only=("blackbox", "gatus"), module=ip4, gatus={"conditions": ["[CONNECTED] == true"]}),
    ]


# ---- the files of each system

def blackbox_target(row):
    return re.sub("^(icmp|tcp)://", "", row.url)


def blackbox(table):
    modules, groups = {}, []
    for i, row in enumerate(table):
        prober = row.url.partition(":")[0].replace("https", "http")
        options = {"headers": row.headers, "tls_config": {"insecure_skip_verify": row.insecure}} if prober == "http" else {}
        modules[f"m{i}"] = {"prober": prober, "timeout": "30s", prober: {**options, **row.module}}
        groups.append({"job_name": f"m{i}", "metrics_path": "/probe", "params": {"module": [f"m{i}"]}, "scrape_timeout": "30s",
                       "static_configs": [{"targets": [blackbox_target(row)]}],
                       "relabel_configs": [{"source_labels": ["__address__"], "target_label": "__param_target"},
                                           {"target_label": "__address__", "replacement": f"127.0.0.1:{EXPORTER_PORT}"}]})
    return [{"modules": modules}, {"scrape_configs": groups}]


def gatus(table):
    return [{"endpoints": [{"name": row.name, "url": row.url, "headers": row.headers, "conditions": ["[STATUS] == 200"], **row.gatus,
                            "client": {"insecure": row.insecure, "timeout": "30s", **row.gatus.get("client", {})}} for row in table]}]


def kuma(table):
    return [{"version": "1.23.16", "monitorList": [
        {"id": i + 1, "name": row.name, "type": "http", "url": row.url, "interval": 60, "timeout": 30, "maxredirects": 10, "active": True,
         "accepted_statuscodes": ["200-299"], "ignoreTls": row.insecure, "expiryNotification": False, "headers": json.dumps(row.headers)}
        for i, row in enumerate(table)]}]


def zabbix(table):
    return [{"zabbix_export": {"hosts": [{"host": "shop", "httptests": [
        {"name": row.name, "verify_peer": "NO" if row.insecure else "YES", "verify_host": "NO" if row.insecure else "YES",
         "headers": [{"name": name, "value": value} for name, value in row.headers.items()],
         "steps": [{"name": "page", "url": row.url, "status_codes": "200", "timeout": "30s"}]} for row in table]}]}}]


SYSTEMS = {"blackbox": blackbox, "gatus": gatus, "uptime-kuma": kuma, "zabbix": zabbix}


# ---- verdicts

def imported(world, system, documents):
    """The monitors that `quorate import` makes of DOCUMENTS, and the arguments that give a check their secrets."""
    script = world.lab.file(f"{system}.sh")
    done = world.execute([os.path.join(BUILD, "quorate"), "import", system, *(world.temporary(json.dumps(d)) for d in documents),
                          "-o", "json", "--secrets", script])
    equal(done.returncode, 0, f"the import of {system}: {done.stderr}")
    monitors, secrets = json.loads(done.stdout)["monitors"], {}
    for monitor in monitors:
        for header, value in monitor.get("request", {}).get("headers", {}).items():
            if isinstance(value, dict):
                secrets[value["secret"]] = f"Bearer {KEY}" if header == "Authorization" else KEY
    equal([value for value in secrets.values() if value not in read(script)], [], "values that the script of the secrets lacks")
    return monitors, [f"--secret={name}={world.temporary(value)}" for name, value in secrets.items()]


def exporter_verdicts(world, modules, table):
    child = Child(world.lab, "exporter", [EXPORTER, f"--config.file={world.temporary(json.dumps(modules))}",
                                          f"--web.listen-address=127.0.0.1:{EXPORTER_PORT}"], env={"SSL_CERT_FILE": world.ca}).start()
    child.ends = (0, -signal.SIGTERM)
    wait_for(lambda: port_open("127.0.0.1", EXPORTER_PORT), "the exporter to listen")
    for i, row in enumerate(table):
        query = urllib.parse.urlencode({"module": f"m{i}", "target": blackbox_target(row)})
        with urllib.request.urlopen(f"http://127.0.0.1:{EXPORTER_PORT}/probe?{query}", timeout=60) as response:
            yield b"\nprobe_success 1" in response.read()


@needs(*matrix_lab.NEEDS, "exporter", seconds=15)
def test_import_matrix(lab: Lab) -> None:
    """Sites with odd redirects, dead addresses and expired certificates get the verdict of the system that a monitor was imported from."""
    world = World(lab, RULES)
    world.site("@", RULES, certificate=world.certificate([ZONE]))
    everything = rows(world)
    world.start()

    def compare(system):
        table = [row for row in everything if system in row.only or not row.only]
        documents = SYSTEMS[system](table)
        monitors, secrets = imported(world, system, documents)
        equal(len(monitors), len(table), f"the number of monitors from {system}")
        wanted = [row.up != (system in row.different) for row in table]
        if system == "blackbox":
            yield from (f"{row.name}: the exporter's verdict is not the expected one"
                        for row, up, seen in zip(table, wanted, exporter_verdicts(world, documents[0], table)) if up != seen)
        for row, up, monitor, result in zip(table, wanted, monitors, world.check(monitors, *secrets)):
            if (result["reason"] == "ok") != up or result["reason"].startswith("internal."):
                yield f"{system}, {row.name}: {result['reason']} ({result.get('detail')})"
            if row.insecure and monitor["expect"].get("certificate_days") != {}:
                yield f"{system}, {row.name}: the certificate would open an alert"

    require_none(in_parallel(compare, SYSTEMS))
