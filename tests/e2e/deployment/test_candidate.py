# SPDX-License-Identifier: MIT
"""The commands in the notes of a real, unsigned release (`make candidate`), on hosts without a compiler, npm or a clone.

nginx serves its files as a code host does, and Debian's docker-registry its images.
"""
import glob
import gzip
import json
import os
import re
import shutil
import subprocess

from kit.artifacts import ALLOW, FILES, LARGEST, Operator, add_channel, archive, commands, reports_outage
from kit.docker_host import FAR, NEAR, SLOW_S
from kit.hosts import Host, ssh_keys
from kit.playbook import PATIENT, Recap, as_user
from lab import ROOT, Child, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Names, Network, Nginx, Receiver, certificates, port_open, run, server

RELEASE = os.path.join(ROOT, "build/candidate/build/release")
DEBIAN = os.path.join(ROOT, "build/debian13")
REGISTRY = "registry.example.com/owner/quorate"
PUBLIC = "192.0.3.1"  # a probe checks it without `allow`; it exists only in the test's namespace
SLOW_START = f"    healthcheck: {{interval: 1h, timeout: {SLOW_S}s, start_period: {SLOW_S}s, start_interval: 2s}}\n"


def notes(heading: str) -> list[str]:
    section = read(RELEASE + "/NOTES.md").partition(f"### {heading}\n")[2].partition("\n##")[0]
    return re.findall(r"(?ms)^```sh\n(.*?)^```", section)


class Publisher:
    """The code host and the registry, the site example.com, and Debian's mirror, at ADDRESS. Pushing needs a login, and has its own port."""

    def __init__(self, lab: Lab, address: str) -> None:
        self.lab, self.address, self.password = lab, address, lab.secret("of-the-registry-19")
        self.version = run("dpkg-deb", "-f", glob.glob(RELEASE + "/quorate_*.deb")[0], "Version").strip()
        self.ca, *tls = certificates(lab, names="DNS:example.com,DNS:*.example.com")
        self.port = free_port()
        conf = {"version": "0.1", "log": {"level": "error"}, "storage": {"filesystem": {"rootdirectory": lab.file("registry")}},
                "http": {"addr": f"127.0.0.1:{self.port}", "relativeurls": True}}
        Child(lab, "registry", [ROOT + "/build/peers-registry/bin/docker-registry", "serve", write(lab.file("registry.yml"), json.dumps(conf))]).start().ends = (0, -15)
        wait_for(lambda: port_open("127.0.0.1", self.port), "the registry", asserts=False)
        users = write(lab.file("users"), f"owner:{{PLAIN}}{self.password}\n", 0o600)
        proxy = f"client_max_body_size 0; proxy_pass http://127.0.0.1:{self.port};"
        Nginx(lab, "publisher", [
            server(f"{address}:443", f"""
                location ~ ^/Owner/quorate/releases/download/v{self.version}/(.*) {{ return 302 https://files.example.com/files/$1; }}
                location /files/ {{ alias {RELEASE}/; }}
                location /v2/ {{ limit_except GET {{ deny all; }} {proxy} }}
                location /debian/ {{ alias {DEBIAN}/mirror/; }}
                location = / {{ return 200 "Example Domain"; }}""", tls),
            server(f"{address}:5000", f"location /v2/ {{ auth_basic registry; auth_basic_user_file {users}; {proxy} }}", tls)]).start((address, 443))

    def push(self, folder: str) -> None:
        done = subprocess.run(["sh", ROOT + "/packaging/release/push.sh", folder, "registry.example.com:5000/Owner/quorate"], input=self.password + "\n",
                              env={**self.lab.env, "REGISTRY_USER": "owner", "SSL_CERT_FILE": self.ca}, capture_output=True, text=True)
        check(done.returncode == 0, f"push.sh: {done.stderr}")

    def architectures(self, program: str) -> list[str]:
        index = run("curl", "-fsS", "-H", "Accept: application/vnd.docker.distribution.manifest.list.v2+json",
                    f"http://127.0.0.1:{self.port}/v2/owner/quorate/{program}/manifests/{self.version}")
        return sorted(image["platform"]["architecture"] for image in json.loads(index)["manifests"])


