# SPDX-License-Identifier: MIT
"""discover-docker with a real Podman, whose storage belongs to the test."""
import json
import os
import re
import shutil
import subprocess

from kit.manual import blocks
from lab import ROOT, Lab, check, equal, free_port, wait_for, write
from needs import needs
from peers import Site

SCRIPT = os.path.join(ROOT, "cli/discover/discover-docker")
ROUTER = "traefik.http.routers."

# The labels of a container, and its URLs.
CASES = [
    ({ROUTER + "a.rule": "Host(`A.test`)", ROUTER + "a.tls.certResolver": "le"}, ["https://a.test/"]),
    ({ROUTER + "a.rule": "Host(`a.test`)", ROUTER + "a.tls": "true"}, []),  # a replica
    ({ROUTER + "b.rule": "Host(`b.test`, `www.b.test`)"}, ["http://b.test/", "http://www.b.test/"]),
    ({ROUTER + "c.rule": 'Host("c.test")', ROUTER + "c.entryPoints": "web", ROUTER + "s.rule": "Host(`c.test`)", ROUTER + "s.entryPoints": "websecure"},
     ["https://c.test/"]),
    ({ROUTER + "d.rule": "(Host(`d.test`) || Host(`e.test`)) && PathPrefix(`/api`) || Host(`f.test`)"}, ["http://d.test/api", "http://e.test/api", "http://f.test/"]),
    ({ROUTER + "g.rule": "!(Path(`/a`) || Host(`no.test`)) && !PathPrefix(`/admin`) && Host(`g.test`)", ROUTER + "g.tls": "false"}, ["http://g.test/"]),
    ({ROUTER + "h.rule": "HostRegexp(`(a|b)\\.test`) || Host(`*.test`)", "traefik.tcp.routers.h.rule": "HostSNI(`no.test`)"}, []),
    ({ROUTER + "i.rule": "Host(`no.test`)", "traefik.enable": "False"}, []),
    ({ROUTER + "j.rule": "Host(`no.test`)", "quorate.url": "https://j.test/health http://j.test:81/"}, ["https://j.test/health", "http://j.test:81/"]),
    ({ROUTER + "k.rule": "Host(`no.test`)", "quorate.url": ""}, []),
    ({ROUTER + "l.rule": "Host(`no.test`)", "com.docker.compose.oneoff": "True"}, []),
    ({}, []),
]


class Podman:
    def __init__(self, lab: Lab) -> None:
        self.lab, self.root = lab, lab.file("root")
        lab.env["CONTAINERS_STORAGE_CONF"] = write(lab.file("storage.conf"), f'[storage]\ndriver="vfs"\nrunroot="{lab.file("run")}"\ngraphroot="{lab.file("graph")}"\n')
        lab.env["CONTAINERS_CONF"] = write(lab.file("containers.conf"), (
            '[containers]\ndefault_ulimits=["nofile=1024:1024", "nproc=1024:1024"]\nlog_driver="k8s-file"\n'
            f'[network]\nnetwork_config_dir="{lab.file("networks")}"\n'
            f'[engine]\nruntime="runc"\nlock_type="file"\nevents_logger="none"\ncgroup_manager="cgroupfs"\ntmp_dir="{lab.file("libpod")}"\n'))
        for path in ["/bin/busybox", *(word for word in self.run("ldd", "/bin/busybox").split() if word.startswith("/"))]:
            os.makedirs(self.root + os.path.dirname(path), exist_ok=True)
            shutil.copy(path, self.root + path)
        write(self.root + "/index.html", "welcome")
        lab.closers.append(lambda: self.run("podman", "rm", "--all", "--force", "--time", "0"))

    def run(self, *argv: str) -> str:
        done = subprocess.run(argv, env=self.lab.env, capture_output=True, text=True)
        equal(done.returncode, 0, f"{argv}: {done.stderr}")
        return done.stdout

    def create(self, name: str, labels: dict[str, str], port: int = 80) -> None:
        self.run("podman", "create", "--name", name, *(f"--label={key}={value}" for key, value in labels.items()), "--network=host",
                 "--rootfs", self.root, "/bin/busybox", "httpd", "-f", "-p", f"127.0.0.1:{port}")


