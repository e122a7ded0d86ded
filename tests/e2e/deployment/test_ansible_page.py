# SPDX-License-Identifier: MIT
"""The commands of docs/ansible.md, run as they stand against real hosts: `make e2e-ansible`."""
import json
import os
import subprocess

from deployment.fleet import MONITORS, PROXY_PASSWORD, Fleet
from deployment.published import release
from kit.manual import blocks
from kit.playbook import PATIENT, Recap, as_user
from lab import ROOT, Lab, check, equal, read, write
from needs import needs
from peers import run

# In place of a person with an editor: each file gets the text that the test has prepared under its name. The temporary file of
# ansible-vault has no known name.
EDITOR = """#!/bin/sh
for file; do
    if [ -e "{0}/$file" ]; then cat "{0}/$file"; else cat "{0}/vault"; fi >"$file"
done
"""


class Controller:
    """A shell in this clone. What it changes there is gone with the test."""

    def __init__(self, lab: Lab, fleet: Fleet) -> None:
        upper, work = lab.file("clone", "upper"), lab.file("clone", "work")
        for folder in (upper, work, lab.file("typed"), lab.file("bin")):
            os.makedirs(folder)
        self.password = read(fleet.vault_password)
        inventory = json.dumps(fleet.inventory()).replace(fleet.packages, "../build/deb").replace("{{ vault_proxy_password }}", PROXY_PASSWORD)
        self.with_channel = inventory.replace("vault_webhook_secret", "vault_quorate_webhook_secret")
        write(lab.file("typed", "inventory.yml"), inventory.replace("{{ vault_webhook_secret }}", "whsec_" + "QUJD" * 8))
        write(lab.file("typed", "monitors.yml"), MONITORS)
        write(lab.file("typed", "vault"), f"vault_quorate_webhook_secret: {fleet.receiver.secret}\n")
        write(lab.file("bin", "editor"), EDITOR.format(lab.file("typed")), 0o755)
        write(lab.file("bin", "sudo"), '#!/bin/sh\nexec "$@"\n', 0o755)  # the test is root, and its machine may have no sudo
        self.env = {**as_user(lab), **PATIENT, "PATH": f"{lab.file('bin')}:{os.environ['PATH']}", "EDITOR": "editor"}
        run("mount", "-t", "overlay", "clone", "-o", f"lowerdir={ROOT},upperdir={upper},workdir={work}", ROOT)
        lab.closers.append(lambda: run("umount", "-l", ROOT))

    def paste(self, script: str, folder: str, typed: str = "") -> Recap:
        """Runs SCRIPT in FOLDER. It has no terminal, so Ansible reads passwords from TYPED, a line each."""
        done = subprocess.run(["bash", "-e", "-c", script], cwd=folder, env=self.env, input=typed, text=True, timeout=1500,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True)
        check(done.returncode == 0, f"{script}ends with {done.returncode}: {done.stdout[-3000:]}")
        return Recap(done.returncode, done.stdout)


@needs("netns", "root", "peers", "hosts", "by_name", limit=4800)
def test_ansible_first_time(lab: Lab) -> None:
    """docs/ansible.md: the first run makes a fleet, a secret from a vault signs its messages, and a release has the same example."""
    first_time, from_release, secrets = (text for _, language, text in blocks("docs/ansible.md")
                                         if language == "sh" and "KEYS" not in text)  # hosts_redeploy_postgresql runs that block
    published, fleet = release(lab), Fleet(lab)
    controller, folder = Controller(lab, fleet), os.path.join(ROOT, "fleet")

    equal(controller.paste(first_time, ROOT).sum("failed"), 0, "failed tasks")
    fleet.connect().wait_states("up")

    write(os.path.join(folder, "inventory.yml"), controller.with_channel)
    for line in secrets.splitlines():  # one by one, since the first program would read all that is typed
        controller.paste(line + "\n", folder, controller.password * 2)
    fleet.shop.stop()
    fleet.receiver.wait("the alert", timeout=60, type="alert.opened", kind="down")
    equal(fleet.receiver.problems, [], "signatures")

    run("rm", "-r", lab.file(".ansible/collections"))
    controller.paste(from_release, published)
    equal(read(os.path.join(published, "fleet/inventory.yml")), read(os.path.join(ROOT, "ansible/example/inventory.yml")), "the example")
