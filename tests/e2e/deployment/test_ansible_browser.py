# SPDX-License-Identifier: MIT
"""The package quorate-browser and its units, under a real systemd: `make e2e-ansible`."""
import json
import os
import re
import shutil

from deployment.fleet import HERE, Fleet
from kit.hosts import Host
from lab import ROOT, Api, check, equal, wait_for, write
from needs import needs
from peers import Network, Nginx, server

PAGE = "<!doctype html><meta charset=utf-8><body><script>document.body.append('よう' + 'こそ')</script>"


class OneHost(Fleet):
    """A coordinator and its only probe on one host."""

    def __init__(self, lab):
        self.lab, self.folder, self.packages = lab, lab.file("fleet"), lab.file("packages")
        self.coordinator = Host(lab, Network(lab), "all-1", "--capability=CAP_NET_ADMIN").start()  # for PrivateNetwork=
        shutil.copytree(os.path.join(ROOT, "ansible/example"), self.folder)
        self.write_packages()
        shutil.copytree(os.path.join(ROOT, "build/deb/browser"), self.packages + "/browser")
        self.vault_password = write(lab.file("vault-password"), "unused\n", 0o600)
        group = {"hosts": {"all-1": {"ansible_host": self.coordinator.address}}}
        write(self.folder + "/inventory.yml", json.dumps({"all": {
            "vars": {**self.access(), "quorate_probe_region": "tokyo", "quorate_probe_allow_addresses": [HERE]},
            "children": {"quorate_coordinator": group, "quorate_probes": group, "quorate_cli": {"hosts": {}}}}}))
        self.coordinator.wait_booted()
        self.api = Api(socket_path=None)

    def deploy(self, playbook, browser):
        recap = self.play(playbook, "-e", json.dumps({"quorate_probe_browser": browser}), log=f"{playbook}-{browser}")
        equal(recap.code, 0, recap.text[-4000:])

    def capacity(self):
        return self.api.must("GET", "/api/v1/probes/all-1")["capabilities"].get("browser_checks_per_minute")


@needs("netns", "root", "hosts", "by_name", limit=2400)
def test_ansible_browser(lab):
    """A running probe gets the package, announces its browser, and checks a page through the units; then the package is removed."""
    fleet = OneHost(lab)
    host = fleet.coordinator
    Nginx(lab, "shop", [server(f"{HERE}:80", f'return 200 "{PAGE}";')]).start((HERE, 80))
    fleet.deploy("site", False)
    equal(fleet.connect().capacity(), 0, "the capacity without the package")
    fleet.deploy("probes", True)
    wait_for(lambda: fleet.capacity() == 10, "the probe to announce its browser")
    check(re.search("browser +Chromium .* starts", host.sh("quorate-probe doctor", ok=False)), "doctor starts the browser")
    host.sh(f"quorate-probe check browser http://{HERE}/ --picture /root/page.jpg && test -s /root/page.jpg")
    check("probe's group" in host.sh(f"runuser -u admin -- quorate-probe check browser http://{HERE}/", ok=False), "other users are refused")

    fleet.api.must("POST", "/api/v1/monitors", {"name": "shop", "type": "browser", "target": f"http://{HERE}/", "interval": "1m",
                                                "expect": {"body_contains": "ようこそ"}})
    result = wait_for(lambda: fleet.results("shop"), "a result of the probe's service", 180)[0]
    equal(result["verdict"], "up", f"the verdict of {result}")

    fleet.deploy("probes", False)
    wait_for(lambda: fleet.capacity() == 0, "the probe to withdraw its browser")
    equal(host.sh("ls /run/quorate-browser.socket /usr/bin/chromium", ok=False), "", "what is left")