def bare_hosts(lab: Lab, *names: str) -> tuple[Publisher, list[Host]]:
    """Hosts with Debian 13, which have no package lists yet."""
    network = Network(lab)
    run("sysctl", "-qw", "net.ipv4.ip_forward=1")
    run("ip", "address", "add", PUBLIC + "/32", "dev", "lo")
    Names(lab, PUBLIC)
    publisher = Publisher(lab, PUBLIC)
    hosts = [Host(lab, network, name, tree=DEBIAN + "/tree") for name in names]
    for host in hosts:
        host.put("/etc/resolv.conf", f"nameserver {PUBLIC}\n")
        host.put("/etc/apt/sources.list", "deb [trusted=yes] https://mirror.example.com/debian ./\n")
        host.put("/etc/apt/apt.conf.d/90yes", "APT::Get::Assume-Yes true;\n")
        host.put("/usr/local/share/ca-certificates/test.crt", read(publisher.ca))
        host.start()
    for host in hosts:
        host.wait_booted().sh("update-ca-certificates && grep -q trixie /etc/os-release")
    return publisher, hosts


def states(host: Host) -> set[str]:
    return {monitor["state"] for monitor in json.loads(host.sh("quorate monitor list -o json"))["items"]}


@needs("netns", "root", "candidate", "by_name", seconds=60)
def test_candidate_server(lab: Lab) -> None:
    """Four commands take a bare Debian 13 to a monitored site."""
    publisher, (host,) = bare_hosts(lab, "server")
    equal(glob.glob(RELEASE + "/*.asc") + glob.glob(RELEASE + "/apt"), [], "signed files")
    run("env", "-C", RELEASE, "sha256sum", "--quiet", "--check", "SHA256SUMS")
    script, = notes("One server")
    equal(len(re.split(r"\n|&&|;|\|", script.strip())), 4, "the number of commands")
    host.put("/home/admin/commands", script)
    host.sh("su - admin -c 'bash -e commands'")
    wait_for(lambda: states(host) == {"up"}, "the site to be up", 120)
    equal(host.sh("quorate --version").split()[1], publisher.version, "the version")


def path_without_apt(lab: Lab) -> str:
    folder = lab.file("bin")
    os.makedirs(folder)
    for name in os.listdir("/usr/bin"):
        if not re.match(r"apt|dpkg|(.*-)?g?cc|clang|make$|npm|node|git", name):
            os.symlink("/usr/bin/" + name, os.path.join(folder, name))
    return folder


@needs("netns", "root", "candidate", "by_name", seconds=300, limit=3600)
def test_candidate_ansible(lab: Lab) -> None:
    """A controller without apt deploys a coordinator and three probes with the collection's packages, and a second run changes nothing."""
    publisher, (coordinator, *probes) = bare_hosts(lab, "coordinator", "tokyo", "frankfurt", "virginia")
    key, known_hosts = ssh_keys(lab)
    inventory = write(lab.file("edited.yml"), json.dumps({
        "all": {"vars": {"ansible_user": "admin", "quorate_packages": "../build/deb", "ansible_ssh_private_key_file": key,
                         "ansible_ssh_common_args": f"-o UserKnownHostsFile={known_hosts}"}},
        "quorate_coordinator": {"hosts": {coordinator.address: {"quorate_coordinator_monitors": ["monitors.yml"]}}},
        "quorate_probes": {"hosts": {probe.name: {"ansible_host": probe.address, "quorate_probe_region": probe.name} for probe in probes}}}))
    editor = write(lab.file("editor"), f'#!/bin/sh\ncp {inventory} "$1"\n', 0o700)
    env = {**as_user(lab), **PATIENT, "PATH": path_without_apt(lab), "EDITOR": editor, "SSL_CERT_FILE": publisher.ca}

    def typed(script: str) -> Recap:
        done = subprocess.run(["bash", "-ec", script], cwd=lab.dir, env=env, stdin=subprocess.DEVNULL, capture_output=True, text=True)
        return Recap(done.returncode, done.stdout + done.stderr)

    first = typed(notes("Ansible")[0])
    equal(first.code, 0, f"the first run: {first.text[-3000:]}")
    check(f"quorate-probe={publisher.version} from the collection" in first.text, "the source and the version are printed")
    wait_for(lambda: states(coordinator) == {"up"}, "the monitors to be up", 180)
    equal([probe["standing"] for probe in json.loads(coordinator.sh("quorate probe list -o json"))["items"]], ["voting"] * 3, "the probes")
    again = "cd fleet; ansible-playbook quorate.quorate.site"
    second = typed(again)
    equal((second.code, second.sum("changed")), (0, 0), f"the second run: {second.text[-3000:]}")
    # A source that the user has chosen is never replaced by the collection's packages.
    for script, error in ((again + " -e quorate_packages=absent", "no package at all"),
                          (again + " -e quorate_packages_repository=https://example.com/ -e quorate_packages_key=ansible.cfg", "needs apt on the controller"),
                          ("mkdir -p build/deb; " + again, "no package at all")):
        rejected = typed(script + " --check --tags coordinator")
        check(rejected.code != 0 and error in rejected.text, f"{script}: {rejected.text[-2000:]}")


