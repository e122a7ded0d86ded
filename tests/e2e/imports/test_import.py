# SPDX-License-Identifier: MIT
"""Moving from other systems: what `quorate import` writes, a real coordinator applies and real probes check."""
import os

from kit.commands import run_script
from lab import ROOT, Lab, check, equal, free_port, read, write
from needs import needs
from peers import Nginx, server

SAMPLES = os.path.join(ROOT, "tests/e2e/imports/imported")
TOKEN, PASSWORD = "4711-of-a-test", "pass-of-a-test"


def after(report: str, title: str) -> str:
    """The commands in the part of REPORT that begins with TITLE."""
    part = report.partition(title)[2].partition("\n\n")[0]
    return "\n".join(line.strip() for line in part.splitlines()[1:])


@needs("virtual")
def test_import(lab: Lab) -> None:
    """Monitors of Mackerel: imported, their secrets set, applied, checked with the token, in their maintenance; a second import changes nothing."""
    where = f"127.0.0.1:{free_port()}"
    site = Nginx(lab, "shop", [server(where, f'location / {{ if ($http_authorization != "Bearer {TOKEN}") {{ return 401; }} return 200 "Add to cart"; }}')])
    site.start(("127.0.0.1", int(where.split(":")[1])))
    coordinator = lab.coordinator().start()
    lab.trio(coordinator)
    for secret in (TOKEN, PASSWORD):
        lab.secret(secret)
    write(lab.file("monitors.json"), read(os.path.join(SAMPLES, "monitors.json")).replace("shop.example.com", where))
    write(lab.file("downtimes.json"), read(os.path.join(SAMPLES, "downtimes.json")))

    command = "quorate import mackerel monitors.json downtimes.json -o monitors.yml --report report.txt --zone Asia/Tokyo"
    equal(run_script(lab, coordinator, command + " --secrets secrets.sh"), "", "what the import says")
    monitors, report = read(lab.file("monitors.yml")), read(lab.file("report.txt"))
    check("4 found, 2 written, 2 not possible" in report, f"the report: {report}")
    for secret in (TOKEN, PASSWORD):
        check(secret not in monitors + report, "credentials are in neither file")
    equal(os.stat(lab.file("secrets.sh")).st_mode & 0o777, 0o600, "the mode of the file of secrets")

    run_script(lab, coordinator, "sh secrets.sh")
    check("2 created" in run_script(lab, coordinator, "quorate apply -f monitors.yml"), "the monitors are registered")
    commands = after(report, "After 'quorate apply', run:")
    equal(commands.count("quorate maintenance add"), 2, f"commands about maintenance in {report}")
    run_script(lab, coordinator, commands)
    equal(len(coordinator.api.items("/api/v1/maintenances")), 2, "maintenances")
    cart = next(m for m in coordinator.api.items("/api/v1/monitors") if m["external_id"] == "4qAx2mPvT7c")
    equal(cart["alert"], {"after": "2m", "remind": "1h"}, "the patience of three attempts, a minute apart")
    quick = lab.monitor(coordinator, "the same every second", "http", cart["target"],
                        request={"headers": {"Authorization": cart["request"]["headers"]["Authorization"]}})
    lab.wait_state(coordinator, quick, "up")  # the site has let the probes in


    run_script(lab, coordinator, command + " --secrets more.sh")
    check("2 unchanged" in run_script(lab, coordinator, "quorate apply -f monitors.yml"), "the same import again")
    customers = run_script(lab, coordinator, "quorate import mackerel monitors.json downtimes.json --org acme -o json 2>acme.txt")
    write(lab.file("acme.yml"), customers)
    theirs = read(lab.file("acme.txt"))
    run_script(lab, coordinator, after(theirs, "Before 'quorate apply', run:").replace("quorate secret", "echo a value | quorate secret"))
    check("2 created" in run_script(lab, coordinator, "quorate apply -f acme.yml"), "the same monitors for a customer")
    run_script(lab, coordinator, after(theirs, "After 'quorate apply', run:"))
    equal([m.get("organization") for m in coordinator.api.items("/api/v1/maintenances")].count("acme"), 2, "the customer's maintenances")