@needs("netns", "root", "podman", "busybox")
def test_discover_docker_labels(lab: Lab) -> None:
    """The URLs that follow from the labels of containers; an error prints none."""
    podman = Podman(lab)
    equal(json.loads(podman.run(SCRIPT, "--podman")), [], "the targets without containers")
    for i, (labels, _) in enumerate(CASES):
        podman.create(f"c{i:02}", labels)
    equal({group["targets"][0]: group["labels"] for group in json.loads(podman.run(SCRIPT, "--podman"))},
          {url: {"container": f"c{i:02}"} for i, (_, urls) in enumerate(CASES) for url in urls}, "the targets")
    equal(len(json.loads(podman.run(SCRIPT, "--podman", "--filter", "label=quorate.url"))), 2, "the targets with a filter")
    podman.create("typo", {"quorate.url": "shop.test/"})
    for options, env in (([], {}), (["--filter", "status=running"], {}), (["--filter", "label=x"], {"CONTAINER_HOST": "unix://" + lab.file("absent.sock")})):
        done = subprocess.run([SCRIPT, "--podman", *options], env={**lab.env, **env}, capture_output=True, text=True)
        check(done.returncode and done.stderr and not done.stdout, f"{options} {env} is an error: {done}")


@needs("netns", "root", "podman", "busybox")
def test_discover_docker_shared_host(lab: Lab) -> None:
    """A warning names each container whose path another container's router gets when it stops."""
    podman = Podman(lab)
    cases = [("Host(`{}`)", {}, True), ("Host(`{}`) && PathPrefix(`/api`)", {}, True), ("Host(`{}`)", {"quorate.url": ""}, True),
             ("Host(`{}`) && !PathPrefix(`/api/v1`)", {}, False), ("Host(`{}`) && Path(`/`)", {}, False), ("Host(`{}`) && PathPrefix(`/web`)", {}, False),
             ("Host(`{}`) && PathPrefix(`/api/v1`)", {}, False), ("Host(`www.{}`)", {}, False), ("Host(`{}`)", {"traefik.enable": "false"}, False)]
    for i, (rule, labels, _) in enumerate(cases):
        podman.create(f"api{i}", {ROUTER + "api.rule": f"Host(`{i}.test`) && PathPrefix(`/api/v1`)"})
        podman.create(f"web{i}", {ROUTER + "web.rule": rule.format(f"{i}.test"), **labels})
    podman.create("remedied", {ROUTER + "api.rule": "Host(`0.test`) && PathPrefix(`/app`)", "quorate.url": "http://0.test/app/health"})
    done = subprocess.run([SCRIPT, "--podman"], env=lab.env, capture_output=True, text=True, check=True)
    equal(re.findall(r"warning: if (\w+) stops.* to (\w+),.*quorate.url", done.stderr),
          [(f"api{i}", f"web{i}") for i, (_, _, warns) in enumerate(cases) if warns], "the warnings")
    check({"targets": ["http://0.test/api/v1"], "labels": {"container": "api0"}} in json.loads(done.stdout), "such a container is still listed")


@needs("netns", "root", "podman", "busybox", seconds=20)
def test_discover_docker_outage(lab: Lab) -> None:
    """With the manual's file, a stopped container alerts, a new one with its URL continues its monitor, and a removed one is paused.
    A site that asks for a password is up."""
    podman, ports = Podman(lab), {"shop": free_port(), "wiki": free_port()}
    podman.create("proxy", {"quorate.url": Site(lab, rules="location = /admin { return 401; }").url + "admin"})
    recipe = next(text for _, _, text in blocks("docs/discovery.md") if text.startswith("# /etc/quorate/docker.yml"))
    conf = write(lab.file("docker.yml"), recipe.replace("/usr/libexec/quorate/discover-docker", f"'{SCRIPT}', --podman") + "      interval: 2s\n")
    c = lab.coordinator().start()
    lab.trio(c)

    def start(name: str, port: int) -> None:
        podman.create(name, {"quorate.url": f"http://localhost:{port}/"}, port)
        podman.run("podman", "start", name)

    def discover() -> dict[str, str]:
        done = lab.cli(c, "discover", "--once", "-c", conf)
        equal(done.returncode, 0, f"discover: {done.stderr}")
        return {m["labels"]["container"]: m["id"] for m in c.api.items("/api/v1/monitors")}

    for name, port in ports.items():
        start(name, port)
    monitors = discover()
    shop = monitors["shop"]
    lab.wait_state(c, shop, "up")
    lab.wait_state(c, monitors["proxy"], "up")
    podman.run("podman", "stop", "--time", "0", "shop")
    discover()
    wait_for(lambda: [a for a in c.alerts(kind="down", state="open") if a["monitor"]["id"] == shop], "the outage of the stopped container")
    podman.run("podman", "rm", "shop")
    start("shop-2", ports["shop"])
    equal(discover()["shop-2"], shop, "the monitor of the new container")
    lab.wait_state(c, shop, "up")
    podman.run("podman", "rm", "--force", "--time", "0", "shop-2")
    discover()
    equal(c.state(shop), "paused", "the monitor of the removed container")