def docker_host(lab: Lab) -> tuple[Operator, Publisher]:
    me, publisher = Operator(lab), Publisher(lab, NEAR)
    publisher.push(RELEASE)
    me.host.sh("sudo mkdir -p /etc/docker/certs.d/registry.example.com\n"
               "sudo tee -a /etc/docker/certs.d/registry.example.com/ca.crt /etc/ssl/certs/ca-certificates.crt", read(publisher.ca))
    return me, publisher


def shop_and_channel(lab: Lab, me: Operator) -> tuple[Nginx, Receiver]:
    """Edits coordinator.yml and probe.yml."""
    receiver = Receiver(lab, address=NEAR)
    add_channel(me, receiver, receiver.url)
    me.sh(ALLOW)
    return Nginx(lab, "shop", [server(f"{NEAR}:80", "return 200;")]).start((NEAR, 80)), receiver


def runs_images(me: Operator, version: str) -> None:
    equal(set(me.sh("docker ps --format '{{.Image}}'").split()), {f"{REGISTRY}/{name}:{version}" for name in LARGEST}, "the running images")
    me.has_probes(["local"])
    me.is_up("shop")


@needs("netns", "root", "candidate", "by_name", seconds=300, limit=7200)
def test_candidate_compose(lab: Lab) -> None:
    """Compose pulls the images, and an outage reaches a webhook. The coordinator's health check has more time."""
    me, publisher = docker_host(lab)
    for program in LARGEST:
        equal(publisher.architectures(program), ["amd64", "arm64"], f"the architectures of {program}")
    download, me.here, rest = notes("Docker Compose")[0].partition("cd quorate-compose\n")
    me.host.sh("umask 077\n" + download)
    me.sh("cat >compose.override.yml", "services:\n  coordinator:\n" + SLOW_START)
    shop, receiver = shop_and_channel(lab, me)
    check("https://localhost:7443/" in me.sh(rest.replace("https://example.com/", "http://shop.example.com/")), "the login link")
    me.read_key()
    runs_images(me, publisher.version)
    reports_outage(me, shop, receiver)
    me.host.run(download)
    check("webhook" in me.sh("cat coordinator.yml"), "a second download has replaced coordinator.yml")


def publish_previous(lab: Lab, publisher: Publisher, version: str) -> str:
    """Pushes the images of the released VERSION, and returns the compose.yml of a bundle for them."""
    folder = lab.file("previous")
    os.makedirs(folder)
    for name in LARGEST:
        with open(archive(name, f"build/released/{version}/images"), "rb") as plain, gzip.open(f"{folder}/{name}-{version}-image-amd64.tar.gz", "wb", 1) as packed:
            shutil.copyfileobj(plain, packed)
    publisher.push(folder)
    run("env", f"REGISTRY={REGISTRY}", "HOMEPAGE=https://git.example.com", "SOURCE_DATE_EPOCH=0", "sh", ROOT + "/packaging/release/compose.sh", folder, version)
    return read(folder + "/compose.yml")


@needs("netns", "root", "candidate", "by_name", seconds=600, limit=7200)
def test_candidate_compose_upgrade(lab: Lab) -> None:
    """The previous release moves from a clone to its bundle, and is upgraded. Its state, edited files and published port stay."""
    me, publisher = docker_host(lab)
    previous, commit = read(ROOT + "/tests/released").splitlines()[-1].split()
    me.publish({name: run("git", "-C", ROOT, "show", f"{commit}:packaging/containers/{name}") for name in FILES}, f"build/released/{previous}/images")
    me.host.sh("git clone -q origin quorate")
    shop, receiver = shop_and_channel(lab, me)
    me.sh(commands("A probe on another host")[0].replace("\nEND", "\n" + SLOW_START + "END"))
    me.read_key()
    me.has_probes(["local"])
    me.monitor("shop", "http://shop.example.com/")

    me.sh(commands("Move from a clone to the bundle")[0])
    me.here = "cd quorate-compose\n"
    me.sh("cat >compose.yml", publish_previous(lab, publisher, previous))
    me.sh("docker compose up --detach; sudo rm -r ~/quorate")
    runs_images(me, previous)

    me.sh(notes("Docker Compose")[1])
    runs_images(me, publisher.version)
    equal(me.api("status")["version"], publisher.version, "the coordinator's version")
    check(port_open(FAR, 7443), "other hosts no longer reach the coordinator")
    reports_outage(me, shop, receiver)
