# SPDX-License-Identifier: MIT
"""Two values for each key of coordinator.yml and probe.yml. The keys are those of the reference, which is generated from the schemas."""
import base64
import os
import re
from typing import Any, NamedTuple

from lab import ROOT, Lab, free_port, read, write
from peers import certificates

Json = dict[str, Any]


class Row(NamedTuple):
    first: Any
    second: Any
    needs: Json = {}  # other keys, without which the file is invalid


def derived_row(accepted: str) -> Row | None:
    """The row of a number or a choice. The numbers are unusual, so that they can be recognized in a response."""
    if numbers := re.search(r"an integer from (\d+) to (\d+)", accepted):
        first = max(int(numbers[1]), int(numbers[2]) * 7 // 9)
        return Row(first, first + 1)
    if accepted == "true or false":
        return Row(True, False)
    if re.fullmatch(r"([\w.]+, )*[\w.]+ or [\w.]+", accepted):
        choices = re.split(", | or ", accepted)
        return Row(choices[-2], choices[-1])
    return Row("7m", "8m") if accepted.startswith("a duration") else None


def table(program: str, written: dict[str, Row], needs: dict[str, Json]) -> dict[str, Row | None]:
    """All keys of PROGRAM. A reload replaces a list as a whole, so it is one key. NEEDS applies to the keys with a prefix."""
    accepted = {key.partition("[]")[0]: "" if "[]" in key else value
                for key, value in re.findall(r"(?m)^\| `(.+?)` \| (.+?) \|", read(f"{ROOT}/docs/reference/{program}-config.md"))}
    rows = {key: written.get(key) or derived_row(value) for key, value in accepted.items() if not value.startswith("an object with")}
    for key, row in rows.items():
        if row and not row.needs:
            rows[key] = row._replace(needs=next((more for prefix, more in needs.items() if key.startswith(prefix)), {}))
    return rows


def pair(pattern: str, needs: Json = {}) -> Row:
    """PATTERN with a number and a free port in the places of {n} and {port}."""
    return Row(pattern.format(n=1, port=free_port()), pattern.format(n=2, port=free_port()), needs)


def lists(pattern: str) -> Row:
    row = pair(pattern)
    return Row([row.first], [row.second])


def files(lab: Lab, name: str, text: str, needs: Json = {}) -> Row:
    return Row(write(lab.file(name + "1"), text, 0o600), write(lab.file(name + "2"), text, 0o600), needs)


def directories(lab: Lab) -> Row:
    row = pair(lab.file("disk{n}"))
    os.mkdir(row.first, 0o700)
    os.mkdir(row.second, 0o700)
    return row


def coordinator_rows(lab: Lab) -> dict[str, Row | None]:
    ca, cert, key = certificates(lab)
    secrets, closed = files(lab, "secret", "A" * 43), f"localhost:{free_port()}"
    public = {"door.certificate": cert, "door.key": key}
    acme = {"door.acme.directory": f"https://{closed}/", "door.acme.agree_to_terms": True, "door.acme.names": ["q.example.test"],
            "door.acme.eab_key_id": "id", "door.acme.eab_key_file": secrets.first}
    provider = {"single_sign_on.issuer": f"https://{closed}", "single_sign_on.client_id": "id", "single_sign_on.client_secret_file": secrets.first}
    proxy = {"single_sign_on.header": "X-User"}
    return table("coordinator", {
        "store": pair("sqlite:" + lab.file("store{n}")),
        "store_password_file": secrets,
        "cluster_address": pair("localhost:{port}", {"store": f"postgresql://{closed}/quorate"}),
        "state_dir": directories(lab),
        "url": pair("https://q{n}.example.test"),
        "link.report": pair("tcp://127.0.0.1:{port}"),
        "link.orders": pair("tcp://127.0.0.1:{port}"),
        "api.listen": pair("127.0.0.1:{port}"),
        "api.socket": pair(lab.file("api{n}.sock")),
        "door.listen": pair("127.0.0.1:{port}"),
        "door.certificate": files(lab, "certificate", read(cert), public),
        "door.key": files(lab, "key", read(key), public),
        "door.acme.directory": pair("https://localhost:{port}/"),
        "door.acme.agree_to_terms": Row(True, True),
        "door.acme.email": pair("ops{n}@example.test"),
        "door.acme.names": lists("q{n}.example.test"),
        "door.acme.ca_file": files(lab, "ca", read(ca)),
        "door.acme.eab_key_id": pair("id{n}"),
        "door.acme.eab_key_file": secrets,
        "door.addresses": lists("door{n}.example.test:443"),
        "door.former_ports": Row([free_port()], [free_port()]),
        "door.proxy_protocol_from": lists("192.0.2.{n}/32"),
        "metrics.labels": lists("team{n}"),
        "single_sign_on.socket": pair(lab.file("proxy{n}.sock"), proxy),
        "single_sign_on.header": pair("X-User-{n}", proxy),
        "single_sign_on.log_out": pair("/out{n}", proxy),
        "single_sign_on.issuer": pair("https://localhost:{port}"),
        "single_sign_on.client_id": pair("client{n}"),
        "single_sign_on.client_secret_file": secrets,
        "single_sign_on.ca_file": files(lab, "ca", read(ca)),
        "single_sign_on.scopes": lists("scope{n}"),
        "single_sign_on.user_claim": pair("claim{n}"),
        "single_sign_on.name_claim": pair("claim{n}"),
        "single_sign_on.groups_claim": pair("claim{n}"),
        "single_sign_on.groups": Row([{"group": "ops", "role": "admin"}], [{"group": "acme", "role": "viewer", "organizations": ["acme"]}]),
        "channels": Row([{"name": "chat1", "webhook": f"http://{closed}/"}], [{"name": "chat2", "slack": f"http://{closed}/", "formerly": ["chat1"]}]),
        "heartbeats": Row([{"url": "http://127.0.0.71:9/"}], [{"url": "http://127.0.0.72:9/", "every": "1m"}]),
        "receivers.allow": lists("127.0.{n}.0/24"),
        "receivers.ports": Row([8081], [8082]),
        "receivers.proxy": pair("http://localhost:{port}"),
        "receivers.proxy_password_file": secrets._replace(needs={"receivers.proxy": f"http://user@{closed}"}),
    }, {"door.acme.": acme, "door.tls_min": public, "single_sign_on.": provider})


def probe_rows(lab: Lab) -> dict[str, Row | None]:
    pins = [["sha256//" + base64.b64encode(bytes([n] * 32)).decode()] for n in (1, 2)]
    closed = f"localhost:{free_port()}"
    return table("probe", {
        "name": pair("other-{n}"),
        "token_file": files(lab, "token", "A" * 43),
        "state_dir": directories(lab),
        "allow": lists("127.0.{n}.0/24"),
        "types": Row(["ntp"], ["grpc"]),
        "ports": Row([8081], [8082]),
        "methods": Row(["HEAD"], ["PUT"]),
        "organizations": lists("customer{n}"),
        "proxies": Row({"squid1": f"http://{closed}"}, {"squid2": f"http://{closed}"}),
        "name_servers": lists("127.0.0.1:{port}"),
        "browser_socket": pair(lab.file("browser{n}.sock")),
        "link.report": pair("tcp://127.0.0.1:{port}"),
        "link.orders": pair("tcp://127.0.0.1:{port}"),
        "coordinator.addresses": lists("localhost:{port}"),
        "coordinator.pin": Row(pins[0], pins[1]),
        "coordinator.ca": files(lab, "ca", read(certificates(lab)[0])),
        "coordinator.name": pair("q{n}.example.test"),
        "coordinator.proxy": pair("http://localhost:{port}"),
        "coordinator.proxy_password_file": files(lab, "secret", "password", {"coordinator.proxy": f"http://user@{closed}"}),
        "anchors": Row([{"tcp": closed}], [{"http": f"http://{closed}/", "family": "ipv4"}]),
        "programs": Row([{"name": "plugin1", "command": ["/bin/true"]}], [{"name": "plugin2", "command": ["/bin/false"], "timeout": "5s"}]),
    }, {})
